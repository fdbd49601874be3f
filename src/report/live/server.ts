/** The live page's HTTP server on loopback. It streams timeline events and the state of the actions, and accepts calls. */
import { randomBytes } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Cluster } from '../../cluster/cluster.js';
import type { ClusterOptions } from '../../base/options/cluster-options.js';
import { messageOf } from '../../base/errors.js';
import { listen } from '../../runtime/network/listen.js';
import { makeServer } from '../../runtime/network/server.js';
import { plainText } from '../../base/text/plain-text.js';
import { ClusterTimeline, type TimelineEvent } from './browser/timeline.js';
import { serializeEvents } from './page.js';
import { ActionLog } from './action-log.js';
import { methodsOf, parseCall } from './calls.js';
import { removeRedirectFile } from './open-browser.js';
import type { EventFeed } from './feed.js';

/** A browser with this many unread bytes is disconnected. It reconnects automatically. */
const maxBufferedBytes = 32 * 2 ** 20;
/** The maximum number of open event streams. A single browser opens at most six connections to one server. */
const maxPages = 16;
/** The limit of a request body. It fits a cluster's largest value by default, a million characters. */
const maxCallBytes = 4 * 2 ** 20;
/** Changes of the actions within this time reach the pages as one message, in ms. */
const actionsBatchMs = 20;

interface ServedPage extends AsyncDisposable {
  /** The page's URL, including the secret token that every request must carry. */
  readonly address: string;
}

/**
 * Serves the live page on a free loopback port until disposed.
 *
 * @param cluster The target of the page's calls, or null for a read-only page.
 * @param feed The cluster's events, from its start.
 * @param page The HTML returned by `livePage`.
 * @param given The options with which the user started the cluster, for the script.
 */
export async function servePage(
  cluster: Cluster | null,
  feed: Omit<EventFeed, 'flush' | typeof Symbol.dispose>,
  page: string,
  given: ClusterOptions = {},
): Promise<ServedPage> {
  const token = randomBytes(16).toString('base64url');
  const timeline = new ClusterTimeline();
  const streams = new Set<ServerResponse>();
  const send = (data: string): void => {
    for (const stream of streams) {
      stream.write(data);
      if (stream.writableLength > maxBufferedBytes) stream.destroy();
    }
  };
  const broadcast = (events: readonly TimelineEvent[]): void => {
    for (const event of events) timeline.add(event);
    send(dataOf(events));
  };
  feed.listeners.add(broadcast);

  const actions = cluster && new ActionLog(cluster, given, feed);
  let actionsTimer: NodeJS.Timeout | undefined;
  if (actions !== null)
    actions.onChange = () => {
      actionsTimer ??= setTimeout(() => {
        actionsTimer = undefined;
        if (streams.size > 0) send(stateOf(actions));
      }, actionsBatchMs).unref();
    };

  const refused = { count: 0, last: '' };
  const reject = (response: ServerResponse, code: number, message: string): void => {
    // Every browser requests a favicon, so do not count that as a rejected request.
    if (response.req.url !== '/favicon.ico')
      Object.assign(refused, { count: refused.count + 1, last: message });
    response.writeHead(code, { 'content-type': 'text/plain; charset=utf-8' }).end(message);
  };
  const handleRequest = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { host, origin } = request.headers;
    const [, givenToken, path] = request.url?.split('/') ?? [];
    // Check Host and Origin: another website can send requests here, even under its own host name (DNS
    // rebinding).
    const isOwn = host === new URL(address).host && (origin ?? `http://${host}`) === `http://${host}`;
    if (!isOwn || givenToken !== token)
      return reject(
        response,
        403,
        'Wrong host, origin or token. Open the exact URL that electorate printed.',
      );
    const route = `${request.method} ${path}`;
    if (request.method === 'GET' && streams.size === maxPages)
      return reject(response, 503, `This cluster is already open in ${maxPages} tabs. Close one of them.`);
    if (route === 'GET ') {
      removeRedirectFile();
      response.writeHead(200, {
        'content-type': 'text/html; charset=utf-8',
        'referrer-policy': 'no-referrer',
      });
      response.end(page);
    } else if (route === 'GET story') {
      response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' });
      response.write(dataOf([{ atMs: timeline.firstMs, picture: timeline.first }, ...timeline.events]));
      if (actions !== null) response.write(stateOf(actions));
      streams.add(response);
      response.on('close', () => streams.delete(response));
    } else if (route === 'POST call') {
      const text = await readBody(request);
      if (text === null) {
        response.setHeader('connection', 'close');
        return reject(response, 413, `The request body exceeds the limit of ${maxCallBytes} bytes.`);
      }
      if (cluster === null || actions === null) return reject(response, 400, 'This page is read-only.');
      const call = parseCall(methodsOf(cluster.options), text);
      // The outcome follows in the stream, because a pending call must not hold one of the browser's connections.
      const number = actions.start(call);
      response.writeHead(202, { 'content-type': 'text/plain; charset=utf-8' }).end(String(number));
    } else reject(response, 404, 'Not found.');
  };
  // Connections that never send a request are not worth reporting.
  const server = makeServer(null, () => {}).on('request', (request, response) => {
    handleRequest(request, response).catch((error: unknown) => reject(response, 400, messageOf(error)));
  });
  const port = await listen(server, { host: '127.0.0.1', port: 0 }, '--page');
  const address = `http://127.0.0.1:${port}/${token}/`;
  return {
    address,
    async [Symbol.asyncDispose]() {
      feed.listeners.delete(broadcast);
      // A recording outlasts the server, and keeps the script.
      if (actions !== null) feed.emit({ wholeScript: actions.state().script });
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
      if (refused.count > 0)
        process.stderr.write(
          `Requests rejected by the live page: ${refused.count}. Last reason: ${plainText(refused.last).slice(0, 200)}\n`,
        );
    },
  };
}

function dataOf(events: readonly TimelineEvent[]): string {
  return `data: ${serializeEvents(events)}\n`;
}

function stateOf(actions: ActionLog): string {
  return `event: actions\ndata: ${JSON.stringify(actions.state())}\n\n`;
}

/**
 * Reads the request body, or returns null if it is too large. An oversized body is still drained, because a
 * client that is still sending may miss the response. The server's request timeout bounds the wait.
 */
async function readBody(request: IncomingMessage): Promise<string | null> {
  const parts: Buffer[] = [];
  let bytes = 0;
  for await (const part of request as AsyncIterable<Buffer>) {
    bytes += part.length;
    if (bytes <= maxCallBytes) parts.push(part);
  }
  return bytes > maxCallBytes ? null : Buffer.concat(parts).toString();
}
