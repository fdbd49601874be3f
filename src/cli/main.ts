#!/usr/bin/env node
/**
 * The command line's entry point. It keeps to the syntax of Node.js 12, which has no top-level `await`, so that it can
 * name the required version there.
 */
import { nodeVersionProblem } from '../base/node-version.js';

/** A command that never settles must not look successful. Node.js has this code for an unsettled top-level `await`. */
function failUnsettled(): void {
  if (process.exitCode === undefined) process.exitCode = 13;
}

function fail(reason: unknown): void {
  console.error(reason);
  process.exitCode = 1;
}

const problem = nodeVersionProblem();
if (problem === null) {
  process.on('beforeExit', failUnsettled);
  import('./dispatch.js').then(() => process.off('beforeExit', failUnsettled), fail);
} else fail(`error: ${problem}`);
