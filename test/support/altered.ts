/** Real contents with a small change, for property tests. */
import {
  constant,
  constantFrom,
  jsonValue,
  nat,
  oneof,
  record,
  uint8Array,
  type Arbitrary,
} from 'fast-check';

/** Generates a JSON value in which one part, at any depth, is removed, duplicated or replaced. */
export function alteredJson(value: unknown): Arbitrary<unknown> {
  const other = oneof(jsonValue({ maxDepth: 1 }), constantFrom(-1, 0.5, 2 ** 48, 2 ** 53, '', '..', null));
  if (Array.isArray(value)) {
    const parts = value.flatMap((part: unknown, at) => [
      alteredJson(part).map((changed) => value.with(at, changed)),
      constant(value.toSpliced(at, 1)),
      constant(value.toSpliced(at, 0, part)),
    ]);
    return oneof(other, ...parts);
  }
  if (typeof value !== 'object' || value === null) return other;
  const parts = Object.entries(value).flatMap(([name, part]) => [
    alteredJson(part).map((changed) => ({ ...value, [name]: changed })),
    constant({ ...value, [name]: undefined }),
  ]);
  return oneof(other, ...parts);
}

/** Generates bytes with a few replacements, deletions or insertions. */
export function alteredBytes(bytes: Uint8Array): Arbitrary<Buffer> {
  return record({ at: nat(bytes.length), gone: nat(8), come: uint8Array({ maxLength: 8 }) }).map(
    ({ at, gone, come }) => Buffer.concat([bytes.subarray(0, at), come, bytes.subarray(at + gone)]),
  );
}
