/** Injects the other kinds of leader fault than `threads.real.test.ts` does. */
import { faultNames } from '../../../../src/lab/model/faults.js';
import { sampleFaults, testFault } from './measure.js';

for (const fault of faultNames) if (fault !== 'start' && !sampleFaults.includes(fault)) testFault(fault);
