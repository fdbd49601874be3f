/** Allocates objects of a known size, to give the garbage collector work. */

/** A node of a linked list. The garbage collector has to visit each one. */
interface Cell {
  readonly next: Cell | null;
  readonly value: number;
}

interface Allocated {
  readonly first: Cell | null;
  readonly cells: number;
}

/** The size of a cell in V8: a header of three words, and two fields. */
const cellBytes = 40;

/** Allocates a linked list of about this size, in millions of bytes. */
export function allocate(megabytes: number): Allocated {
  const cells = Math.round((megabytes * 1e6) / cellBytes);
  let first: Cell | null = null;
  for (let value = 0; value < cells; value += 1) first = { next: first, value };
  return { first, cells };
}

export function megabytesOf({ cells }: Allocated): number {
  return (cells * cellBytes) / 1e6;
}
