import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { packagePath } from './packages.js';

const root = new URL('../../../', import.meta.url);

/** Runs the tests of `child-programs/needy.ts`, and returns their results in the TAP format. */
function resultsWith(REQUIRE_TOOLS: string): Promise<string[]> {
  const ava = packagePath('ava', 'entrypoints/cli.js');
  const config = fileURLToPath(new URL('test/child-programs/needy.ava.config.mjs', root));
  const options = { cwd: root, env: { ...process.env, REQUIRE_TOOLS }, timeout: 100_000 };
  return new Promise((resolve) => {
    execFile(process.execPath, [ava, '--tap', '--config', config], options, (_, stdout) => {
      const lines = stdout.match(/^(?:not )?ok .*/gmu) ?? [];
      resolve(lines.map((line) => line.replace(/ \d+ -/u, '').replace(/ %ava-dur.*/u, '')).toSorted());
    });
  });
}

test('an unmet need skips its test with the reason, and REQUIRE_TOOLS turns a missing program into a failure', async (t) => {
  const [lenient, strict] = await Promise.all([resultsWith(''), resultsWith('true')]);
  const others = ['ok met', 'ok trait (needs wings) # SKIP'];
  t.deepEqual(lenient, [...others, 'ok tool (needs no-such-program) # SKIP'].toSorted());
  t.deepEqual(strict, ['not ok tool', ...others]);
});
