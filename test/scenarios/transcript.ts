/**
 * Runs a transcript: commands to a simulated cluster, each with its output. A file in `test/scenarios` begins with
 * comment lines, the first of which is its title. Blocks of this form follow:
 *
 *     # why
 *     command argument option=value
 *     ----
 *     what it prints
 *
 * An empty line separates blocks. Several commands may share a block. Times are in milliseconds.
 */
import { isSettled } from '../../src/lab/core-simulator/settled.js';
import { coreOptions } from '../../src/base/options/core-options.js';
import { asLogIndex, asNodeId, asTerm, type NodeId } from '../../src/raft/brands.js';
import type { Configuration } from '../../src/raft/configuration.js';
import { configurationInForce, type Entry } from '../../src/raft/log.js';
import { standardRules, vanillaRules, type CoreOptions, type Rules } from '../../src/raft/options.js';
import {
  describeEntry,
  describeEvent,
  describeMessage,
  describeNode,
  describeOutcome,
} from '../../src/lab/core-simulator/describe.js';
import { fixedDelay } from '../../src/base/options/delay.js';
import type { WorldObserver } from '../../src/lab/core-simulator/observer.js';
import { World } from '../../src/lab/core-simulator/world.js';
import type { InitialDisk } from '../../src/lab/core-simulator/world-options.js';

/** Reruns a transcript, and returns its commands with their current output. */
export function rerun(transcript: string): string {
  const session = new Session();
  const blocks = transcript.trimEnd().split(/\n\n+/u);
  return `${blocks.map((block) => runBlock(session, block)).join('\n\n')}\n`;
}

function runBlock(session: Session, block: string): string {
  const lines = block.split('\n');
  const end = lines.indexOf('----');
  const input = end < 0 ? lines : lines.slice(0, end);
  const commands = input.filter((line) => !line.startsWith('#'));
  if (commands.length === 0) return block;
  const printed = commands.flatMap((command) => session.command(command));
  return [...input, '----', ...(printed.length === 0 ? ['ok'] : printed)].join('\n');
}

/** The defaults of the options of the `cluster` command. */
const defaults = {
  T: '150',
  R: '0',
  h: '30',
  r: '10',
  slot: '8',
  patience: '1',
  grace: '75',
  delay: '1',
  write: '0',
  notice: '0.2',
  seed: '6',
};

class Session {
  #world: World | null = null;
  #printed: string[] = [];
  #showsMessages = false;
  #requests = 0;
  readonly #transfers = new Set<number>();
  readonly #disks = new Map<NodeId, InitialDisk>();

  /** Returns what the command prints, nothing when it ends with `quietly`. */
  command(line: string): string[] {
    this.#printed = [];
    const quietly = line.endsWith(' quietly');
    const [name = '', ...words] = line.replace(/ quietly$/u, '').split(/\s+/u);
    const options = new Map(words.filter((word) => word.includes('=')).map(asOption));
    this.#take(
      name,
      words.filter((word) => !word.includes('=')),
      options,
    );
    return quietly ? [] : this.#printed;
  }

  #take(name: string, words: readonly string[], options: ReadonlyMap<string, string>): void {
    const [first = '', second = ''] = words;
    switch (name) {
      case 'disk':
        this.#disks.set(asNodeId(first), parseDisk(options));
        return;
      case 'cluster':
        this.#world = this.#createWorld(words, options);
        return;
      case 'run':
        this.#running().run(Number(first));
        return;
      case 'run-until':
        this.#runUntil(first, Number(second));
        return;
      case 'messages':
        this.#showsMessages = first === 'on';
        return;
      case 'show':
        this.#printed.push(...this.#running().nodes.map(describeNode));
        return;
      case 'log':
        this.#printed.push(
          this.#running().node(asNodeId(first)).state.log.entries.map(describeEntry).join(' '),
        );
        return;
      case 'crash':
        this.#running().crash(asNodeId(first));
        return;
      case 'transfer':
        this.#transfer(first, second);
        return;
      case 'restart':
        this.#running().restart(asNodeId(first));
        return;
      case 'stall':
        this.#running().stall(asNodeId(first), Number(second));
        return;
      case 'stall-disk':
        this.#running().stallDisk(asNodeId(first), Number(second));
        return;
      case 'fail-disk':
        this.#running().failDisk(asNodeId(first));
        return;
      case 'cut':
        this.#setLinks([first], [second], false);
        return;
      case 'cut-one-way':
        this.#running().setLink(asNodeId(first), asNodeId(second), { up: false });
        return;
      case 'lose-entries':
        this.#running().setLink(asNodeId(first), asNodeId(second), { entriesLost: true });
        return;
      case 'join':
        this.#setLinks([first], [second], true);
        return;
      case 'partition':
        this.#partition(words);
        return;
      case 'heal':
        this.#running().heal();
        return;
      case 'add':
        this.#running().add(asNodeId(first));
        return;
      case 'change':
        this.#change(first, options);
        return;
      case 'propose':
        this.#propose(first, second);
        return;
      default:
        throw new Error(`No command ${name} in a transcript`);
    }
  }

  #running(): World {
    if (this.#world === null) throw new Error('A transcript begins with a cluster');
    return this.#world;
  }

  /** `cluster n1 n2 n3 [old=n1,n4] [learners=n5] [profile=vanilla] [lease=off …] [T=150 …] [adaptive=1000]`. */
  #createWorld(voters: readonly string[], options: ReadonlyMap<string, string>): World {
    const value = (name: keyof typeof defaults): number => Number(options.get(name) ?? defaults[name]);
    const old = options.get('old');
    const configuration: Configuration = {
      voters: voters.map(asNodeId),
      oldVoters: old === undefined ? null : parseIds(old),
      learners: parseIds(options.get('learners')),
    };
    const core = coreOptions({
      electionTimeoutMs: value('T'),
      adaptiveTimeout: parseAdaptiveTimeout(options.get('adaptive'), value('T')),
      electionJitterMs: value('R'),
      heartbeatMs: value('h'),
      retryJitterMs: value('r'),
      successorSlotMs: value('slot'),
      quorumPatience: value('patience'),
      stallGraceMs: value('grace'),
      voteTimeoutMs: options.has('voteTimeout') ? Number(options.get('voteTimeout')) : null,
      rules: parseRules(options),
    });
    return new World(
      {
        seed: value('seed'),
        configuration,
        core,
        linkDelay: fixedDelay(value('delay')),
        storeDelay: fixedDelay(value('write')),
        exitNoticeDelayMs: value('notice'),
        mailbox: { control: 1024, data: 1024 },
        disks: this.#disks,
      },
      this.#observer(),
    );
  }

  #observer(): WorldObserver {
    return {
      stepped: (_node, input) => {
        if (this.#showsMessages && input.type === 'message') this.#print(describeMessage(input.message));
      },
      observed: (node, { event }) => this.#print(`${node.id} ${describeEvent(event)}`),
      replied: (node, requestId, outcome) =>
        this.#print(`${node.id} replies to ${this.#nameOf(requestId)}: ${describeOutcome(outcome)}`),
    };
  }

  #nameOf(requestId: number): string {
    return this.#transfers.has(requestId) ? 'the transfer request' : `proposal ${requestId}`;
  }

  #print(line: string): void {
    const atMs = (this.#world?.nowMs ?? 0).toFixed(3);
    this.#printed.push(`${atMs.padStart(9)}  ${line}`);
  }

  #runUntil(what: string, withinMs: number): void {
    const world = this.#running();
    const holds = {
      leader: (): boolean => world.leader() !== undefined,
      ready: (): boolean => world.leader()?.state.leadership?.ready === true,
      settled: (): boolean =>
        isSettled(
          world,
          world.nodes.filter(({ up }) => up),
        ),
    }[what];
    if (holds === undefined) throw new Error(`Cannot run until ${what}`);
    if (!world.run(withinMs, holds)) this.#printed.push(`not ${what} within ${withinMs} ms`);
  }

  #setLinks(as: readonly string[], bs: readonly string[], up: boolean): void {
    for (const a of as) {
      for (const b of bs) {
        this.#running().setLink(asNodeId(a), asNodeId(b), { up });
        this.#running().setLink(asNodeId(b), asNodeId(a), { up });
      }
    }
  }

  /** `partition n1,n2 n3,n4,n5`: nodes of different groups do not hear one another. */
  #partition(groups: readonly string[]): void {
    const parsed = groups.map(parseIds);
    for (const [index, group] of parsed.entries()) {
      for (const other of parsed.slice(index + 1)) this.#setLinks(group, other, false);
    }
  }

  /** `transfer n1 n3`, or `transfer n1` to the best successor. */
  #transfer(id: string, to: string): void {
    this.#requests += 1;
    this.#transfers.add(this.#requests);
    this.#running().transfer(asNodeId(id), to === '' ? null : asNodeId(to), this.#requests);
  }

  /** `change n1 voters=n1,n2,n4 [learners=n3]` requests a membership change from n1. */
  #change(id: string, options: ReadonlyMap<string, string>): void {
    const node = this.#running().node(asNodeId(id));
    const target = { voters: parseIds(options.get('voters')), learners: parseIds(options.get('learners')) };
    this.#requests += 1;
    this.#running().changeMembers(
      node.id,
      target,
      configurationInForce(node.state.log).configuration,
      this.#requests,
    );
  }

  #propose(id: string, value: string): void {
    this.#requests += 1;
    const isTaken = this.#running().propose(asNodeId(id), value, this.#requests);
    this.#printed.unshift(`proposal ${this.#requests}${isTaken ? '' : ' is lost'}`);
  }
}

function parseRules(options: ReadonlyMap<string, string>): Rules {
  const rules: Record<string, boolean> = {
    ...(options.get('profile') === 'vanilla' ? vanillaRules : standardRules),
    // The seed decides which node campaigns first, unless the transcript tests ranked successors.
    rankedSuccessors: false,
  };
  for (const name of Object.keys(rules)) {
    const value = options.get(name);
    if (value !== undefined) rules[name] = value === 'on';
  }
  return rules as unknown as Rules;
}

/** `adaptive=400`: T adapts, from `T` up to this, with gaps held for 2 s that then halve every 200 ms. */
function parseAdaptiveTimeout(maxMs: string | undefined, minMs: number): CoreOptions['adaptiveTimeout'] {
  return maxMs === undefined ? null : { minMs, maxMs: Number(maxMs), holdMs: 2000, halfLifeMs: 200 };
}

/** `term=3 vote=n2 log=1,1,2`: the terms of the entries, which carry their own position as value. */
function parseDisk(options: ReadonlyMap<string, string>): InitialDisk {
  const terms = (options.get('log') ?? '').split(',').filter((term) => term !== '');
  const entries = terms.map((term, at): Entry => ({
    index: asLogIndex(at + 1),
    term: asTerm(Number(term)),
    payload: { type: 'command', json: `"old ${term}@${at + 1}"` },
  }));
  const vote = options.get('vote');
  return {
    hardState: {
      currentTerm: asTerm(Number(options.get('term') ?? terms.at(-1) ?? 0)),
      votedFor: vote === undefined ? null : asNodeId(vote),
    },
    entries,
  };
}

function parseIds(list: string | undefined): NodeId[] {
  return list === undefined ? [] : list.split(',').map(asNodeId);
}

function asOption(word: string): [string, string] {
  const [name = '', value = ''] = word.split('=');
  return [name, value];
}
