/**
 * A state machine whose steps a test can watch and hold. The module's URL names a folder. A step creates the file
 * `NAME.began` there, waits while `NAME.hold` exists, and creates `NAME.ended`. A command or query is its own name.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { StateMachine } from '../../src/index.js';

const parameters = new URL(import.meta.url).searchParams;
const file = (name: string): string => join(parameters.get('folder') ?? '', name);

function blocking(name: string): null {
  writeFileSync(file(`${name}.began`), '');
  while (existsSync(file(`${name}.hold`))) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
  writeFileSync(file(`${name}.ended`), '');
  return null;
}

async function awaiting(name: string): Promise<null> {
  writeFileSync(file(`${name}.began`), '');
  while (existsSync(file(`${name}.hold`))) await sleep(5);
  return blocking(name);
}

const step = parameters.get('style') === 'async' ? awaiting : blocking;
await step('load');

export default class Traced implements StateMachine<string, null, string, null> {
  constructor() {
    blocking('constructor');
  }

  apply(name: string): null | Promise<null> {
    if (name !== 'timer') return step(name);
    setTimeout(() => blocking(name));
    return null;
  }

  query(name: string): null | Promise<null> {
    return step(name);
  }

  snapshot(): null | Promise<null> {
    return step('snapshot');
  }

  async restore(): Promise<void> {
    await step('restore');
  }
}
