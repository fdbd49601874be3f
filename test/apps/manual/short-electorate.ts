/**
 * Stands in for `electorate` on the PATH. It runs the real command, but shorter, and exits with 0 if that command has
 * reached a verdict, because a verdict can depend on the speed of the machine.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';

const main = fileURLToPath(new URL('../../../src/cli/main.js', import.meta.url));
const shown = process.argv.slice(2);
const [command] = shown;

const child = spawn(process.execPath, [main, ...shortened()], { stdio: ['ignore', 'pipe', 'pipe'] });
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
if (!hasSucceeded()) {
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

function shortened(): string[] {
  // A limit on a high percentile is refused for a short run.
  const words = shown.map((word) => word.replaceAll(/\bp9\d=/gu, 'max='));
  for (const [flag, value] of Object.entries(shortFlags())) {
    if (words.includes(flag)) words[words.indexOf(flag) + 1] = value;
    else words.push(flag, value);
  }
  return words;
}

function shortFlags(): Record<string, string> {
  if (shown.includes('--writes')) return { '--duration': '500', '--runs': '1' };
  if (shown.includes('--for')) return { '--for': '1' };
  if (shown.includes('--seeds')) return { '--seeds': '2' };
  if (command === 'bench' && shown.includes('--fail-above')) return { '--elections': '6' };
  switch (command) {
    case 'bench':
    case 'figure-16':
      return { '--elections': '2' };
    case 'advise':
      return { '--elections': '2', '--watch': '500' };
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

function hasSucceeded(): boolean {
  if (child.killed) return code === 130;
  const givesVerdict =
    ['stress', 'advise', 'compare'].includes(command ?? '') || shown.includes('--fail-above');
  const hasVerdict = givesVerdict && stdout !== '' && !/^error: /mu.test(stderr);
  return code === 0 || (code === 1 && hasVerdict);
}
