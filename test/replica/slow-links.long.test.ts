/** Real replicas over 4 Mbit/s connections: sending a long value takes three times the connection's idle timeout. */
import test from 'ava';
import { makeAuthority, makeCredentials } from '../../src/runtime/network/tls/certificates.js';
import { Group, nextMandate } from './group.js';
import { SlowLinks } from './slow-links.js';

const ids = ['a', 'b', 'c'];
const long = 'x'.repeat(950_000);

test('a long value crosses each slow link once: to the leader, to its followers, and back to a reader', async (t) => {
  await using links = await SlowLinks.open(ids, { bytesPerMs: 500 });
  await using group = await Group.create();
  const authority = await makeAuthority('g', 1);
  const members = Object.fromEntries(ids.map((id) => [id, links.places[id]?.address ?? '']));
  const replicas = await Promise.all(
    ids.map(async (id) => {
      const tls = await makeCredentials(authority, { group: 'g', id, days: 1 });
      return await group.start(id, {
        members,
        listen: links.places[id]?.listen ?? '',
        tls,
        electionTimeoutMs: 1000,
      });
    }),
  );
  const signal = AbortSignal.timeout(100_000);
  const crossings: number[] = [];
  // A busy machine may drop a connection or cause an election.
  while (crossings.length < 3 && !crossings.includes(4)) {
    const { replica: leader } = await nextMandate(replicas);
    const follower = replicas.find((replica) => replica !== leader) ?? leader;
    const before = links.bytes;
    await follower.propose({ set: 'key', to: long }, { signal });
    t.true(JSON.stringify(await follower.read({ get: 'key' } as never, { signal })).includes(long));
    crossings.push(Math.floor((links.bytes - before) / long.length));
  }
  t.true(crossings.includes(4), `${crossings.join(', ')} times`);
});
