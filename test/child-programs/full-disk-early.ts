/**
 * A replica whose disk fills up while it waits for its group to form. Prints why it waited, once the group has
 * committed a value. Arguments: a directory with free space, and one on a small disk.
 */
import { rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { Replica } from '../../src/index.js';
import { freePorts } from '../runtime/network/support.js';

const [roomy = '', small = ''] = process.argv.slice(2);
const [one, two] = await freePorts(2);
const options = { group: 'g', members: { a: `127.0.0.1:${one}`, b: `127.0.0.1:${two}` } };
await using a = await Replica.start({ ...options, id: 'a', dataDir: join(small, 'a') });
const ballast = join(small, 'ballast');
const { bavail, bsize } = statfsSync(small);
writeFileSync(ballast, Buffer.alloc(bavail * bsize));
await using b = await Replica.start({ ...options, id: 'b', dataDir: join(roomy, 'b') });
let waitsFor = '';
while (!waitsFor.includes('ENOSPC')) {
  await setTimeout(20);
  waitsFor = (await a.status()).waitsFor ?? '';
}
rmSync(ballast);
await b.propose('x');
process.stdout.write(waitsFor);
