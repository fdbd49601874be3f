// @ts-check
/**
 * A small service in which only the leader works, for `adapter.js` to measure. Its election is too simple for
 * production, because it needs no quorum: a member that hears no heartbeat takes over, and the higher term wins.
 */
import { appendFileSync, mkdirSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { json } from 'node:stream/consumers';
import { parseArgs } from 'node:util';

const text = /** @type {const} */ ({ type: 'string' });
const { values } = parseArgs({ options: { port: text, peers: text, data: text, timeout: text } });
const peers = String(values.peers).split(',');
const data = String(values.data);
const timeoutMs = Number(values.timeout);
const rank = peers.indexOf(`127.0.0.1:${values.port}`);
mkdirSync(data, { recursive: true });

let term = 0;
let leads = false;
let heardMs = performance.now();
setInterval(() => {
  // The members take over in the order of the list, and no two of them can choose the same term.
  if (!leads && performance.now() - heardMs > timeoutMs * (1 + rank / 4))
    [term, leads] = [term - (term % peers.length) + peers.length + rank, true];
  for (const peer of leads ? peers : [])
    request(`http://${peer}/heartbeat`, { method: 'POST' }, (response) => response.resume())
      .on('error', () => {})
      .end(JSON.stringify({ term }));
}, timeoutMs / 5);

createServer(async (incoming, response) => {
  const body = /** @type {{ term: number }} */ (await json(incoming).catch(() => ({ term: 0 })));
  if (incoming.url === '/heartbeat' && body.term >= term)
    [leads, term, heardMs] = [leads && body.term === term, body.term, performance.now()];
  if (incoming.url === '/write' && !leads) return void response.writeHead(503).end('not the leader');
  if (incoming.url === '/write') appendFileSync(`${data}/writes`, `${JSON.stringify(body)}\n`);
  response.end(JSON.stringify(leads));
}).listen(Number(values.port), '127.0.0.1');
