/**
 * A replica that serves the HTTP requests of the benchmark adapter in `electorate.ts`. It serves them with
 * the public API alone. It does without `node:http` and `subscribe`, whose CPU time would delay the measured election.
 */
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { messageOf } from '../../base/errors.js';
import type { Leader } from '../../runtime/supervision/leader-view.js';
import { measureWarmNodes } from '../../runtime/supervision/warm-up/measured.js';
import type { ReplicaOptions } from '../../replica/options.js';
import { Replica } from '../../replica/replica.js';

/**
 * Serves until the process is killed.
 * @param isDeployed Whether to start as a service does, without a forced warm-up, and to run a job while leading.
 */
export async function serveMember(port: number, options: ReplicaOptions, isDeployed: boolean): Promise<void> {
  if (!isDeployed) measureWarmNodes();
  const replica = await Replica.start(options);
  let job: AbortSignal | null = null;
  let jobs = 0;
  // `status()` would wake two threads for every poll. While there is no leader, all polls share one wait.
  let leader: Promise<Leader> | null = null;
  const leads = async (): Promise<boolean> => {
    if (isDeployed) return job?.aborted === false;
    leader ??= replica.waitForLeader().finally(() => (leader = null));
    return (await Promise.race([leader, setImmediate(null)]))?.id === replica.id;
  };
  createServer({ noDelay: true }, (socket) => {
    const gone = new AbortController();
    const { signal } = gone;
    socket.on('error', () => {}).on('close', () => gone.abort());
    onRequest(socket, (path) => {
      const [, verb, to] = path.split('/');
      if (verb === 'jobs') return Promise.resolve(jobs);
      if (verb === 'write') return replica.propose({ set: 'key', to: 'value' }, { signal });
      return verb === 'transfer' ? replica.transferLeadership(to, { signal }) : leads();
    });
  }).listen(port, '127.0.0.1');
  if (isDeployed)
    await replica.lead(async ({ signal }) => {
      job = signal;
      jobs += 1;
      if (!signal.aborted) await once(signal, 'abort');
    });
}

/** Serves the adapter's requests, which come one at a time and all have the body `{}`. */
function onRequest(socket: Socket, handle: (path: string) => Promise<unknown>): void {
  const respond = (status: string, body: string): boolean =>
    socket.write(`HTTP/1.1 ${status}\r\nContent-Length: ${Buffer.byteLength(body)}\r\n\r\n${body}`);
  let request = '';
  socket.on('data', (data: Buffer) => {
    request += data.toString('latin1');
    if (!request.endsWith('\r\n\r\n{}')) return;
    const [, path = ''] = request.split(' ', 2);
    request = '';
    handle(path).then(
      (value) => respond('200 OK', JSON.stringify(value)),
      (error: unknown) => respond('503 Service Unavailable', messageOf(error)),
    );
  });
}
