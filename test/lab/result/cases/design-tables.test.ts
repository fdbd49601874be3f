/** Compares the two tables of docs/reference/models.md with the code. */
import { readFileSync } from 'node:fs';
import test from 'ava';
import { coreOptions } from '../../../../src/base/options/core-options.js';
import { resolveClusterOptions } from '../../../../src/base/options/cluster-options.js';
import { designNames, isModel, type Design } from '../../../../src/base/options/designs.js';
import { faultNames } from '../../../../src/lab/model/faults.js';
import { modelScopes } from '../../../../src/lab/result/cases/model-scope.js';

const page = readFileSync(new URL('../../../../../docs/reference/models.md', import.meta.url), 'utf8');

/** Returns the label and the design's entry of each row of the table that begins with `title`. */
function columnOf(title: string, design: string) {
  const table = page.split('\n\n').find((block) => block.startsWith(`| ${title} `)) ?? '';
  const [head = [], , ...rows] = table.split('\n').map((line) => line.split('|').map((cell) => cell.trim()));
  return rows.map((row) => [row[1] ?? '', row[head.indexOf(`\`${design}\``)] ?? ''] as const);
}

const namesIn = (text: string) => text.split('`').filter((_, at) => at % 2 === 1);

function valueOf(text: string, timeoutMs: number) {
  if (text === 'on') return true;
  const time = /^(?:(\S+) )?T(?:\/(\d+))?(?:, at least (\d+))?$/u.exec(text);
  if (time === null) return Number(text);
  const [, factor = 1, divisor = 1, min = 0] = time;
  return Math.max(Number(min), (Number(factor) * timeoutMs) / Number(divisor));
}

function settingsOf(design: Design, electionTimeoutMs: number) {
  const { rules, ...times } = coreOptions(resolveClusterOptions({ design, electionTimeoutMs }));
  return { ...times, ...rules };
}

for (const design of designNames.filter(isModel))
  test(`the reference lists every setting in which ${design} differs from vanilla`, (t) => {
    for (const timeoutMs of [80, 1000]) {
      const listed = columnOf('Setting', design).flatMap(([label, text]) =>
        text === '' ? [] : namesIn(label).map((name) => [name, valueOf(text, timeoutMs)]),
      );
      const shared = { preVote: true, lease: true, preVoteRetry: true, electionJitterMs: timeoutMs };
      t.deepEqual(settingsOf(design, timeoutMs), {
        ...settingsOf('vanilla', timeoutMs),
        ...shared,
        ...Object.fromEntries(listed),
      });
    }
  });

for (const [design, scope] of Object.entries(modelScopes))
  if (scope !== null)
    test(`the reference has the scope of the model ${design}`, (t) => {
      const entries = columnOf('Condition', design).map(([label, text]) => [
        label,
        /up to$|heartbeats$/u.test(label) ? valueOf(text, 1) : namesIn(text),
      ]);
      t.deepEqual(Object.fromEntries(entries), {
        'Every fault but': faultNames.filter((fault) => !scope.faults.includes(fault)),
        'Nodes, up to': scope.maxNodes,
        'Link delay, up to': scope.maxLinkDelay,
        'Link loss, up to': scope.maxLinkLoss,
        'Store delay, up to': scope.maxStoreDelay,
        'Loads without clients': scope.loads,
        'Loads with clients': scope.loadsWithClients,
        'Pauses differ from T by, in heartbeats': scope.uncertainHeartbeats,
      });
    });
