/**
 * Looks up names while the name server never responds. Run it only in its own namespaces. The argument is their hosts
 * file.
 */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { lookup } from '../../src/runtime/network/addresses/lookup.js';

const hosts = process.argv[2] ?? '';
const server = createSocket('udp4').bind(53, '127.0.0.1');
await once(server, 'listening');

async function find(name: string): Promise<string> {
  return await new Promise((resolve) =>
    lookup(name, {}, (error, address) => resolve(error === null ? String(address) : 'none')),
  );
}

/** Looks up the unresolvable names first, and prints the first result to arrive. */
async function race(lost: readonly string[], name: string): Promise<void> {
  const answers = [...lost, name].map(find);
  process.stdout.write(`${await Promise.race(answers)}\n`);
}

/** Waits until the cached results are stale. */
const age = async (): Promise<void> => await sleep(300);

writeFileSync(hosts, '127.0.0.2 a.test\n127.0.0.3 b.test\n');
await race(['x.test'], 'a.test');
await Promise.all(['x.test', 'y.test'].map(find));
await age();
await race(['x.test', 'y.test'], 'b.test');
writeFileSync(hosts, '127.0.0.4 a.test\n');
await race([], 'a.test');
while ((await find('a.test')) !== '127.0.0.4') await age();
await age();
await race(['y.test'], 'b.test');
process.exit(0);
