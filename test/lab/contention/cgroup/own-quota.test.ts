import test from 'ava';
import { ownQuota, watchThrottling } from '../../../../src/base/cpu/own-quota.js';
import type { Result } from '../../../../src/lab/result/format/result.js';
import { reportOf } from '../../../../src/report/report.js';
import { setupDifferences } from '../../../../src/report/compare/setup-differences.js';
import { renderText } from '../../../../src/report/render/text.js';
import { cellOf, electionOf, resultOf } from '../../../report/fixture.js';
import { pageTextOf } from '../../../report/page-text.js';

function quotaIn(version: 1 | 2, files: Record<string, string>): ReturnType<typeof ownQuota> {
  const read = (path: string): string => {
    if (files[path] === undefined) throw new Error('ENOENT');
    return files[path];
  };
  return ownQuota({ version, folder: '/cg/pod/app', mount: '/cg' }, { read });
}

test('the quota of a process is the tightest one of its cgroup and the ancestors, in v1 and v2', (t) => {
  const quota = quotaIn(2, {
    '/cg/pod/app/cpu.max': '200000 100000\n',
    '/cg/pod/cpu.max': '20000 50000\n',
    '/cg/pod/cpu.stat': 'nr_periods 10\nnr_throttled 4\nthrottled_usec 9000\n',
    '/cg/cpu.max': 'max 100000\n',
  });
  t.is(quota?.cpus, 0.4);
  t.like(quota?.throttling(), { periods: 10, throttledPeriods: 4 });
  const period = { '/cg/pod/app/cpu.cfs_period_us': '100000\n' };
  t.is(quotaIn(1, { ...period, '/cg/pod/app/cpu.cfs_quota_us': '150000\n' })?.cpus, 1.5);
  t.is(quotaIn(1, { ...period, '/cg/pod/app/cpu.cfs_quota_us': '-1\n' }), null);
  t.is(quotaIn(2, {}), null);
});

function cpuStat(periods: number, throttled: number): string {
  return `nr_periods ${periods}\nnr_throttled ${throttled}\nthrottled_usec 0\n`;
}

test('regression: a measurement notices that the looser or equal quota of an ancestor throttles it', (t) => {
  for (const [podQuotaUs, app, pod, expected] of [
    [200_000, 0, 8, { cpus: 2, throttled: 0.8 }],
    [100_000, 0, 8, { cpus: 1, throttled: 0.8 }],
    [200_000, 5, 1, { cpus: 1, throttled: 0.5 }],
    [200_000, 0, 0, { cpus: 1, throttled: 0 }],
    [50_000, 0, 0, { cpus: 0.5, throttled: 0 }],
  ] as const) {
    const files = new Map([
      ['/cg/pod/app/cpu.max', '100000 100000\n'],
      ['/cg/pod/app/cpu.stat', cpuStat(0, 0)],
      ['/cg/pod/cpu.max', `${podQuotaUs} 100000\n`],
      ['/cg/pod/cpu.stat', cpuStat(100, 90)],
    ]);
    const readQuota = watchThrottling(
      { version: 2, folder: '/cg/pod/app', mount: '/cg' },
      { read: (path) => files.get(path) ?? '' },
    );
    t.is(readQuota()?.throttled, 0);
    files.set('/cg/pod/app/cpu.stat', cpuStat(10, app)).set('/cg/pod/cpu.stat', cpuStat(110, 90 + pod));
    t.deepEqual(readQuota(), expected);
  }
  t.is(watchThrottling(null)(), null);
});

test('a quota, a memory limit, niceness and steal time are in the report and in a comparison', (t) => {
  const usual = resultOf('bench', [cellOf({}, [electionOf(140)])]);
  const on = (machine: Partial<Result['machine']>): Result => ({
    ...usual,
    machine: { ...usual.machine, ...machine },
  });
  const free = on({ cpuQuota: null, memoryLimitBytes: null, niceness: 0, stolen: 0 });
  const limited = on({
    cpuQuota: { cpus: 0.4, throttled: 0.8 },
    memoryLimitBytes: 2 ** 29,
    niceness: 19,
    stolen: 0.2,
  });
  const text = renderText(reportOf(limited), { columns: 1000 });
  t.regex(
    text,
    /^A CPU quota of 0\.4 CPUs throttled this measurement in 80 % .*\n\nThe hypervisor withheld 20 %/mu,
  );
  t.regex(pageTextOf(limited), /CPU quota of 0\.4 CPUs, memory limit of 0\.5 GB, process niceness 19/u);
  t.notRegex(renderText(reportOf(free)), /quota|hypervisor|niceness/u);
  t.deepEqual(setupDifferences([free], [limited]).map(Object.values), [
    ['CPU quota', 'none', '0.4 CPUs'],
    ['memory limit', 'none', '0.5 GB'],
    ['process niceness', '0', '19'],
    ['CPU time withheld by the hypervisor', '0 %', '20 %'],
    ['periods throttled by the CPU quota', '0 %', '80 %'],
  ]);
});
