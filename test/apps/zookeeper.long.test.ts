/** Tests `examples/zookeeper.js` with real servers. No test depends on how long an election takes. */
import { copyFileSync } from 'node:fs';
import { readResult } from '../../src/lab.js';
import { testRequiring } from '../support/requirements.js';
import { exitCodeOf, folderFor, runnerOf } from '../lab/systems/run-command.js';
import { packageRoot } from './program.js';
import { pageTextOf } from '../report/page-text.js';

const bench = runnerOf('bench');
const stress = runnerOf('stress');
const system = '--system examples/zookeeper.js';
const withoutZooKeeper = testRequiring('/proc').serial;
const withZooKeeper = testRequiring('/proc', 'zookeeper').serial;

for (const fault of ['kill', 'hang'])
  withZooKeeper(`ZooKeeper elects a leader and takes writes again after each ${fault}`, async (t) => {
    // The second election needs a write through the member that the first fault hit.
    const line = `${system} --fault ${fault} --elections 2 --election-timeout 1000`;
    const { code, output, json } = await bench(t, line);
    t.is(code, exitCodeOf(json), output);
    t.regex(pageTextOf(await readResult(json)), /version 3\.\d+\.\d+.*`tickTime=200` `syncLimit=5`/u);
    const [cell] = (await readResult(json)).cells;
    t.like(cell?.summary, { electedMs: { count: 2 }, outageMs: { count: 2 } });
    t.true(cell?.elections.every(({ winner, leader }) => winner !== leader));
  });

withZooKeeper('a long pause of the leader interrupts ZooKeeper, and its epochs count that', async (t) => {
  const { code, output, json } = await stress(
    t,
    `${system} --contention stop:4000/8000@leader --duration 8000 --election-timeout 1000 --client-interval 100`,
  );
  t.is(code, exitCodeOf(json), output);
  const run = (await readResult(json)).cells[1]?.runs[0];
  t.like(run, { exerted: true, system: { stoppedServing: null, interruptions: { exact: true } } });
  t.true(Number(run?.system?.interruptions?.count) >= 1);
  t.true(Number(run?.clients?.acknowledged) > 0);
});

withZooKeeper('missing jars and a missing client are named with their packages', async (t) => {
  const folder = folderFor(t);
  t.regex((await bench(t, system, { ZOOKEEPER_CLASSPATH: folder })).output, /package libzookeeper-java/u);
  copyFileSync(`${packageRoot}examples/zookeeper.js`, `${folder}/zookeeper.mjs`);
  t.regex((await bench(t, `--system ${folder}/zookeeper.mjs`)).output, /npm install node-zookeeper-client/u);
});

withoutZooKeeper('a missing Java is named with its package', async (t) => {
  t.regex(
    (await bench(t, system, { PATH: folderFor(t) })).output,
    /no program `java` .* default-jre-headless/u,
  );
});

withoutZooKeeper('times that are not whole ticks are refused', async (t) => {
  for (const [settings, message] of [
    ['--heartbeat 1', /whole milliseconds and at least 2, got 1/u],
    ['--heartbeat 2.5', /whole milliseconds and at least 2, got 2\.5/u],
    ['--heartbeat 40 --election-timeout 150', /whole ticks of `--heartbeat` \(40\), got 150/u],
  ] as const) {
    const { code, output } = await bench(t, `${system} ${settings}`);
    t.not(code, 0);
    t.regex(output, message);
  }
});
