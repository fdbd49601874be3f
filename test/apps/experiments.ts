/** Calls of `electorate/lab` for programs with fake timers, as source text in which `lab` is that module. */

const cluster = "cluster: { nodes: 3, store: 'memory' }";

/** One call for each way in which an experiment runs. */
export const eachRunner: readonly string[] = [
  "lab.runExperiment('bench', [{ engine: 'simulation', elections: 3 }])",
  `lab.runExperiment('bench', [{ elections: 1, clients: 1, ${cluster} }])`,
  "lab.runExperiment('bench', [{ writes: true, rate: 50, runs: 1, durationMs: 500, cluster: { nodes: 1 } }])",
];

/** These start processes, for which Node.js itself needs the real `process.nextTick`. */
export const withProcesses: readonly string[] = [
  `lab.stress({ contentions: ['stop:50/200'], durationMs: 500, ${cluster} })`,
  ...(process.platform === 'win32'
    ? []
    : [
        "lab.stress({ system: 'electorate', contentions: ['none'], durationMs: 500, cluster: { nodes: 1 } })",
      ]),
];

/** Every other experiment, on each of its engines. */
export const others: readonly string[] = [
  // This many elections start the pool of worker threads.
  "lab.runExperiment('bench', [{ engine: 'simulation', elections: 15_000, cluster: { nodes: 3 } }])",
  ...['transfer', 'hang', 'disk-stall', 'start'].map(
    (fault) => `lab.runExperiment('bench', [{ fault: '${fault}', elections: 1, ${cluster} }])`,
  ),
  `lab.runExperiment('bench', [{ logs: 'different', elections: 1, ${cluster} }])`,
  `lab.runExperiment('bench', [{ writes: true, fault: 'crash', runs: 1, durationMs: 500, ${cluster} }])`,
  ...['simulation', 'threads'].flatMap((name) => {
    const engine = `engine: '${name}', elections: 1`;
    return [
      `lab.ablate({ ${engine}, cluster: { nodes: 3 } })`,
      `lab.adviseTimeouts({ ${engine}, nodes: 3, watchMs: 500 })`,
      `lab.measureFigure16({ ${engine}, ranges: ['150-300'], profiles: ['vanilla'] })`,
      `lab.measureDynatune({ ${engine} })`,
      `lab.measureWideArea({ ${engine} })`,
    ];
  }),
];

/** Returns statements that await each call, and throw unless it has measured all of its cases. */
export function running(calls: readonly string[]): string {
  const isMeasured = `({ complete, cells }) => complete && cells.every(({ failure, runs }) => !failure && runs.every(({ missing }) => !missing))`;
  return calls
    .map((call) => `if (!(await ${call}.then(${isMeasured}))) throw new Error(${JSON.stringify(call)});`)
    .join('\n');
}
