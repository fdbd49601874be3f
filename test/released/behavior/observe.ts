/** `observe.js CHECKOUT` runs every program on a built checkout, and prints its {@link Behavior} as JSON. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import type { Behavior } from './differences.js';
import { programs, type Build } from './programs.js';

const manifest = pathToFileURL(resolve(process.argv[2] ?? '.', 'package.json'));
const entryPoints = JSON.parse(readFileSync(manifest, 'utf8')).exports;
const urlOf = (name: string): URL => new URL(entryPoints[name].default, manifest);

const behavior: Behavior = { runs: {}, fields: {} };
const build: Build = {
  main: await import(urlOf('.').href),
  lab: await import(urlOf('./lab').href),
  map: urlOf('./map'),
  noteFields: (name, value) => noteFields('api', { [name]: value }),
};
const warnings: string[] = [];
process.on('warning', ({ name, message }) => {
  if (!['DeprecationWarning', 'ExperimentalWarning'].includes(name)) warnings.push(message);
});

for (const [name, program] of programs) {
  const outcome = await program(build).catch((cause: unknown) => {
    throw new Error(`The program "${name}" has failed`, { cause });
  });
  // Node.js emits a warning on the next tick.
  await setImmediate();
  behavior.runs[name] = { outcome: JSON.stringify(outcome), warnings: warnings.splice(0) };
}
console.log(JSON.stringify(behavior));

function noteFields(path: string, value: unknown): void {
  if (typeof value !== 'object' || value === null) return;
  if (Array.isArray(value)) {
    for (const item of value) noteFields(`${path}[]`, item);
    return;
  }
  // Each variant of a union has its own fields.
  const { type: tag, kind = tag } = value as Record<string, unknown>;
  if (typeof kind === 'string' && !path.endsWith(`.${kind}`)) path += `(${kind})`;
  const fields = (behavior.fields[path] ??= {});
  for (const [key, field] of Object.entries(value)) {
    // Timing decides which nodes, reasons or timers a record lists.
    if (/^n\d$/u.test(key) || /\.(?:refusals|lateMs|marks)$/u.test(path)) noteFields(`${path}[]`, field);
    else if (field !== undefined) {
      const types = (fields[key] ??= []);
      const type = Array.isArray(field) ? 'array' : typeof field;
      if (field !== null && !types.includes(type)) types.push(type);
      noteFields(`${path}.${key}`, field);
    }
  }
}
