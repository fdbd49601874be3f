/** Tests the rules in a `start` frame, which hosts and clusters of 0.2.0 exchange with this version too. */
import test from 'ava';
import { readToHost, writeHostFrame, type ToHost } from '../../../src/cluster/hosts/host-frames.js';
import { resolveClusterOptions } from '../../../src/options/cluster-options.js';
import { nodeOptions } from '../../../src/options/node-options.js';
import { startWith } from './guest.js';

for (const profile of ['standard', 'vanilla'] as const) {
  const { options } = nodeOptions(resolveClusterOptions({ profile }));
  const text = writeHostFrame(startWith({ options }) as ToHost);

  test(`regression: the ${profile} rules reach a host, without one that 0.2.0 would refuse`, (t) => {
    t.false('resendVoteRequests' in JSON.parse(text).settings.options.rules);
    t.like(readToHost(text), { settings: { options: { rules: options.rules } } });
  });

  test(`regression: a ${profile} cluster of 0.2.0 gets nodes that do not resend vote requests`, (t) => {
    const old = JSON.stringify({ ...JSON.parse(text), resendVoteRequests: undefined });
    t.like(readToHost(old), { settings: { options: { rules: { resendVoteRequests: false } } } });
  });
}
