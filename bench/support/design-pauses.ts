/**
 * Compares which pauses of the whole process cost the leader, in each Go library and in its design on threads.
 *
 * SIGSTOP pauses a process of five nodes, and a leader counts as lost if any election follows. The same pauses endanger
 * both sides, but hashicorp/raft survives them more often than its design. After a pause, its lease check races its
 * overdue heartbeats, whose replies take only microseconds in memory. Slower replies would lose that race more often.
 */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { onExit } from 'signal-exit';
import { isSmoke, size } from './harness.js';
import type { Command } from './peer-drivers.js';

const timeoutMs = 150;
/** The lengths of the pauses, in timeouts. The first counts the elections that the machine's own noise causes. */
const pauses = isSmoke ? [0.7] : [0, 0.3, 0.7, 1.5, 3];
const trials = size(20, 1);
const designChild = fileURLToPath(new URL('design-child.js', import.meta.url));

/** Prints the number of lost leaders for each side and each length of a pause. */
export async function comparePauses(goDriver: Command): Promise<void> {
  if (process.platform === 'win32') return console.log('Skipped: the pauses need SIGSTOP.');
  console.log(`\nLeaders lost in ${trials} pauses of the whole process: five nodes, T = ${timeoutMs} ms`);
  const sides = ['etcd', 'hashicorp'].flatMap((design): [string, Command][] => [
    [`${design}, library`, [...goDriver, `-library=${design}`, `-timeout=${timeoutMs}ms`, '-serve']],
    [`${design}, design`, [process.execPath, designChild, design, String(timeoutMs)]],
  ]);
  const lines = sides.map(async ([name, command]) => {
    const counts = await countLostLeaders(command);
    return `  ${name}: ${counts.map((lost, at) => `${lost} at ${pauses[at]} T`).join(', ')}`;
  });
  console.log((await Promise.all(lines)).join('\n'));
}

/** A leader counts as lost if an election follows the pause, even if the same node wins it. */
async function countLostLeaders([program, ...words]: Command): Promise<number[]> {
  const child = spawn(program, words, { stdio: ['pipe', 'pipe', 'inherit'] });
  // A stopped process would not notice the end of its input.
  onExit(() => void child.kill('SIGKILL'));
  const responses = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const countElections = async (): Promise<number> => {
    child.stdin.write('\n');
    const { done, value } = await responses.next();
    if (done === true) throw new Error(`\`${program} ${words.join(' ')}\` has exited early`);
    return Number(value);
  };
  const counts: number[] = [];
  let elections = await countElections();
  for (const pause of pauses) {
    let lost = 0;
    for (let trial = 0; trial < trials; trial += 1) {
      // The child has already waited for one timeout, so this makes 2 T to 5 T.
      await delay((1 + 3 * Math.random()) * timeoutMs);
      child.kill('SIGSTOP');
      await delay(pause * timeoutMs);
      child.kill('SIGCONT');
      const before = elections;
      elections = await countElections();
      if (elections > before) lost += 1;
    }
    counts.push(lost);
  }
  child.stdin.end();
  return counts;
}
