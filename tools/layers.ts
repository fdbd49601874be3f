/** The layers of the source tree. docs/architecture.md shows them, and test/project/architecture.lint.test.ts enforces them. */

interface Layer {
  /** What the layer contains, as Markdown. */
  readonly contents: string;
  /** The layers that it may import. It may also import whatever those may import. */
  readonly imports: readonly string[];
}

/** The layers by folder, from the top down. */
export const layers: Readonly<Record<string, Layer>> = {
  cli: { contents: 'the commands: one option table and one call each', imports: ['live', 'systems'] },
  'lab.ts': { contents: 'the entry point `electorate/lab`', imports: ['live'] },
  live: {
    contents: 'the live page: event feed, HTTP server, recordings and browser modules',
    imports: ['report'],
  },
  systems: {
    contents: 'black-box benchmarks of processes: etcd, replicas, or a system of your own',
    imports: ['lab', 'replica'],
  },
  report: { contents: 'results as text and HTML reports', imports: ['lab'] },
  lab: {
    contents: 'experiments: fault injection, measurement, statistics and analysis of elections',
    imports: ['contention', 'core-simulator'],
  },
  contention: {
    contents: 'CPU, memory and disk contention, and monitoring of the machine',
    imports: ['cluster'],
  },
  'core-simulator': {
    contents:
      '`World`: the core and mailbox in virtual time; `checks/` adds random faults, safety checks and the model checker',
    imports: ['mandate', 'network'],
  },
  'index.ts': { contents: 'the main entry point', imports: ['cluster', 'replica'] },
  replica: {
    contents: '`Replica`, for leader election among the processes of a service',
    imports: ['client', 'data-dir', 'mandate'],
  },
  cluster: {
    contents:
      '`Cluster`, its supervisor, node processes and remote hosts; `simulator/` runs a cluster in virtual time',
    imports: ['client', 'data-dir'],
  },
  client: { contents: 'calls to the nodes from the main thread', imports: ['supervision'] },
  'data-dir': { contents: 'ownership of data folders', imports: ['network'] },
  supervision: {
    contents: "what both share: the client, a node's thread and its restarts, the router, the data folder",
    imports: ['network'],
  },
  network: {
    contents: 'connections between processes: framing, handshake, TLS and admission',
    imports: ['actor'],
  },
  mandate: {
    contents: 'the leader lease, which guarantees that only one replica acts as leader at a time',
    imports: ['actor'],
  },
  actor: {
    contents: "one node on its thread: mailbox, timers, and the interpreter of the core's effects",
    imports: ['machine', 'storage'],
  },
  machine: {
    contents: 'the state machine interface, its thread, client sessions and the built-in map',
    imports: ['options'],
  },
  storage: {
    contents: "a node's votes, log and snapshot, in a write-ahead log on disk or in memory",
    imports: ['options'],
  },
  options: { contents: 'option tables and input validation', imports: ['base'] },
  base: {
    contents: 'errors, limits, clocks, the `Platform`, atomic file writes and type guards',
    imports: ['text'],
  },
  text: { contents: 'formatting of durations, lists and reasons', imports: ['raft'] },
  raft: {
    contents: 'the protocol, as the deterministic function `step(state, input, time) → effects`',
    imports: [],
  },
  workers: { contents: 'entry points of threads and processes', imports: ['systems'] },
  bench: { contents: 'benchmarks', imports: ['cli', 'replica'] },
  tools: { contents: 'build steps and documentation generators', imports: ['cli', 'replica'] },
};
