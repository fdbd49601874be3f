/**
 * Compares the election latency of electorate and etcd, with the same timeouts and the same external
 * measurement.
 */
import { spawnSync } from 'node:child_process';
import { measureSystems } from '../src/systems/measure.js';
import { printHeader, isSmoke, size, printReport } from './support/harness.js';

// A smoke run shares the machine with other benchmarks, so it uses a longer election timeout.
const cluster = { nodes: size(5, 3), electionTimeoutMs: size(150, 500) };
printHeader(
  `electorate vs. etcd, measured externally: ${cluster.nodes} processes, T = ${cluster.electionTimeoutMs}`,
);
const { error, stdout } = spawnSync('etcd', ['--version'], { encoding: 'utf8' });
if (error === undefined && !/^etcd Version: 3\.[0-3]\./u.test(stdout)) {
  for (const fault of isSmoke ? (['kill'] as const) : (['kill', 'hang', 'transfer'] as const)) {
    const elections = size(40, 1);
    printReport(
      await measureSystems(
        ['electorate', 'etcd'].map((system) => ({ name: system, system, fault, elections, cluster })),
      ),
    );
  }
} else console.log('Skipped: there is no etcd 3.4 or later on the PATH.');
