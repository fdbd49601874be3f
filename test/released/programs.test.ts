/** Calls, flags and files that programs of the latest release rely on. */
import { setImmediate } from 'node:timers/promises';
import test from 'ava';
import { Command } from 'commander';
import { addCommand } from '../../src/cli/command.js';
import { readResult, type Result } from '../../src/lab.js';
import { checked } from '../../src/base/options/arguments.js';
import { csvOf } from '../../src/report/render/csv.js';
import { collectWarnings } from '../cluster/warnings.js';
import { readReleased, releasedFile } from './files.js';

test('regression: `files.map(readResult)` causes no warning', async (t) => {
  const warnings = collectWarnings(t);
  const results = await Promise.all(['bench-writes.json', 'stress.json'].map(releasedFile).map(readResult));
  t.deepEqual(
    results.map(({ experiment }) => experiment),
    ['bench', 'stress'],
  );
  await setImmediate();
  t.deepEqual(warnings, []);
});

type Call = (...values: unknown[]) => unknown;

const iterations: Readonly<Record<string, (call: Call) => unknown>> = {
  'Array#map': (call) => [7, 8].map(call),
  'Array#forEach': (call) => [7, 8].forEach(call),
  'Uint8Array#forEach': (call) => Uint8Array.of(7, 8).forEach(call),
  'Set#forEach': (call) => new Set([7, 8]).forEach(call),
  'Map#forEach': (call) => new Map(Object.entries({ a: 7, b: 8 })).forEach(call),
};

for (const [name, iterate] of Object.entries(iterations))
  test(`a public function that is passed to ${name} gets only the element`, (t) => {
    for (const parameters of [['id'], ['id', ['timeoutMs']], ['id', 'by', ['timeoutMs']]]) {
      const calls: unknown[] = [];
      iterate(checked('call', { parameters, isSynchronous: true }, (...values) => calls.push(values)));
      t.deepEqual(calls, [[7], [8]]);
    }
  });

test('surplus arguments that only resemble those of `map` are still noticed', (t) => {
  const call = checked<Call>('call', { parameters: ['id'], isSynchronous: true }, () => {});
  for (const values of [
    ['n1', 0],
    ['n1', 0, ['n2']],
    ['n1', 'n2', new Set(['n1'])],
    ['n1', 0, ['n1'], 1],
  ])
    t.throws(() => call(...values), { code: 'invalidOption' });
});

test('regression: a valid duration without a unit causes no warning', async (t) => {
  const durationMs = {
    type: 'number',
    min: 500,
    max: 3_600_000,
    flag: '--duration <ms>',
    about: '',
  } as const;
  const { write } = process.stderr;
  t.teardown(() => void (process.stderr.write = write));
  const printed: unknown[] = [];
  process.stderr.write = (text) => printed.push(text) > 0;
  for (const ms of [500, 2_000, 3_600]) {
    const spec = { usage: 'measure', description: '', examples: [], options: { durationMs }, run: () => {} };
    const command = addCommand(new Command(), spec);
    command.parseOptions(['--duration', String(ms)]);
    t.is(command.getOptionValue('duration'), ms);
  }
  t.deepEqual(printed, []);
});

/** The released columns. Programs may read them by position, so a new column comes last. */
const columns = {
  'bench-simulation.json':
    'case,fault,run,election,falseElection,outcome,leader,winner,electedMs,readyMs,knownMs,outageMs,detectMs,lostRoundsMs,preVoteMs,voteMs,establishMs,commitMs,rounds,splitVotes,termSteps,messages,stalled,campaignMs',
  'bench-writes.json':
    'case,run,writesPerSecond,writeP50Ms,writeP99Ms,writeMaxMs,writeLongestGapMs,writesOfferedPerSecond,writesRefused,readsPerSecond,readP50Ms,readP99Ms,readMaxMs,readLongestGapMs,readsOfferedPerSecond,readsRefused,newTerms,handovers,outageMs',
  'stress.json':
    'case,contention,run,status,exerted,measuredMs,falseElections,falseElectionsPerMinute,saved,nearMisses,withoutLeaderMs,longestWaitMs,outageMs,longestGapShare,longestStallMs,faults,unelected,electedP50Ms,violations,reason,handovers,writeP50Ms,writeP99Ms,writeMaxMs,writesSent,writesAcknowledged',
};

for (const [name, header] of Object.entries(columns))
  test(`regression: the CSV of ${name} keeps the released order of its columns`, (t) => {
    const [text = ''] = csvOf(JSON.parse(readReleased(name)) as Result);
    t.is(text.split('\n')[0], header);
  });
