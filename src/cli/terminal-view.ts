/**
 * The interactive terminal view of `electorate up`: a table of nodes, an event log, and keys that inject
 * faults.
 */
import { emitKeypressEvents, type Key } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import type { ReadStream, WriteStream } from 'node:tty';
import { styleText } from 'node:util';
import { createLogUpdate } from '../base/libraries/log-update.cjs';
import type { Cluster } from '../cluster/cluster.js';
import type { NodeStatus } from '../runtime/actor/node-status.js';
import type { SupervisedNode } from '../runtime/supervision/supervised.js';
import { messageOf } from '../base/errors.js';
import type { Block } from '../report/blocks.js';
import { unusedName, actions, type Action, type ActionTarget } from '../report/live/browser/actions.js';
import { renderText } from '../report/render/text.js';
import { describeUnfitness } from '../base/text/unfitness.js';
import { wrap } from '../report/render/wrap.js';
import { callCluster } from '../report/live/calls.js';
import { Interrupted } from './exit.js';
import { timeWidth } from '../report/live/event-text.js';
import { logEvents } from '../report/live/log-events.js';
import { clockOf } from '../report/live/watch-elections.js';

/** The minimum time between redraws. Without events, the view is refreshed every `idleMs`. */
const frameMs = 50;
const idleMs = 1000;

/** The standard streams of `process`, or a test double. */
export interface Terminal {
  readonly stdin: Pick<ReadStream, 'setRawMode' | 'resume' | 'pause'> & NodeJS.ReadableStream;
  readonly stdout: NodeJS.WritableStream & Partial<Pick<WriteStream, 'columns' | 'rows'>>;
}

const help = ['q quit', '↑↓ select', ...actions.map(({ key, name }) => `${key} ${name}`)]
  // Non-breaking spaces keep each key on the same line as its label.
  .map((key) => key.replaceAll(' ', '\u00A0'))
  .join('  ');

/**
 * Takes over the terminal until the user presses `q`, and rejects if interrupted. Both stdin and stdout must
 * be TTYs.
 */
export async function showLive(
  cluster: Cluster,
  signal: AbortSignal,
  { stdin, stdout }: Terminal = process,
): Promise<void> {
  const screen = createLogUpdate(stdout as WriteStream);
  const quit = new AbortController();
  const end = AbortSignal.any([quit.signal, signal]);
  const lines: { readonly line: string; readonly atMs: number }[] = [];
  /**
   * The node ids currently on screen. Keys act on these, even if the membership has changed since the last
   * redraw.
   */
  let shown: readonly string[] = cluster.nodeIds;
  let selected = shown[0] ?? '';
  /** The state that each node has on screen. */
  let lifecycles = new Map<string, Lifecycle>(shown.map((id) => [id, 'up']));
  /**
   * Every node id seen so far. A new node never reuses one, because it would inherit the old node's store,
   * which may be faulty.
   */
  const used = new Set<string>(shown);
  const isolated = new Set<string>();
  let height = 0;
  let idle = new AbortController();

  // Events from different threads arrive in any order. Sort by time so that causes appear before their
  // effects.
  const addLine = (line: string, atMs: number): void => {
    lines.push({ line, atMs });
    lines.sort((a, b) => a.atMs - b.atMs);
    lines.splice(0, lines.length - 100);
    idle.abort();
  };
  const onKey = (_: string | undefined, { name = '', ctrl }: Key): void => {
    if (name === 'q') quit.abort();
    // In raw mode, Ctrl-C arrives as a key press instead of SIGINT.
    else if (ctrl === true && name === 'c') quit.abort(new Interrupted('SIGINT'));
    else if (name === 'up') selected = shown.at(shown.indexOf(selected) - 1) ?? selected;
    else if (name === 'down') selected = shown[(shown.indexOf(selected) + 1) % shown.length] ?? selected;
    else void act(name);
    idle.abort();
  };
  const act = async (key: string): Promise<void> => {
    const action = actions.find((each) => each.key === key);
    if (action === undefined) return;
    try {
      checkState(action, selected, lifecycles.get(selected) ?? 'down');
      await callCluster(cluster, action.call(selected, unusedName(used)));
    } catch (error) {
      addLine(`${' '.repeat(timeWidth)}${action.name}: ${messageOf(error)}`, clockOf(cluster).nowMs());
    }
  };
  // A resize reflows the old lines to unknown positions, so clear the whole screen.
  const onResize = (): void => {
    stdout.write('\u001B[2J\u001B[H');
    screen.done();
    idle.abort();
  };
  const stops = [
    logEvents(cluster, addLine),
    cluster.subscribe((event) => {
      const { type, node } = event;
      if (node !== null) used.add(node);
      if (type === 'isolated' && node !== null) isolated.add(node);
      if (type === 'healed') isolated.clear();
      const isHealed = type === 'nodeHealed' || (type === 'faultHealed' && event.fault === 'isolate');
      if (isHealed && node !== null) isolated.delete(node);
    }),
  ];
  emitKeypressEvents(stdin);
  stdin.setRawMode(true);
  stdin.on('keypress', onKey);
  stdin.resume();
  stdout.on('resize', onResize);
  try {
    while (!end.aborted) {
      idle = new AbortController();
      // In slow motion a status takes long, and quitting must not wait for it.
      const found = await nodesOf(cluster, end).catch((error: unknown) => {
        if (!end.aborted) throw error;
      });
      if (found === undefined) break;
      const nodes = found.map((node) => ({ ...node, isolated: isolated.has(node.id) }));
      shown = nodes.map(({ id }) => id);
      lifecycles = new Map(nodes.map(({ id, lifecycle }) => [id, lifecycle]));
      if (!shown.includes(selected)) selected = shown[0] ?? '';
      const logLines = lines.map(({ line }) => line);
      const frame = frameOf(nodes, selected, logLines, stdout);
      const { length } = frame.split('\n');
      // log-update rewrites only changed lines, and picks the wrong ones when the frame's height changes.
      if (length !== height) screen.clear();
      height = length;
      screen(frame);
      const signals = { signal: AbortSignal.any([end, idle.signal]) };
      await delay(idleMs, undefined, signals).catch(() => {});
      await delay(frameMs);
    }
  } finally {
    stdin.off('keypress', onKey);
    stdin.setRawMode(false);
    stdin.pause();
    stdout.off('resize', onResize);
    for (const stop of stops) stop();
    screen.done();
  }
  if (end.reason instanceof Interrupted) throw end.reason;
}

type Lifecycle = SupervisedNode['lifecycle'];

/** Throws if the action does not apply to a node in this state. As on the page, a node that does not run is down. */
function checkState({ to }: Action, id: string, lifecycle: Lifecycle): void {
  const state: ActionTarget = lifecycle === 'up' || lifecycle === 'hung' ? lifecycle : 'down';
  if (to.includes('cluster') || to.includes(state)) return;
  throw new Error(`${id} is ${state}, and this key needs a node that is ${to.join(' or ')}`);
}

type Node = SupervisedNode & { readonly status: NodeStatus | null; readonly isolated: boolean };

/**
 * Fetches the status of every node. A node that crashes, joins or leaves during the request gets a null
 * status.
 */
async function nodesOf(cluster: Cluster, end: AbortSignal): Promise<Node[]> {
  const { nodes } = await cluster.status({ signal: end });
  const signal = AbortSignal.timeout(idleMs);
  return Promise.all(
    nodes.map(async (node) => {
      const ask = async (): Promise<NodeStatus> => await cluster.node(node.id).status({ signal });
      const status = node.lifecycle === 'up' ? await ask().catch(() => null) : null;
      return { ...node, isolated: false, status };
    }),
  );
}

/** Renders one frame that fits the terminal's width and height. */
function frameOf(
  nodes: readonly Node[],
  selected: string,
  lines: readonly string[],
  stdout: Terminal['stdout'],
): string {
  // Some terminals report 0 when their size is unknown.
  const columns = stdout.columns || 80;
  const rows = stdout.rows || 24;
  const shown = columns < 60 ? 3 : columns < 80 ? 6 : 8;
  const head = ['  node', 'state', 'term', 'leader', 'committed', 'applied', 'snapshot', 'restarts'];
  const cells = nodes.map((node) => {
    const { term, leaderId, commitIndex, appliedIndex, snapshotIndex } = node.status ?? {};
    const name = `${node.id === selected ? '▸' : ' '} ${node.id}`;
    return [
      name,
      stateOf(node),
      ...[term, leaderId, commitIndex, appliedIndex, snapshotIndex || null, node.restarts].map((cell) =>
        String(cell ?? '–'),
      ),
    ];
  });
  const table: Block = {
    type: 'table',
    head: head.slice(0, shown),
    rows: cells.map((row) => row.slice(0, shown)),
  };
  const unfit = nodes.flatMap(({ id, status }) =>
    status?.unfit === undefined ? [] : wrap(`${id} is ${describeUnfitness(status.unfit)}.`, columns),
  );
  const above = [
    ...renderText({ blocks: [table] }, { columns }).split('\n'),
    ...unfit,
    '',
    ...wrap(help, columns),
    '',
  ];
  // Show the latest log lines that fit. Long lines wrap, indented past the timestamp, and lose their end if
  // space runs out.
  const logLines: string[] = [];
  let rowsLeft = Math.max(1, rows - above.length - 1);
  for (const line of lines.toReversed()) {
    const parts = wrap(line.slice(timeWidth), columns - timeWidth).slice(0, rowsLeft);
    logLines.unshift(
      ...parts.map((part, at) => `${at === 0 ? line.slice(0, timeWidth) : ' '.repeat(timeWidth)}${part}`),
    );
    rowsLeft -= parts.length;
  }
  return [...above, ...logLines]
    .map((line) => {
      const format = formats.find(([pattern]) => pattern.test(line))?.[1];
      return format === undefined ? line : styleText(format, line, { stream: stdout });
    })
    .join('\n');
}

/** Text styles for lines. The first matching pattern wins. */
const formats = [
  [/ Election latency /u, 'bold'],
  [/^[▸ ] \S+ +isolated/u, 'yellow'],
  [/^[▸ ] \S+ +leader/u, 'green'],
  [/^[▸ ] \S+ +(?:down|hung|failed|store)/u, 'red'],
] as const;

function stateOf({ lifecycle, status, isolated, failure }: Node): string {
  if (lifecycle !== 'up') return failure === null ? lifecycle : `${lifecycle}: ${failure.message}`;
  if (status?.participating === false) return 'store failed';
  const role = status === null ? '' : status.learner ? 'learner' : status.role;
  if (isolated) return `isolated ${role}`;
  return status?.role === 'leader' && !status.confirmed ? 'unconfirmed leader' : role;
}
