/** Checks that the timeouts recommended for this machine give the predicted election latency. */
import { adviseTimeouts } from '../src/lab/experiments/advise.js';
import { checkTarget, printHeader, size, printReport } from './support/harness.js';

printHeader('Measured vs. predicted latency with the recommended timeouts: five nodes, disk store');
const result = await adviseTimeouts({ elections: size(100, 2), watchMs: size(10_000, 500), seed: 1 });
printReport(result);
const { meanError = Number.NaN, p99Error = Number.NaN } = result.advice ?? {};
checkTarget('prediction error of the mean', 100 * Math.abs(meanError), '≤', 5, '%');
checkTarget('prediction error of p99', 100 * Math.abs(p99Error), '≤', 15, '%');
