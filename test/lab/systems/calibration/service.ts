/**
 * One member of the calibration service. The member that creates the link `term-N` in the shared working directory
 * holds the lease of term N, and renews it by growing the file `renewals-N`.
 */
import { spawn } from 'node:child_process';
import { appendFileSync, lstatSync, readlinkSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer, request as httpRequest, type IncomingMessage } from 'node:http';
import type { MemberSettings } from './switches.js';
import { logTo, nowMs } from './truth.js';

type Reply = readonly [status: number, body: unknown];

const settings = JSON.parse(process.argv[2] as string) as MemberSettings;
const { id, port, leaseMs, renewMs, switches } = settings;
const log = logTo(settings.logFile);

/** The newest term that this member has seen, and the term in which it believes that it leads. */
let term = 0;
let ledTerm: number | null = null;
let renewals = 0;
let missedRenewals = 0;
let tickedMs = 0;
let followerWrites = 0;
/** The next step of a second leader's failure. It waits for a poll, so that a stalled observer cannot miss a role. */
let afterPoll: (() => void) | null = null;

log({ type: 'started', id });
process.on('exit', () => log({ type: 'exited', id }));
console.log(`${id} is starting`);
if (switches.atStart === 'crashes') openDatabase(40);
else if (switches.atStart === 'daemonizes') daemonize();
else setTimeout(serve, switches.startDelayMs ?? 0);

/** Throws from deep calls, so that the message is far from the end of the output. */
function openDatabase(depth: number): void {
  Error.stackTraceLimit = 20;
  if (depth === 0) throw new Error('the database is locked');
  openDatabase(depth - 1);
}

function daemonize(): void {
  const args = [process.argv[1] as string, JSON.stringify({ ...settings, switches: {} })];
  spawn(process.execPath, args, { detached: true, stdio: 'ignore' }).unref();
}

function serve(): void {
  const server = createServer(async (request, response) => {
    const [status, body] = await answer(request.resume());
    response.writeHead(status).end(JSON.stringify(body));
  });
  // A request that meets the closing of an idle connection would fail without a trace in the log.
  server.keepAliveTimeout = 0;
  server.listen(port, '127.0.0.1', () => {
    log({ type: 'listening', id });
    publishRole();
    tickedMs = nowMs();
    setInterval(tick, renewMs);
  });
}

/** Counts missed renewals instead of time, so that a stall of the whole machine deposes no leader. */
function tick(): void {
  const forMs = nowMs() - tickedMs;
  tickedMs += forMs;
  if (forMs > 2 * renewMs) log({ type: 'stalled', id, forMs });
  readTerm();
  if (ledTerm !== null) return appendFileSync(`renewals-${ledTerm}`, '.');
  const seen = lstatSync(`renewals-${term}`, { throwIfNoEntry: false })?.size ?? 0;
  missedRenewals = seen === renewals ? missedRenewals + 1 : 0;
  renewals = seen;
  if (term === 0 || missedRenewals * renewMs >= leaseMs) campaign();
}

function readTerm(): void {
  while (lstatSync(`term-${term + 1}`, { throwIfNoEntry: false }) !== undefined) {
    const wasHolder = ledTerm === term;
    [term, renewals, missedRenewals] = [term + 1, 0, 0];
    if (!wasHolder || switches.onLostLease === 'never notices') continue;
    if (switches.onLostLease === 'notices after 3 s') setTimeout(stepDown, 3000);
    else stepDown();
  }
}

function campaign(): void {
  try {
    symlinkSync(String(port), `term-${term + 1}`);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return;
    throw error;
  }
  term += 1;
  ledTerm = term;
  log({ type: 'led', id, term });
  publishRole();
  if (term === 2 && switches.secondLeader !== undefined) afterPoll = () => setTimeout(failAsLeader, 400);
}

function failAsLeader(): void {
  if (switches.secondLeader === 'crashes') openDatabase(40);
  stepDown();
  afterPoll = () => setTimeout(() => term === 2 && campaign(), 300);
}

function stepDown(): void {
  log({ type: 'deposed', id, term: ledTerm as number });
  ledTerm = null;
  publishRole();
  if (switches.onLostLease !== 'exits') return;
  console.error(`${id} lost its lease`);
  process.exit(1);
}

function publishRole(): void {
  if (switches.cachesLeads !== true) return;
  writeFileSync(`${id}.next`, String(ledTerm !== null));
  renameSync(`${id}.next`, `${id}.leads`);
}

async function answer({ url = '', headers }: IncomingMessage): Promise<Reply> {
  if (switches.needsContentType === true && headers['content-type']?.startsWith('application/json') !== true)
    return [415, 'unsupported media type'];
  readTerm();
  const [, route, number] = url.split('/');
  if (route === 'leads') {
    afterPoll?.();
    afterPoll = null;
    return [200, ledTerm !== null];
  }
  if (route === 'term') return [200, term];
  const write = Number(number);
  if (ledTerm !== null) {
    log({ type: 'acknowledged', id, write, term: ledTerm });
    return [200, true];
  }
  if (route === 'forwarded') return [503, 'not the leader'];
  const reply = await answerAsFollower(write);
  if (reply[0] !== 200) log({ type: 'refused', id, write, status: reply[0] });
  return reply;
}

async function answerAsFollower(write: number): Promise<Reply> {
  if (switches.followers === 'answer 503' || term === 0) return [503, 'not the leader'];
  followerWrites += 1;
  if (switches.followers !== undefined && followerWrites % 2 === 0) return [500, 'out of connections'];
  return await new Promise((resolve) => {
    const leader = { host: '127.0.0.1', port: Number(readlinkSync(`term-${term}`)) };
    const headers = { 'content-type': 'application/json' };
    const failed: Reply = [502, 'the leader is unreachable'];
    httpRequest({ ...leader, method: 'POST', path: `/forwarded/${write}`, headers }, (response) =>
      resolve(response.resume().statusCode === 200 ? [200, true] : failed),
    )
      .on('error', () => resolve(failed))
      .end();
  });
}
