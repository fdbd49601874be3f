/**
 * A build step that shrinks the source maps. The compiler also maps the end of each token, the punctuation and the
 * comments, none of which a stack frame can point at.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** The generated column, and then the source's index, line and column, and the index of a name, if any. */
type Segment = readonly number[];

const base64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';
const noPosition = /^(?:[\s,;:.)\]}]|\/\/|$)/u;

export function packMaps(root: string): void {
  for (const folder of [join(root, 'dist/src'), join(root, 'dist/workers')])
    for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' }))
      if (name.endsWith('.js.map')) packMap(join(folder, name.slice(0, -'.map'.length)));
}

function packMap(file: string): void {
  const text = readFileSync(file, 'utf8');
  const lines = text.split('\n');
  const map = JSON.parse(readFileSync(`${file}.map`, 'utf8')) as { readonly mappings: string };
  const kept = decode(map.mappings).map((segments, line) =>
    segments.filter(
      // The first segment of a line stays, or a position before the next would belong to the line above.
      ([column = 0], index) =>
        (index === 0 && lines[line] !== '') || !noPosition.test(lines[line]?.slice(column, column + 2) ?? ''),
    ),
  );
  writeFileSync(`${file}.map`, JSON.stringify({ ...map, mappings: encode(kept) }));
  // The test coverage of Node.js 20 does not count line breaks, and crashes on a function that then seems to lie beyond
  // the end of the file. `src/base/linked-coverage.ts` deals with the bundles.
  writeFileSync(file, text.replace(/^(?=\/\/# sourceMappingURL=)/mu, `${' '.repeat(lines.length)}\n`));
}

/** Returns the segments of each line, with absolute values (ECMA-426, "Mappings structure"). */
function decode(mappings: string): Segment[][] {
  const last = [0, 0, 0, 0, 0];
  return mappings.split(';').map((line) => {
    last[0] = 0;
    return (line.match(/[^,]+/gu) ?? []).map((segment) =>
      (segment.match(/[g-z\d+/]*[A-Za-f]/gu) ?? []).map(
        (digits, field) => (last[field] = (last[field] ?? 0) + fromVlq(digits)),
      ),
    );
  });
}

function encode(lines: readonly (readonly Segment[])[]): string {
  const last = [0, 0, 0, 0, 0];
  const encodeField = (value: number, field: number): string => {
    const difference = value - (last[field] ?? 0);
    last[field] = value;
    return toVlq(difference);
  };
  return lines
    .map((segments) => {
      last[0] = 0;
      return segments.map((segment) => segment.map(encodeField).join('')).join(',');
    })
    .join(';');
}

/** Each digit has five bits, the lowest first, and a sixth if another digit follows. The lowest bit is the sign. */
function fromVlq(digits: string): number {
  const bits = digits.split('').reduceRight((sum, digit) => (sum << 5) | (base64.indexOf(digit) & 31), 0);
  return bits & 1 ? -(bits >> 1) : bits >> 1;
}

function toVlq(value: number): string {
  let digits = '';
  let bits = value < 0 ? (-value << 1) | 1 : value << 1;
  for (; bits > 31; bits >>= 5) digits += base64.charAt((bits & 31) | 32);
  return digits + base64.charAt(bits);
}
