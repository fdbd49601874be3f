/** Each failure to connect has a cause and a remedy, and only a certificate error gets advice about certificates. */
import test from 'ava';
import { explainFailure } from '../../../src/runtime/network/failure.js';

test('each system error has a cause and a remedy', (t) => {
  for (const [code, explanation] of [
    ['ECONNREFUSED', /^connection refused: start/u],
    ['ENOTFOUND', /^the host name was not found: correct/u],
    ['EAI_AGAIN', /: check the name server/u],
    ['EHOSTUNREACH', /unreachable: check/u],
    ['EMFILE', /^the message: check/u],
    ['CERT_HAS_EXPIRED', /^the message: renew the certificate/u],
    ['INVALID_PURPOSE', /^the message: reissue the certificate/u],
  ] as const)
    t.regex(explainFailure(Object.assign(new Error('the message'), { code })), explanation);
});
