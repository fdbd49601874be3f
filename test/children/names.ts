/** Looks names up beside a name server that says nothing. Only for namespaces of its own; the argument is their hosts file. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { lookup } from '../../src/network/lookup.js';

const hosts = process.argv[2] ?? '';
const server = createSocket('udp4').bind(53, '127.0.0.1');
await once(server, 'listening');

async function find(name: string): Promise<string> {
  return await new Promise((resolve) =>
    lookup(name, {}, (error, address) => resolve(error === null ? String(address) : 'none')),
  );
}

/** Asks for the lost names first, and prints the first answer of all. */
async function race(lost: readonly string[], name: string): Promise<void> {
  const answers = [...lost, name].map(find);
  process.stdout.write(`${await Promise.race(answers)}\n`);
}

/** Lets the answers grow old. */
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
