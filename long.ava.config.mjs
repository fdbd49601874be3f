/** Every test that `npm test` leaves out: `npm run test:long`. `test/suites.mjs` lists the suites. */
import { listSuites } from './test/suites.mjs';

const { core, realTime, virtualTime, longest } = listSuites();
const isLongest = (path) => Number(longest.some((file) => path.endsWith(file)));

export default {
  files: [...core, ...realTime, ...virtualTime],
  sortTestFiles: (a, b) => isLongest(b) - isLongest(a) || a.localeCompare(b),
  timeout: '10m',
  concurrency: 3,
  workerThreads: false,
  require: ['./test/plain-threads.mjs'],
};
