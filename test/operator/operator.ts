/**
 * The steps that the procedures are made of, done by an operator who is impatient, and follows every remedy.
 */
import { rm } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { findObstacle, hasWantedVoters, leadersConfiguration } from './convergence.js';
import { Dice } from './dice.js';
import { Faults } from './faults.js';
import { addressesOf, describe, type Group } from './group.js';
import type { Host } from './host.js';
import type { CallError, Outcome } from './service.js';
import { slowdown, within } from './waiting.js';

/** After this time the operator leaves a call pending, and makes it again on another replica. */
const patienceMs = 3_000;
const retryPauseMs = 400;
const maxPendingChanges = 4;

/** The errors of `changeMembers` for which the docs say what to do. */
const expectedErrors: ReadonlySet<string> = new Set([
  'catchUpFailed',
  'changeInProgress',
  'configurationChanged',
  'newQuorumMissing',
  'nodeDown',
  'outcomeUnknown',
  'storeForeign',
  'storeLost',
]);
/** These come from the operator's own cancellation, kill or stop. */
const interruptions: ReadonlySet<string> = new Set(['AbortError', 'processEnded', 'clusterStopped']);

export class Operator {
  readonly group: Group;
  readonly faults: Faults;
  /** The round replaces them before each procedure. */
  dice: Dice = new Dice(0);
  /** The arguments of earlier `changeMembers` calls. */
  readonly earlierLists: Record<string, string>[] = [];
  readonly #pendingChanges = new Map<Promise<unknown>, Host>();
  /** A call may have taken effect out of order since the group last converged. */
  #hasLateCalls = false;

  constructor(group: Group) {
    this.group = group;
    this.faults = new Faults(group);
  }

  /** Decides whether the operator makes this mistake now. */
  errs(mistake: string, probability: number): boolean {
    if (!this.dice.chance(probability)) return false;
    this.group.tally.count('mistakes', mistake);
    this.group.log(`mistake: ${mistake}`);
    return true;
  }

  /** Comes before each step. */
  maybeFault(): void {
    const dice = this.dice.fork();
    if (dice.chance(0.35)) this.faults.inject(dice);
  }

  async start(...hosts: readonly Host[]): Promise<void> {
    this.maybeFault();
    for (const host of hosts) await this.group.start(host);
  }

  async stop(...hosts: readonly Host[]): Promise<void> {
    this.maybeFault();
    await this.group.stop(hosts, this.dice.pick(['SIGTERM', 'SIGTERM', 'SIGINT', 'SIGKILL', 'SIGKILL']));
  }

  /** Calls `changeMembers` on one of `callers` after the other, until a call succeeds. */
  async changeMembers(wanted: readonly Host[], callers: readonly Host[]): Promise<void> {
    const list = addressesOf(wanted);
    const dice = this.dice.fork();
    this.earlierLists.push(list);
    if (dice.chance(0.25)) await this.#callAndStall(dice.pick(callers), list, dice);
    const times = this.errs('calls changeMembers twice', 0.15) ? 2 : 1;
    let candidates = callers;
    for (let time = 0; time < times; time += 1) {
      this.maybeFault();
      await this.group.until(`the members are ${describe(wanted)}`, async () => {
        const responsive = candidates.filter((host) => host.isResponsive);
        // A replica that the first call has removed would not find the leader.
        candidates = callers.filter((host) => wanted.includes(host));
        return responsive.length === 0 ? 'no replica runs' : this.#tryChange(dice.pick(responsive), wanted);
      });
    }
  }

  /** Makes one call that may fail, or take effect at any time until the next `converge`. */
  async callOnce(caller: Host, list: Record<string, string>, ms: number): Promise<void> {
    this.#hasLateCalls = true;
    await within(ms, this.#call(caller, list));
  }

  /** `changeMembers` has to reject this list with a message that names the remedy. */
  async expectRejection(list: Record<string, string>, caller: Host, remedy: RegExp): Promise<void> {
    this.maybeFault();
    await this.group.until(`changeMembers rejects with ${remedy}`, async () => {
      const outcome = await this.#callPatiently(caller, list);
      if (outcome === null) return 'no reply';
      if (outcome.error === undefined) throw new Error(`Not refused: changeMembers accepted a wrong folder`);
      return remedy.test(outcome.error.message) ? null : outcome.error.message;
    });
  }

  /** The replica has to name the remedy in `waitsFor`, and must not be ready. */
  async expectWaiting(host: Host, refusal: string, remedy: RegExp): Promise<void> {
    await this.group.until(`${host.name} names the remedy ${remedy}`, async () => {
      const waitsFor = (await host.status())?.waitsFor;
      if (!remedy.test(waitsFor ?? '')) return `its waitsFor is ${waitsFor}`;
      return (await host.isReady()) === false ? null : '/ready does not return 503';
    });
    this.refused(`waitsFor: ${refusal}`, host.name);
  }

  refused(refusal: string, detail: string): void {
    this.group.tally.count('refusals', refusal);
    this.group.log(`  refused: ${refusal}: ${detail}`);
  }

  /**
   * Ends all faults and late calls, and waits until the group works with the wanted members. Only after this
   * may the operator destroy a folder that a late call could have made necessary. The operator restarts
   * nothing here, and changes the members only if a late call may have changed them.
   */
  async converge(): Promise<void> {
    const { group } = this;
    await this.faults.heal();
    await this.#endPendingChanges();
    await group.until('the group has converged', async () => {
      if (this.#hasLateCalls) await this.#undoLateCalls();
      if (this.#pendingChanges.size > 0) await this.#endPendingChanges();
      return await findObstacle(group);
    });
    this.#hasLateCalls = false;
    group.log(`converged: ${describe(group.members)}`);
  }

  /** Stalls the caller before it sees the call, or in the middle of the call. */
  async #callAndStall(caller: Host, list: Record<string, string>, dice: Dice): Promise<void> {
    const delayMs = dice.pick([0, 0, 1, 2, 4, 8]);
    const stallMs = dice.between(300, 4_000);
    if (!caller.isStarted) return;
    this.group.tally.count('faults', 'late changeMembers');
    this.#hasLateCalls = true;
    void this.#call(caller, list);
    if (delayMs > 0) await sleep(delayMs);
    void this.faults.stall(caller, stallMs);
  }

  async #tryChange(caller: Host, wanted: readonly Host[]): Promise<string | null> {
    const outcome = await this.#callPatiently(caller, addressesOf(wanted));
    if (outcome === null) return `${caller.name} does not reply`;
    if (outcome.error?.code === 'storeForeign') await this.#emptyFolder(outcome.error, wanted);
    if (outcome.error !== undefined) await sleep(retryPauseMs * slowdown());
    return outcome.error?.message ?? null;
  }

  /** The group cannot recognize a folder of its own that has no store in common with it any more. */
  async #emptyFolder({ message, node }: CallError, wanted: readonly Host[]): Promise<void> {
    const host = wanted.find(({ id }) => id === node);
    if (host === undefined || !/empt/iu.test(message)) throw new Error(`No remedy: ${message}`);
    this.refused('storeForeign for a folder of this group', host.name);
    await this.group.stop([host], 'SIGTERM');
    await rm(host.folder, { recursive: true });
    host.heldPosition = -1;
    await this.group.start(host);
  }

  async #callPatiently(caller: Host, list: Record<string, string>): Promise<Outcome<void> | null> {
    // Pending calls poll the new members. Too many of them would starve a busy machine.
    if (this.#pendingChanges.size >= maxPendingChanges) await this.#endPendingChanges();
    const outcome = await within(patienceMs * slowdown(), this.#call(caller, list));
    // A call without a definite reply may still take effect.
    const code = outcome?.error?.code ?? '';
    if (outcome === null || code === 'outcomeUnknown' || interruptions.has(code)) this.#hasLateCalls = true;
    return outcome;
  }

  async #call(caller: Host, list: Record<string, string>): Promise<Outcome<void>> {
    const { group } = this;
    const ports = Object.entries(list).join(' ').replaceAll(',127.0.0.1', '');
    const call = `${caller.name}.changeMembers(${ports})`;
    group.log(call);
    const pending = caller.call('changeMembers', list);
    this.#pendingChanges.set(pending, caller);
    const outcome = await pending;
    this.#pendingChanges.delete(pending);
    const { error } = outcome;
    group.log(`  ${call}: ${error === undefined ? 'done' : `${error.code}: ${error.message}`}`);
    if (error === undefined || interruptions.has(error.code)) return outcome;
    group.tally.count('refusals', `changeMembers: ${error.code}`);
    const isOwnName = error.code === 'invalidOption' && error.message.includes('on another replica');
    if (!expectedErrors.has(error.code) && !isOwnName)
      group.check(`Undocumented error: ${call} rejects with ${error.code}: ${error.message}`);
    return outcome;
  }

  /** Gives the pending calls a moment to take effect, and then aborts their signals. */
  async #endPendingChanges(): Promise<void> {
    await within(1_000, Promise.all(this.#pendingChanges.keys()));
    await this.group.until('all changeMembers calls have ended', async () => {
      const callers = [...new Set(this.#pendingChanges.values())];
      for (const caller of callers) void caller.call('cancelChanges');
      return callers.length === 0 ? null : `${describe(callers)} ignores the abort`;
    });
  }

  async #undoLateCalls(): Promise<void> {
    const { group } = this;
    const configuration = await leadersConfiguration(group);
    if (configuration === null || group.lastLeader === null || hasWantedVoters(group, configuration)) return;
    // A name that another store holds has to be removed first.
    const { voters, places } = configuration;
    const wanted = group.members.filter(
      ({ id, store }) => !voters.some((voter) => voter === id) || places?.[id]?.store === store,
    );
    await this.#tryChange(group.lastLeader, wanted);
  }
}
