/** Reports of machines unlike the developer's: a tmpfs, macOS, Windows, and users who are not root. */
import test from 'ava';
import { beyondSlack, isStalled } from '../../src/lab/result/format/election.js';
import type { Machine } from '../../src/lab/result/format/machine.js';
import { parseResult } from '../../src/lab/result/files/read.js';
import type { CellResult, Result } from '../../src/lab/result/format/result.js';
import { findingsOf } from '../../src/lab/verdict/findings.js';
import { renderPage } from '../../src/report/render/page.js';
import { reportOf } from '../../src/report/report.js';
import { setupDifferences } from '../../src/report/compare/setup-differences.js';
import { renderText } from '../../src/report/render/text.js';
import { cellOf, electionOf, resultOf, runOf, throughputOf } from './fixture.js';
import { pageTextOf } from './page-text.js';

const tmpfs = { type: 'tmpfs', inMemory: true };
const ext4 = { type: 'ext4', inMemory: false };
const elections = [electionOf(140), electionOf(150)];
const bench = cellOf({}, elections);

function on(machine: Partial<Machine>, cell = bench, experiment: Result['experiment'] = 'bench'): Result {
  const result = resultOf(experiment, [cell]);
  return { ...result, machine: { ...result.machine, ...machine } };
}

function saved(machine: Partial<Machine>): Result {
  return parseResult(JSON.stringify(on(machine)), 'a.json');
}

function textOf(result: Result): string {
  return renderText(reportOf(result)).replaceAll(/\s+/gu, ' ');
}

function textOfVersion(version: string, result: Result): string {
  return textOf({ ...result, version });
}

function withCluster(changes: object): CellResult {
  return { ...bench, cell: { ...bench.cell, cluster: { ...bench.cell.cluster, ...changes } } };
}

function systemOf(name: string): CellResult {
  const { voters, electionTimeoutMs, heartbeatMs, seed } = bench.cell.cluster;
  const cluster = { voters, electionTimeoutMs, heartbeatMs, seed } as typeof bench.cell.cluster;
  const cell = { ...bench.cell, cluster, system: { name, about: 'version 1', askEveryMs: 5 } };
  return { ...bench, cell, summary: { ...bench.summary, ideal: null } };
}

for (const [name, cell, experiment] of [
  ['bench', bench, 'bench'],
  ['bench --writes', cellOf({ writes: true }, [], [], [throughputOf(1000)]), 'bench'],
  ['bench --system', systemOf('etcd'), 'bench'],
  ['stress', cellOf({ contention: 'none' }, [], [runOf()]), 'stress'],
] as const) {
  test(`${name} names the file system, and does not call a tmpfs a disk`, async (t) => {
    const inMemory = on({ fileSystem: tmpfs }, cell, experiment);
    for (const text of [textOf(inMemory), await renderPage(reportOf(inMemory))]) {
      t.regex(text, /no flush reached a disk.*Set TMPDIR/u);
      t.regex(text, /(?:logs|temporary folder) in memory \(tmpfs\)/u);
      t.notRegex(text, /on disk/u);
    }
    const onDisk = textOf(on({ fileSystem: ext4 }, cell, experiment));
    t.regex(onDisk, /(?:logs|temporary folder) on disk \(ext4\)/u);
    t.notRegex(onDisk, /no flush/u);
    t.like(findingsOf(inMemory, 'limits'), [{ type: 'logsInMemory' }]);
  });
}

test('the tmpfs warning names the setting that chose the folder, and is absent for logs elsewhere', (t) => {
  t.regex(textOf(on({ fileSystem: tmpfs }, withCluster({ dataDir: '/dev/shm/a' }))), /Set `?--data-dir/u);
  for (const elsewhere of [{ store: 'memory' }, { hosts: ['127.0.0.1:7500'] }])
    t.notRegex(textOf(on({ fileSystem: tmpfs }, withCluster(elsewhere))), /tmpfs|on disk/u);
});

test('a comparison lists another file system and coarse timers, unless a result predates them', (t) => {
  const windows = saved({ fileSystem: tmpfs, timerResolutionMs: 15.6 });
  t.deepEqual(setupDifferences([saved({ fileSystem: ext4, timerResolutionMs: 1 })], [windows]), [
    { name: 'file system', first: 'ext4', second: 'tmpfs (in memory)' },
    { name: 'timers', first: 'fine', second: 'coarse' },
  ]);
  t.deepEqual(setupDifferences([saved({})], [windows]), []);
  t.throws(() => saved({ fileSystem: 'tmpfs' as never }), { message: /fileSystem/u });
});

test('a benchmark of etcd says that the flushes differ only on macOS, and only if version 0.1.0 measured it', (t) => {
  const onMacOs = on({ platform: 'darwin arm64' }, systemOf('etcd'));
  t.regex(textOfVersion('0.1.0', onMacOs), /favors electorate.*F_FULLFSYNC/u);
  t.notRegex(textOfVersion('0.2.0', onMacOs), /F_FULLFSYNC/u);
  t.notRegex(textOfVersion('0.1.0', on({}, systemOf('etcd'))), /F_FULLFSYNC/u);
  t.notRegex(textOfVersion('0.1.0', on({ platform: 'darwin arm64' })), /F_FULLFSYNC/u);
});

test('a busy machine is advised `--niceness` only where the command would accept it', (t) => {
  const advises = (result: Result): boolean => {
    const text = findingsOf(result)
      .map(({ message }) => message)
      .join();
    t.regex(text, /busy/u);
    return text.includes('--niceness');
  };
  const root = { busy: 0.9, mayRaisePriority: true };
  const stalled = cellOf({}, [electionOf(140, { lateMs: { host: 30 } })]);
  t.true(advises(on(root)));
  t.true(advises(on(root, stalled)));
  t.false(advises(on({ ...root, mayRaisePriority: false })));
  t.false(advises(on({ mayRaisePriority: false }, stalled)));
  t.false(advises(on(root, systemOf('etcd'))));
  t.false(advises(on(root, withCluster({ niceness: -5 }))));
  t.false(advises(on(root, withCluster({ hosts: ['127.0.0.1:7500'] }))));
  for (const withoutFlag of ['advise', 'figure-16', 'wide-area', 'dynatune'] as const)
    t.false(advises(on(root, bench, withoutFlag)));
});

test('if the hypervisor withheld the CPU, a report says so and advises nothing that cannot help', (t) => {
  const stalled = cellOf({}, [electionOf(140, { lateMs: { host: 30 } })]);
  for (const [machine, cell, isHypervisor] of [
    [{ busy: 0, stolen: 0.2 }, stalled, true],
    [{ busy: 0.02, stolen: 0.01 }, stalled, true],
    [{ busy: 0.3, stolen: 0.2 }, stalled, true],
    [{ busy: 0.3, stolen: 0.2 }, bench, true],
    [{ busy: 0.9, stolen: 0.01 }, stalled, false],
    [{ busy: 0.9, stolen: 0.01 }, bench, false],
    [{ busy: 0, stolen: 0.0005 }, stalled, false],
    [{ busy: 0 }, stalled, false],
  ] as const) {
    const text = textOf(on({ ...machine, mayRaisePriority: true }, cell));
    t.is(text.split('hypervisor withheld').length - 1, Number(isHypervisor), text);
    t.is(/Close |--niceness/u.test(text), !isHypervisor && machine.busy > 0.2, text);
  }
  t.regex(textOf(on({ busy: 0.98, stolen: 0.06 })), /Close\s+them/u);
  t.deepEqual(findingsOf(on({ busy: 0, stolen: 0.01 })), [], 'a little steal time without stalls');
});

test('the wait for a coarse timer is not blamed on the machine, and the report mentions the timers', (t) => {
  const lateMs = { timer: 15, observer: 14, host: 12, router: 1 };
  t.true(isStalled({ lateMs: beyondSlack(lateMs, 0) }));
  t.deepEqual(beyondSlack(lateMs, 15.6), { timer: 0, observer: 0, host: 0, router: 1 });
  t.true(isStalled({ lateMs: beyondSlack({ host: 40 }, 15.6) }));
  t.regex(pageTextOf(on({ timerResolutionMs: 15.6 })), /tick every 15\.6 ms/u);
  t.notRegex(pageTextOf(on({ timerResolutionMs: 1 })), /tick every/u);
});
