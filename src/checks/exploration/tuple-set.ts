/**
 * A set of short integer tuples that scales to tens of millions. The tuples live in one growing arena,
 * indexed by an open-addressing hash table. They are compared in full, so a hash collision never merges two
 * states.
 */
export class TupleSet {
  /** Tuple k occupies the range from `starts[k]` to `starts[k + 1]`. */
  #arena: Int32Array = new Int32Array(1 << 16);
  #starts: Uint32Array = new Uint32Array(1 << 12);
  /** Each slot holds a tuple's number + 1, or 0 if it is free. */
  #table: Uint32Array = new Uint32Array(1 << 13);
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** Adds a tuple and returns its number. A new tuple gets the next number, which is the previous `size`. */
  add(tuple: readonly number[]): number {
    if ((this.#size + 1) * 2 > this.#table.length) this.#growTable();
    const mask = this.#table.length - 1;
    let slot = hashOf(tuple) & mask;
    for (let found = this.#table[slot] ?? 0; found !== 0; found = this.#table[slot] ?? 0) {
      if (this.#equals(found - 1, tuple)) return found - 1;
      slot = (slot + 1) & mask;
    }
    const number = this.#append(tuple);
    this.#table[slot] = number + 1;
    return number;
  }

  /** Returns a copy of the tuple with this number. */
  get(number: number): number[] {
    return [...this.#arena.subarray(this.#starts[number], this.#starts[number + 1])];
  }

  #equals(number: number, tuple: readonly number[]): boolean {
    const start = this.#starts[number] ?? 0;
    if ((this.#starts[number + 1] ?? 0) - start !== tuple.length) return false;
    return tuple.every((value, at) => this.#arena[start + at] === value);
  }

  #append(tuple: readonly number[]): number {
    const number = this.#size;
    const start = this.#starts[number] ?? 0;
    const end = start + tuple.length;
    if (end > this.#arena.length) this.#arena = enlarged(this.#arena, new Int32Array(this.#arena.length * 2));
    if (number + 2 > this.#starts.length)
      this.#starts = enlarged(this.#starts, new Uint32Array(this.#starts.length * 2));
    this.#arena.set(tuple, start);
    this.#starts[number + 1] = end;
    this.#size = number + 1;
    return number;
  }

  #growTable(): void {
    const table = new Uint32Array(this.#table.length * 2);
    const mask = table.length - 1;
    for (let number = 0; number < this.#size; number += 1) {
      let slot = hashOf(this.#arena.subarray(this.#starts[number], this.#starts[number + 1])) & mask;
      while (table[slot] !== 0) slot = (slot + 1) & mask;
      table[slot] = number + 1;
    }
    this.#table = table;
  }
}

/** An FNV-style hash over 32-bit words, with the finalizer of MurmurHash3. */
function hashOf(tuple: readonly number[] | Int32Array): number {
  let hash = 0x811c_9dc5;
  for (const word of tuple) hash = Math.imul(hash ^ word, 0x0100_0193) ^ (hash >>> 15);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85eb_ca6b);
  return (hash ^ (hash >>> 13)) >>> 0;
}

function enlarged<A extends Int32Array | Uint32Array>(from: A, into: A): A {
  into.set(from);
  return into;
}
