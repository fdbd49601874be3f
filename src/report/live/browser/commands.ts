/**
 * Derives the selection and the available commands from the state of the page. Buttons and shortcuts both come from
 * here, so they cannot disagree.
 */
import { actions, type Action, type ActionTarget, type Call } from './actions.js';
import type { ClusterView } from './timeline.js';

/** What the page shows, and what the user has chosen on it. */
export interface PageState {
  /** False while the page is paused or replays the past. */
  readonly isLive: boolean;
  /** True once the page has lost its server. */
  readonly isStopped: boolean;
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
  /** Null if the command does not apply now. Its button stays, so that the others keep their places. */
  readonly effect:
    | { readonly type: 'call'; readonly call: Call }
    | { readonly type: 'mark'; readonly id: string }
    | null;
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
    canAct: state.isLive && !state.isStopped && state.allowedMethods.size > 0,
    main: mainCommand(state),
    toNode: nodeCommands(state, selected, markedMembers),
    toCluster: clusterCommands(state, markedMembers),
  };
}

/** Returns the command of a shortcut, unless its button is disabled. */
export function commandOfKey({ canAct, toNode, toCluster }: Controls, key: string): Command | undefined {
  if (!canAct) return undefined;
  return [...toNode, ...toCluster].find((command) => command.key === key && command.effect !== null);
}

/** The main button crashes the leader or, without one, restarts a crashed node. */
function mainCommand({ isLive, isStopped, cluster: { leader, nodes } }: PageState): MainCommand {
  if (isStopped) return { type: 'none', label: 'The cluster has stopped' };
  if (!isLive) return { type: 'goLive', label: 'Return to live to inject faults' };
  if (leader !== null) return { type: 'call', label: `Crash ${leader}, the leader`, call: ['crash', leader] };
  const down = Object.keys(nodes).find((id) => nodes[id]?.state === 'down');
  if (down === undefined) return { type: 'none', label: 'No leader' };
  return { type: 'call', label: `Restart ${down}`, call: ['restart', down] };
}

function nodeCommands(state: PageState, id: string | null, markedMembers: readonly string[]): Command[] {
  const others = markedMembers.filter((other) => other !== id);
  const ofNodes = actions.filter(({ to }) => !to.includes('cluster'));
  return [
    ...actionCommands(state, ofNodes, id === null ? undefined : state.cluster.nodes[id]?.state, id ?? ''),
    {
      key: 'm',
      name: 'mark',
      about: 'mark the node, then cut its link to another node or partition it',
      effect: id === null ? null : { type: 'mark', id },
    },
    {
      key: 'k',
      name: 'cut link',
      about: 'cut the link between this node and the marked one',
      effect: id !== null && others.length === 1 ? { type: 'call', call: ['cut', id, others[0]] } : null,
    },
  ];
}

function clusterCommands(state: PageState, markedMembers: readonly string[]): Command[] {
  const ofCluster = actions.filter(({ to }) => to.includes('cluster'));
  return [
    ...actionCommands(state, ofCluster, 'cluster', ''),
    {
      key: 'g',
      name: 'partition marked',
      about: 'cut all links between marked and unmarked nodes',
      effect: markedMembers.length > 0 ? { type: 'call', call: ['partition', [markedMembers]] } : null,
    },
  ];
}

function actionCommands(
  state: PageState,
  offered: readonly Action[],
  target: ActionTarget | undefined,
  id: string,
): Command[] {
  return offered.map(({ key, name, about, to, call: callFor }) => {
    const call = callFor(id, state.unusedId);
    const applies = target !== undefined && to.includes(target) && state.allowedMethods.has(call[0]);
    return { key, name, about, effect: applies ? { type: 'call', call } : null };
  });
}
