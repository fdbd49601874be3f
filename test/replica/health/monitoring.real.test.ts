/** Two services are scraped while one of them loses its replicas one by one. The panels and alerts must show that. */
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { get } from 'node:https';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { manifest } from '../../../src/base/version.js';
import { makeAuthority, makeCredentials } from '../../../src/runtime/network/tls/certificates.js';
import { eventually, temporaryFolder } from '../../cluster/support.js';
import { freePorts } from '../../runtime/network/support.js';
import { testRequiring } from '../../support/requirements.js';
import { Group, nextMandate, settledMandate, steady } from '../group.js';
import { inputSeries, promtool, seriesIn, startPrometheus, type Scrape } from './prometheus.js';

const inDocs = (name: string): string => fileURLToPath(new URL(`../../../../docs/${name}`, import.meta.url));
const withPrometheus = testRequiring('prometheus').serial;
const story = await record();
const tenMinutesOf = (...scrapes: Scrape[]): Scrape[] =>
  scrapes.flatMap((scrape) => Array.from({ length: 10 }, () => scrape));

/** `g` has three replicas. `mail` has one, whose certificate expires in ten days. */
async function record() {
  await using g = await Group.create(steady);
  const ports: number[] = await freePorts(5);
  const monitors = new Map(['a', 'b', 'c', 'm'].map((id, at) => [id, `127.0.0.1:${ports[at]}`]));
  const textOf = async (id: string): Promise<string> =>
    await (await fetch(`http://${monitors.get(id)}/metrics`)).text();
  const until = (id: string, line: string): Promise<void> =>
    eventually(async () => (await textOf(id)).includes(`\nelectorate_${line}\n`));
  const scrape = async (...ids: string[]): Promise<Scrape> =>
    new Map((await Promise.all([...ids, 'm'].map(async (id) => seriesIn(await textOf(id), id)))).flat());
  const start = (id: string, more = {}) => g.start(id, { monitorAt: monitors.get(id) ?? null, ...more });

  const tls = await makeCredentials(await makeAuthority('mail', 100), { group: 'mail', id: 'm', days: 10 });
  await nextMandate([await start('m', { group: 'mail', members: { m: `127.0.0.1:${ports[4]}` }, tls })]);
  const a = await start('a');
  const forming = await scrape('a');
  const all = [a, await start('b'), await start('c')];
  const { replica: first } = await settledMandate(all);
  for (const { id } of all)
    for (const line of ['voters_connected 3', 'leader_known 1']) await until(id, line);
  const well = await scrape('a', 'b', 'c');

  await first.stop();
  const rest = all.filter((replica) => replica !== first);
  const { replica: second } = await nextMandate(rest);
  await second.propose({ set: 'x', to: 1 });
  for (const { id } of rest) await until(id, 'voters_connected 2');
  await fetch(`http://${monitors.get('m')}/nothing`);
  await once(get(`https://${monitors.get('m')}/metrics`), 'error');
  const failedOver = await scrape(...rest.map(({ id }) => id));
  const texts = [await textOf(second.id), await textOf('m')];

  const third = rest.find((replica) => replica !== second);
  await third?.stop();
  await until(second.id, 'leader_known 0');
  return {
    first: first.id,
    second: second.id,
    third: third?.id,
    texts,
    forming,
    well,
    failedOver,
    alone: await scrape(second.id),
    gone: await scrape(),
  };
}

test.serial('the monitor counts the requests and connections that it refuses, from 0', (t) => {
  const series = 'electorate_monitor_refused_total{job="pods",instance="m"}';
  t.deepEqual([story.well.get(series), story.failedOver.get(series)], ['0', '2']);
});

test.serial(
  'the documentation lists every metric, and the dashboard and alert rules use no others',
  async (t) => {
    const text = story.texts.join('');
    const manual = await readFile(inDocs('replicas/operating.md'), 'utf8');
    for (const [name] of text.matchAll(/(?<=^# TYPE electorate_)\w+/gmu))
      t.true(manual.includes(`\`${name}\``), name);
    for (const file of ['grafana.json', 'alerts.yml'])
      for (const [name] of (await readFile(inDocs(file), 'utf8')).matchAll(/electorate_\w+/gu))
        t.true(text.includes(name), name);
  },
);

withPrometheus(`the metrics follow the conventions of Prometheus`, async (t) => {
  for (const text of story.texts) await t.notThrowsAsync(promtool(['check', 'metrics'], text));
});

withPrometheus(
  `at one scrape per minute, the panels show the first failover and keep two services apart`,
  async (t) => {
    const { first, second, third, well, failedOver } = story;
    await using folder = await temporaryFolder();
    await using prometheus = await startPrometheus(folder.path, tenMinutesOf(well, failedOver));
    const { panels } = JSON.parse(await readFile(inDocs('grafana.json'), 'utf8')) as {
      panels: { title: string; targets: [{ expr: string; legendFormat: string }] }[];
    };
    /** Returns the series of a panel, keyed by legend. */
    const curves = async (title: string, minute = 11, group = '.*'): Promise<[string, number][]> => {
      const { expr = '', legendFormat = '' } =
        panels.find((panel) => panel.title.startsWith(title))?.targets[0] ?? {};
      const samples = await prometheus.query(
        expr.replaceAll('$job', '.*').replaceAll('$group', group),
        minute,
      );
      return samples.map(({ metric, value }) => [
        legendFormat
          .replaceAll(/\{\{(\w+)\}\}/gu, (_, label: string) => metric[label] ?? '')
          .replace(/^pods +/u, ''),
        Number(value[1]),
      ]);
    };
    const raised = async (...asked: Parameters<typeof curves>): Promise<Record<string, number>> =>
      Object.fromEntries((await curves(...asked)).filter(([, value]) => value > 0));

    for (const { title } of panels) {
      const legends = (await curves(title)).map(([legend]) => legend);
      t.true(legends.length > 0 && new Set(legends).size === legends.length, title);
      t.true(
        (await curves(title, 11, 'mail')).every(([legend]) => legend.startsWith('mail')),
        title,
      );
    }
    for (const title of ['Raft leader', 'Leader lease']) {
      t.deepEqual(await raised(title, 9), { [`g: ${first}`]: 1, 'mail: m': 1 });
      t.deepEqual(await raised(title), { [`g: ${second}`]: 1, 'mail: m': 1 });
    }
    t.deepEqual(await raised('Elections', 9), {});
    // On a busy machine a leadership transfer may time out, and the election is then reported as a goodbye.
    t.regex(JSON.stringify(await raised('Elections')), /^\{"g: (?:handedOver|goodbye)":1\}$/u);
    t.deepEqual(await raised('Peer links'), {
      [`g: ${second} to ${first}`]: 1,
      [`g: ${third} to ${first}`]: 1,
    });
    t.like(await raised('Share of voters'), { [`g: ${second}`]: 2 / 3, 'mail: m': 1 });
    for (const [title, legend] of [
      ['Share of time without a leader', `g: ${second}`],
      ['Disk write', `g: ${second}`],
      ['Heartbeat interval', `g: ${third}`],
      ['Committed entries per', 'g'],
      ['Refused', 'mail: m'],
    ] as const)
      t.true(legend in (await raised(title)), title);
    t.is(Math.round((await raised('Days'))['mail: m'] ?? 0), 10);
    t.deepEqual(await raised('Replicas by'), {
      [`g: ${manifest.version}`]: 2,
      [`mail: ${manifest.version}`]: 1,
    });
  },
);

/** Expects exactly these alerts for `g` at the end of these minutes, plus the certificate alert for `mail`. */
function firing(
  minutes: readonly Scrape[],
  ...alerts: [name: string, replica?: string | undefined][]
): object {
  const labels = [
    'alertname="ElectorateCertificateEnds",replica_group="mail",replica="m"',
    ...alerts.map(
      ([name, replica]) =>
        `alertname="Electorate${name}",replica_group="g"${replica ? `,replica="${replica}"` : ''}`,
    ),
  ];
  const expr = 'count by (alertname, replica_group, replica) (ALERTS{alertstate="firing"})';
  const samples = labels.map((text) => ({ labels: `{${text}}`, value: 1 }));
  return {
    interval: '1m',
    input_series: inputSeries(minutes),
    promql_expr_test: [{ expr, eval_time: `${minutes.length - 1}m`, exp_samples: samples }],
  };
}

withPrometheus(
  `each alert fires for its own condition and service, and none fires for a failover`,
  async (t) => {
    const { first, second, third, forming, well, failedOver, alone, gone } = story;
    await using folder = await temporaryFolder();
    const bothLead = new Map([
      ...failedOver,
      ...well,
      ...[...failedOver].filter(([series]) => series.includes('_leading')),
    ]);
    const tests = [
      firing(tenMinutesOf(well)),
      firing([...tenMinutesOf(well), bothLead, bothLead]),
      firing([...tenMinutesOf(well), failedOver, alone]),
      firing(tenMinutesOf(well, bothLead), ['TwoLeaders']),
      firing(tenMinutesOf(well, failedOver), ['ReplicaOut', first]),
      firing(
        tenMinutesOf(well, alone),
        ['NoLeader'],
        ['NoMajority'],
        ['ReplicaOut', first],
        ['ReplicaOut', second],
        ['ReplicaOut', third],
      ),
      firing(tenMinutesOf(well, gone), ['NoLeader']),
      firing(tenMinutesOf(forming), ['NoLeader'], ['NoMajority'], ['ReplicaOut', 'a']),
    ];
    const file = join(folder.path, 'tests.json');
    await writeFile(
      file,
      JSON.stringify({ rule_files: [inDocs('alerts.yml')], evaluation_interval: '1m', tests }),
    );
    await t.notThrowsAsync(promtool(['test', 'rules', file]));
  },
);

/** Two hours in which the replicas of `g` restart in turn at these minutes. Each misses a scrape and gets a new address. */
function restartingAt(minutes: readonly number[]): Scrape[] {
  return Array.from({ length: 120 }, (_, now) => {
    const scrape = new Map<string, string>();
    for (const [turn, id] of ['a', 'b', 'c'].entries()) {
      const started = minutes.findLast((minute, at) => at % 3 === turn && minute <= now) ?? -1;
      if (started === now) continue;
      for (const [series, value] of story.well) {
        if (!series.includes(`instance="${id}"`) || !/_info|_start_time/u.test(series)) continue;
        const moved = series.replace(`instance="${id}"`, `instance="${id}${started}"`);
        scrape.set(moved, series.includes('_info') ? value : String(Number(value) + 60 * started));
      }
    }
    return scrape;
  });
}

const every = (gap: number, count: number, first = 5): number[] =>
  Array.from({ length: count }, (_, at) => first + gap * at);

for (const [kind, minutes, fires] of [
  ['a job that ends its process every minute', every(1, 30), true],
  ['a job that ends its process every 5 min', every(5, 20), true],
  ['a quick rolling upgrade', every(1, 3), false],
  ['a slow rolling upgrade and its rollback', every(8, 6), false],
  ['a rolling upgrade every 15 min', every(15, 6).flatMap((first) => every(1, 3, first)), false],
] as const)
  withPrometheus(
    `regression: the restart alert ${fires ? 'fires, and later ends,' : 'never fires'} for ${kind}`,
    async (t) => {
      await using folder = await temporaryFolder();
      const alert = 'ALERTS{alertname="ElectorateKeepsRestarting",alertstate="firing"}';
      const fired = fires ? [{ labels: '{replica_group="g"}', value: 1 }] : [];
      const checks = [
        {
          expr: `group by (replica_group) (count_over_time(${alert}[2h]))`,
          eval_time: '119m',
          exp_samples: fired,
        },
        { expr: alert, eval_time: '119m', exp_samples: [] },
      ];
      const tests = [
        { interval: '1m', input_series: inputSeries(restartingAt(minutes)), promql_expr_test: checks },
      ];
      const file = join(folder.path, 'tests.json');
      await writeFile(
        file,
        JSON.stringify({ rule_files: [inDocs('alerts.yml')], evaluation_interval: '1m', tests }),
      );
      await t.notThrowsAsync(promtool(['test', 'rules', file]));
    },
  );
