/** The table of the kinds of load: their syntax, and what a verdict must know of each. */

/** The resource that a load takes away. `all` means that a process is paused. */
export type Resource = 'processor' | 'disk' | 'all';

/** One row of the table. */
export interface Kind {
  /** One example of each syntax. */
  readonly forms: readonly string[];
  readonly about: string;
  /** What the first number of a load counts. */
  readonly unit: string;
  /** The syntax of the amount. A `delay` may be a `cycle` too. */
  readonly amount: 'count' | 'cycle' | 'quota' | 'rate' | 'fill' | 'delay';
  /** Whether a load takes a node selector. Absent if it applies to the whole process. */
  readonly selector?: 'required' | 'optional' | 'allByDefault';
  /** What may follow the `@` instead of a selector. */
  readonly modifier?: 'nice' | 'pod';
  /** Waits for any other resource are attributed to the machine. */
  readonly takes: Resource;
  /** Set if the load keeps whole processes from running. Without a selector, it then pauses all nodes together. */
  readonly pauses?: true;
  /** Set if a duty cycle halts each selected node, whether its process or its thread. */
  readonly halts?: true;
  /** Set if the load needs no code in the cluster's process. */
  readonly isExternal?: true;
  /** Set if a load with a selector acts on the process of each selected node. */
  readonly hasContainers?: true;
  /** The forms in which a simulation takes the load. Absent if it needs real time. */
  readonly simulates?: 'cycles' | 'cyclesAndFiles';
  /** The form that acts on single nodes and reaches every leader. Absent if there is none. */
  readonly perNode?: { readonly kind: string; readonly selector: 'all' | 'current-leader' };
}

const stopOfLeader = { kind: 'stop', selector: 'current-leader' } as const;

export const kinds: Readonly<Record<string, Kind>> = {
  burners: {
    forms: ['burners:4', 'burners:2x@nice5'],
    about: 'busy-looping threads in the same process; 2x means two per CPU',
    unit: 'busy threads',
    amount: 'count',
    selector: 'optional',
    modifier: 'nice',
    takes: 'processor',
    hasContainers: true,
    perNode: { kind: 'burners', selector: 'all' },
  },
  processes: {
    forms: ['processes:2x'],
    about: 'busy-looping processes; 2x means two per CPU',
    unit: 'busy processes',
    amount: 'count',
    modifier: 'nice',
    takes: 'processor',
    isExternal: true,
  },
  realtime: {
    forms: ['realtime:400/1000'],
    about: 'real-time processes occupy every CPU for 400 ms of every 1000 ms',
    unit: 'ms',
    amount: 'cycle',
    takes: 'processor',
    pauses: true,
    isExternal: true,
    perNode: stopOfLeader,
  },
  spawns: {
    forms: ['spawns:16'],
    about: '16 processes that spawn short-lived processes in a loop',
    unit: 'spawning processes',
    amount: 'count',
    takes: 'processor',
    isExternal: true,
  },
  starve: {
    forms: ['starve:4x@leader'],
    about: 'the thread of a node runs at the lowest priority and competes with busy processes',
    unit: 'busy processes',
    amount: 'count',
    selector: 'required',
    takes: 'processor',
    perNode: { kind: 'starve', selector: 'all' },
  },
  hog: {
    forms: ['hog:100/500@leader', 'hog:100/500@current-leader'],
    about:
      'the event loop of a node is blocked for 100 ms of every 500 ms; @leader stays on the first leader, @current-leader moves to each new one',
    unit: 'ms',
    amount: 'cycle',
    selector: 'required',
    takes: 'processor',
    halts: true,
    simulates: 'cyclesAndFiles',
    perNode: { kind: 'hog', selector: 'current-leader' },
  },
  quota: {
    forms: ['quota:50', 'quota:100m', 'quota:50/100', 'quota:50@pod'],
    about:
      'a cgroup CPU quota of 50 % of one CPU per period (100 ms), as in a container; 100m is 10 %, as in Kubernetes; @pod sets it on the parent cgroup',
    unit: '% of one CPU',
    amount: 'quota',
    selector: 'optional',
    modifier: 'pod',
    takes: 'processor',
    pauses: true,
    isExternal: true,
    hasContainers: true,
    perNode: { kind: 'quota', selector: 'all' },
  },
  stop: {
    forms: ['stop:400/2000'],
    about: 'the process is suspended, as when a host pauses a virtual machine',
    unit: 'ms',
    amount: 'cycle',
    selector: 'optional',
    takes: 'all',
    pauses: true,
    halts: true,
    isExternal: true,
    hasContainers: true,
    simulates: 'cyclesAndFiles',
    perNode: stopOfLeader,
  },
  freeze: {
    forms: ['freeze:400/2000'],
    about: 'the cgroup of the process is frozen, as by `docker pause`',
    unit: 'ms',
    amount: 'cycle',
    takes: 'all',
    pauses: true,
    isExternal: true,
    simulates: 'cycles',
    perNode: stopOfLeader,
  },
  memory: {
    forms: ['memory:200', 'memory:200@leader'],
    about: 'nodes allocate 200 MB/s and retain some of it, which causes garbage collection',
    unit: 'MB/s',
    amount: 'rate',
    selector: 'allByDefault',
    takes: 'processor',
    perNode: { kind: 'memory', selector: 'current-leader' },
  },
  main: {
    forms: ['main:3000/5000'],
    about: 'the main thread is blocked for 3000 ms of every 5000 ms',
    unit: 'ms',
    amount: 'cycle',
    takes: 'processor',
  },
  pool: {
    forms: ['pool:32'],
    about: '32 password hashes (async pbkdf2) are always queued in the thread pool of Node.js',
    unit: 'queued hashes',
    amount: 'count',
    takes: 'processor',
  },
  flood: {
    forms: ['flood:1x'],
    about:
      'each node sends each peer a full mailbox of messages ten times per second, and a client floods each node with proposals',
    unit: 'mailbox capacities',
    amount: 'fill',
    takes: 'processor',
  },
  disk: {
    forms: ['disk:20', 'disk:200/1000@leader'],
    about: 'each disk write takes 20 ms longer, or writes stall for 200 ms of every 1000 ms',
    unit: 'ms',
    amount: 'delay',
    selector: 'allByDefault',
    takes: 'disk',
    simulates: 'cyclesAndFiles',
    perNode: { kind: 'disk', selector: 'current-leader' },
  },
  flushes: {
    forms: ['flushes:4'],
    about: '4 other processes write and fsync files in the folder of the logs',
    unit: 'flushing processes',
    amount: 'count',
    takes: 'disk',
    isExternal: true,
  },
};

/** Stands for a kind that this release does not have. */
export const unknownKind: Kind = { forms: [], about: '', unit: '', amount: 'delay', takes: 'processor' };
