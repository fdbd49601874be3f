/** The benchmark adapter for etcd. It runs the `etcd` on the `PATH` and uses its JSON gateway. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { messageOf } from '../../base/errors.js';
import { refuseOption } from '../../base/options/option-table.js';
import { portsFor } from './loopback.js';
import type { System, SystemSettings } from './system.js';

interface Status {
  readonly header: { readonly member_id: string };
  readonly leader?: string;
  readonly raftTerm: string;
}

/** etcd 3.4 refuses to run on ARM without this variable. */
const env: Record<string, string> = process.arch === 'arm64' ? { ETCD_UNSUPPORTED_ARCH: 'arm64' } : {};

export const etcd: System = {
  name: 'etcd',
  canTransfer: true,
  waitsForTimeout: true,

  async describe(settings) {
    checkTimes(settings);
    const { electionTimeoutMs, heartbeatMs } = settings;
    const minMs = electionTimeoutMs - (electionTimeoutMs % heartbeatMs);
    const drawn = `Each election timeout is random, from ${minMs} to under ${2 * minMs} ms, in whole heartbeat intervals`;
    return `version ${await version()}, \`${flagsOf(settings).join('` `')}\`. ${drawn}`;
  },

  async start(settings, { folder, freePort, run, post }) {
    const { ids } = settings;
    const client = await portsFor(ids, freePort);
    const peer = await portsFor(ids, freePort);
    for (const id of ids) {
      const args = [
        `--name=${id}`,
        `--data-dir=${folder}/${id}`,
        `--listen-client-urls=${urlOf(client(id))}`,
        `--advertise-client-urls=${urlOf(client(id))}`,
        `--listen-peer-urls=${urlOf(peer(id))}`,
        `--initial-advertise-peer-urls=${urlOf(peer(id))}`,
        `--initial-cluster=${ids.map((each) => `${each}=${urlOf(peer(each))}`).join(',')}`,
        `--initial-cluster-token=${folder}`,
        '--logger=zap',
        '--log-level=error',
      ];
      await run(id, 'etcd', [...args, ...flagsOf(settings)], env);
    }
    const memberIds = new Map<string, string>();
    const statusOf = async (id: string, signal: AbortSignal): Promise<Status> =>
      (await post(client(id), '/v3/maintenance/status', {}, signal)) as Status;
    return {
      async leaderships(signal) {
        const statuses = await Promise.all(ids.map((id) => statusOf(id, signal)));
        return Math.max(...statuses.map(({ raftTerm }) => Number(raftTerm)));
      },
      async leads(id, signal) {
        const { header, leader } = await statusOf(id, signal);
        memberIds.set(id, header.member_id);
        return leader === header.member_id;
      },
      write: (id, signal) =>
        post(client(id), '/v3/kv/put', { key: btoa('key'), value: btoa('value') }, signal),
      transfer: (leader, to, signal) =>
        post(client(leader), '/v3/maintenance/transfer-leadership', { targetID: memberIds.get(to) }, signal),
    };
  },
};

/** Applies the rules of etcd's `embed.Config.Validate` before anything starts. */
function checkTimes({ electionTimeoutMs, heartbeatMs }: SystemSettings): void {
  for (const [option, ms] of Object.entries({ electionTimeoutMs, heartbeatMs }))
    if (!Number.isInteger(ms)) refuseOption(option, ms, 'to be whole milliseconds for etcd');
  if (electionTimeoutMs > 50_000)
    refuseOption('electionTimeoutMs', electionTimeoutMs, 'to be at most 50000 for etcd');
  if (5 * heartbeatMs > electionTimeoutMs)
    refuseOption(
      'heartbeatMs',
      heartbeatMs,
      `to be at most a fifth of \`electionTimeoutMs\` (${electionTimeoutMs}) for etcd`,
    );
}

async function version(): Promise<string> {
  const options = {
    env: { PATH: process.env['PATH'], ...env },
    timeout: 30_000,
    killSignal: 'SIGKILL',
  } as const;
  const { stdout } = await promisify(execFile)('etcd', ['--version'], options).catch(
    (error: NodeJS.ErrnoException) => {
      const source =
        process.platform === 'darwin' ? "Homebrew's formula is etcd" : "Debian's package is etcd-server";
      const missing = `there is no program \`etcd\` on the PATH. ${source}`;
      throw new Error(error.code === 'ENOENT' ? missing : messageOf(error));
    },
  );
  const found = /^etcd Version: (\S+)/mu.exec(stdout)?.[1] ?? stdout.trim().slice(0, 60);
  if (!/^3\.[4-7]\./u.test(found))
    throw new Error(`version '${found}' is not supported. Put a version from 3.4 to 3.7 on the PATH`);
  return found;
}

function flagsOf({ electionTimeoutMs, heartbeatMs }: SystemSettings): string[] {
  return [
    `--heartbeat-interval=${heartbeatMs}`,
    `--election-timeout=${electionTimeoutMs}`,
    // Pre-vote is the default only since etcd 3.5.
    '--pre-vote=true',
    // Without this flag, a restarted etcd member skips most of its first election timeout.
    '--initial-election-tick-advance=false',
  ];
}

function urlOf(port: number): string {
  return `http://127.0.0.1:${port}`;
}
