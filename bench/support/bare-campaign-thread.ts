/** A node of the bare campaign. It campaigns on command, and grants every vote request. */
import { parentPort, workerData, type MessagePort } from 'node:worker_threads';
import { openBareLog } from './bare-log.js';

/** A vote message with the same size and shape as a real one. */
interface Message {
  readonly type: 'preVoteRequest' | 'preVoteReply' | 'voteRequest' | 'voteReply';
  readonly group: string;
  readonly from: string;
  readonly to: string;
  readonly incarnation: number;
  readonly term: number;
  readonly round: { readonly incarnation: number; readonly counter: number };
  readonly lastLog: { readonly term: number; readonly index: number };
}

export interface NodeData {
  readonly id: string;
  /** The channel to each other node, by its ID. */
  readonly ports: ReadonlyMap<string, MessagePort>;
  /** The folder of the log, or null to skip disk writes. */
  readonly folder: string | null;
  /** How long the node keeps its CPU busy before it acts on a command or a message. */
  readonly workMs: number;
}

/** The votes that a candidate needs besides its own, in a cluster of five. */
const grantsNeeded = 2;

const { id, ports, folder, workMs } = workerData as NodeData;
const append = folder === null ? null : await openBareLog(folder);
let campaign = { term: 0, startMs: 0, electedMs: 0, preVotes: 0, votes: 0 };
let ownVote: Promise<void> | undefined;

for (const port of ports.values()) port.on('message', (message: Message) => void handle(message));
parentPort?.on('message', () => {
  campaign = { term: campaign.term + 1, startMs: performance.now(), electedMs: 0, preVotes: 0, votes: 0 };
  work();
  send('preVoteRequest', campaign.term, ports.keys());
});
parentPort?.postMessage('up');

async function handle({ type, from, term }: Message): Promise<void> {
  work();
  switch (type) {
    case 'preVoteRequest':
      send('preVoteReply', term, [from]);
      break;
    case 'preVoteReply':
      campaign.preVotes += 1;
      if (campaign.preVotes !== grantsNeeded) break;
      // As in a node, the candidate's write overlaps with its requests.
      ownVote = append?.(JSON.stringify({ term, id }));
      send('voteRequest', term, ports.keys());
      break;
    case 'voteRequest':
      await append?.(JSON.stringify({ term, from }));
      send('voteReply', term, [from]);
      break;
    case 'voteReply':
      await ownVote;
      campaign.votes += 1;
      if (campaign.votes === grantsNeeded) campaign.electedMs = performance.now();
      // The report waits for the last reply, which would otherwise count in the next campaign.
      if (campaign.votes === ports.size) parentPort?.postMessage(campaign.electedMs - campaign.startMs);
  }
}

function send(type: Message['type'], term: number, peers: Iterable<string>): void {
  const round = { incarnation: 1, counter: term };
  const message = {
    type,
    group: 'bare',
    from: id,
    incarnation: 1,
    term,
    round,
    lastLog: { term, index: term },
  };
  for (const to of peers) ports.get(to)?.postMessage({ ...message, to } satisfies Message);
}

function work(): void {
  const untilMs = performance.now() + workMs;
  while (performance.now() < untilMs);
}
