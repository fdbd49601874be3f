/** The actions that a user can apply to a cluster, shared by the live page and the terminal view. */

/** The name of a `Cluster` method, followed by its arguments. */
export type Call = readonly [method: string, ...args: unknown[]];

/** The state of a node, or the whole cluster. */
export type ActionTarget = 'up' | 'down' | 'hung' | 'cluster';

/** An action and its keyboard shortcut, which is the same on the page and in the terminal. */
export interface Action {
  readonly key: string;
  readonly name: string;
  /** The button's tooltip. */
  readonly about: string;
  /** The states that the selected node may be in, or `cluster` if the action applies to the whole cluster. */
  readonly to: readonly ActionTarget[];
  /** Builds the call for the selected node `id`. `unused` is a free id, for adding a node. */
  readonly call: (id: string, unused: string) => Call;
}

export const actions: readonly Action[] = [
  { key: 'c', name: 'crash', about: 'terminate the node’s thread', to: ['up'], call: (id) => ['crash', id] },
  { key: 'h', name: 'hang', about: 'freeze the node’s thread', to: ['up'], call: (id) => ['hang', id] },
  {
    key: 'r',
    name: 'resume',
    about: 'unfreeze the node’s thread',
    to: ['hung'],
    call: (id) => ['resume', id],
  },
  {
    key: 'i',
    name: 'isolate',
    about: 'cut all links of the node',
    to: ['up'],
    call: (id) => ['isolate', id],
  },
  {
    key: 'd',
    name: 'shut down',
    about: 'shut the node down gracefully',
    to: ['up'],
    call: (id) => ['shutDown', id],
  },
  { key: 's', name: 'restart', about: 'restart the node', to: ['down'], call: (id) => ['restart', id] },
  {
    key: 'l',
    name: 'lead',
    about: 'transfer leadership to the node',
    to: ['up'],
    call: (id) => ['transferLeadership', id],
  },
  {
    key: 'x',
    name: 'remove',
    about: 'remove the node from the cluster',
    to: ['up', 'down', 'hung'],
    call: (id) => ['removeNode', id],
  },
  { key: 'e', name: 'heal', about: 'undo all link and disk faults', to: ['cluster'], call: () => ['heal'] },
  {
    key: 'p',
    name: 'write',
    about: 'propose a value',
    to: ['cluster'],
    call: () => ['propose', { from: 'up' }],
  },
  {
    key: 'a',
    name: 'add',
    about: 'add a node',
    to: ['cluster'],
    call: (_, unused) => ['addNode', unused],
  },
];

/** Returns the first of `n1`, `n2`, … that is not in `used`. */
export function unusedName(used: ReadonlySet<string>): string {
  let number = 1;
  while (used.has(`n${number}`)) number += 1;
  return `n${number}`;
}
