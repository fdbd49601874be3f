/**
 * Stands in for `electorate` on the PATH. It runs the real command, but shorter, and exits with 0 if that command has
 * reached a verdict without a defect, because a verdict can depend on the speed of the machine.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { readResult } from '../../../src/lab/result/files/read.js';
import { findingsOf } from '../../../src/lab/verdict/findings.js';

const main = fileURLToPath(new URL('../../../src/cli/main.js', import.meta.url));
const shown = process.argv.slice(2);
const [command = ''] = shown;
const measuresVerdict =
  ['stress', 'advise'].includes(command) || (command === 'bench' && shown.includes('--fail-above'));
const words = withFlags({
  ...shortFlags(),
  ...(measuresVerdict && !shown.includes('--json') ? { '--json': `verdict-${process.pid}.json` } : {}),
});
if (shown.includes('--record') && !shown.includes('--page')) words.push('--page');

const child = spawn(process.execPath, [main, ...words], { stdio: ['ignore', 'pipe', 'pipe'] });
child.stdout.pipe(process.stdout);
let stdout = '';
let stderr = '';
let isolating: Promise<Response> | undefined;
child.stderr.on('data', (data: Buffer) => (stderr += data));
child.stdout.on('data', (data: Buffer) => {
  stdout += data;
  if (command === 'up' && !child.killed) operateCluster();
});
const [code] = (await once(child, 'close')) as [number | null];
if (!(await hasSucceeded())) {
  console.error(`Exit code ${code} from electorate ${shown.join(' ')}\n${stdout}${stderr}`);
  process.exitCode = 1;
}

/** Presses Ctrl-C when `up` has a leader. A recording first gets a failover, through the live page. */
function operateCluster(): void {
  const leader = /\w+(?= is elected)/u.exec(stdout)?.[0];
  if (leader === undefined) return;
  if (!shown.includes('--record') || /is elected[^]*is elected[^]*Election latency/u.test(stdout)) {
    child.kill('SIGINT');
    return;
  }
  const page = /(?<=Live page: )\S+/u.exec(stdout)?.[0];
  isolating ??= fetch(`${page}call`, { method: 'POST', body: JSON.stringify(['isolate', leader]) });
}

function withFlags(flags: Record<string, string>): string[] {
  const changed = [...shown];
  for (const [flag, value] of Object.entries(flags)) {
    if (changed.includes(flag)) changed[changed.indexOf(flag) + 1] = value;
    else changed.push(flag, value);
  }
  return changed;
}

function shortFlags(): Record<string, string> {
  // A limit on a percentile needs enough samples, which only the command as shown can prove to have.
  if (shown.includes('--fail-above')) return {};
  if (shown.includes('--writes')) return { '--duration': '500', '--runs': '1' };
  if (shown.includes('--for')) return { '--for': '1' };
  if (shown.includes('--election')) return { '--election': '2' };
  switch (command) {
    case 'bench':
    case 'ablate':
    case 'figure-16':
    case 'wide-area':
    case 'dynatune':
      return { '--elections': '2' };
    case 'simulate':
    case 'scenarios':
      return shown.includes('--replay') ? {} : { '--seeds': '2' };
    case 'advise':
      return { '--elections': '2', ...(shown.includes('--loop-lag') ? {} : { '--watch': '500' }) };
    case 'explore':
      return { '--states': '1000' };
    case 'stress':
      if (shown.includes('simulation')) return {};
      // A saved run goes on to `explain`, so its load must have the time to cause an election.
      return { '--duration': shown.includes('--json') ? '5s' : '1s', '--runs': '1' };
    default:
      return {};
  }
}

async function hasSucceeded(): Promise<boolean> {
  if (child.killed) return code === 130;
  if (code === 0) return true;
  if (code !== 1 || stdout === '' || /^error: /mu.test(stderr)) return false;
  if (!measuresVerdict) return command === 'compare' || shown.includes('--fail-above');
  const result = await readResult(words[words.indexOf('--json') + 1] ?? '');
  // Like a lost leader, refuted advice can be due to the machine.
  return findingsOf(result, 'command').every(({ type }) => type === 'adviceRefuted');
}
