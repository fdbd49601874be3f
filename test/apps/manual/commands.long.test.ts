/**
 * Runs the `electorate` commands of the manual in a shell, page by page and in order in one folder. None may be refused
 * or crash. short-electorate.ts shortens them.
 */
import { execFile } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ExecutionContext } from 'ava';
import { ReplicaProcess } from '../../../bench/support/replica-process.js';
import { docs } from '../../../tools/docs.js';
import { eventually, temporaryFolder } from '../../cluster/support.js';
import { freePorts } from '../../runtime/network/support.js';
import { testRequiring, type Need } from '../../support/requirements.js';
import { packageRoot as root } from '../program.js';
import { blocks, blocksOf, type Block } from '../readme.js';
import { callsElectorate, remainingLines } from './shell-lines.js';

const shortElectorate = fileURLToPath(new URL('short-electorate.js', import.meta.url));
const examples = blocks.filter(callsElectorate);

for (const page of new Set(examples.map((block) => block.page)))
  testCommands(
    `the commands of ${page} run`,
    examples.filter((block) => block.page === page),
  );

// `--help` shows each of these blocks alone.
for (const block of blocksOf(new URL('reference/options.md', docs)).filter(callsElectorate))
  testCommands(`the examples of --help run, from ${block.text.split('\n')[0]}`, [block]);

/** Adds a test that runs these blocks in one folder. */
function testCommands(title: string, group: readonly Block[]): void {
  const scripts = group.map((block) => remainingLines(block).join('\n'));
  const programs = new Set(scripts.join('\n').match(/\b(?:etcd|jq|parallel|stress-ng)\b/gu));
  const needs = [...programs].map((program): Need => (program === 'etcd' ? program : { program }));

  testRequiring('posix', ...needs).serial(title, async (t) => {
    await using folder = await temporaryFolder();
    const cwd = join(folder.path, 'project');
    mkdirSync(cwd);
    symlinkSync(join(root, 'examples'), join(cwd, 'examples'));
    symlinkSync(join(root, 'examples/gc.log'), join(cwd, 'gc.log'));
    // One page compares with an earlier installation in this folder.
    const bin = join(folder.path, 'before/node_modules/.bin');
    mkdirSync(bin, { recursive: true });
    writeFileSync(
      join(bin, 'electorate'),
      `#!/bin/sh\nexec '${process.execPath}' '${shortElectorate}' "$@"\n`,
      {
        mode: 0o755,
      },
    );
    const env = { ...process.env, PATH: `${bin}${delimiter}${process.env['PATH']}`, HOME: folder.path };
    const run = (script: string): Promise<void> => runShell(t, script, { cwd, env });
    for (const script of scripts) {
      if (script.includes('electorate host ')) await runWithHosts(script, cwd, run);
      else await run(script.replace('{}/100', '{}/2').replace('{1..100}', '{1..2}'));
    }
  });
}

async function runShell(
  t: ExecutionContext,
  script: string,
  options: { cwd: string; env: NodeJS.ProcessEnv },
): Promise<void> {
  // With `-e`, jq fails for a path that has no value.
  const strict = script.replaceAll('npx electorate', 'electorate').replaceAll('| jq ', '| jq -e ');
  const args = ['-e', '-o', 'pipefail', '-c', strict];
  // A script can ignore the exit code of a command, but a command writes to stderr only if it has failed.
  const outcome = await new Promise((resolve) => {
    execFile('bash', args, { ...options, maxBuffer: Infinity }, (error, _, stderr) =>
      resolve({ code: error === null ? 0 : (error.code ?? error.signal), stderr }),
    );
  });
  t.deepEqual(outcome, { code: 0, stderr: '' }, script);
}

/** Runs the commands for three machines, with a loopback port in the place of each machine. */
async function runWithHosts(
  script: string,
  cwd: string,
  run: (script: string) => Promise<void>,
): Promise<void> {
  const ports = await freePorts(3);
  const onLoopback = (line: string): string =>
    line.replaceAll(
      /10\.0\.0\.(\d):7500/gu,
      (_, machine: string) => `127.0.0.1:${ports[Number(machine) - 1]}`,
    );
  const [certificates = '', host = '', bench = ''] = script.split('\n');
  await run(certificates);
  const hosts = ['one', 'two', 'three'].map((name, at) => {
    const line = onLoopback(host.replace('10.0.0.1', `10.0.0.${at + 1}`).replace('one.pem', `${name}.pem`));
    const words = line.replaceAll(/^(?:npx )?electorate | *#.*/gu, '').split(' ');
    return new ReplicaProcess([process.execPath, join(root, 'dist/src/cli/main.js'), ...words], { cwd });
  });
  try {
    await eventually(async () => hosts.every(({ lines }) => lines.length > 0));
    await run(onLoopback(bench));
  } finally {
    await Promise.all(hosts.map((each) => each.kill('SIGTERM')));
  }
}
