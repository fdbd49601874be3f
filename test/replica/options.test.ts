/** Invalid replica options are rejected by name before anything starts. */
import test from 'ava';
import { ElectorateError } from '../../src/base/errors.js';
import { makeAuthority, makeCredentials } from '../../src/runtime/network/tls/certificates.js';
import { resolveReplicaOptions, type ReplicaOptions } from '../../src/replica/options.js';
import { collectWarnings } from '../cluster/warnings.js';

const good: ReplicaOptions = {
  id: 'a',
  group: 'g',
  dataDir: '/tmp/never-made',
  members: { a: '127.0.0.1:1', b: 'localhost:2', c: '[::1]:3' },
};
const far = { a: 'a.internal:7400', b: 'b.internal:7400' };

function refusedOption(options: object): unknown {
  try {
    resolveReplicaOptions({ ...good, ...options });
    return null;
  } catch (error) {
    return error instanceof ElectorateError ? error.details['option'] : error;
  }
}

test('valid options are accepted, and node options get their defaults', (t) => {
  const { listen, node, hostPatienceMs } = resolveReplicaOptions(good);
  t.deepEqual(listen, { host: '127.0.0.1', port: 1 });
  t.deepEqual(node.voters.join(), 'a,b,c');
  t.is(node.heartbeatMs, node.electionTimeoutMs / 5);
  t.is(hostPatienceMs, 10_000);
});

const patienceWith = (more: object): number => resolveReplicaOptions({ ...good, ...more }).hostPatienceMs;

test('by default, a service may be blocked for as long as the election timeout tolerates a pause', (t) => {
  t.is(patienceWith({ electionTimeoutMs: 25_000 }), 25_000);
  t.is(patienceWith({ electionTimeoutMs: 25_000, hostPatienceMs: 300 }), 300);
});

const leaseWith = (more: object): number => resolveReplicaOptions({ ...good, ...more }).leaseMs;

test('the lease lasts 4 s by default, and at least the longest election timeout', (t) => {
  t.is(leaseWith({}), 4_000);
  t.is(leaseWith({ electionTimeoutMs: 25_000 }), 25_000);
  t.is(leaseWith({ electionTimeoutMs: 'adaptive', adaptiveTimeout: { maxMs: 9_000 } }), 9_000);
  t.is(leaseWith({ leaseMs: 500 }), 500);
  t.throws(() => leaseWith({ leaseMs: 499 }), {
    message: 'Expected `leaseMs` to be at least `electionTimeoutMs` (500), got 499',
  });
});

test('each invalid option is named in its error', (t) => {
  for (const [option, options] of [
    ['id', { id: 'd' }],
    ['group', { group: undefined }],
    ['group', { group: 'g'.repeat(16_000) }],
    ['group', { group: '節'.repeat(2_000) }],
    ['dataDir', { dataDir: undefined }],
    ['members', { members: {} }],
    ['members.b', { members: { ...good.members, b: 'nowhere' } }],
    ['members.c', { members: { ...good.members, c: '127.0.0.1:1' } }],
    ['members.b', { members: { ...good.members, b: '127.0.0.1:0' } }],
    ['members.a', { members: far }],
    ['listen', { listen: '0.0.0.0:7400' }],
    ['nodes', { nodes: 3 }],
    ['store', { store: 'memory' }],
    ['rules.restartWait', { rules: { restartWait: false } }],
    ['rules.lease', { rules: { lease: false } }],
    ['hostPatienceMs', { hostPatienceMs: 0 }],
    ['exitSocket', { exitSocket: 'unix' }],
    ['exitSocket', { exitSocket: 'tcp' }],
    ['leaseMs', { leaseMs: 0 }],
    ['leaseMs', { leaseMs: Infinity }],
    ['leaseMs', { leaseMs: 4_000, allowRollback: true }],
    ['leaseMs', { leaseMs: 500, electionTimeoutMs: 'adaptive', adaptiveTimeout: { maxMs: 900 } }],
    ['windUpMs', { windUpMs: -1 }],
    ['tls.ca', { tls: { cert: '', key: '' } }],
  ] as const)
    t.is(refusedOption(options), option);
});

test('a sole member may leave its port to the system', (t) => {
  t.is(refusedOption({ members: { a: '127.0.0.1:0' } }), null);
});

test('an error for an address states the whole rule, and shows the given value', (t) => {
  for (const [options, message] of [
    [{ members: undefined }, /`members` to be an object .* got undefined$/u],
    [{ members: { a: '127.0.0.1:70000' } }, /a port up to 65535/u],
    [{ members: { a: '::1:7400' } }, /'\[::1\]:7400'/u],
    [{ listen: 7400 }, /`listen` to be a host and a port/u],
    [{ monitorAt: 9464 }, /`monitorAt` to be a host and a port/u],
  ] as const)
    t.throws(() => resolveReplicaOptions({ ...good, ...options } as never), { message });
});

test('certificates are read up front, and another replica’s certificate or key is rejected', async (t) => {
  const authority = await makeAuthority('g', 1);
  const make = (group: string, id: string) => makeCredentials(authority, { group, id, days: 1 });
  const tls = await make('g', 'a');
  const options = { ...good, members: far };
  t.deepEqual(resolveReplicaOptions({ ...options, tls }).listen, { host: '::', port: 7400 });
  t.is(refusedOption({ members: far, tls: await make('g', 'b') }), 'tls.cert');
  t.is(refusedOption({ members: far, tls: await make('h', 'a') }), 'tls.cert');
  t.is(refusedOption({ members: far, tls: { ...tls, key: (await make('g', 'a')).key } }), 'tls.key');
  t.is(refusedOption({ members: far, tls: { ...tls, cert: 'x' } }), 'tls.cert');
});

test.serial(
  'a long group name that can work is accepted, with a warning near the limit or without peers',
  async (t) => {
    const warnings = collectWarnings(t);
    t.is(refusedOption({ group: 'g'.repeat(14_000) }), null);
    t.is(refusedOption({ group: 'g'.repeat(15_000) }), null);
    t.is(refusedOption({ group: 'g'.repeat(20_000), members: { a: '127.0.0.1:1' } }), null);
    await new Promise((resolve) => process.nextTick(resolve));
    t.deepEqual(warnings.join().match(/got \d+/gu), ['got 15000', 'got 20000']);
  },
);
