/**
 * Applies external contention to a child process, as a command does to a cluster: suspends the child, and limits its
 * CPU if permitted. Prints one line that lists the resources it holds, and holds them until it is killed.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { HeldProcess } from '../../src/lab/contention/cgroup/hold-in-cgroup.js';
import type { ExternalLoad } from '../../src/lab/contention/load-generator.js';
import { generatorsOf } from '../../src/lab/contention/generators.js';
import { Watchdog } from '../../src/cluster/watchdog.js';

/** The child burns CPU, as do its two children, which notice its exit only while they run. */
const burning = `
await new Promise((resolve) => process.stdin.once('data', resolve));
const { burnInProcesses } = await import('${new URL('../../src/lab/contention/burners.js', import.meta.url).href}');
await burnInProcesses(2, 0);
console.log('burning');
for (;;);`;

const watchdog = await Watchdog.start();
const child = spawn(process.execPath, ['--input-type=module', '-e', burning], {
  stdio: ['pipe', 'pipe', 'inherit'],
});
const group = child.pid ?? 0;
watchdog.holdTree(group);
const folder = mkdtempSync(join(tmpdir(), 'electorate-holder-'));
writeFileSync(join(folder, 'file'), 'something');
watchdog.holdFolder(folder);

let cgroup: string | null = null;
const held: HeldProcess = {
  pid: group,
  watchdog: {
    holdCgroup: (one) => {
      cgroup = one.folder;
      watchdog.holdCgroup(one);
    },
    releaseCgroup: (one) => watchdog.releaseCgroup(one),
  },
};
const outside: ExternalLoad[] = [];
for (const exertion of generatorsOf('quota:50+stop:50000/50001')) {
  if (!('hold' in exertion) || (await exertion.refusal?.()) !== null) continue;
  outside.push(await exertion.hold(held));
}
// Start only after the child is in its cgroup, because existing grandchildren would not be moved.
child.stdin.write('burn\n');
await once(child.stdout, 'data');
const children = readFileSync(`/proc/${group}/task/${group}/children`, 'utf8').trim().split(' ').map(Number);
for (const one of outside) one.begin(1);
while (!isStopped()) await new Promise((resolve) => setImmediate(resolve));
process.stdout.write(`${JSON.stringify({ watchdog: watchdog.pid, group, children, cgroup, folder })}\n`);
setInterval(() => {}, 1000);

function isStopped(): boolean {
  return [group, ...children].every((pid) => readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') T '));
}
