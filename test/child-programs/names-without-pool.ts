/**
 * Looks up names at a name server of its own while the thread pool is blocked. Run it only in its own namespaces, in
 * the folder of their `hosts` and `resolv` files and of a `fifo`.
 */
import { createSocket } from 'node:dgram';
import { lookup as systemLookup } from 'node:dns/promises';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { lookup } from '../../src/runtime/network/addresses/lookup.js';
import { eventually } from '../cluster/support.js';
import { blockPool } from './pool-block.js';

/** The last byte of each name's address. */
const zone = new Map([
  ['listed.test', 10],
  ['short.second.test', 11],
  ['short', 12],
  ['one.dot.first.test', 13],
  ['one.dot', 14],
  ['two.dots.test', 15],
  ['two.dots.test.first.test', 16],
  ['bare.test', 17],
]);
const asked = new Set<string>();

const server = createSocket('udp4').bind(53, '127.0.0.1');
server.on('message', (query, { port, address }) => {
  const labels: string[] = [];
  let at = 12;
  for (let length; (length = query.readUInt8(at)) > 0; at += length + 1)
    labels.push(query.toString('latin1', at + 1, at + 1 + length));
  const name = labels.join('.').toLowerCase();
  asked.add(name);
  const last = zone.get(name);
  const hasAnswer = last !== undefined && query.readUInt16BE(at + 1) === 1;
  // RFC 1035, 4.1: the flags of a response with code 0 or 3 (no such name), one question, and at most one A record.
  const header = [0x81, last === undefined ? 0x83 : 0x80, 0, 1, 0, hasAnswer ? 1 : 0, 0, 0, 0, 0];
  const record = hasAnswer ? [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4, 127, 0, 0, last] : [];
  const response = [...query.subarray(0, 2), ...header, ...query.subarray(12, at + 5), ...record];
  server.send(Buffer.from(response), port, address);
});
await once(server, 'listening');
writeFileSync('hosts', '# 127.0.0.9 listed.test\n127.0.0.2 other Listed.test # alias\n');
writeFileSync('resolv', 'nameserver 127.0.0.1\nsearch first.test second.test\noptions ndots:2\n');

async function find(name: string): Promise<string> {
  return await new Promise((resolve) =>
    lookup(name, {}, (error, address) => resolve(error === null ? String(address) : 'none')),
  );
}

const names = ['listed.test', 'short', 'short.', 'one.dot', 'two.dots.test', 'bare.test'];
const system = await Promise.all(names.map(async (name) => (await systemLookup(name)).address));
const block = blockPool('fifo');
const direct = await Promise.all(names.map(find));
const localhost = await find('localhost');

zone.set('bare.test', 18);
await eventually(async () => (await find('bare.test')) === '127.0.0.18');

// Callers retry after their own timeout, as a connection does.
let late = '';
const retry = async (): Promise<void> => void find('late.test').then((address) => (late = address));
await eventually(() => retry().then(() => asked.has('late.test')));
zone.set('late.test', 19);
await eventually(() => retry().then(() => late !== ''));

const missing = find('missing.test');
block[Symbol.dispose]();
console.log(JSON.stringify({ system, direct, localhost, late, missing: await missing }));
server.close();
