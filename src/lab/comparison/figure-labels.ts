/** The names under which a comparison shows its figures. */
import { listed } from '../../text/format.js';
import type { Phases } from '../result/election.js';
import type { Figure } from './figure-samples.js';

/** The label of each figure but the phases of an election. A unit follows after a comma. */
export const figureLabels: Readonly<Record<Exclude<Figure, keyof Phases>, string>> = {
  elected: 'election latency',
  campaign: 'after failure detection',
  committed: 'until first commit',
  recovered: 'election latency after the contention',
  falseElections: 'false elections per fault',
  refused: 'refused requests, %',
  newTerms: 'new terms',
  longestWait: 'longest client wait, ms',
  known: 'until known to all nodes',
  outage: 'client write outage',
  rounds: 'rounds',
  splitVotes: 'split votes',
  termSteps: 'new terms',
  unelected: 'no leader elected',
  unanswered: 'no write acknowledged',
  writesPerSecond: 'throughput, writes/s',
  writeP50: 'write latency p50, ms',
  writeP99: 'write latency p99, ms',
  writeMax: 'write latency max, ms',
  longestGap: 'longest write outage, ms',
  readsPerSecond: 'throughput, reads/s',
  readP50: 'read latency p50, ms',
  readP99: 'read latency p99, ms',
  needless: 'false elections per minute',
  interruptions: 'interruptions per minute',
  polledInterruptions: 'polled interruptions per minute',
  failedWrites: 'failed writes, %',
  cpu: 'CPU use, % of one CPU',
  throttled: 'throttled time, %',
  nearMisses: 'near misses per minute',
  leaderless: 'leaderless time, ms per minute',
  unserved: 'client outage, ms per minute',
};

/** Lists figures for a sentence, each once and without its unit. */
export function listFigures(figures: readonly { readonly figure: Figure }[]): string {
  const labels: Partial<Record<Figure, string>> = figureLabels;
  return listed([...new Set(figures.map(({ figure }) => (labels[figure] ?? figure).replace(/,.*/u, '')))]);
}
