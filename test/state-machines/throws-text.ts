/** A state machine whose `query` and `snapshot` throw the last command as their message. `apply` throws for `''`. */
export default class ThrowsText {
  #text = '';

  apply(text: string): void {
    if (text === '') throw new Error('empty');
    this.#text = text;
  }

  query(): never {
    throw new Error(this.#text);
  }

  snapshot(): null {
    return this.#text === '' ? null : this.query();
  }

  restore(): void {}
}
