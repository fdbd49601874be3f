/** Tests the rules in a `start` frame, which hosts and clusters of 0.2.0 exchange with this version too. */
import test from 'ava';
import { readToHost, writeHostFrame, type ToHost } from '../../../src/cluster/hosts/host-frames.js';
import { resolveClusterOptions } from '../../../src/base/options/cluster-options.js';
import { nodeOptions } from '../../../src/base/options/node-options.js';
import { startWith } from './guest.js';

for (const rule of ['resendVoteRequests', 'voterSendsEntries', 'slowLeaderHandover']) {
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
