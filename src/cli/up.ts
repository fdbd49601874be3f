/** `electorate up`: starts a cluster to watch and inject faults into. */
import { PassThrough } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { plainText } from '../base/text/plain-text.js';
import { startWith, type Cluster } from '../cluster/cluster.js';
import { ElectorateError } from '../base/errors.js';
import { burn } from '../lab/contention/burners.js';
import { refuseOption, resolveOptions } from '../base/options/option-table.js';
import { clusterOptionTable, type ClusterOptions } from '../base/options/cluster-options.js';
import { engineTable } from '../base/options/engine.js';
import { counted } from '../base/text/format.js';
import { livePage } from '../report/live/page.js';
import { methodsOf } from '../report/live/calls.js';
import { unwritable } from '../lab/result/files/shape.js';
import type { CommandSpec } from './command.js';
import { destinationOf, reserveStreams } from '../report/output/destination.js';
import { Interrupted, untilInterrupted } from './exit.js';
import { logEvents } from '../report/live/log-events.js';
import { openBrowser } from '../report/live/open-browser.js';
import { checkOutput, outputPath } from '../report/output/files.js';
import { outputTable } from './output/flags.js';
import { writeStream } from '../report/output/stream-output.js';
import { recordFeed } from '../report/live/recording.js';
import { writeScript } from '../report/live/script.js';
import { servePage } from '../report/live/server.js';
import { startFeed, type EventFeed } from '../report/live/feed.js';
import { TimeOrder } from '../report/live/time-order.js';
import { clockOf } from '../report/live/watch-elections.js';
import { startWriteLoad } from '../report/live/write-load.js';
import { designs } from '../base/options/designs.js';

const speedTable = {
  speed: {
    type: 'number',
    above: 0,
    max: 10,
    flag: '--speed <factor>',
    default: 1,
    about: 'simulation speed relative to real time, e.g. 0.05',
  },
} as const;

const upTable = {
  ...clusterOptionTable,
  engine: { ...engineTable.engine, flag: '--engine <name>' },
  ...speedTable,
  page: {
    type: 'switch',
    flag: '--page',
    about: 'open a live page in the browser to watch the cluster and inject faults',
  },
  record: {
    type: 'path',
    flag: '--record <file>',
    defaultText: 'none',
    about: 'record the run to a self-contained HTML file; use - for stdout',
  },
  force: outputTable.force,
} as const;

export const up: CommandSpec = {
  usage: 'up',
  description:
    'Starts a cluster on worker threads or in virtual time, and shows it live. Use the keyboard to crash, hang, ' +
    'isolate, restart, add and remove nodes. Without a terminal, prints one line per event. Runs ' +
    'until interrupted, then removes its temporary files.',
  examples: [
    'up',
    'up --page',
    'up --page --engine simulation --speed 0.05',
    'up --record cluster.html',
    'up --nodes 3 --election-timeout 1000',
    'up --data-dir ./cluster',
    'up --exit-notice on | tee log',
  ],
  options: upTable,
  first: [
    '--page',
    '--record',
    '--engine',
    '--speed',
    '--nodes',
    '--design',
    '--election-timeout',
    '--heartbeat',
    '--exit-notice',
    '--store',
    '--data-dir',
  ],
  defaultTexts: { '--exit-notice': 'off' },
  run: async ([{ page, record: file, force, speed: factor, ...options }]) => {
    const recorded = typeof file === 'string' ? outputPath(file) : null;
    if (recorded !== null) checkOutput('record', recorded, force === true);
    reserveStreams(recorded);
    const signal = untilInterrupted();
    const isSimulated = options['engine'] === 'simulation';
    const started = options as ClusterOptions;
    const { speed } = resolveOptions(speedTable, { speed: factor });
    if (!isSimulated && speed !== 1)
      refuseOption('speed', speed, 'to be omitted unless `engine` is `simulation`');
    const html = page === true || recorded !== null ? await livePage(methodsOf(started), speed) : null;
    await using cluster = await startWith(started, { speed }, { signal });
    const { voters, electionTimeoutMs, heartbeatMs, keep, dataDir, design } = cluster.options;
    const models = design && designs[design].models;
    process.stdout.write(
      `${counted(voters.length, 'node')}, election timeout ${electionTimeoutMs} ms, heartbeat interval ${heartbeatMs} ms\n` +
        (design === undefined
          ? ''
          : `Design: ${design}${models === undefined ? '' : `, a model of ${models}`}\n`) +
        (keep && dataDir !== null ? `Data folder (kept after exit): ${plainText(dataDir)}\n` : ''),
    );
    if (html === null) return await watch(cluster, signal);
    using feed = startFeed(cluster);
    const show = async (until: AbortSignal): Promise<void> => {
      if (recorded !== null)
        process.stdout.write(`Recording to ${recorded === '-' ? 'stdout' : plainText(recorded)}\n`);
      if (page !== true) {
        feed.emit({ wholeScript: writeScript(started, cluster.options, [], 0) });
        return await watch(cluster, until);
      }
      await using served = await servePage(cluster, feed, html, started);
      process.stdout.write(`\nLive page: ${served.address}\n\n`);
      openBrowser(served.address);
      const endWrites = startWriteLoad(cluster, feed);
      await printEvents(cluster, until).finally(async () => {
        endWrites();
        await burn(0);
      });
    };
    await (recorded === null ? show(signal) : recordDuring(show, { feed, file: recorded, html }, signal));
  },
};

/** Records the feed while `show` runs. The signal of `show` also aborts when a pipe takes no more of the recording. */
async function recordDuring(
  show: (until: AbortSignal) => Promise<void>,
  { feed, file, html }: { readonly feed: EventFeed; readonly file: string; readonly html: string },
  signal: AbortSignal,
): Promise<void> {
  const destination = destinationOf(file);
  if (destination.type === 'file') {
    using _ = recordFeed(feed, file, html);
    return await show(signal);
  }
  // The queue keeps a slow reader from blocking this thread. The size limit of a recording bounds it.
  const queue = new PassThrough();
  const ended = new AbortController();
  const sent = writeStream(destination, queue, ended.signal).catch((error: unknown) => {
    throw unwritable(file, error);
  });
  const stop = (): void => ended.abort(new Interrupted('SIGPIPE'));
  sent.then(stop, stop);
  try {
    using _ = recordFeed(feed, file, html, (text) => void queue.write(text));
    await show(AbortSignal.any([signal, ended.signal]));
  } finally {
    queue.end();
    stop();
    await sent;
  }
}

/** Shows the interactive terminal view. Without a terminal, prints one line per event instead. */
async function watch(cluster: Cluster, signal: AbortSignal): Promise<void> {
  const isTerminal = process.stdin.isTTY && process.stdout.isTTY;
  if (!isTerminal) return await printEvents(cluster, signal);
  // Imported lazily, because its rendering library would add about a third to the startup time of other
  // commands.
  const { showLive } = await import('./terminal-view.js');
  await showLive(cluster, signal);
}

/**
 * Prints a line for each event, in time order, until the signal aborts or the cluster fails. Rejects with the signal's reason
 * or `clusterFailed`.
 */
export async function printEvents(
  cluster: Cluster,
  signal: AbortSignal,
  stdout: NodeJS.WritableStream = process.stdout,
): Promise<never> {
  const failure = new AbortController();
  const end = AbortSignal.any([signal, failure.signal]);
  const lines = new TimeOrder(clockOf(cluster), (line) => void stdout.write(`${plainText(line)}\n`));
  const flush = (): void => lines.flush();
  // An uncaught exception exits without ending the wait below.
  process.once('exit', flush);
  const stops = [
    logEvents(cluster, (line, atMs) => lines.add(line, atMs)),
    cluster.subscribe((event) => {
      if (event.type === 'clusterFailed') failure.abort(new ElectorateError(event.type, event.reason));
    }),
  ];
  while (!end.aborted) await delay(60_000, undefined, { signal: end }).catch(() => {});
  for (const stop of stops) stop();
  process.off('exit', flush);
  flush();
  throw end.reason;
}
