/** A signal ends a service whatever its job does, and one line reports a job that had not finished. */
import { spawnSync } from 'node:child_process';
import { testRequiring } from '../../support/requirements.js';
import { Group, steady } from '../group.js';

const entry = new URL('../../../src/index.js', import.meta.url).href;
const line = /^electorate: .*SIGTERM ends the process with the job of replica a unfinished\..*\n$/u;

for (const [service, code, windUpMs, stderr] of [
  ['a retry loop', 'for (;;) await replica.lead(kill)', 100, /^$/u],
  ['two stuck callbacks', 'replica.lead(() => never); await replica.lead(() => kill() && never)', 100, line],
  ['a stuck loop', 'for await (const _ of replica.leadership()) await (kill() && never)', 100, line],
  ['a second signal', 'await replica.lead(() => setInterval(kill, 500) && never)', 600_000, line],
  ['a call of next()', 'await replica.leadership().next(); kill()', 100, /^$/u],
] as const)
  testRequiring('posix').serial(`regression: SIGTERM ends a service with ${service}`, async (t) => {
    await using group = await Group.create();
    const options = {
      ...steady,
      id: 'a',
      group: 'g',
      members: { a: group.members['a'] },
      dataDir: group.path,
      windUpMs,
    };
    const script = `import(${JSON.stringify(entry)}).then(async ({ Replica }) => {
      const replica = await Replica.start(${JSON.stringify(options)});
      const never = new Promise(() => setInterval(() => {}, 1000));
      const kill = () => process.kill(process.pid, 'SIGTERM');
      ${code};
    })`;
    const ended = spawnSync(process.execPath, ['-e', script], {
      encoding: 'utf8',
      timeout: 60_000,
      killSignal: 'SIGKILL',
    });
    t.regex(`${ended.signal ?? ended.status}`, /^(?:SIGTERM|143)$/u);
    t.regex(ended.stderr, stderr);
  });
