/** Stores the offset of a job, and lists each write that is not the successor of the one before. */
interface Write {
  readonly term: number;
  readonly offset: number;
}

export interface Progress extends Write {
  readonly wrong: readonly (readonly [Write, Write])[];
}

export default class Offsets {
  #progress: Progress = { term: 0, offset: 0, wrong: [] };

  apply(write: Write): void {
    const { wrong, ...last } = this.#progress;
    const isNext = write.term >= last.term && write.offset === last.offset + 1;
    this.#progress = { ...write, wrong: isNext ? wrong : [...wrong, [last, write]] };
  }

  query(_query: null): Progress {
    return this.#progress;
  }

  snapshot(): Progress {
    return this.#progress;
  }

  restore(progress: Progress): void {
    this.#progress = progress;
  }
}
