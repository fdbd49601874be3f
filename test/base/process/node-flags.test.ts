/** The flags of Node.js, as an application passes them. */
import test from 'ava';
import {
  formatNodeOptions,
  isForMainThread,
  isPnp,
  joinValues,
  parseNodeOptions,
} from '../../../src/base/process/node-flags.js';

test('NODE_OPTIONS is split at spaces outside quotes, and survives formatting', (t) => {
  const flags = parseNodeOptions(
    String.raw` -r "a \"b\"\\c.js"  --import=C:\x.js --title="x y" --no-warnings`,
  );
  t.deepEqual(flags, [
    String.raw`--require=a "b"\c.js`,
    String.raw`--import=C:\x.js`,
    '--title=x y',
    '--no-warnings',
  ]);
  t.deepEqual(parseNodeOptions(formatNodeOptions(flags)), flags);
});

test('flags that choose the program or open a debugger stay with the main thread', (t) => {
  const words = [
    '-pe',
    '1 + 1',
    '--input-type',
    'module',
    '--inspect-brk',
    '--watch-path=.',
    '--test',
    '-C',
    'dev',
  ];
  t.deepEqual(
    joinValues(words).filter((flag) => !isForMainThread(flag)),
    ['--conditions=dev'],
  );
});

test("only Yarn's own files count as Plug'n'Play", (t) => {
  const yarn = ['--require=/a b/.pnp.cjs', '--experimental-loader=file:///a/.pnp.loader.mjs'];
  t.deepEqual([...yarn, '--require=./my.pnp.cjs', '--title=/.pnp.cjs'].filter(isPnp), yarn);
});
