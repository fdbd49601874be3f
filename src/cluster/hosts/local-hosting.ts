/** Runs nodes as processes on this machine, for `placement: 'processes'`. */
import { isRecord } from '../../base/guards.js';
import { connectToRelay } from '../../runtime/machine/output.js';
import { invariant } from '../../raft/invariant.js';
import { Watchdog } from '../watchdog.js';
import type { ListenSettings } from './hosted-messages.js';
import { LocalProcess } from './local-process.js';
import { NodeProcess, SocketChannels, type Hosting } from './node-process.js';

const loopback: ListenSettings = { host: '127.0.0.1', name: '127.0.0.1', credentials: null };

/** @param temporaryFolder The folder to remove when the cluster or its script has ended, or null. */
export function localHosting(temporaryFolder: string | null): Hosting {
  let started: Promise<Watchdog> | null = null;
  let watchdog: Watchdog | null = null;
  const output = connectToRelay();
  return {
    channels: new SocketChannels(),
    async prepare() {
      if (watchdog !== null) return;
      watchdog = await (started = Watchdog.start());
      if (temporaryFolder !== null) watchdog.holdFolder(temporaryFolder);
    },
    createIncarnation(settings, listener) {
      invariant(watchdog !== null, 'the hosting is prepared before a node starts');
      const child = new LocalProcess(watchdog).on('message', (message: unknown) => {
        if (isRecord(message) && message['type'] === 'printed') output?.postMessage(message);
      });
      return new NodeProcess(settings, listener, child, loopback);
    },
    clockErrorMs: 0,
    async close() {
      output?.close();
      // A start that is aborted may still be waiting for the watchdog. `prepare` reports its failure.
      await started?.catch(() => {});
      await watchdog?.[Symbol.asyncDispose]();
    },
  };
}
