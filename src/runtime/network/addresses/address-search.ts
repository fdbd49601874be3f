/** Cycles through the candidate addresses of one peer, and remembers why each of them failed. */
export class AddressSearch {
  readonly #list: () => readonly string[];
  readonly #tried = new Set<string>();
  readonly #problems = new Map<string, string>();
  #address: string;

  /**
   * @param list Returns the currently known addresses, the most likely first. The first call must return at
   * least one.
   */
  constructor(list: () => readonly string[]) {
    this.#list = list;
    this.#address = list()[0] ?? '';
  }

  /** The address to try. An address that worked stays current until a connection attempt to it fails. */
  get address(): string {
    return this.#address;
  }

  /**
   * The error at each address since the last successful connection, given once if all are equal. Null if
   * there was none.
   */
  get problem(): string | null {
    const distinct = new Set(this.#problems.values());
    if (distinct.size <= 1) return [...distinct][0] ?? null;
    return [...this.#problems].map(([address, why]) => `at ${address}: ${why}`).join('; ');
  }

  noteProblem(why: string): void {
    this.#problems.set(this.#address, why);
  }

  noteFound(): void {
    this.#tried.clear();
    this.#problems.clear();
  }

  /** Advances to the next address. Returns false if all were tried and a new round starts. */
  next(): boolean {
    const addresses = this.#list();
    this.#tried.add(this.#address);
    const untried = addresses.find((address) => !this.#tried.has(address));
    if (untried === undefined) this.#tried.clear();
    this.#address = untried ?? addresses[0] ?? this.#address;
    return untried !== undefined;
  }
}
