/** A counter without `snapshot` and `restore`. */
export default class NoSnapshots {
  #total = 0;

  apply(add: number): number {
    return (this.#total += add);
  }
}
