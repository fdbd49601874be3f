/** What a replica reports in `waitsFor`, `/ready`, its metrics and `electorate status` when it is cut off. */
import test from 'ava';
import type { LinkStatus } from '../../../src/runtime/network/link-status.js';
import { asNodeId } from '../../../src/raft/brands.js';
import type { Configuration } from '../../../src/raft/configuration.js';
import { waitsForGroup } from '../../../src/replica/health/reachability.js';

const idsOf = (names: string): Configuration['voters'] => [...names].map(asNodeId);

/** The `waitsFor` of replica a, which is connected to the peers in `up` and to no others of b to e. */
function waitsOfA(more: Partial<Configuration>, up: string, configurationAgeMs = 60_000): string {
  const links = idsOf('bcde').map((id): LinkStatus => {
    const problem = id === 'e' ? `\u001B[2J\n${'long '.repeat(2_000)}` : 'why';
    return { id, address: `${id}:1`, connected: up.includes(id), lost: 0, clock: null, problem };
  });
  const configuration = { voters: idsOf('abc'), oldVoters: null, learners: [], ...more };
  return waitsForGroup({ id: asNodeId('a'), store: 'own', configuration, configurationAgeMs, links }) ?? '';
}

test('a member waits only while it is not connected to a quorum, and then lists its links to members', (t) => {
  t.is(waitsOfA({}, 'b'), '');
  t.is(waitsOfA({ voters: idsOf('a') }, ''), '');
  t.is(waitsOfA({}, 'de'), 'a majority of the voters. Not connected to b at b:1, c at c:1: why');
  t.regex(waitsOfA({ oldVoters: idsOf('acd') }, 'b'), /^a majority/u, 'a joint configuration needs both');
});

test('a learner is a member, and does not count itself toward the quorum', (t) => {
  const configuration = { voters: idsOf('bcd'), learners: idsOf('a') };
  t.is(waitsOfA(configuration, 'bc'), '');
  t.regex(waitsOfA(configuration, 'b'), /^a majority/u);
});

test('a replica that was just added does not wait while it connects to the followers', (t) => {
  t.is(waitsOfA({ voters: idsOf('abcd') }, 'b', 10), '');
  t.regex(waitsOfA({ voters: idsOf('abcd') }, 'b'), /^a majority/u);
  t.regex(waitsOfA({ voters: idsOf('abcd') }, '', 10), /^a majority/u);
});

test('a replica that is not listed with its own store waits for membership, even when connected', (t) => {
  t.regex(waitsOfA({ voters: idsOf('bcd') }, 'bcde'), /^membership: a is not a member.*`changeMembers`/u);
  t.regex(waitsOfA({ places: { a: { address: 'a:1', store: 'other' } } }, 'bcde'), /^membership/u);
});

test('text from a peer is truncated to one line of plain text', (t) => {
  t.regex(waitsOfA({ voters: idsOf('ae') }, ''), /^\P{Cc}{700,800}$/u);
});
