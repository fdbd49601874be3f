/** Entry point of a thread that replies to each message with its reading of the shared clock. */
import { workerData, type MessagePort } from 'node:worker_threads';
import { sharedNowMs } from '../src/base/time/clock.js';

const { port } = workerData as { readonly port: MessagePort };
port.on('message', () => port.postMessage(sharedNowMs()));
