/**
 * The live page's entry point. Events come from the server's stream or, in a recording, from the page itself.
 */
import { PlaybackClock } from './clock.js';
import type { PageData } from '../../report/browser/data.js';
import { attachDialog } from '../../report/browser/dialog.js';
import { demand, setMarkup } from '../../report/browser/elements.js';
import { escapeMarkup } from '../../report/browser/escape.js';
import { attachGestures } from './gestures.js';
import { heartbeatsPerSecond, describeNode } from './scene.js';
import type { NodePosition } from './scene.js';
import { drawScene } from './draw-scene.js';
import { ClusterTimeline } from './timeline.js';
import type { TimelineEvent } from './timeline.js';
import { attachSliders } from './sliders.js';
import { drawTimeBar } from './time-bar.js';
import { unusedName, actions } from './actions.js';
import type { Call, Action } from './actions.js';
import { headlineOf } from './headline.js';

/** The time span of the time bar in live mode, and the margin around a replayed election, in ms. */
const [barMs, marginMs] = [30_000, 25];
/** The playback speed for replaying an election. */
const slowMotionSpeed = 0.01;

const messageLabels = {
  request: 'receives a vote request from',
  granted: 'receives a vote from',
  refused: 'is denied a vote by',
  entries: 'receives a heartbeat or entries from',
  answer: 'receives a reply from',
} as const;

function find<E extends HTMLElement = HTMLElement>(id: string): E {
  return demand<E>(document, `#${id}`);
}

function buttonMarkup(key: string, name: string, about: string): string {
  return `<button data-key="${key}" title="${about}">${escapeMarkup(name)} <kbd>${key}</kbd></button>`;
}

function openLivePage(): void {
  const elections: PageData['elections'][number][] = [];
  const openElection = attachDialog(elections);
  const recorded = demand(document, '#story').textContent?.trim() ?? '';
  const isRecording = recorded !== '';
  const timeline = isRecording ? new ClusterTimeline(Number.POSITIVE_INFINITY) : new ClusterTimeline();
  const clock = new PlaybackClock(timeline);
  const maxLines = isRecording ? Number.POSITIVE_INFINITY : 200;
  const { methods = '', speed: rate = '1' } = find('live').dataset;
  /** The cluster methods that the page may call. The set is empty for recordings and benchmarks. */
  const allowedMethods = new Set(isRecording ? [] : methods.split(' ').filter((name) => name !== ''));
  const clusterSpeed = Number(rate);
  const scene = demand<SVGSVGElement>(document, '#scene');
  const bands = demand<SVGSVGElement>(document, '#bands');
  const range = find<HTMLInputElement>('moment');
  const speeds = find<HTMLSelectElement>('speed');
  const prefersReducedMotion = matchMedia('(prefers-reduced-motion: reduce)').matches;

  /** The node that the user selected. Null selects the current leader. */
  let selectedId: string | null = null;
  const marked = new Set<string>();
  const used = new Set<string>();
  /** The first failure of a recording, which stays its headline. */
  let failure: string | undefined;
  /** The latest election event, and the one that the headline currently describes. */
  let newest: TimelineEvent | null = null;
  let watched: TimelineEvent | null = null;
  let bar = { fromMs: 0, untilMs: barMs };
  let drawnBar = '';
  let places: readonly NodePosition[] = [];
  let drawnMs = 0;
  let drawn = '';

  const call = async (...request: Call): Promise<void> => {
    if (!allowedMethods.has(request[0])) return;
    if (clock.mode !== 'live') goToPresent();
    const problem = find('problem');
    const response = await fetch('call', { method: 'POST', body: JSON.stringify(request) }).catch(() => null);
    problem.textContent =
      response?.ok === true ? '' : ((await response?.text()) ?? 'The cluster has stopped.');
  };
  const showElection = (event: TimelineEvent | null): void => {
    watched = event;
    if (event?.text !== undefined) find('answer').textContent = failure ?? headlineOf(event.text);
    find('steps').hidden = event === null;
  };
  const resetSliders = attachSliders(allowedMethods, call);
  const goToPresent = (): void => {
    clock.mode = 'live';
    speeds.value = rate;
    showElection(newest);
  };
  const play = (fromMs: number, speed: number, untilMs?: number): void => {
    speeds.value = String(speed);
    clock.play(fromMs, speed, untilMs);
  };
  const replaySlowly = (): void => {
    const election = watched?.election;
    if (election === undefined) return;
    bar = { fromMs: election.lostMs - marginMs, untilMs: election.readyMs + marginMs };
    play(bar.fromMs, slowMotionSpeed, bar.untilMs);
  };
  const step = (by: 1 | -1): void => {
    const { events } = timeline;
    let at = timeline.indexAfter(clock.atMs) - (by === 1 ? 0 : 1);
    const isStep = (event: TimelineEvent): boolean =>
      event.atMs !== clock.atMs && (event.text ?? event.message ?? event.wroteMs) !== undefined;
    while (events[at] !== undefined && !isStep(events[at] as TimelineEvent)) at += by;
    clock.pause(events[at]?.atMs);
  };

  const appendLogLine = (event: TimelineEvent): void => {
    const { atMs, text = '', election } = event;
    const line = document.createElement('li');
    const time = document.createElement('button');
    time.textContent = `${(atMs / 1000).toFixed(3)} s`;
    time.value = String(election?.lostMs ?? atMs);
    time.addEventListener('click', () => {
      if (election === undefined) return clock.pause(atMs);
      showElection(event);
      replaySlowly();
    });
    line.append(time, ` ${text}`);
    find('told').prepend(line);
    if (find('told').childElementCount > maxLines) find('told').lastElementChild?.remove();
  };
  const addEvent = (event: TimelineEvent): void => {
    if (event.picture !== undefined) {
      elections.length = 0;
      for (const id of ['told', 'script']) find(id).textContent = '';
    }
    timeline.add(event);
    if (event.node !== undefined) used.add(event.node);
    if (event.text !== undefined) appendLogLine(event);
    if (event.origin !== undefined) find('origin').textContent = ` · ${event.origin}`;
    if (isRecording && event.failure !== undefined)
      find('answer').textContent = failure ??= headlineOf(event.failure);
    if (event.script !== undefined) {
      const line = document.createElement('code');
      line.textContent = `${event.script}\n`;
      find('script').append(line);
      // Keep the first line, which starts the cluster.
      if (find('script').childElementCount > maxLines) find('script').children[1]?.remove();
      find('copy').textContent = 'Copy';
    }
    if (event.script?.includes('heal()') === true) resetSliders();
    if (event.election === undefined) return;
    elections.push(event.election);
    if (elections.length > maxLines) elections.shift();
    newest = event;
    // Do not change the headline while the user is viewing the past.
    if (clock.mode === 'live') showElection(newest);
  };

  const selectedNode = (): string | null => selectedId ?? timeline.viewAt(clock.atMs).leader;
  const showSelected = (): void => {
    const id = selectedNode();
    const view = timeline.viewAt(clock.atMs).nodes[id ?? ''];
    find('chosen').textContent = id === null || view === undefined ? 'No leader' : describeNode(id, view);
    const buttonsFor = (to: Action['to'] | undefined): string[] =>
      actions
        .filter((verb) => verb.to === to && allowedMethods.has(verb.call('', '')[0]))
        .map(({ key, name, about }) => buttonMarkup(key, name, about));
    const others = [...marked].filter((other) => other !== id);
    const [toNode, toCluster] = [buttonsFor(view?.state), buttonsFor('cluster')];
    if (view !== undefined)
      toNode.push(
        buttonMarkup('m', 'mark', 'mark the node, then cut its link to another node or partition it'),
      );
    if (others.length === 1)
      toNode.push(buttonMarkup('k', `cut ${id}–${others[0]}`, 'cut the link between these two nodes'));
    if (marked.size > 0)
      toCluster.push(
        buttonMarkup('g', 'partition marked', 'cut all links between marked and unmarked nodes'),
      );
    setMarkup(find('to-node'), toNode.join(''));
    setMarkup(find('to-cluster'), toCluster.join(''));
  };
  /**
   * Returns the action of the main button: crash the leader or, if there is no leader, restart a crashed
   * node.
   */
  const nextCall = (): { readonly label: string; readonly request: Call } | null => {
    const cluster = timeline.viewAt(clock.atMs);
    const leader = cluster.leader;
    if (leader !== null) return { label: `Crash ${leader}, the leader`, request: ['crash', leader] };
    const down = Object.keys(cluster.nodes).find((id) => cluster.nodes[id]?.state === 'down');
    return down === undefined ? null : { label: `Restart ${down}`, request: ['restart', down] };
  };
  const press = (key: string): boolean => {
    const id = selectedNode();
    const verb = actions.find((each) => each.key === key);
    const other = [...marked].find((each) => each !== id);
    if (verb !== undefined && (id !== null || verb.to === 'cluster')) {
      void call(...verb.call(id ?? '', unusedName(used)));
    } else if (key === 'm' && id !== null) {
      if (!marked.delete(id)) marked.add(id);
    } else if (key === 'k' && id !== null && other !== undefined) void call('cut', id, other);
    else if (key === 'g' && marked.size > 0) void call('partition', [[...marked]], { mode: 'replace' });
    else if (key === ' ' && clock.mode === 'paused') play(clock.atMs, Number(speeds.value));
    else if (key === ' ') clock.pause();
    else if (key === 'ArrowLeft') step(-1);
    else if (key === 'ArrowRight') step(1);
    else if (key === 'n') goToPresent();
    else if (key === 'w') replaySlowly();
    else return false;
    return true;
  };

  /**
   * Returns the time bar's range around a position. For a recording this is the whole run; only a slow-motion
   * replay zooms in.
   */
  const barAround = (atMs: number): typeof bar =>
    isRecording
      ? { fromMs: timeline.firstMs, untilMs: timeline.lastMs }
      : { fromMs: Math.max(timeline.firstMs, atMs - barMs / 2), untilMs: atMs + barMs / 2 };
  const showTime = (nowMs: number): void => {
    const endMs = clock.endMs(nowMs);
    if (clock.mode === 'live' && !isRecording)
      bar = { fromMs: Math.max(timeline.firstMs, endMs - barMs * clusterSpeed), untilMs: endMs };
    else if (clock.mode === 'live' || clock.atMs < bar.fromMs || clock.atMs > bar.untilMs)
      bar = barAround(clock.atMs);
    [range.min, range.max] = [String(bar.fromMs), String(bar.untilMs)];
    range.value = String(clock.atMs);
    range.setAttribute('aria-valuetext', `${(clock.atMs / 1000).toFixed(3)} seconds`);
    const shown = [bar.fromMs, bar.untilMs, bands.clientWidth, timeline.events.length].join();
    if (shown === drawnBar) return;
    drawnBar = shown;
    setMarkup(bands, drawTimeBar(timeline, bar.fromMs, bar.untilMs, bands.clientWidth));
  };
  /** Log lines whose events were evicted from the timeline stay readable, but can no longer be jumped to. */
  const disableEvictedLines = (): void => {
    for (const time of find('told').querySelectorAll('button')) {
      time.disabled = Number(time.value) < timeline.firstMs;
    }
  };
  const showStatusLine = (): void => {
    const speed = clock.mode === 'live' ? clusterSpeed : clock.speed;
    const now = timeline.events[timeline.indexAfter(clock.atMs) - 1];
    const { message, node } = now ?? {};
    const sinceMs = Math.max(bar.fromMs, clock.atMs - barMs);
    const recent = timeline.events.slice(timeline.indexAfter(sinceMs), timeline.indexAfter(clock.atMs));
    const heard =
      message && clock.mode === 'paused' ? `${node} ${messageLabels[message.kind]} ${message.from}` : null;
    const label = now?.text ?? heard ?? recent.findLast(({ text }) => text !== undefined)?.text ?? '';
    const beats = heartbeatsPerSecond(timeline, clock.atMs);
    const acknowledged = timeline.acknowledgedWrites(clock.atMs - 1000, clock.atMs).length;
    const rates = [
      beats !== null && `${beats} heartbeats/s`,
      allowedMethods.size > 0 && `${acknowledged} client writes/s`,
    ];
    find('now').textContent =
      clock.mode !== 'paused' && speed >= 1
        ? rates.filter(Boolean).join(', ')
        : `${(clock.atMs / 1000).toFixed(4)} s${clock.mode === 'paused' ? '' : `, at 1/${Math.round(1 / speed)} speed`}  ${label}`;
    find('play').textContent = clock.mode === 'paused' ? 'Play' : 'Pause';
    find('slowly').hidden = (watched?.election?.lostMs ?? -1) < timeline.firstMs;
    find('present').hidden = clock.mode === 'live' || isRecording;
  };

  let lastMs = performance.now();
  const frame = (nowMs: number): void => {
    requestAnimationFrame(frame);
    clock.tick(nowMs, nowMs - lastMs);
    lastMs = nowMs;
    // If the user prefers reduced motion, draw only two frames per second.
    if (prefersReducedMotion && clock.mode !== 'paused' && nowMs - drawnMs < 500) return;
    const state = [
      clock.atMs,
      clock.mode,
      selectedId,
      ...marked,
      scene.clientWidth,
      timeline.events.length,
    ].join();
    if (state === drawn) return;
    drawn = state;
    const speed = clock.mode === 'live' ? clusterSpeed : clock.mode === 'paused' ? 0 : clock.speed;
    places = drawScene(scene, timeline, { atMs: clock.atMs, speed, selected: selectedNode(), marked });
    if (clock.mode === 'live' && nowMs - drawnMs < 200) return;
    drawnMs = nowMs;
    showTime(nowMs);
    showStatusLine();
    showSelected();
    const next = nextCall();
    find('next').textContent = next?.label ?? 'No leader';
    find<HTMLButtonElement>('next').disabled = next === null;
  };

  attachGestures(scene, () => places, {
    onSelect: (id) => {
      selectedId = id;
    },
    onCut: (from, to) => void call('cut', from, to),
    onPartition: (ids) => void call('partition', [ids], { mode: 'replace' }),
  });
  document.addEventListener('click', ({ target }) => {
    const key = (target as Element).closest('[data-key]')?.getAttribute('data-key');
    if (key != null) press(key);
  });
  document.addEventListener('keydown', (event) => {
    const { key, altKey, ctrlKey, metaKey, target } = event;
    const isTyping = (target as Element).closest('input, select, dialog') !== null;
    const isPressing = key === ' ' && (target as Element).closest('button') !== null;
    if (altKey || ctrlKey || metaKey || isTyping || isPressing || !press(key)) return;
    event.preventDefault();
  });
  range.addEventListener('input', () => clock.pause(Number(range.value)));
  // When the slider is released at either end, move the bar's range so that the user can keep scrubbing.
  range.addEventListener('change', () => {
    if (clock.atMs <= bar.fromMs || clock.atMs >= bar.untilMs) bar = barAround(clock.atMs);
  });
  speeds.addEventListener('change', () => play(clock.atMs, Number(speeds.value)));
  find('next').addEventListener('click', () => {
    const next = nextCall();
    if (next === null) return;
    void call(...next.request);
    selectedId = String(next.request[1]);
  });
  find('copy').addEventListener('click', async () => {
    await navigator.clipboard.writeText(find('script').textContent ?? '');
    find('copy').textContent = 'Copied';
  });
  find('steps').addEventListener('click', () => {
    if (watched?.election !== undefined) openElection(elections.indexOf(watched.election));
  });

  if (allowedMethods.size === 0) document.body.classList.add('watching');
  if (![...speeds.options].some(({ value }) => value === rate)) speeds.prepend(new Option(`${rate}×`, rate));
  speeds.value = rate;
  if (isRecording) {
    find('answer').textContent = 'This recording has no completed election.';
    for (const line of recorded.split(/\s*\n\s*/u)) (JSON.parse(line) as TimelineEvent[]).forEach(addEvent);
    clock.sync(timeline.lastMs, performance.now(), 0);
    replaySlowly();
    if (prefersReducedMotion) clock.pause();
  } else {
    const source = new EventSource('story');
    source.addEventListener('message', ({ data }) => {
      const { firstMs } = timeline;
      (JSON.parse(data as string) as TimelineEvent[]).forEach(addEvent);
      if (timeline.firstMs !== firstMs) disableEvictedLines();
      clock.sync(timeline.lastMs, performance.now(), clusterSpeed);
      find('problem').textContent = '';
    });
    source.addEventListener('error', () => {
      find('problem').textContent =
        'The cluster has stopped. You can still step through or replay its history.';
    });
  }
  requestAnimationFrame(frame);
  document.documentElement.dataset['ready'] = 'yes';
}

openLivePage();
