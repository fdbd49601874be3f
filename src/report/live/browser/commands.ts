/**
 * Derives the selection and the available commands from the state of the page. Buttons and shortcuts both come from
 * here, so they cannot disagree.
 */
import { actions, type ActionTarget, type Call } from './actions.js';
import type { ClusterView } from './timeline.js';

/** What the page shows, and what the user has chosen on it. */
export interface PageState {
  /** False while the page is paused or replays the past. */
  readonly isLive: boolean;
  /** The cluster at the playback position. */
  readonly cluster: ClusterView;
  /** The node that the user selected last. It need not be a member at the playback position. */
  readonly pickedId: string | null;
  /** The nodes that the user has marked, which need not be members either. */
  readonly markedIds: ReadonlySet<string>;
  readonly allowedMethods: ReadonlySet<string>;
  /** The id for a new node. */
  readonly unusedId: string;
}

/** A button and its shortcut. */
export interface Command {
  readonly key: string;
  readonly name: string;
  /** The button's tooltip. */
  readonly about: string;
  readonly effect:
    | { readonly type: 'call'; readonly call: Call }
    | { readonly type: 'mark'; readonly id: string };
}

/** The main button. */
export type MainCommand =
  | { readonly type: 'call'; readonly label: string; readonly call: readonly [method: string, id: string] }
  | { readonly type: 'goLive' | 'none'; readonly label: string };

/** The controls for one state of the page. */
export interface Controls {
  /** The picked node if it is a member, and otherwise the leader. */
  readonly selected: string | null;
  /** Whether anything may act on the cluster. A call would hit the present, so the page must show the present. */
  readonly canAct: boolean;
  readonly main: MainCommand;
  readonly toNode: readonly Command[];
  readonly toCluster: readonly Command[];
}

/** Returns the controls that apply to a state. */
export function controlsOf(state: PageState): Controls {
  const { cluster, pickedId } = state;
  const isMember = (id: string): boolean => Object.hasOwn(cluster.nodes, id);
  const selected = pickedId !== null && isMember(pickedId) ? pickedId : cluster.leader;
  const markedMembers = [...state.markedIds].filter(isMember);
  return {
    selected,
    canAct: state.isLive && state.allowedMethods.size > 0,
    main: mainCommand(state),
    toNode: selected === null ? [] : nodeCommands(state, selected, markedMembers),
    toCluster: clusterCommands(state, markedMembers),
  };
}

/** Returns the command of a shortcut, unless its button is absent or disabled. */
export function commandOfKey({ canAct, toNode, toCluster }: Controls, key: string): Command | undefined {
  if (!canAct) return undefined;
  return [...toNode, ...toCluster].find((command) => command.key === key);
}

/** The main button crashes the leader or, without one, restarts a crashed node. */
function mainCommand({ isLive, cluster: { leader, nodes } }: PageState): MainCommand {
  if (!isLive) return { type: 'goLive', label: 'Return to live to inject faults' };
  if (leader !== null) return { type: 'call', label: `Crash ${leader}, the leader`, call: ['crash', leader] };
  const down = Object.keys(nodes).find((id) => nodes[id]?.state === 'down');
  if (down === undefined) return { type: 'none', label: 'No leader' };
  return { type: 'call', label: `Restart ${down}`, call: ['restart', down] };
}

function nodeCommands(state: PageState, id: string, markedMembers: readonly string[]): Command[] {
  const commands = actionCommands(state, state.cluster.nodes[id]?.state, id);
  commands.push({
    key: 'm',
    name: 'mark',
    about: 'mark the node, then cut its link to another node or partition it',
    effect: { type: 'mark', id },
  });
  const others = markedMembers.filter((other) => other !== id);
  if (others.length === 1) {
    commands.push({
      key: 'k',
      name: `cut ${id}–${others[0]}`,
      about: 'cut the link between these two nodes',
      effect: { type: 'call', call: ['cut', id, others[0]] },
    });
  }
  return commands;
}

function clusterCommands(state: PageState, markedMembers: readonly string[]): Command[] {
  const commands = actionCommands(state, 'cluster', '');
  if (markedMembers.length > 0) {
    commands.push({
      key: 'g',
      name: 'partition marked',
      about: 'cut all links between marked and unmarked nodes',
      effect: { type: 'call', call: ['partition', [markedMembers]] },
    });
  }
  return commands;
}

function actionCommands(state: PageState, target: ActionTarget | undefined, id: string): Command[] {
  const commands: Command[] = [];
  for (const { key, name, about, to, call: callFor } of actions) {
    if (target === undefined || !to.includes(target)) continue;
    const call = callFor(id, state.unusedId);
    if (state.allowedMethods.has(call[0]))
      commands.push({ key, name, about, effect: { type: 'call', call } });
  }
  return commands;
}
