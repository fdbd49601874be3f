/** Tests the rules in a `start` frame, which hosts and clusters of 0.2.0 exchange with this version too. */
import test from 'ava';
import { readToHost, writeHostFrame, type ToHost } from '../../../src/cluster/hosts/host-frames.js';
import { resolveClusterOptions } from '../../../src/base/options/cluster-options.js';
import { nodeOptions, resolveNodeOptions } from '../../../src/base/options/node-options.js';
import { startWith } from './guest.js';
import { designNames } from '../../../src/base/options/designs.js';

for (const rule of ['resendVoteRequests', 'voterSendsEntries', 'slowLeaderHandover', 'backdateHeartbeats']) {
  for (const profile of ['standard', 'vanilla'] as const) {
    const rules = { [rule]: profile === 'standard' };
    const { options } = nodeOptions(resolveClusterOptions({ profile, rules }));
    const text = writeHostFrame(startWith({ options }) as ToHost);

    test(`regression: the ${profile} rules reach a host, with ${rule} where 0.2.0 ignores it`, (t) => {
      t.false(rule in JSON.parse(text).settings.options.rules);
      t.like(readToHost(text), { settings: { options: { rules: options.rules } } });
    });

    test(`regression: a ${profile} cluster of 0.2.0 gets nodes without ${rule}`, (t) => {
      const old = JSON.stringify({ ...JSON.parse(text), [rule]: undefined });
      t.like(readToHost(old), { settings: { options: { rules: { [rule]: false } } } });
    });
  }
}

const rulesOfFirstHost = [
  'askWhileWriting',
  'controlLane',
  'drainBeforeSuspect',
  'earlyLoss',
  'exitNotice',
  'fineTimers',
  'lease',
  'preVote',
  'promptStart',
  'quorumCheck',
  'rankedSuccessors',
  'restartWait',
  'retryWait',
  'runningClock',
  'stepDownOnVoteTimeout',
];

for (const profile of ['standard', 'vanilla'] as const)
  test(`regression: a ${profile} cluster sends only the rules that every released host knows`, (t) => {
    const { options } = nodeOptions(resolveClusterOptions({ profile }));
    const sent = JSON.parse(writeHostFrame(startWith({ options }) as ToHost)).settings.options;
    t.deepEqual(Object.keys(sent.rules).toSorted(), rulesOfFirstHost);
    t.false('quorumCheckMs' in sent);
  });

for (const design of designNames)
  test(`a host gives its node the options of the design ${design}`, (t) => {
    const { options } = nodeOptions(resolveClusterOptions({ design }));
    const frame = readToHost(writeHostFrame(startWith({ options }) as ToHost));
    t.deepEqual(frame.type === 'start' && resolveNodeOptions(frame.settings).options, options);
  });
