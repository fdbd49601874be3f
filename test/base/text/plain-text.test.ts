import test from 'ava';
import { assert, property, string, integer, nat, oneof } from 'fast-check';
import { plainText } from '../../../src/base/text/plain-text.js';
import { seeded } from '../../support/seeded.js';

test('control codes become pictures, and other text stays as it was', (t) => {
  t.is(plainText('\u001b[2J\u0007n1\r'), '␛[2J␇n1␍');
  t.is(plainText('\u009b31m\u007f\u202eabc'), '�31m␡�abc');
  const ordinary = 'Zürich 🎉 節点\nn2 → n3';
  t.is(plainText(ordinary), ordinary);
});

test('sanitized text contains no terminal control codes', async (t) => {
  // The unit 'binary' takes a second to set up, and hardly ever draws a control code.
  const codePoint = oneof(
    nat(0xff),
    integer({ min: 0x2000, max: 0x20ff }),
    nat(0xd7ff),
    integer({ min: 0xe000, max: 0x10ffff }),
  );
  await assert(
    property(string({ unit: codePoint.map((code) => String.fromCodePoint(code)) }), (text) => {
      const shown = plainText(text);
      t.notRegex(shown, /[^\P{Cc}\n]|[\u202a-\u202e\u2066-\u2069]/u);
      t.is(plainText(shown), shown);
    }),
    seeded(100),
  );
});
