/** Which changes of behavior count as a difference. */
import test from 'ava';
import { differences, type Behavior } from './differences.js';

const old: Behavior = {
  runs: { crash: { outcome: 'nodeDown', warnings: ['a'] } },
  fields: { elected: { term: ['number'] } },
};
const run = (outcome: string, ...warnings: string[]) => ({ runs: { crash: { outcome, warnings } } });
const event = (elected: Record<string, string[]>) => ({ fields: { elected } });

for (const [name, change, expected] of [
  ['another error code', run('timedOut', 'a'), ['crash: nodeDown is now timedOut']],
  ['a further warning', run('nodeDown', 'a', 'b'), ['crash: warns: a b']],
  ['a lost field', event({}), ['elected.term is gone']],
  ['another type', event({ term: ['string'] }), ['elected.term: number is now string']],
  ['a reworded warning', run('nodeDown', 'b'), []],
  ['a removed warning', run('nodeDown'), []],
  ['a new field', event({ term: ['number'], votes: ['array'] }), []],
] as const)
  test(`the behavior check ${expected.length > 0 ? 'reports' : 'tolerates'} ${name}`, (t) => {
    t.deepEqual(differences(old, { ...old, ...change }), [...expected]);
  });
