/**
 * The service that the operator runs: `service.js BUILD OPTIONS`, forked with an IPC channel. It starts a
 * replica of the checkout BUILD, writes unique values for as long as it lives, and reports what the checks
 * need.
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { sendReport, serveCalls } from '../../bench/support/replica-child.js';
import type * as Electorate from '../../src/index.js';
import type { Acknowledgement } from './history.js';
import type Journal from './journal.js';
import type { Write } from './journal.js';

/** What the operator can ask of the service, as through an admin route. */
export interface Calls {
  status(): Promise<Electorate.ReplicaStatus>;
  read(): Promise<string[]>;
  write(command: Omit<Write, 'value'>): Promise<Acknowledgement>;
  changeMembers(members: Readonly<Record<string, string>>): Promise<void>;
  transferLeadership(to: string | null): Promise<Electorate.Leader>;
  /** Aborts the membership changes that are still pending here. */
  cancelChanges(): Promise<void>;
}

export interface CallError {
  readonly code: string;
  readonly message: string;
  /** The member that the error is about. */
  readonly node?: unknown;
}

export type Outcome<T> = { readonly value: T; readonly error?: undefined } | { readonly error: CallError };

export type Report =
  | { readonly type: 'token'; readonly term: number }
  | { readonly type: 'acknowledged'; readonly write: Acknowledgement }
  | { readonly type: 'warning'; readonly message: string }
  | { readonly type: 'digest'; readonly value: string; readonly digest: string }
  | { readonly type: 'event'; readonly event: Electorate.ClusterEvent };

const callTimeoutMs = 20_000;
const writePauseMs = 40;
const reportedEvents: ReadonlySet<string> = new Set<Electorate.ClusterEvent['type']>([
  'clusterFailed',
  'configurationInForce',
  'exited',
  'failed',
  'invariantViolated',
  'outcomesDiffer',
  'snapshotInstalled',
  'storeFailed',
  'storeLost',
]);

const [build = '', options = ''] = process.argv.slice(2);
const report = sendReport<Report>;
const client = randomUUID().slice(0, 8);
let writes = 0;
let changes = new AbortController();

const calls: Calls = {
  status: () => replica.status(),
  read: () => replica.read(null, timeLimit()),
  write: async (command) => {
    writes += 1;
    const value = `${client}.${writes}`;
    const { index, term, result } = await replica.propose({ ...command, value }, timeLimit());
    const write = { value, position: result.position, index, term };
    report({ type: 'acknowledged', write });
    return write;
  },
  changeMembers: (members) => replica.changeMembers(members, { signal: changes.signal }),
  transferLeadership: (to) => replica.transferLeadership(to ?? undefined, timeLimit()),
  cancelChanges: async () => {
    changes.abort();
    changes = new AbortController();
  },
};

function timeLimit(): Electorate.CallOptions {
  return { signal: AbortSignal.timeout(callTimeoutMs) };
}

async function writeForever(): Promise<never> {
  // A write that is rejected may or may not take effect. The checks allow both.
  for (;;) await Promise.all([calls.write({}).catch(() => {}), sleep(writePauseMs)]);
}

process.on('warning', ({ message }) => report({ type: 'warning', message }));
new BroadcastChannel('digests').addEventListener('message', (event) =>
  report({ type: 'digest', ...(event as MessageEvent).data }),
);

const { Replica } = (await import(pathToFileURL(join(build, 'dist/src/index.js')).href)) as typeof Electorate;
const replica = await Replica.start<Journal>({
  ...(JSON.parse(options) as Electorate.ReplicaOptions),
  stateMachine: new URL('journal.js', import.meta.url),
});
replica.subscribe((event) => {
  if (reportedEvents.has(event.type)) report({ type: 'event', event });
});
serveCalls(calls);
void writeForever();
await replica.lead(async ({ term, signal }) => {
  report({ type: 'token', term });
  if (!signal.aborted) await once(signal, 'abort');
});
