/** Clients at every node that concurrently write, read and compare-and-set, and record the results. */
import { setTimeout as sleep } from 'node:timers/promises';
import { sharedNowMs } from '../../../src/base/time/clock.js';
import type { RandomState } from '../../../src/raft/random.js';
import { drawInt } from '../../../src/checks/histories/faults.js';
import type { Operation } from '../../../src/checks/oracles/linearizability.js';
import type { Reply, Group } from './group.js';
import { pick } from './history.js';

interface Key {
  readonly name: string;
  /** The value that was last read or written. A compare-and-set expects it. */
  seen: string | null;
  calls: number;
  open: number;
}

const keysInUse = 3;
/**
 * At either limit a new key replaces the old one. Each write with an unknown outcome doubles a checker's
 * work.
 */
const mostOfKey = { calls: 400, open: 3 };
const longPatienceMs = 4_000;

export class Clients {
  /** On the shared clock. Refused calls and reads without a reply are left out. */
  readonly operations: Operation[] = [];
  /** While true, clients start no new calls. */
  isQuiet = false;
  readonly #group: Pick<Group, 'ids' | 'call'>;
  readonly #random: RandomState;
  readonly #problems: string[];
  readonly #keys: Key[] = [];
  readonly #loops: Promise<void>[];
  /** The number of completed writes per node. */
  readonly #writes = new Map<string, number>();
  #lastNumber = 0;
  #isOver = false;

  constructor(group: Pick<Group, 'ids' | 'call'>, random: RandomState, problems: string[]) {
    this.#group = group;
    this.#random = random;
    this.#problems = problems;
    this.#loops = group.ids().flatMap((_, place) => [
      this.#loop(place, ['write', 'cas', 'cas', 'read'], longPatienceMs),
      this.#loop(place, ['write', 'cas', 'cas', 'read'], place === 0 ? 250 : longPatienceMs),
      // A reader with a short timeout always has a recent call pending when a stopped process resumes.
      this.#loop(place, ['read'], 150),
    ]);
  }

  /** Resolves when a few more writes were done at each of these nodes. */
  async writeAt(ids: readonly string[]): Promise<void> {
    const before = new Map(this.#writes);
    const isBehind = (id: string): boolean => (this.#writes.get(id) ?? 0) < (before.get(id) ?? 0) + 4;
    while (!this.#isOver && ids.some(isBehind)) await sleep(20);
  }

  /** Reads every key at every node, including retired keys, to expose lost writes. */
  async readAll(): Promise<void> {
    this.isQuiet = true;
    const read = async (id: string, key: Key): Promise<void> => {
      while (!this.#isOver && (await this.#call('last', id, 'read', key, longPatienceMs)) !== 'read')
        await sleep(20);
    };
    await Promise.all(this.#keys.flatMap((key) => this.#group.ids().map((id) => read(id, key))));
  }

  async end(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#loops);
  }

  async #loop(place: number, kinds: readonly Operation['kind'][], patienceMs: number): Promise<void> {
    let name = `c${this.#nextNumber()}`;
    while (!this.#isOver) {
      const ids = this.#group.ids();
      if (!this.isQuiet) {
        const kind = pick(this.#random, kinds);
        const type = await this.#call(name, ids[place] ?? '', kind, this.#drawKey(), patienceMs);
        // A client has one call at a time, and a call with an unknown outcome never ends, so the client takes
        // a new name.
        if (type === 'unknown' && kind !== 'read') name = `c${this.#nextNumber()}`;
      }
      // Calls come in bursts, so that they overlap while the CPUs still get idle time.
      const beatMs = 20 * ids.length;
      await sleep(
        drawInt(this.#random, 4) === 0 ? 0 : beatMs - (sharedNowMs() % beatMs) + drawInt(this.#random, 5),
      );
    }
  }

  #drawKey(): Key {
    const inUse = this.#keys.filter(({ calls, open }) => calls < mostOfKey.calls && open < mostOfKey.open);
    if (inUse.length === keysInUse) return pick(this.#random, inUse);
    const key = { name: `k${this.#keys.length}`, seen: null, calls: 0, open: 0 };
    this.#keys.push(key);
    return key;
  }

  async #call(
    name: string,
    at: string,
    kind: Operation['kind'],
    key: Key,
    patienceMs: number,
  ): Promise<Reply['type']> {
    const value = String(this.#nextNumber());
    const request =
      kind === 'read'
        ? { get: key.name }
        : { set: key.name, to: value, ...(kind === 'cas' && { if: key.seen }) };
    const call = {
      client: `${name} at ${at}`,
      key: key.name,
      kind,
      value,
      ...(kind === 'cas' && { expected: key.seen }),
      calledAt: sharedNowMs(),
    };
    // A stopped process cannot report its own timeout.
    const silence = sleep<Reply>(1.2 * patienceMs, { type: 'unknown' }, { ref: false });
    const reply = await Promise.race([this.#group.call(at, request, patienceMs), silence]);
    const returnedAt = sharedNowMs();
    key.calls += 1;
    if (reply.type === 'read') {
      this.operations.push({ ...call, value: reply.value, returnedAt });
      key.seen = reply.value;
    } else if (reply.type === 'applied') {
      this.operations.push({ ...call, ...(kind === 'cas' && { done: reply.done }), returnedAt });
      if (reply.done) {
        key.seen = value;
        this.#writes.set(at, (this.#writes.get(at) ?? 0) + 1);
      } else if (kind === 'write') this.#problems.push(`The write of ${value} returned false`);
    } else if (reply.type !== 'refused' && kind !== 'read') {
      this.operations.push({ ...call, returnedAt: null });
      key.open += 1;
    }
    if (reply.type === 'unexpected') this.#problems.push(`A ${kind} at ${at} failed with ${reply.error}`);
    return reply.type;
  }

  #nextNumber(): number {
    return (this.#lastNumber += 1);
  }
}
