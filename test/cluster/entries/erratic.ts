/** A state machine that diverges, halts or fails as its commands say. */
type Command = 'diverge' | 'halt' | 'agree' | { readonly message: string; readonly code?: string };

export default class Erratic {
  #last: Command = 'agree';

  apply(command: Command): number {
    if (command === 'halt') throw Object.assign(new Error('needs version 2'), { code: 'unknownCommand' });
    this.#last = command;
    return command === 'diverge' ? Math.random() : 0;
  }

  snapshot(): Command {
    return this.#last;
  }

  /** Throws the error that the last command has described. */
  restore(last: Command): void {
    if (typeof last !== 'string') throw Object.assign(new Error(last.message), last);
  }
}
