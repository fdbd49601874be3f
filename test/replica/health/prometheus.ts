/** Runs a real Prometheus on recorded scrapes, spaced one minute apart. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { eventually } from '../../cluster/support.js';
import { freePorts } from '../../runtime/network/support.js';

/** The values of one minute, by series. */
export type Scrape = ReadonlyMap<string, string>;

export interface Sample {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: readonly [atSeconds: number, value: string];
}

/** Runs promtool, and rejects with its output if it fails. */
export async function promtool(args: readonly string[], input?: string): Promise<void> {
  const running = promisify(execFile)('promtool', args);
  running.child.stdin?.end(input);
  await running;
}

/** The series of a monitor, with the labels that Prometheus adds. */
export function seriesIn(text: string, instance: string): [series: string, value: string][] {
  return [...text.matchAll(/^(\w+)(?:\{(.*)\})? (\S+)$/gmu)].map(([, name, labels, value = '']) => [
    `${name}{job="pods",instance="${instance}"${labels === undefined ? '' : `,${labels}`}}`,
    value,
  ]);
}

/** Converts scrapes to input series for `promtool test rules`. */
export function inputSeries(minutes: readonly Scrape[]): { series: string; values: string }[] {
  return [...new Set(minutes.flatMap((scrape) => [...scrape.keys()]))].map((series) => ({
    series,
    values: minutes.map((scrape) => scrape.get(series) ?? 'stale').join(' '),
  }));
}

export async function startPrometheus(
  folder: string,
  minutes: readonly Scrape[],
): Promise<AsyncDisposable & { query(expression: string, minute: number): Promise<Sample[]> }> {
  const firstSeconds = 1_700_006_400;
  const recorded = join(folder, 'scrapes');
  const data = join(folder, 'data');
  const config = join(folder, 'config');
  const lines = minutes.flatMap((scrape, minute) =>
    [...scrape].map(([series, value]) => `${series} ${value} ${firstSeconds + 60 * minute}\n`),
  );
  await writeFile(recorded, `${lines.join('')}# EOF\n`);
  await writeFile(config, '{}');
  await promtool(['tsdb', 'create-blocks-from', 'openmetrics', recorded, data]);
  const address = `127.0.0.1:${(await freePorts(2))[0]}`;
  // A recording has no staleness markers, so series must expire by age.
  const flags = [
    `--config.file=${config}`,
    `--storage.tsdb.path=${data}`,
    `--web.listen-address=${address}`,
    '--query.lookback-delta=1m',
  ];
  const server = spawn('prometheus', flags, { stdio: 'ignore', cwd: folder });
  const closed = once(server, 'close');
  return {
    query: async (query, minute) => {
      await eventually(async () => (await fetch(`http://${address}/-/ready`).catch(() => null))?.ok === true);
      const body = new URLSearchParams({ query, time: String(firstSeconds + 60 * minute + 30) });
      const response = await fetch(`http://${address}/api/v1/query`, { method: 'POST', body });
      if (!response.ok) throw new Error(await response.text());
      return ((await response.json()) as { data: { result: Sample[] } }).data.result;
    },
    [Symbol.asyncDispose]: async () => {
      server.kill('SIGKILL');
      await closed;
    },
  };
}
