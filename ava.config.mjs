/** `npm test` chooses the files and calls AVA. To run one file with its full output: `npx ava dist/test/raft/log.test.js`. */
export default {
  files: ['dist/test/**/*.test.js'],
  require: ['./dist/test/runner/prepare-process.js'],
  timeout: '10m',
  concurrency: 3,
  workerThreads: false,
};
