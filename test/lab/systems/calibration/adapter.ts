/**
 * The adapter of the calibration service. `CALIBRATION_SWITCHES` holds the switches as JSON, and each group gets a log
 * in the folder `CALIBRATION_LOGS`, numbered from 0.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { System, SystemGroup, SystemSettings, SystemTools } from '../../../../src/lab/systems/system.js';
import type { MemberSettings, Switches } from './switches.js';
import { logTo, nowMs } from './truth.js';

type Log = ReturnType<typeof logTo>;
type Post = (id: string, path: string, signal: AbortSignal) => Promise<unknown>;

const switches = JSON.parse(process.env['CALIBRATION_SWITCHES'] ?? '{}') as Switches;
const service = fileURLToPath(new URL('service.js', import.meta.url));
const engine = fileURLToPath(new URL('engine.js', import.meta.url));
let groups = 0;

const { writes, restartOnExit, startTimeoutMs } = switches;
const calibration = {
  name: 'calibration',
  describe: ({ electionTimeoutMs }: SystemSettings) => `a lease of ${electionTimeoutMs} ms`,
  start,
  writes,
  restartOnExit,
  startTimeoutMs,
} as System;

export default calibration;

async function start(settings: SystemSettings, tools: SystemTools): Promise<Partial<SystemGroup>> {
  const logFile = `${process.env['CALIBRATION_LOGS']}/${groups++}`;
  const log = logTo(logFile);
  log({ type: 'starting' });
  const ports = await launch(settings, tools, logFile);
  if (switches.adapterBug === 'throws in start') failInAdapter();
  const post: Post = (id, path, signal) => tools.post(ports.get(id) as number, path, {}, signal);
  const leaderships = async (signal: AbortSignal): Promise<number> => {
    const term = Number(await Promise.any(settings.ids.map((id) => post(id, '/term', signal))));
    log({ type: 'counted', term });
    return term;
  };
  log({ type: 'launched' });
  return {
    leads: loggedLeads(post, log, tools.folder),
    ...(writes !== 'none' && { write: loggedWrite(post, log) }),
    ...(switches.countsTerms === true && { leaderships }),
  };
}

/** Returns the port of each member. */
async function launch(
  { ids, electionTimeoutMs: leaseMs, heartbeatMs: renewMs }: SystemSettings,
  { freePort, run }: SystemTools,
  logFile: string,
): Promise<Map<string, number>> {
  const ports = new Map<string, number>();
  const client = switches.hasEngine === true ? [engine] : [];
  if (switches.hasEngine === true) await run('engine', process.execPath, [engine]);
  for (const id of ids) {
    const member: MemberSettings = { id, port: await freePort(), leaseMs, renewMs, logFile, switches };
    ports.set(id, member.port);
    await run(id, process.execPath, [...client, service, JSON.stringify(member)]);
  }
  return ports;
}

function loggedLeads(post: Post, log: Log, folder: string): SystemGroup['leads'] {
  let bug = switches.adapterBug;
  return async (id, signal) => {
    const fromMs = nowMs();
    let leads: boolean | null = null;
    try {
      leads =
        switches.cachesLeads === true
          ? readFileSync(`${folder}/${id}.leads`, 'utf8') === 'true'
          : (await post(id, '/leads', signal)) === true;
    } finally {
      log({ type: 'polled', id, fromMs, leads });
    }
    if (leads && bug === 'uncaught error') setImmediate(failInAdapter);
    if (leads && bug === 'unhandled rejection') void Promise.resolve().then(failInAdapter);
    if (leads) bug = undefined;
    return leads;
  };
}

function loggedWrite(post: Post, log: Log): SystemGroup['write'] {
  const numbers = new WeakMap<AbortSignal, number>();
  let count = 0;
  const numberOf = (signal: AbortSignal): number => {
    const write = numbers.get(signal) ?? count++;
    if (!numbers.has(signal)) signal.addEventListener('abort', () => log({ type: 'released', write }));
    numbers.set(signal, write);
    return write;
  };
  return async (id, signal) => {
    signal.throwIfAborted();
    const fromMs = nowMs();
    const write = numberOf(signal);
    if (switches.costlyWrite === 'after an await') await Promise.resolve();
    if (switches.costlyWrite !== undefined) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 15);
    let isOk = false;
    try {
      await post(id, `/write/${write}`, signal);
      isOk = true;
    } finally {
      log({ type: 'attempted', write, fromMs, isOk });
    }
  };
}

function failInAdapter(): never {
  throw new TypeError('the adapter has a typo');
}
