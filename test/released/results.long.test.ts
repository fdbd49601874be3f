/** The commands open the results and recordings of a released version, and altered files do no harm. */
import { execFile } from 'node:child_process';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import test from 'ava';
import { electorate } from '../cli/electorate.js';
import { temporaryFolder } from '../cluster/support.js';
import { releasedFile, releasedFiles } from './files.js';

const commits = new Set(releasedFiles.filter((name) => name.includes('/')).map((name) => dirname(name)));

for (const [command, names, told] of [
  [
    'explain',
    ['bench-simulation.json'],
    /elected 131 ms after the fault.* n2\stimed out on leader n1 after 151 ms /su,
  ],
  ['explain', ['stress.json', '--cell', '2'], /Election 1 of 1, burners:1x/u],
  ['compare', ['bench-writes.json', 'bench-writes.json'], /throughput, writes\/s +217 +217/u],
  ['merge', ['simulate.json'], /No invariant violations in 20 seeds/u],
  [
    'replay',
    ['recording.html'],
    /n1 has crashed\n.*n2 gives n1 up .*n2 is elected in term 2, by n2 and n3/su,
  ],
  ...[...commits].flatMap((commit) => {
    const file = (name: string): string => `${commit}/${name}`;
    return [
      ['explain', [file('bench-simulation.json')], /elected [\d.]+ ms after the fault/u],
      [
        'compare',
        [file('bench-writes.json'), file('bench-writes.json')],
        /throughput, writes\/s +([\d,.]+) +\1/u,
      ],
      ['merge', [file('simulate.json')], /No invariant violations in 3 seeds/u],
      ['replay', [file('recording.html')], /n1.* crashed.*elected.* term 2/su],
    ] as const;
  }),
] as const) {
  test.serial(`${command} prints ${names[0]}`, async (t) => {
    const files = names.map((name) => (/\.(?:json|html)$/u.test(name) ? releasedFile(name) : name));
    const { code, stdout, stderr } = await electorate([command, ...files]);
    // A stored throughput result may have too few runs for a verdict.
    t.is(code, Number(stdout.includes('No figure could be judged')), stderr);
    t.regex(stdout, told);
  });
}

test.serial('a slightly altered file is read, or rejected by name, in bounded memory', async (t) => {
  await using folder = await temporaryFolder();
  const program = fileURLToPath(new URL('../child-programs/changed-files.js', import.meta.url));
  const options = ['--max-old-space-size=100', program, folder.path];
  await t.notThrowsAsync(promisify(execFile)(process.execPath, options, { timeout: 100_000 }));
});
