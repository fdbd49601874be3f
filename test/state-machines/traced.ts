/**
 * A state machine whose steps a test can watch and hold. The module's URL names a folder. A step creates the file
 * `NAME.began` there, waits while `NAME.hold` exists, and creates `NAME.ended`. A command or query is its own name.
 */
import { randomBytes } from 'node:crypto';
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

/** Like an addon, runs a chain of jobs on the thread pool, which Node.js does not list as active resources. */
function inBackground(name: string, jobs = 20): void {
  writeFileSync(file(`${name}.${jobs === 0 ? 'ended' : 'began'}`), '');
  if (jobs > 0) randomBytes(1, () => inBackground(name, existsSync(file(`${name}.hold`)) ? jobs : jobs - 1));
}

const step = parameters.get('style') === 'async' ? awaiting : blocking;
await step('load');

export default class Traced implements StateMachine<string, null, string, null> {
  constructor() {
    blocking('constructor');
  }

  apply(name: string): null | Promise<null> {
    if (name === 'timer') setTimeout(() => blocking(name));
    else if (name === 'background') inBackground(name);
    else return step(name);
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
