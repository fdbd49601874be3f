/** Places for replicas into which a test injects the faults of `partial-faults.ts`. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '../runtime/network/support.js';
import type { Place } from './processes.js';

/** Returns places whose replicas look for their faults in a subfolder of `path`. */
export async function placesIn(path: string, count: number): Promise<Record<string, Place>> {
  const places: Record<string, Place> = {};
  for (const [at, port] of (await freePorts(count)).entries()) {
    const id = 'abcde'.charAt(at);
    const preload = new URL('../child-programs/partial-faults.js', import.meta.url);
    preload.searchParams.set('folder', join(path, id));
    mkdirSync(join(path, id));
    places[id] = { address: `127.0.0.1:${port}`, command: ['env', `NODE_OPTIONS=--import=${preload.href}`] };
  }
  return places;
}
