/** Runs the manual's `kubectl` commands against a real API server on loopback. It has no kubelet, so no pod runs. */
import { execFile } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ReplicaProcess } from '../../../bench/support/replica-process.js';
import { freePorts } from '../../runtime/network/support.js';
import { findProgram, testRequiring } from '../../support/requirements.js';
import { packageRoot as root, writeProgram } from '../program.js';
import { blocks, codeBlock } from '../readme.js';

// `.ci/run` can install these only with `micromamba`, so their absence is no failure.
const isPresent = findProgram('kube-apiserver') !== null && findProgram('kubectl') !== null;
const test = testRequiring('linux', { trait: 'kube-apiserver and kubectl', isPresent }, 'etcd');

test('Kubernetes accepts the secret and the manifest without a warning', async (t) => {
  const [etcdPort, peerPort, apiPort] = await freePorts(3);
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const cwd = writeProgram(t, {
    'billing.yaml': codeBlock('billing.yaml'),
    'accounts.key': privateKey.export({ type: 'pkcs1', format: 'pem' }).toString(),
    'tokens.csv': 'secret,admin,1,system:masters\n',
    kubeconfig: JSON.stringify({
      clusters: [
        {
          name: 'test',
          cluster: { server: `https://127.0.0.1:${apiPort}`, 'insecure-skip-tls-verify': true },
        },
      ],
      users: [{ name: 'test', user: { token: 'secret' } }],
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
      'current-context': 'test',
    }),
  });
  // Variables such as `ETCD_DATA_DIR` could lead a program to the user's own data.
  const env = { PATH: process.env['PATH'], HOME: cwd, KUBECONFIG: join(cwd, 'kubeconfig') };
  const serverLog: string[] = [];
  t.teardown(() => {
    if (!t.passed) t.log(serverLog.slice(-20).join('\n'));
  });
  const serve = (command: string): ReplicaProcess =>
    new ReplicaProcess(command.split(/\s+/u), { cwd, env, onErrorLine: (line) => serverLog.push(line) });
  const etcdUrl = `http://127.0.0.1:${etcdPort}`;
  await using etcd = serve(`etcd --listen-client-urls=${etcdUrl} --advertise-client-urls=${etcdUrl}
    --listen-peer-urls=http://127.0.0.1:${peerPort}`);
  await using apiServer =
    serve(`kube-apiserver --etcd-servers=${etcdUrl} --cert-dir=. --token-auth-file=tokens.csv
    --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --secure-port=${apiPort} --endpoint-reconciler-type=none
    --service-account-issuer=test --service-account-key-file=accounts.key --service-account-signing-key-file=accounts.key`);
  const run = (script: string): Promise<{ stdout: string; stderr: string }> =>
    promisify(execFile)('bash', ['-e', '-c', script], { cwd, env, timeout: 120_000 });
  await run('until kubectl get namespace default; do sleep 0.2; done');
  t.true(etcd.isUp && apiServer.isUp);

  const { text } = blocks.find((block) => /^kubectl apply /mu.test(block.text)) ?? t.fail();
  const electorate = `'${process.execPath}' '${root}dist/src/cli/main.js'`;
  t.like(await run(text.replace('npx electorate', electorate)), { stderr: '' });

  const { stdout } = await run('kubectl get secret,statefulset,poddisruptionbudget -o json');
  const [secret, statefulSet, budget] = JSON.parse(stdout).items;
  const ofPods = [0, 1, 2].flatMap((pod) => [`billing-${pod}-key.pem`, `billing-${pod}.pem`]);
  t.deepEqual(Object.keys(secret.data), [...ofPods, 'ca.pem']);
  t.is(statefulSet.spec.template.spec.volumes[0].secret.secretName, secret.metadata.name);
  t.deepEqual(budget.spec.selector, statefulSet.spec.selector);
});
