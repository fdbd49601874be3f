/** Helps tests to make actions, to read their state and to run their script. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { ClusterEvent } from '../../../src/index.js';
import type { ActionState } from '../../../src/report/live/browser/action-state.js';

/** Reads a server's stream until it sends a state in which no action is pending. */
export async function endedState(address: string): Promise<ActionState> {
  const { body } = await fetch(`${address}story`);
  const head = 'event: actions\ndata: ';
  let rest = '';
  for await (const chunk of (body as ReadableStream<Uint8Array<ArrayBuffer>>).pipeThrough(
    new TextDecoderStream(),
  )) {
    const messages = `${rest}${chunk}`.split('\n\n');
    rest = messages.pop() ?? '';
    for (const message of messages.filter((text) => text.startsWith(head))) {
      const state = JSON.parse(message.slice(head.length)) as ActionState;
      if (state.actions.every(({ outcome }) => outcome !== 'pending')) return state;
    }
  }
  throw new Error('The stream has ended');
}

/** Describes an injected fault or its end, without its time. It uses no other name, because a child process runs it. */
export function faultOf(event: ClusterEvent): string | null {
  const types =
    /^(?:crashed|shutDown|restarted|hung|resumed|isolated|partitioned|linkCut|linkSet|healed|diskSlowed|burdened)$/u;
  if (!types.test(event.type)) return null;
  const fields = ['type', 'node', 'from', 'to', 'groups', 'policy', 'delay', 'ms', 'loss', 'burden', 'forMs'];
  return JSON.stringify(event, fields);
}

/** Runs a script unchanged under `node`, and returns the faults that it has injected. Rejects unless it exits with 0. */
export async function faultsOfScript(script: string): Promise<string[]> {
  const observer = `
    import { Cluster } from '${import.meta.resolve('electorate')}';
    ${faultOf.toString()}
    const start = Cluster.start.bind(Cluster);
    Cluster.start = async (options) => {
      const cluster = await start(options);
      cluster.subscribe((event) => faultOf(event) && console.log('fault ' + faultOf(event)));
      return cluster;
    };`;
  const preload = `data:text/javascript,${encodeURIComponent(observer)}`;
  // The package resolves its own name from any of its folders.
  const cwd = fileURLToPath(new URL('.', import.meta.url));
  const running = promisify(execFile)(process.execPath, ['--import', preload, '--input-type=module'], {
    cwd,
  });
  running.child.stdin?.end(script);
  return [...((await running).stdout.match(/(?<=^fault ).*/gmu) ?? [])];
}
