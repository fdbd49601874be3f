/** The layers of the source tree. docs/architecture.md shows them, and test/project/architecture.lint.test.ts enforces them. */

interface Layer {
  /** What the layer does, as Markdown. */
  readonly job: string;
  /** The layers that it may import. It may also import whatever those may import. */
  readonly imports: readonly string[];
}

/** The layers by folder, from the top down. */
export const layers: Readonly<Record<string, Layer>> = {
  cli: { job: 'provides the command line', imports: ['live', 'output', 'systems'] },
  'lab.ts': { job: 'exports `electorate/lab`', imports: ['live', 'output', 'systems'] },
  live: { job: 'shows a cluster on the live page', imports: ['report'] },
  output: { job: 'writes results and reports to files', imports: ['report'] },
  systems: { job: 'benchmarks other systems as black boxes', imports: ['lab', 'replica'] },
  report: { job: 'presents results', imports: ['lab'] },
  lab: { job: 'runs experiments', imports: ['contention', 'core-simulator'] },
  contention: { job: 'competes with a cluster for the machine', imports: ['cluster'] },
  'core-simulator': { job: 'runs the core in virtual time', imports: ['lease', 'network'] },
  'index.ts': { job: 'exports `electorate`', imports: ['cluster', 'replica'] },
  replica: { job: 'implements `Replica`', imports: ['client', 'data-dir', 'lease'] },
  cluster: { job: 'implements `Cluster`', imports: ['client', 'data-dir'] },
  client: { job: 'calls the nodes from the main thread', imports: ['supervision'] },
  'data-dir': { job: 'decides who owns a data folder', imports: ['network'] },
  supervision: { job: 'supervises running nodes', imports: ['network'] },
  network: { job: 'connects processes', imports: ['actor'] },
  lease: { job: "keeps a replica's leader lease", imports: ['actor'] },
  actor: { job: 'runs one node on its thread', imports: ['machine', 'storage'] },
  machine: { job: "runs the user's state machine", imports: ['options'] },
  storage: { job: "persists a node's state", imports: ['options'] },
  options: { job: 'validates options', imports: ['base'] },
  base: { job: 'wraps the facilities of Node.js', imports: ['text'] },
  text: { job: 'formats values for people', imports: ['raft'] },
  raft: { job: 'implements the protocol as `step`', imports: [] },
  workers: { job: 'starts each thread or process', imports: ['systems'] },
  bench: { job: 'measures the product', imports: ['cli', 'replica'] },
  tools: { job: 'generates files from the sources', imports: ['cli', 'replica'] },
};
