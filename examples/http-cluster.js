// @ts-check
/**
 * A replicated counter with one HTTP port per node, for testing a client's redirects and retries. Run
 * `node examples/http-cluster.js [first port]`, which prints `curl` commands. Port 0 picks free ports.
 * docs/scripts.md explains the responses.
 */
import { once } from 'node:events';
import { existsSync, realpathSync } from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from 'electorate';

const maxRequestIds = 1000;
const downtimeMs = 1000;
const timeoutMs = 2000;
const routes = ['POST /increment', 'GET /count', 'POST /crash'];
const usage = 'Usage: node http-cluster.js [first port, 8101 by default, or 0 for free ports]';

/** The state machine. The request ids are part of the replicated state, so a new leader knows them too. */
export default class Counter {
  #count = 0;
  /** @type {Map<string, number>} The results of the latest writes by request id, oldest first. */
  #results = new Map();

  /** @param {{ requestId: string }} command An empty id means that the client sent none. */
  apply({ requestId }) {
    if (this.#results.has(requestId)) return this.#results.get(requestId);
    this.#count += 1;
    if (requestId !== '') this.#results.set(requestId, this.#count);
    const [oldest] = this.#results.keys();
    if (this.#results.size > maxRequestIds) this.#results.delete(oldest);
    return this.#count;
  }

  query() {
    return this.#count;
  }

  snapshot() {
    return { count: this.#count, results: [...this.#results] };
  }

  /** @param {any} snapshot */
  restore({ count, results }) {
    this.#count = count;
    this.#results = new Map(results);
  }
}

/**
 * Serves one node on a loopback port.
 *
 * @param {Cluster<Counter>} cluster
 * @param {string} id
 * @param {number} port
 * @param {Map<string, string>} urls The URL of each node. This function adds its own.
 */
async function serve(cluster, id, port, urls) {
  // Unlike `cluster.propose`, a node's handle does not retry at the next leader, so the client sees each failover.
  const node = cluster.node(id);
  const server = createServer(async (request, response) => {
    const reply = (status, text, headers = {}) =>
      response
        .writeHead(status, { 'content-type': 'text/plain; charset=utf-8', ...headers })
        .end(`${text}\n`);
    // Node.js leaves out the body of a response to HEAD.
    const route = `${request.method === 'HEAD' ? 'GET' : request.method} ${request.url?.split('?')[0]}`;
    if (!routes.includes(route)) return reply(404, `Expected one of ${routes.join(', ')}, got ${route}`);
    try {
      const { leaderId } = await node.status({ timeoutMs });
      if (leaderId === null || !urls.has(leaderId) || !server.listening)
        return reply(503, 'No leader is known');
      if (leaderId !== id)
        return reply(307, `Ask ${leaderId}`, { location: `${urls.get(leaderId)}${request.url}` });
      if (route === 'GET /count') return reply(200, (await node.read(null, { timeoutMs })).answer);
      if (route === 'POST /crash') return void crashAndRestart(reply).catch((error) => exit(cluster, error));
      const requestId = String(request.headers['request-id'] ?? '');
      return reply(200, (await node.propose({ requestId }, { timeoutMs })).result);
    } catch (/** @type {any} */ error) {
      return reply(error.code === 'outcomeUnknown' ? 504 : 503, error.message);
    }
  });
  const listen = () => once(server.listen(port, '127.0.0.1'), 'listening');
  const crashAndRestart = async (reply) => {
    server.close();
    await cluster.crash(id);
    reply(200, `${id} crashed, and restarts in ${downtimeMs} ms`, { connection: 'close' });
    server.closeAllConnections();
    await sleep(downtimeMs);
    await cluster.restart(id);
    await listen();
    console.log(`${id} has restarted`);
  };
  await listen();
  ({ port } = /** @type {import('node:net').AddressInfo} */ (server.address()));
  urls.set(id, `http://127.0.0.1:${port}`);
}

/** Stops the cluster, which removes its temporary folder, and exits. Calls that the stop interrupts are no failure. */
async function exit(cluster, error) {
  if (error !== undefined && error.code !== 'clusterStopped') {
    console.error(error.message, error.syscall === 'listen' ? '(pass another first port, or 0)' : '');
    process.exitCode = 1;
  }
  await cluster.stop();
  process.exit();
}

async function main(firstPort = '8101') {
  if (firstPort === '--help' || firstPort === '-h') return console.log(usage);
  if (!/^\d+$/u.test(firstPort) || Number(firstPort) > 65_533) {
    process.exitCode = 1;
    return console.error(`Expected the first port to be from 0 to 65533, got ${firstPort}\n${usage}`);
  }
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, async () => exit(await starting));
  /** @type {Promise<Cluster<Counter>>} */
  const starting = Cluster.start({ nodes: 3, stateMachine: import.meta.url });
  const cluster = await starting;
  const urls = new Map();
  try {
    for (const [index, id] of cluster.nodeIds.entries())
      await serve(cluster, id, Number(firstPort) === 0 ? 0 : Number(firstPort) + index, urls);
    await cluster.settle();
  } catch (error) {
    await exit(cluster, error);
  }
  for (const [id, url] of urls) console.log(`${id} is listening on ${url}`);
  const curl = 'curl -L --retry 5 --retry-connrefused';
  console.log(`Write, crash the leader, repeat the write, and see that it counted once.
During the failover, curl reports refused connections and retries:
  ${curl} -X POST -H "Request-Id: a" ${urls.get('n1')}/increment
  ${curl} -X POST ${urls.get('n1')}/crash
  ${curl} -X POST -H "Request-Id: a" ${urls.get('n2')}/increment
  ${curl} ${urls.get('n3')}/count
Press Ctrl-C to stop.`);
}

// The nodes import this file too, so only the main script starts the cluster. A top-level `await` would block their import.
const isThisFile = (path) => existsSync(path) && realpathSync(path) === import.meta.filename;
if ([`${process.argv[1]}`, `${process.argv[1]}.js`].some(isThisFile)) void main(process.argv[2]);
