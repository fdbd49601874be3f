/**
 * Measures how each protocol feature affects election latency after a crash. The cases are interleaved and
 * run on real threads.
 */
import { ablate } from '../src/lab/experiments/ablate.js';
import { printHeader, size, printReport } from './support/harness.js';

printHeader(
  `Election latency after a crash, with one feature disabled at a time: ${size(5, 3)} nodes, memory store, R = 20`,
);
const cluster = { nodes: size(5, 3), store: 'memory', seed: 1 } as const;
printReport(await ablate({ engine: 'threads', elections: size(20, 1), cluster }));
