/**
 * `changed-files.js FOLDER` slightly alters the results and recordings of a released version, and opens them with the
 * commands that read them. It fails unless each command gives a result or an error that names the file.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { assert, property, constantFrom, jsonValue, nat, oneof, record, string, tuple } from 'fast-check';
import { checks } from '../../src/cli/checks.js';
import { results } from '../../src/cli/results.js';
import { ElectorateError } from '../../src/base/errors.js';
import { readReleased } from '../released/files.js';
import { seeded } from '../support/seeded.js';

const [folder = ''] = process.argv.slice(2);
const file = join(folder, 'changed');
const original = join(folder, 'original');
const commands = [...results, ...checks];

const texts = {
  explain: readReleased('stress.json'),
  compare: readReleased('bench-writes.json'),
  merge: readReleased('simulate.json'),
  replay: readReleased('recording.html'),
};

let shown = '';
process.stdout.write = (text) => {
  shown += String(text);
  return true;
};

/** Replaces the JSON value with this number, or adds a member if that value is an object. */
function changed(json: string, number: number, part: unknown): string {
  let parts = 0;
  JSON.parse(json, () => (parts += 1));
  let left = number % (2 * parts);
  const isMore = left >= parts;
  left %= parts;
  const value: unknown = JSON.parse(json, (_, old: unknown) => {
    left -= 1;
    if (left !== -1) return old;
    return isMore && typeof old === 'object' ? { ...old, constructor: part } : part;
  });
  return JSON.stringify(value);
}

const change = oneof(
  tuple(nat(), oneof(jsonValue(), constantFrom(undefined, 'constructor', '\u001b[2J', 5, -1, 2 ** 53))).map(
    ([number, part]) =>
      (text: string): string => {
        // Alters the last timeline line of a recording, or the whole of any other file.
        const line = text.split('\n').findLast((each) => /^[[{]/u.test(each)) ?? '';
        return text.replace(line, () => changed(line, number, part));
      },
  ),
  record({ at: nat(1e6), length: nat(30), by: oneof(string(), constantFrom('1e999', '\u001b', '"')) }).map(
    ({ at, length, by }) =>
      (text: string): string => {
        const from = at % text.length;
        return text.slice(0, from) + by + text.slice(from + length);
      },
  ),
  string().map((text) => () => text),
);

for (const [name, text] of Object.entries(texts)) {
  const command = commands.find(({ usage }) => usage.startsWith(`${name} `));
  if (command === undefined) throw new Error(`There is no command ${name}`);
  const picture = { picture: join(folder, 'picture.svg'), force: true };
  writeFileSync(original, text);
  await assert(
    property(change, async (changeText) => {
      writeFileSync(file, changeText(text));
      shown = '';
      try {
        await command.run([{}], name === 'compare' ? [file, original] : [file]);
        if (name === 'replay') await command.run([picture], [file]);
      } catch (error) {
        if (!(error instanceof ElectorateError)) throw error;
        if (error.code === 'resultUnreadable' && !error.message.includes(file)) throw error;
        shown += error.message;
      }
      if (/[^\P{Cc}\n]|\[native code\]/u.test(shown)) throw new Error(`It printed ${JSON.stringify(shown)}`);
    }),
    seeded(150),
  );
}
// A comparison that does not pass is no failure of this program.
process.exitCode = 0;
