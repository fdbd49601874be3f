/** A state machine whose results show the sign of a zero. */
export default class Negated {
  #value = 0;

  apply(command: 'negate' | 'invert'): number {
    if (command === 'negate') this.#value = -this.#value;
    return 1 / this.#value;
  }

  snapshot(): number {
    return this.#value;
  }

  restore(value: number): void {
    this.#value = value;
  }
}
