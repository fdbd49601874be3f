/**
 * Entry point of the child process for one stress run. It takes its instructions from the parent process and
 * cannot run without one.
 */
import { serveRun } from '../src/lab/run/contended/run-process.js';

await serveRun();
