/** Starts a service whose replicas stop on a signal, on the host or as PID 1 of a container. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ExecutionContext } from 'ava';
import { ReplicaProcess } from '../../../bench/support/replica-process.js';
import { temporaryFolder } from '../../cluster/support.js';
import { freePorts } from '../../runtime/network/support.js';
import { testRequiring } from '../../support/requirements.js';
import { asProcessOne, ProcessOne } from './process-one.js';

const script = fileURLToPath(new URL('../../child-programs/signalled.js', import.meta.url));

/** @param kind How the service treats signals: see `child-programs/signalled.ts`. */
export async function startService(
  t: ExecutionContext,
  kind: string,
  where: 'host' | 'container' = 'host',
  ids: readonly string[] = ['a'],
): Promise<ReplicaProcess> {
  const folder = await temporaryFolder();
  t.teardown(async () => await folder[Symbol.asyncDispose]());
  const ports = await freePorts(ids.length);
  const options = ids.map((id, at) => {
    const members = { [id]: `127.0.0.1:${ports[at]}` };
    return JSON.stringify({ id, group: 'g', members, dataDir: join(folder.path, id), windUpMs: 600_000 });
  });
  const command = [process.execPath, script, kind, ...options];
  return where === 'host' ? new ReplicaProcess(command) : new ProcessOne([...asProcessOne, ...command]);
}

/** Sends the signal, and resolves when the lead callback of replica a has shut down gracefully. */
export async function interrupt(service: ReplicaProcess, signal: NodeJS.Signals): Promise<void> {
  await service.prints('a works');
  service.signal(signal);
  await service.prints('a shuts down');
  service.writeLine('a');
  await service.prints('a is done');
}

const isPresent = spawnSync('unshare', [...asProcessOne.slice(1), 'true']).status === 0;
/** Declares a test that needs a PID namespace. */
export const inContainer: ReturnType<typeof testRequiring> = testRequiring('root', '/proc', {
  trait: 'PID namespaces',
  isPresent,
});
