/** Tests which contentions are refused on other systems, by imitating the platform. */
import test, { type ExecutionContext } from 'ava';
import { readContention } from '../../src/contention/contentions.js';

const linuxOnly = ['quota:50', 'quota:10@leader', 'freeze:1/2', 'realtime:1/2', 'starve:1@leader'];
const posixOnly = ['stop:1/2', 'stop:1/2@all', 'spawns:1'];
const everywhere = ['burners:1', 'processes:1', 'hog:1/2@leader', 'flushes:1', 'disk:5'];

async function refusalsOn(
  t: ExecutionContext,
  platform: NodeJS.Platform,
): Promise<Record<string, string | null>> {
  const real = process.platform;
  t.teardown(() => Object.defineProperty(process, 'platform', { value: real }));
  Object.defineProperty(process, 'platform', { value: platform });
  const reasons: Record<string, string | null> = {};
  for (const text of [...linuxOnly, ...posixOnly, ...everywhere])
    reasons[text] = (await readContention(text).generators[0]?.refusal?.()) ?? null;
  return reasons;
}

test.serial('on macOS, contention that needs Linux is refused before it starts', async (t) => {
  const reasons = await refusalsOn(t, 'darwin');
  t.regex(reasons['quota:10@leader'] ?? '', /works here is `stop:90\/100@leader`/u);
  for (const text of linuxOnly) t.regex(reasons[text] ?? '', /only available on Linux/u, text);
  for (const text of [...posixOnly, ...everywhere]) t.is(reasons[text], null, text);
});

test.serial(
  'on Windows, contention that needs Linux, signals or POSIX programs is refused before it starts',
  async (t) => {
    const reasons = await refusalsOn(t, 'win32');
    t.regex(reasons['quota:50'] ?? '', /works here is `hog:50\/100@all`/u);
    for (const text of linuxOnly) t.regex(reasons[text] ?? '', /only available on Linux/u, text);
    for (const text of posixOnly) t.regex(reasons[text] ?? '', /Windows/u, text);
    for (const text of everywhere) t.is(reasons[text], null, text);
  },
);
