/** The state machine of `large-state.ts` whose state is one array of bytes. */
export default class Bytes {
  #bytes: Uint8Array = new Uint8Array();

  apply(command: { readonly grow: number } | { readonly set: string; readonly to: number }): void {
    if ('grow' in command) this.#bytes = new Uint8Array(command.grow).fill(1);
    else this.#bytes[command.to % this.#bytes.length] = command.to;
  }

  query(): number {
    return this.#bytes.length;
  }

  snapshot(): Uint8Array {
    return this.#bytes;
  }

  restore(bytes: Uint8Array): void {
    this.#bytes = bytes;
  }
}
