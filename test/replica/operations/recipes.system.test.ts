/** Runs the recipes of docs/replicas/replicas.md and docs/replicas/deploying.md that need no other software. */
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { temporaryFolder } from '../../cluster/support.js';
import { freePorts } from '../../runtime/network/support.js';
import { testRequiring } from '../../support/requirements.js';

const test = testRequiring('posix').serial;
const run = promisify(execFile);
const root = fileURLToPath(new URL('../../../../', import.meta.url));
const pages = ['replicas', 'deploying']
  .map((page) => readFileSync(`${root}docs/replicas/${page}.md`, 'utf8'))
  .join('');

/** Returns the rest of the code block that names this file in a comment. */
function shownFile(name: string): string {
  const found = new RegExp(`\n(?://|#) ${name}\n([^]*?)\`\`\``, 'u').exec(pages)?.[1];
  if (found === undefined) throw new Error(`No page shows ${name}`);
  return found;
}

/** The first run throws. The next one stops the replica, and ends when its signal has aborted. */
const failsOnce = `
import { setImmediate } from 'node:timers/promises';
import { replica } from './replica.mjs';

let runs = 0;
export async function sendInvoices() {
  runs += 1;
  if (runs === 1) throw new Error('The bank is down');
  if (runs === 2) {
    console.log('sent');
    void replica.stop();
  }
  await setImmediate();
}
`;

/**
 * Runs a recipe as the only replica of its group, with this module in the place of `invoices.mjs`. Returns the output of
 * the last run.
 */
async function runRecipe(
  name: string,
  invoices: string,
  runs = 1,
): Promise<{ stdout: string; stderr: string }> {
  await using folder = await temporaryFolder();
  const cwd = folder.path;
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(root, join(cwd, 'node_modules/electorate'));
  const option = name === 'offsets.mjs' ? /`(stateMachine: .+?)`/u.exec(pages)?.[1] : '';
  writeFileSync(join(cwd, 'replica.mjs'), shownFile('replica.mjs').replace('MONITOR_AT,\n', `$&${option}`));
  writeFileSync(join(cwd, 'invoices.mjs'), invoices);
  writeFileSync(join(cwd, name), shownFile(name).replace('10_000', '0'));
  const certificates = ['certificates', '--out', 'tls', '--group', 'billing', 'a'];
  await run(process.execPath, [`${root}dist/src/cli/main.js`, ...certificates], { cwd });

  const [port] = await freePorts(1);
  const env = { REPLICA: 'a', MEMBERS: `a=127.0.0.1:${port}` };
  for (let count = 1; count < runs; count += 1) await run(process.execPath, [name], { cwd, env });
  return await run(process.execPath, [name], { cwd, env });
}

test('retry.mjs runs the job again after it has thrown, and ends when the replica stops', async (t) => {
  const { stdout, stderr } = await runRecipe('retry.mjs', failsOnce);
  t.is(stdout, 'a has started\nsent\n');
  t.regex(stderr, /The bank is down/u);
});

const stopsAtOddOffsets = `
import { replica } from './replica.mjs';

export async function sendInvoices(term, offset) {
  console.log(offset);
  if (offset % 2 === 1) void replica.stop();
}
`;

test('offsets.mjs saves its offset during a stop, and continues there', async (t) => {
  t.like(await runRecipe('offsets.mjs', stopsAtOddOffsets, 2), {
    stdout: 'a has started\n2\n3\n',
    stderr: '',
  });
});

const endsTheThread = `
import { setImmediate } from 'node:timers/promises';
import { runInSupervisor } from '${new URL('../../child-programs/in-supervisor.js', import.meta.url).href}';

let isFirst = true;
export async function sendInvoices() {
  if (isFirst) runInSupervisor('throw new Error("a fatal error")');
  isFirst = false;
  await setImmediate();
}
`;

for (const name of ['job.mjs', 'retry.mjs'])
  test(`${name} exits when the replica's thread has died`, async (t) => {
    const error = await t.throwsAsync(runRecipe(name, endsTheThread));
    t.like(error, { code: 1 });
    t.regex(error.message, /The supervisor thread exited: a fatal error/u);
  });

/**
 * Runs update.sh in virtual time, and returns what it printed. The stand-in for `kubectl` reports each deletion with
 * the number of seconds that the script has slept since the previous one.
 *
 * @param readyAfterDeletion The number of ready pods from the first deletion on.
 */
async function updatePods(readyAfterDeletion: number): Promise<string> {
  const standIns = `
    ready=3 slept=0
    sleep() { slept=$((slept + $1)); }
    kubectl() {
      if [ "$1" = get ]; then echo "$ready"; return; fi
      echo "$* after $slept s"
      ready=${readyAfterDeletion} slept=0
    }
  `;
  const { stdout } = await run('sh', ['-c', standIns + shownFile('update.sh')]);
  return stdout;
}

test('update.sh deletes each pod after all have been ready for 40 s', async (t) => {
  const deletions = [2, 1, 0].map((pod) => `delete pod billing-${pod} after 40 s\n`);
  t.is(await updatePods(3), deletions.join(''));
});

test('update.sh deletes no second pod if the first does not become ready', async (t) => {
  t.like(await t.throwsAsync(updatePods(2)), { code: 1, stdout: 'delete pod billing-2 after 40 s\n' });
});
