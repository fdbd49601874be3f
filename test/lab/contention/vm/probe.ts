/**
 * Applies contentions to a busy shell, and prints what the kernel shows of each. It runs inside the virtual
 * machine of `run.sh`. With `--die`, it kills itself as soon as the shell is frozen.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { messageOf } from '../../../../src/base/errors.js';
import type { ExternalLoad } from '../../../../src/lab/contention/load-generator.js';
import { generatorsOf } from '../../../../src/lab/contention/generators.js';
import { Watchdog } from '../../../../src/cluster/watchdog.js';

const args = process.argv.slice(2);
const watchdog = await Watchdog.start();
for (const text of args.filter((arg) => arg !== '--die')) {
  console.log(`${text} ${await outcomeOf(text).catch((error: unknown) => `failed: ${messageOf(error)}`)}`);
}
await watchdog[Symbol.asyncDispose]();

async function outcomeOf(text: string): Promise<string> {
  const generators = generatorsOf(text);
  for (const { refusal } of generators) {
    const reason = (await refusal?.()) ?? null;
    if (reason !== null) return `refused: ${reason}`;
  }
  const busy = spawn('sh', ['-c', 'while :; do :; done'], { detached: true, stdio: 'ignore' });
  await once(busy, 'spawn');
  const pid = busy.pid ?? 0;
  watchdog.holdTree(pid);
  const loads: ExternalLoad[] = [];
  try {
    for (const generator of generators) {
      if ('hold' in generator) loads.push(await generator.hold({ pid, watchdog }));
    }
    const folder = `/sys/fs/cgroup${readFileSync(`/proc/${pid}/cgroup`, 'utf8').trim().slice('0::'.length)}`;
    for (const load of loads) load.begin(1);
    if (text.includes('freeze')) {
      await until(`${folder}/cgroup.events`, /frozen 1/u);
      if (args.includes('--die')) {
        console.log('dying');
        process.kill(process.pid, 'SIGKILL');
      }
      await until(`${folder}/cgroup.events`, /frozen 0/u);
    }
    if (text.includes('quota')) {
      await until(`${folder}${text.includes('@pod') ? '/..' : ''}/cpu.stat`, /nr_throttled [1-9]\d/u);
    }
    const results = await Promise.all(loads.map((load) => load.end()));
    const evidence = results.map((result) => result.evidence).join('; ');
    return `${results.every(({ exerted }) => exerted) ? 'works' : 'had no effect'}: ${evidence}`;
  } finally {
    busy.kill('SIGKILL');
    await once(busy, 'exit');
    watchdog.releaseTree(pid);
    await Promise.all(loads.map((load) => load[Symbol.asyncDispose]()));
  }
}

async function until(path: string, pattern: RegExp): Promise<void> {
  const signal = AbortSignal.timeout(60_000);
  while (!pattern.test(readFileSync(path, 'utf8'))) await setTimeout(50, null, { signal });
}
