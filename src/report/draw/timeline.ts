/**
 * Draws the timeline of one election: its phases to scale, and one lane per node with its events, disk writes
 * and messages.
 */
import type { Election, Phases, Timeline } from '../../lab/result/format/election.js';
import { escapeMarkup } from '../browser/escape.js';
import { phaseName, phaseWords } from '../words.js';
import type { Drawn } from './draw.js';
import { styleOf } from './palette.js';

/** The symbols drawn on a lane, each with a legend label and an SVG path centred on (0, 0). */
const signs = {
  suspicion: ['suspects the leader', 'M-5 0a5 5 0 1 0 10 0a5 5 0 1 0-10 0z'],
  round: ['campaigns', 'M0-6L6 5H-6Z'],
  elected: ['is elected', 'M0-7L7 0L0 7L-7 0Z'],
  ready: ['first commit', 'M-5-5H5V5H-5Z'],
  known: ['follows the new leader', 'M-3 0a3 3 0 1 0 6 0a3 3 0 1 0-6 0z'],
  write: ['disk write', 'M-12 0H12'],
  request: ['vote request', 'M-13 0H13'],
  granted: ['vote granted', 'M-13 0H13'],
  refused: ['vote refused', 'M-13 0H13'],
} as const;

/** The timeline symbols as `<defs>` content. Include this once per document. */
export const signDefs: string = Object.entries(signs)
  .map(([kind, [, shape]]) => `<path id="sign-${kind}" class="${kind}" d="${shape}"/>`)
  .join('');

type TimelineDrawing = Pick<Drawn, 'legend'> & { readonly svg: string; readonly height: number };

/**
 * Draws the phases and lanes of an election. Horizontal positions are percentages, so text and symbols keep
 * their size at any width.
 */
export function drawTimeline({ fault, phases, timeline }: Election): TimelineDrawing[] {
  return [
    ...(phases === null ? [] : [drawPhases(phases, fault)]),
    ...(timeline === null || timeline.rounds.length === 0 ? [] : [drawLanes(timeline)]),
  ];
}

/** Draws two bars: all phases, and the same without failure detection, which otherwise dwarfs the rest. */
function drawPhases(phases: Phases, fault: Election['fault']): TimelineDrawing {
  const parts = Object.keys(phaseWords) as (keyof Phases)[];
  const rows = [
    [`From the ${fault === 'start' ? 'start' : 'loss of the leader'}`, parts],
    ['From the start of the campaign', parts.slice(1)],
  ] as const;
  const boxes = rows.flatMap(([title, drawn], row) => {
    const whole = drawn.reduce((sum, part) => sum + phases[part], 0) || 1;
    let from = 0;
    const bars = drawn.map((part) => {
      const size = (100 * phases[part]) / whole;
      from += size;
      return `<rect x="${(from - size).toFixed(2)}%" y="${17 + 50 * row}" width="${size.toFixed(2)}%" height="24" fill="${styleOf(part).fill}"/>`;
    });
    return [`<text y="${12 + 50 * row}">${title}</text>`, ...bars];
  });
  return {
    legend: parts.map((part) => ({ label: phaseName(part, fault), swatch: styleOf(part).swatch })),
    svg: boxes.join(''),
    height: 93,
  };
}

const laneHeight = 44;

function drawLanes({ suspicions, rounds, writes, leaders, known }: Timeline): TimelineDrawing {
  const requests = rounds.flatMap(({ node, requests: sent }) =>
    sent.map((each) => ({ ...each, from: node })),
  );
  const nodes = [...new Set<string>(requests.flatMap(({ from, to }) => [from, to]))].toSorted();
  const moments: readonly (readonly [kind: keyof typeof signs, node: string, atMs: number | null])[] = [
    ...suspicions.map(({ node, atMs }) => ['suspicion', node, atMs] as const),
    ...rounds.map(({ node, openedMs }) => ['round', node, openedMs] as const),
    ...known.map(({ node, atMs }) => ['known', node, atMs] as const),
    ...leaders.map(({ node, electedMs }) => ['elected', node, electedMs] as const),
    ...leaders.map(({ node, readyMs }) => ['ready', node, readyMs] as const),
  ];
  const times = moments.flatMap(([, , atMs]) => atMs ?? []);
  const first = times.reduce((a, b) => Math.min(a, b));
  const last = times.reduce((a, b) => Math.max(a, b));
  const height = nodes.length * laneHeight;
  const x = (ms: number): string => `${(3 + (94 * (ms - first)) / (last - first || 1)).toFixed(2)}%`;
  const y = (node: string): number => (nodes.indexOf(node) + 0.6) * laneHeight;
  const line = (
    kind: string,
    from: string,
    fromMs: number | null,
    to: string,
    toMs: number | null,
  ): string => {
    if (fromMs === null || toMs === null || fromMs < first || fromMs > last) return '';
    return `<line class="${kind}" x1="${x(fromMs)}" y1="${y(from)}" x2="${x(Math.min(toMs, last))}" y2="${y(to)}"/>`;
  };
  return {
    legend: Object.entries(signs).map(([kind, [label]]) => ({
      label,
      swatch: `<use href="#sign-${kind}" x="14" y="6"/>`,
    })),
    svg: [
      ...[0, 0.25, 0.5, 0.75, 1].map((part) => {
        const ms = first + part * (last - first);
        // To fit a phone screen, only the last label has a unit, and it is right-aligned so that it does not
        // overflow.
        const [at, anchor, unit] = part === 1 ? ['100%', 'end', ' ms'] : [x(ms), 'middle', ''];
        return `<line class="lane" x1="${x(ms)}" x2="${x(ms)}" y1="10" y2="${height}"/><text x="${at}" y="${height + 16}" text-anchor="${anchor}">${ms.toFixed(1)}${unit}</text>`;
      }),
      ...nodes.map(
        (node) =>
          `<line class="lane" x2="100%" y1="${y(node)}" y2="${y(node)}"/><text y="${y(node) - 9}">${escapeMarkup(node)}</text>`,
      ),
      ...writes.map(({ node, atMs, tookMs }) => line('write', node, atMs, node, atMs + tookMs)),
      ...requests.flatMap(({ from, to, sentMs, arrivedMs, decidedMs, answer, answerArrivedMs }) => [
        line('request', from, sentMs, to, arrivedMs),
        line(answer === 'granted' ? 'granted' : 'refused', to, decidedMs, from, answerArrivedMs),
      ]),
      ...moments.map(([kind, node, atMs]) =>
        atMs === null ? '' : `<use href="#sign-${kind}" x="${x(atMs)}" y="${y(node)}"/>`,
      ),
    ].join(''),
    height: height + 24,
  };
}
