/**
 * Reduces a command's result to the hash that nodes compare (`outcomes.ts`). It is part of the wire protocol:
 * versions that hash differently would report false divergence.
 */
import { isExtended, plainJsonOf } from './results.js';
import { isLarge, type Digest, type LargeResult, type MachineResult } from './state-machine.js';

const digestBits = 20;

/**
 * A longer text is hashed by its length and this many evenly spaced characters, because hashing can run on the thread
 * that sends heartbeats.
 */
const hashedCharacters = 256;

/** Reduces the result of the entry at `index` to a number that `Outcomes.note` accepts in its place. */
export function digestOf(index: number, result: MachineResult | LargeResult): Digest {
  if (result === null) return 0;
  if (isLarge(result)) return result.digest;
  const seed = mix(1, index);
  const text = textOf(result);
  const json = isExtended(result) ? plainJsonOf(text) : text;
  const hash = json.includes('{') ? hashValue(seed, json) : hashText(seed, json, 0, json.length);
  return hash >>> (32 - digestBits);
}

/** Ignores the text of an error, which can change between versions of the state machine or of Node.js. */
function textOf(result: NonNullable<MachineResult>): string {
  if (typeof result === 'string') return result;
  return 'error' in result ? 'error' : 'expired';
}

/**
 * Hashes JSON regardless of the order of each object's keys, by adding up the hashes of its fields. A snapshot can
 * change that order: it drops a field that is `undefined`, which comes last when a command sets it.
 */
function hashValue(seed: number, json: string): number {
  const outer: { hash: number; fields: number; openArrays: number }[] = [];
  // These describe the innermost open object: its current field, the fields before it, and the arrays in that field.
  let hash = seed;
  let fields = 0;
  let openArrays = 0;
  for (let at = 0; at < json.length; at += 1) {
    const character = json[at];
    if (character === '"') {
      const end = endOfString(json, at);
      hash = hashText(hash, json, at + 1, end);
      at = end;
    } else if (character === '{') {
      outer.push({ hash, fields, openArrays });
      hash = seed;
      fields = 0;
      openArrays = 0;
    } else if (character === ',' && openArrays === 0) {
      fields = (fields + finish(hash)) | 0;
      hash = seed;
    } else if (character === '}') {
      const object = (fields + finish(hash)) | 0;
      ({ hash, fields, openArrays } = outer.pop() ?? { hash, fields, openArrays });
      hash = mix(hash, object);
    } else {
      if (character === '[') openArrays += 1;
      if (character === ']') openArrays -= 1;
      hash = mix(hash, json.charCodeAt(at));
    }
  }
  return finish(hash);
}

/** Returns the position of the quote that closes the string at `start`. */
function endOfString(json: string, start: number): number {
  for (let end = json.indexOf('"', start + 1); end !== -1; end = json.indexOf('"', end + 1)) {
    let backslashes = 0;
    while (json[end - backslashes - 1] === '\\') backslashes += 1;
    if (backslashes % 2 === 0) return end;
  }
  return json.length;
}

function hashText(seed: number, text: string, start: number, end: number): number {
  const stride = Math.ceil((end - start) / hashedCharacters);
  let hash = mix(seed, end - start);
  for (let at = start; at < end; at += stride) hash = mix(hash, text.charCodeAt(at));
  return mix(hash, 0);
}

/** Spreads the last character over all bits, so that two changes do not cancel out in a sum. */
function finish(hash: number): number {
  return mix(mix(hash, 0), 0);
}

function mix(hash: number, value: number): number {
  const product = Math.imul(hash ^ value, 0x85eb_ca6b);
  return product ^ (product >>> 15);
}
