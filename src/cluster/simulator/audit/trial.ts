/** Runs commands and queries on several instances of a state machine, and infers a cause from which of them disagree. */
import { seedOf } from '../../../base/random-streams.js';
import { realDateNow, realSleep } from '../../../base/time/real-timers.js';
import type { MachineClass } from '../../../runtime/machine/load-class.js';
import { differenceOf, type Difference } from './difference.js';
import { promiseAt, type Finding, type Step } from './finding.js';
import { outcomeDifference, Probe, stateDifference, type ProbeSetup, type Saved } from './probe.js';
import { reachImportedClocks, type Surroundings } from './surroundings.js';
import { surplusOf, type Survivor } from './survivors.js';

interface Probes {
  /** Gets every command and query. The others are compared with it. */
  readonly original: Probe;
  /** Gets every command and query, with a clock in 1970 and low random numbers. */
  readonly past: Probe;
  /** Gets every command and no query, with a clock in the future and high random numbers. */
  readonly future: Probe;
  /** Gets every command and query, and its timers run right after each. Null for a large state without timers. */
  hurried: Probe | null;
  /** Gets neither, so only shared state can change it. */
  readonly idle: Probe;
  /** Is replaced after every command by a new instance that restores its snapshot. */
  restored: Probe;
}

/** A replaced instance, with what it takes to repeat its only command. */
interface Retired {
  readonly probe: Probe;
  readonly step: Step;
  readonly json: string;
  readonly before: Saved;
  readonly present: Surroundings;
}

/** The future clock jumps this far with each command. That changes every part of a date, down to the millisecond. */
const jumpMs = Date.UTC(2071, 1, 3, 7, 13, 17, 1);
/** After this many jumps the future clock starts over, so that its year keeps four digits. */
const maxJumps = 70;
const rareChance = 1e-6;
/** Work that `apply` did not await is traced back over this many commands. */
const maxRetired = 64;
/** The total size of the retired instances' snapshots. The latest instance stays, whatever its size. */
const maxRetiredBytes = 500_000;
/** Beyond a snapshot of this size, only a class that has set a timer keeps its hurried instance. */
const maxHurriedBytes = 250_000;
/** A command is repeated this often to rule out a shared counter, which strikes only some calls. */
const maxRepeats = 32;
/** The longest real time that a repeated command gets to change the state again. */
const maxRepeatMs = 2000;

export class Trial {
  readonly #setup: ProbeSetup;
  readonly #probes: Probes;
  /** The replaced instances. Each has applied one command, so a later change of its state comes from that command. */
  readonly #retired: Retired[] = [];
  readonly #survivors = new Set<Survivor>();
  #commands = 0;
  #lastQuery: string | null = null;
  /** The latest query that changed the order of the state, which is harmless until a result shows it. */
  #reorderingQuery: string | null = null;

  private constructor(setup: ProbeSetup, probes: Probes) {
    this.#setup = setup;
    this.#probes = probes;
  }

  /**
   * @param timeoutMs The real time that one call of the class may take.
   * @param saved The snapshot from which all instances start.
   */
  static async create(Machine: MachineClass, timeoutMs: number, saved?: Saved): Promise<Trial> {
    await reachImportedClocks();
    const { present, past, future } = surroundingsAt(0);
    const setup = { Machine, timeoutMs, fixed: present, latest: '' };
    return new Trial(setup, {
      original: await Probe.create(setup, present, saved),
      past: await Probe.create(setup, past, saved),
      future: await Probe.create(setup, future, saved),
      restored: await Probe.create(setup, present, saved),
      hurried: await Probe.create(setup, present, saved),
      idle: await Probe.create(setup, present, saved),
    });
  }

  /** Returns the trial of a class. Another class than this trial's takes over the state by a snapshot, as in an upgrade. */
  async of(Machine: MachineClass): Promise<Trial> {
    if (Machine === this.#setup.Machine) return this;
    return await Trial.create(Machine, this.#setup.timeoutMs, this.#probes.original.saved);
  }

  /** Whether the latest command halts the nodes' state machines. */
  get isHalted(): boolean {
    return this.#probes.future.outcome.error?.code === 'unknownCommand';
  }

  async apply(json: string, step: Step): Promise<Finding | null> {
    const { original, past, future, idle, restored } = this.#probes;
    const at = surroundingsAt((this.#commands += 1));
    const before = restored.saved;
    await original.call('apply', json, at.present);
    // An earlier command may have put a shared object into the state, which the idle instance lacks.
    const shared = (await idle.drift()) ?? (await past.drift());
    if (shared !== null) return { kind: 'sharedState', ...shared };
    await past.call('apply', json, at.past);
    await future.call('apply', json, at.future);
    await restored.call('apply', json, at.present);
    this.#retired.push({ probe: restored, step, json, before, present: at.present });

    if (original.promisePath !== null) return promiseAt(original.promisePath);
    const unequal = this.#compareTwins(step);
    if (unequal !== null) return unequal;
    const lost = outcomeDifference(original.outcome, restored.outcome) ?? lostState(original, restored);
    if (lost !== null) {
      // A loss repeats. A shared counter that only happened to strike the restored instance does not.
      const again = await Probe.create(this.#setup, at.present, before);
      await again.call('apply', json, at.present);
      const repeats = difference(restored, again) === null;
      return repeats ? await this.#loss(lost) : { kind: 'sharedState', ...lost };
    }
    const finding =
      (await this.#trimRetired()) ??
      (await this.#replaceRestored(at.future)) ??
      (await this.#applyToOthers(json, before, at.present)) ??
      (await this.#runTimers(this.#probes.hurried)) ??
      // Only a restored instance has the timers that `restore` sets.
      (await this.#runTimers(restored));
    if (finding === null) await this.#rotate(step, at.present);
    return finding;
  }

  async query(json: string, step: Step): Promise<Finding | null> {
    const { original, past, future, hurried, restored } = this.#probes;
    // A query may read the clock, so all instances get the same one.
    const { present } = surroundingsAt(this.#commands);
    const ask = async (probe: Probe): Promise<Probe['outcome']> => {
      await probe.call('query', json, present);
      return probe.outcome;
    };
    const before = original.saved;
    const answer = await ask(original);
    const changed = stateDifference(before, original.saved);
    if (changed !== null) return { kind: 'query', ...changed };
    const earlier = this.#reorderingQuery;
    if (stateDifference(before, original.saved, true) !== null) this.#reorderingQuery = json;
    const wasQueried = this.#lastQuery !== null;
    this.#lastQuery = json;

    const second = await ask(original);
    const twin = await ask(past);
    await ask(past);
    const repeated = outcomeDifference(answer, second);
    const unequal = outcomeDifference(answer, twin);
    // If every answer is new, the query reports something like memory usage, which it may.
    if (repeated !== null) return unequal === null ? { kind: 'query', ...repeated } : null;
    if (unequal !== null) return this.#nondeterministic(unequal);
    // This answer is not compared, because a timer may affect it as the clock may.
    if (hurried !== null) await ask(hurried);
    const timed = await this.#runTimers(hurried);
    if (timed !== null) return timed;
    const copy = await Probe.create(this.#setup, present, restored.saved);
    const lost = outcomeDifference(answer, await ask(copy));
    await copy.discard();
    if (lost !== null) {
      if (earlier !== null) return blameQuery(lost, { ...step, query: earlier });
      // The copy differs in two ways: it is restored, and it has had no query. `future` differs only in the second.
      const stale = wasQueried ? outcomeDifference(await ask(future), answer) : null;
      return stale === null ? await this.#loss(lost) : { kind: 'staleCache', ...stale };
    }
    for (const survivor of this.#survivors) {
      const found = outcomeDifference(answer, await ask(survivor.probe));
      // An answer that changes with real time, such as the process's uptime, has changed on the original too.
      if (found !== null)
        return outcomeDifference(answer, await ask(original)) === null ? lateLoss(found, survivor) : null;
    }
    return null;
  }

  /** Finds the first command whose work went on after `apply` had returned. */
  async findUnawaited(suspected: Finding | null): Promise<Finding | null> {
    // Shared state changes the retired instances too.
    const shared = await this.#probes.idle.drift();
    if (shared !== null) return { kind: 'sharedState', ...shared };
    for (const retired of this.#retired) {
      const late = await retired.probe.drift();
      if (late === null) continue;
      if (suspected?.kind === 'sharedState' && !(await this.#driftsAlone(retired))) return null;
      return { kind: 'unawaited', ...late, step: retired.step };
    }
    return null;
  }

  /** @param future The surroundings of `restore`, because a node restores a snapshot later than it was taken. */
  async #replaceRestored(future: Surroundings): Promise<Finding | null> {
    const { original, restored } = this.#probes;
    const next = (this.#probes.restored = await Probe.create(this.#setup, future, restored.saved));
    const late = await restored.drift();
    if (late !== null) return { kind: 'unawaited', ...late };
    const dropped = lostState(original, next);
    return dropped && (await this.#loss(dropped));
  }

  /** Gives the survivors and the hurried instance a command on which the other instances have agreed. */
  async #applyToOthers(json: string, before: Saved, present: Surroundings): Promise<Finding | null> {
    const { original, hurried } = this.#probes;
    const applyTo = async (probe: Probe): Promise<Difference | null> => {
      await probe.call('apply', json, present);
      return outcomeDifference(original.outcome, probe.outcome) ?? lostState(original, probe);
    };
    for (const survivor of this.#survivors) {
      const found = await applyTo(survivor.probe);
      if (found === null) continue;
      for (let count = 0; count < maxRepeats; count += 1) {
        const copy = await Probe.create(this.#setup, present, before);
        if ((await applyTo(copy)) !== null) return { kind: 'sharedState', ...found };
        await copy.discard();
      }
      return lateLoss(found, survivor);
    }
    if (hurried === null) return null;
    const found = await applyTo(hurried);
    return found && { kind: hurried.timers.haveRun ? 'timer' : 'sharedState', ...found };
  }

  /** The timers see the future clock, by which every deadline has passed. */
  async #runTimers(probe: Probe | null): Promise<Finding | null> {
    if (probe === null || !(await probe.runTimers(surroundingsAt(this.#commands).future))) return null;
    const changed = await probe.drift();
    return changed && { kind: 'timer', ...changed };
  }

  /** Replaces survivors as they age, and keeps fewer instances as the state grows. */
  async #rotate({ index }: Step, present: Surroundings): Promise<void> {
    const { original, hurried } = this.#probes;
    const { saved } = original;
    if (saved.length > maxHurriedBytes && !hurried?.timers.haveRun) this.#probes.hurried = null;
    const next = { commands: this.#commands, index };
    const surplus = surplusOf([...this.#survivors, next], this.#commands, saved.length);
    for (const survivor of this.#survivors) {
      if (!surplus.includes(survivor)) continue;
      this.#survivors.delete(survivor);
      await survivor.probe.discard();
    }
    if (!surplus.includes(next))
      this.#survivors.add({ ...next, probe: await Probe.create(this.#setup, present, saved) });
  }

  /** Discards the oldest retired instances, after a last look at each. */
  async #trimRetired(): Promise<Finding | null> {
    const bytes = this.#probes.original.saved.length;
    const kept = Math.min(maxRetired, Math.ceil(maxRetiredBytes / bytes));
    for (const { probe, step } of this.#retired.splice(0, this.#retired.length - kept)) {
      const late = await probe.drift();
      if (late !== null) return { kind: 'unawaited', ...late, step };
      await probe.discard();
    }
    return null;
  }

  /** Repeats a command and waits as long again. No other instance runs meanwhile, so shared state changes nothing. */
  async #driftsAlone({ json, before, present }: Retired): Promise<boolean> {
    const probe = await Probe.create(this.#setup, present, before);
    await probe.call('apply', json, present);
    await realSleep(Math.min(realDateNow() - present.nowMs, maxRepeatMs));
    return (await probe.drift()) !== null;
  }

  #compareTwins(step: Step): Finding | null {
    const { original, past, future } = this.#probes;
    const first = difference(original, past);
    const second = difference(past, future);
    const found = first ?? second;
    if (found === null) return null;
    if (first !== null && second !== null && isCounting(first, second))
      return { kind: 'sharedState', ...found };
    const areAllDifferent = first !== null && second !== null && difference(original, future) !== null;
    if (original.sources.size > 0 || areAllDifferent) return this.#nondeterministic(found);
    const query = this.#reorderingQuery ?? this.#lastQuery;
    if (first === null && query !== null) return blameQuery(found, { ...step, query });
    return {
      kind: 'sharedState',
      ...found,
      note: 'Randomness from `crypto`, or I/O, can have the same effect.',
    };
  }

  #nondeterministic(found: Difference): Finding {
    const sources = [...this.#probes.original.sources].join(' and ');
    const note = sources
      ? `The class reads ${sources}, which the audit varies.`
      : 'Look for `crypto`, I/O or a module-level variable.';
    return { kind: 'nondeterministic', ...found, note };
  }

  /** The fields of an instance may hold caches, so they only add a hint to a difference that has shown elsewhere. */
  async #loss(found: Difference): Promise<Finding> {
    const { instance, saved } = this.#probes.original;
    // A new copy lacks only what is lost. One that has applied a command also differs in the consequences.
    const copy = await Probe.create(this.#setup, this.#setup.fixed, saved);
    const field = differenceOf(instance, copy.instance, 'this', true);
    return {
      kind: 'snapshot',
      ...found,
      note: field ? `The instances differ in \`${field.path}\`.` : undefined,
    };
  }
}

function surroundingsAt(commands: number): Record<'present' | 'past' | 'future', Surroundings> {
  const nowMs = realDateNow();
  return {
    present: { nowMs, seed: seedOf(commands, 'present'), firstDraw: [0, 1] },
    past: { nowMs: commands, seed: seedOf(commands, 'past'), firstDraw: [0, rareChance] },
    future: {
      nowMs: nowMs + jumpMs * (1 + (commands % maxJumps)),
      seed: seedOf(commands, 'future'),
      firstDraw: [1 - rareChance, 1],
    },
  };
}

function difference(a: Probe, b: Probe): Difference | null {
  return stateDifference(a.saved, b.saved) ?? outcomeDifference(a.outcome, b.outcome);
}

/** In a snapshot that the audit cannot decode, such as a compressed one, another order may change any byte. */
function lostState(original: Probe, restored: Probe): Difference | null {
  const found = stateDifference(original.saved, restored.saved);
  const isOpaque =
    found?.path === 'state' &&
    found.values.every((value) => typeof value === 'string' || Buffer.isBuffer(value));
  return isOpaque ? null : found;
}

function lateLoss(found: Difference, { index }: Survivor): Finding {
  const note =
    `That instance was restored at index ${index}, and has run since. ` +
    'Look for an object that two fields share only before `restore`, or only after it.';
  return { kind: 'snapshot', ...found, note };
}

function blameQuery({ path, values: [queried, unqueried] }: Difference, step: Step): Finding {
  return { kind: 'query', path, values: [unqueried, queried], step };
}

/** Whether three instances count on from each other, in a value such as `'tx-1'` or in the name of a field. */
function isCounting(first: Difference, second: Difference): boolean {
  if (first.path !== second.path)
    return numberIn(second.path) - numberIn(first.path) === 1 && first.values[1] === undefined;
  const [a = 0, b = 0, c = 0] = [...first.values, second.values[1]].map(numberIn);
  return a !== b && b - a === c - b;
}

function numberIn(value: unknown): number {
  return Number(typeof value === 'string' ? value.replaceAll(/\D/gu, '') : value);
}
