/** Counts the rare states that simulated histories reach, in which several mechanisms of the protocol meet. */
import type { CoreEvent } from '../../../src/raft/events.js';
import { configurationInForce } from '../../../src/raft/log.js';
import { planHistory, type HistorySettings } from '../../../src/checks/histories/history-plan.js';
import { runHistory } from '../../../src/checks/histories/history.js';
import type { SimulatedNode } from '../../../src/lab/core-simulator/node.js';
import type { WorldObserver } from '../../../src/lab/core-simulator/observer.js';

const isJoint = ({ state }: SimulatedNode): boolean =>
  configurationInForce(state.log).configuration.oldVoters !== null;
const isChanging = (node: SimulatedNode): boolean =>
  isJoint(node) || (node.state.leadership?.change ?? null) !== null;
const isSendingSnapshot = ({ state }: SimulatedNode): boolean =>
  state.leadership?.peers.some(({ receipt, matchIndex }) => matchIndex < (receipt?.index ?? 0)) ?? false;
const transfers = (event: CoreEvent, reason: string): boolean =>
  event.type === 'transferBegun' && event.reason === reason;

/** The states that an event shows, together with the state of its node. */
const byEvent: Readonly<Record<string, (event: CoreEvent, node: SimulatedNode) => boolean>> = {
  'a snapshot is installed during a joint configuration': ({ type }, node) =>
    type === 'snapshotInstalled' && isJoint(node),
  'a snapshot is taken during a joint configuration': ({ type }, node) =>
    type === 'snapshotTaken' && isJoint(node),
  'a snapshot is replaced during its transfer': ({ type }) => type === 'snapshotReplaced',
  'a transfer begins during a membership change': ({ type }, node) =>
    type === 'transferBegun' && isChanging(node),
  'a transfer begins while a snapshot is sent': ({ type }, node) =>
    type === 'transferBegun' && isSendingSnapshot(node),
  'a priority moves the leadership of a compacted log': (event, { state }) =>
    transfers(event, 'priority') && state.snapshot !== null,
  'a removed leader transfers leadership': (event) => transfers(event, 'removed'),
  'a leader that replays its log transfers leadership': (event) => transfers(event, 'behind'),
  'a leader with a stuck state machine transfers leadership': (event) => transfers(event, 'halted'),
  'a transfer fails': ({ type }) => type === 'transferFailed',
  'a leader is elected during a joint configuration': ({ type }, node) => type === 'elected' && isJoint(node),
};

const byInput = {
  crashAfterTruncation: 'a node crashes after a truncation, before it commits again',
  truncatedConfiguration: 'a truncation removes a configuration',
  crashDuringSnapshot: 'a node crashes while it receives a snapshot',
  discardedSnapshot: 'a received snapshot is discarded',
};

/** Returns, for every rare state, the number of these histories that reach it. Throws if one breaks a rule. */
export function countRareStates(
  firstSeed: number,
  seeds: number,
  settings: HistorySettings,
): Map<string, number> {
  const counts = new Map([...Object.keys(byEvent), ...Object.values(byInput)].map((name) => [name, 0]));
  for (let seed = firstSeed; seed < firstSeed + seeds; seed += 1) {
    const reached = new Set<string>();
    const { violation } = runHistory(planHistory(seed, settings), observerOf(reached));
    if (violation !== null) throw new Error(`Seed ${seed} of ${settings.profile}: ${violation.detail}`);
    for (const name of reached) counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return counts;
}

function observerOf(reached: Set<string>): WorldObserver {
  const truncated = new Set<SimulatedNode>();
  const receiving = new Set<SimulatedNode>();
  const configurationIndexes = new Map<SimulatedNode, number>();
  return {
    observed(node, { event }) {
      if (event.type === 'committed') truncated.delete(node);
      else for (const [name, shows] of Object.entries(byEvent)) if (shows(event, node)) reached.add(name);
    },
    stepped(node, { type }, _, effects) {
      if (type === 'start' && truncated.delete(node)) reached.add(byInput.crashAfterTruncation);
      if (type === 'start' && receiving.has(node)) reached.add(byInput.crashDuringSnapshot);
      if (type === 'snapshotDiscarded') reached.add(byInput.discardedSnapshot);
      if (node.state.receipt === null) receiving.delete(node);
      else receiving.add(node);
      for (const effect of effects) {
        if (effect.type !== 'persist' || effect.truncateFrom === null) continue;
        truncated.add(node);
        if (effect.truncateFrom <= (configurationIndexes.get(node) ?? 0))
          reached.add(byInput.truncatedConfiguration);
      }
      configurationIndexes.set(node, configurationInForce(node.state.log).position.index);
    },
  };
}
