/** An error for a mistake in `tls` names the mistake, and never shows a secret. */
import { createPrivateKey } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { inspect } from 'node:util';
import test from 'ava';
import { exitStatusOf, stderrLine } from '../../src/cli/exit.js';
import { withFirstCertificate } from '../../src/replica/renewal.js';
import { readCertificate } from '../../src/runtime/network/tls/credentials.js';
import { resolveReplicaOptions } from '../../src/replica/options.js';
import { makeAuthority, makeCredentials } from '../../src/runtime/network/tls/certificates.js';

const shape = /^Expected `tls` to be `\{ ca, cert, key \}`, or a function that returns it, got /u;
const content = /^Expected `tls\.key` to be a PEM string or buffer \(the content of a file, not its path\)/u;

test('each mistake is refused without showing a secret', async (t) => {
  const tls = await makeCredentials(await makeAuthority('g', 1), { group: 'g', id: 'a', days: 1 });
  const { key, cert } = tls;
  const good = { id: 'a', group: 'g', dataDir: 'never-made', members: { a: 'a.internal:7400' }, tls };
  const parsed = createPrivateKey(key);
  const jwk = parsed.export({ format: 'jwk' });
  const der = parsed.export({ format: 'der', type: 'pkcs8' });
  const passphrase = 'correct horse';
  const encrypted = parsed.export({ format: 'pem', type: 'pkcs8', cipher: 'aes-256-cbc', passphrase });
  const base64 = Buffer.from(key).toString('base64');
  const secrets = [key.split('\n')[2], base64.slice(80, 120), jwk.d, inspect(der).slice(0, 60), passphrase];

  for (const [mistake, given, message] of [
    ['a key as `tls`', { tls: key }, shape],
    ['a list as `tls`', { tls: [key] }, shape],
    ['a buffer as `tls`', { tls: der }, shape],
    ['a map as `tls`', { tls: new Map(Object.entries(tls)) }, shape],
    ['a promise as `tls`', { tls: Promise.resolve(tls) }, shape],
    ['unparsed JSON as `tls`', { tls: JSON.stringify({ key: base64 }) }, shape],
    ['true as `tls`', { tls: true }, /got true$/u],
    ['a list of keys', { tls: { ...tls, key: [key] } }, content],
    ['a JSON Web Key', { tls: { ...tls, key: jwk } }, content],
    ['a key in base64', { tls: { ...tls, key: base64 } }, content],
    ['a key in DER', { tls: { ...tls, key: der } }, content],
    ['the path of a key', { tls: { ...tls, key: 'tls/a-key.pem' } }, content],
    ['a passphrase', { tls: { ...tls, passphrase } }, /^There is no option `tls\.passphrase`/u],
    ['another name for the key', { tls: { ...tls, privateKey: base64 } }, /`tls\.privateKey`/u],
    [
      'an encrypted key',
      { tls: { ...tls, key: encrypted } },
      /`tls\.key` to hold an unencrypted .*ENCRYPTED/u,
    ],
    ['a swapped pair', { tls: { ...tls, cert: key, key: cert } }, /`tls\.cert` to hold a cert.*PRIVATE KEY/u],
    ['a key outside `tls`', { key }, /^There is no option `key`/u],
    ['a misspelled `tls`', { ssl: tls }, /^There is no option `ssl`/u],
    ['a misspelled `tls` in base64', { ssl: { key: base64 } }, /^There is no option `ssl`/u],
    ['a passphrase outside `tls`', { passphrase }, /^There is no option `passphrase`/u],
    ['a key in another option', { listen: key }, /^Expected `listen` .*, got '<private key>/u],
  ] as const) {
    const resolve = () => resolveReplicaOptions({ ...good, ...given } as never);
    const logged = inspect(t.throws(resolve, { code: 'invalidOption', message }, mistake), {
      depth: Infinity,
    });
    t.false(
      secrets.some((secret) => logged.includes(secret ?? '')),
      mistake,
    );
  }
});

test('a key that is given instead of a path is not shown', async (t) => {
  const { key, cert } = await makeCredentials(await makeAuthority('g', 1), { group: 'g', id: 'a', days: 1 });
  const ofSystem = await t.throwsAsync(readFile(key));
  for (const shown of [
    inspect(await t.throwsAsync(withFirstCertificate({ tls: () => readFile(key) } as never))),
    inspect(t.throws(() => readCertificate(key + cert))),
    inspect(t.throws(() => readCertificate('a.pem', { ca: key }))),
    stderrLine(exitStatusOf(ofSystem, false).line),
    stderrLine(exitStatusOf(ofSystem, true).line),
    stderrLine(`error: unknown option '--key=${key}'`),
  ]) {
    t.regex(shown, /<private key>/u);
    t.false(shown.includes(key.split('\n')[2]?.slice(0, 20) ?? ''), shown);
  }
  const wrapped = () => Promise.reject(new Error('cannot load the files', { cause: ofSystem }));
  const logged = inspect(await t.throwsAsync(withFirstCertificate({ tls: wrapped } as never)));
  t.regex(logged, /cannot load the files/u);
  t.notRegex(logged, /PRIVATE KEY/u);
});

test('a key in base64 that is given instead of a path is not shown', async (t) => {
  const { key } = await makeCredentials(await makeAuthority('g', 1), { group: 'g', id: 'a', days: 1 });
  const base64 = Buffer.from(key).toString('base64');
  for (const given of [base64, base64.replaceAll(/.{76}/gu, '$&\n')]) {
    for (const shown of [
      inspect(t.throws(() => readCertificate('a.pem', { ca: given }))),
      stderrLine(exitStatusOf(await t.throwsAsync(readFile(given)), true).line),
    ]) {
      t.regex(shown, /<PEM in base64>/u);
      t.false(shown.includes(base64.slice(80, 120)), shown);
    }
  }
});
