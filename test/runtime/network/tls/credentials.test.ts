/** Certificates identify their owner, and any other input is rejected with a clear error. */
import { X509Certificate } from 'node:crypto';
import test from 'ava';
import { assert, constant, constantFrom, oneof, property, record, string, type Arbitrary } from 'fast-check';
import { ElectorateError } from '../../../../src/base/errors.js';
import { makeAuthority, makeCredentials } from '../../../../src/runtime/network/tls/certificates.js';
import { checkCredentials, type Credentials } from '../../../../src/runtime/network/tls/credentials.js';
import { alteredBytes } from '../../../support/altered.js';
import { seeded } from '../../../support/seeded.js';

test('for any group name, the certificates carry that name and verify against the group’s CA', async (t) => {
  const signs = constantFrom(...'ab ,+="#;<>/日\\\n\t');
  const named = oneof(
    string({ unit: 'grapheme' }),
    string({ unit: signs }),
    constantFrom(' ', 'x'.repeat(128), '日'.repeat(100)),
  ).filter((group) => group !== '');
  await assert(
    property(named, async (group) => {
      const credentials = await makeCredentials(await makeAuthority(group, 1), { group, id: 'a', days: 1 });
      t.deepEqual(
        checkCredentials(credentials, (part) => part),
        { id: 'a', group },
      );
      const [cert, ca] = [credentials.cert, credentials.ca].map((pem) => new X509Certificate(pem));
      t.true(ca !== undefined && cert?.checkIssued(ca) && cert.verify(ca.publicKey));
      for (const made of [cert, ca]) t.true(Date.parse(made?.validFrom ?? '') <= Date.now() - 3_600_000);
    }),
    seeded(200, 4),
  );
});

function fileOf(real: Credentials, part: keyof Credentials): Arbitrary<string> {
  return oneof(
    { weight: 3, arbitrary: constant(real[part]) },
    alteredBytes(Buffer.from(real[part])).map(String),
    constantFrom(...Object.values(real)),
    string(),
  );
}

test('any certificate input is either usable or rejected with the name of its option', async (t) => {
  const real = await makeCredentials(await makeAuthority('billing', 1), {
    group: 'billing',
    id: 'a',
    days: 1,
  });
  const seen = { used: 0, refused: 0 };
  await assert(
    property(
      record({ ca: fileOf(real, 'ca'), cert: fileOf(real, 'cert'), key: fileOf(real, 'key') }),
      (given) => {
        try {
          const { id } = checkCredentials(given, (part) => `tls.${part}`);
          t.true(typeof id === 'string');
          seen.used += 1;
        } catch (error) {
          if (
            !(error instanceof ElectorateError) ||
            !/^Expected `tls\.\w+` to (?:be|hold) /u.test(error.message)
          )
            throw error;
          seen.refused += 1;
        }
      },
    ),
    seeded(1000),
  );
  t.true(seen.used > 5 && seen.refused > 5, JSON.stringify(seen));
});
