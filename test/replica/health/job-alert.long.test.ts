/** A real Prometheus scrapes three replicas, and evaluates the alert rules without their waiting times. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Work } from '../../../src/replica/leader-work.js';
import { eventually } from '../../cluster/support.js';
import { freePorts } from '../../runtime/network/support.js';
import { testRequiring } from '../../support/requirements.js';
import { Group } from '../group.js';

const ids = ['a', 'b', 'c'];
const alert = 'ALERTS{alertname="ElectorateJobNotRunning",alertstate="firing"}';
const works: Work = ({ signal }) => once(signal, 'abort');

/** Starts a Prometheus that scrapes each replica. */
async function scrapeLive(folder: string, monitorOf: (id: string) => string) {
  const rules = await readFile(new URL('../../../../docs/alerts.yml', import.meta.url), 'utf8');
  await writeFile(join(folder, 'alerts.yml'), rules.replaceAll(/for: \d+m/gu, 'for: 0s'));
  const targets = ids.map((id) => ({
    targets: [monitorOf(id)],
    labels: { instance: id },
  }));
  const config = {
    global: { scrape_interval: '500ms', evaluation_interval: '250ms' },
    rule_files: ['alerts.yml'],
    scrape_configs: [{ job_name: 'pods', static_configs: targets }],
  };
  await writeFile(join(folder, 'prometheus.yml'), JSON.stringify(config));
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const flags = [
    '--config.file=prometheus.yml',
    '--storage.tsdb.path=tsdb',
    `--web.listen-address=${address}`,
  ];
  const server = spawn('prometheus', flags, { stdio: 'ignore', cwd: folder });
  const closed = once(server, 'close');
  const has = async (query: string): Promise<boolean> => {
    const response = await fetch(`http://${address}/api/v1/query?${new URLSearchParams({ query })}`);
    return ((await response.json()) as { data: { result: unknown[] } }).data.result.length > 0;
  };
  return {
    has,
    /** Resolves when the query has had a result, and the rules have been evaluated since. */
    sees: async (query: string): Promise<void> => {
      await eventually(() => has(query).catch(() => false));
      const laterSeconds = Date.now() / 1_000 + 0.5;
      await eventually(() => has(`timestamp(instance:electorate_info:one) > ${laterSeconds}`));
    },
    [Symbol.asyncDispose]: async () => {
      server.kill('SIGKILL');
      await closed;
    },
  };
}

testRequiring('prometheus')('the job alert fires when no replica works, and at no other time', async (t) => {
  await using group = await Group.create({ windUpMs: 200 });
  const ports = await freePorts(3);
  const monitorOf = (id: string): string => `127.0.0.1:${ports[ids.indexOf(id)]}`;
  await using prometheus = await scrapeLive(group.path, monitorOf);
  const start = (id: string) => group.start(id, { monitorAt: monitorOf(id) });
  const leadAll = (work: Work): void => {
    for (const replica of group.running.values()) replica.lead(work).catch(() => {});
  };
  const isQuietWith = async (count: number, state: string): Promise<void> => {
    await prometheus.sees(
      `sum(electorate_work_state{state="${state}"}) == ${count} and sum(electorate_leading) == 1 and sum(electorate_leader_known) == 3`,
    );
    t.false(await prometheus.has(`count_over_time(${alert}[1h])`), state);
  };
  const transferUntilAll = async (state: string): Promise<void> => {
    for (const next of group.running.values())
      await eventually(async () => {
        const { work, leader } = await next.status();
        if (work.state === state) return true;
        if (work.isRunning) await next.transferLeadership().catch(() => {});
        else
          await group.running
            .get(leader?.id ?? '')
            ?.transferLeadership(next.id)
            .catch(() => {});
        return false;
      });
  };

  await Promise.all(ids.map(start));
  await isQuietWith(3, 'none');
  leadAll(() => {});
  await isQuietWith(1, 'returned');
  leadAll(works);
  for (const id of ids) {
    await group.running.get(id)?.stop();
    await prometheus.sees(`up{instance="${id}"} == 0`);
    void (await start(id)).lead(works);
    await isQuietWith(1, 'running');
  }

  leadAll(() => Promise.reject(new Error('The database is down')));
  await transferUntilAll('failed');
  await prometheus.sees(alert);
  await prometheus.sees('ALERTS{alertname="ElectorateJobKeepsFailing"}');

  leadAll(() => new Promise(() => {}));
  await prometheus.sees(`absent(${alert})`);
  await transferUntilAll('overdue');
  await prometheus.sees(`${alert} and on () sum(electorate_work_state{state="overdue"}) == 3`);
});
