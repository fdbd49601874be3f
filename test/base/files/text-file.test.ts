/** Every file that a user may edit or paste is read as it was meant, and a real change is still noticed. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createSecureContext } from 'node:tls';
import test, { type ExecutionContext } from 'ava';
import { decodeText, readSmallText } from '../../../src/base/files/text-file.js';
import { readLines } from '../../../src/lab/result/files/long-result.js';
import { readResult } from '../../../src/lab/result/files/read.js';
import { runExperiment } from '../../../src/lab/run/experiment.js';
import { pageEnd, readRecording } from '../../../src/report/live/recording.js';
import { makeAuthority, makeCredentials } from '../../../src/runtime/network/tls/certificates.js';
import { readCertificate } from '../../../src/runtime/network/tls/credentials.js';
import { readCredentials } from '../../../src/replica/credentials.js';
import { claim, findIdentity } from '../../../src/runtime/data-dir/identity.js';
import type { Result } from '../../../src/lab/result/format/result.js';
import { temporaryFolder } from '../../cluster/support.js';
import { savedVariants } from '../../support/saved-variants.js';

let measured: Promise<Result> | undefined;
const someResult = (): Promise<Result> =>
  (measured ??= runExperiment('bench', [{ engine: 'simulation', elections: 2, name: 'größer' }]));
let issued: ReturnType<typeof makeCredentials> | undefined;
const somePems = (): ReturnType<typeof makeCredentials> =>
  (issued ??= makeAuthority('billing', 1).then((authority) =>
    makeCredentials(authority, { group: 'billing', id: 'a', days: 1 }),
  ));
const members = { voters: ['n1', 'n2', 'n3'], learners: [] };

async function folderOf(t: ExecutionContext): Promise<string> {
  const folder = await temporaryFolder();
  t.teardown(() => folder[Symbol.asyncDispose]());
  return folder.path;
}

/** Creates an identity file and edits it. */
function editIdentity(folder: string, edit: (text: string) => string | Buffer): ReturnType<typeof claim> {
  const identity = claim(folder, members);
  const file = join(folder, 'electorate.json');
  writeFileSync(file, edit(readFileSync(file, 'utf8')));
  return identity;
}

for (const [name, save] of Object.entries(savedVariants)) {
  test(`a result with ${name} is the same result, whole or line by line`, async (t) => {
    const result = await someResult();
    const file = join(await folderOf(t), 'result.json');
    writeFileSync(file, JSON.stringify(result));
    const expected = await readResult(file);
    writeFileSync(file, save(`${JSON.stringify(result, null, 2)}\n`));
    t.deepEqual(await readResult(file), expected);
    writeFileSync(file, save('{"cells":[{"elections":[\n{"run":1},\n{"run":2}\n]}]}\n'));
    t.deepEqual(await readLines(file), { cells: [{ elections: [{ run: 1 }, { run: 2 }] }] });
  });

  test(`a recording with ${name} keeps every event`, async (t) => {
    const file = join(await folderOf(t), 'cluster.html');
    writeFileSync(file, save(`<script id="story">\n[{"atMs":1}]\n[{"atMs":2}]\n${pageEnd}`));
    t.deepEqual(await readRecording(file), [{ atMs: 1 }, { atMs: 2 }]);
  });

  test(`electorate.json with ${name} is read, and a changed value in it is noticed`, async (t) => {
    const folder = await folderOf(t);
    const changed = await folderOf(t);
    const identity = editIdentity(folder, (text) => save(text.replace('"removed":[]', '"removed":["n4"]')));
    t.deepEqual(findIdentity(folder), { ...identity, removed: ['n4'] });
    editIdentity(changed, (text) => save(text.replace('"founded":false', '"founded":true')));
    if (name === 'indentation') {
      const warned = new Promise((resolve) => {
        const listen = ({ message }: Error): void => {
          if (message.includes(changed)) resolve(message);
          else process.once('warning', listen);
        };
        process.once('warning', listen);
      });
      findIdentity(changed);
      t.regex(String(await warned), /no longer matches its checksum/u);
    } else
      t.throws(() => findIdentity(changed), { code: 'storeForeign', message: /checksum does not match/u });
  });
}

for (const [name, save] of Object.entries({
  ...savedVariants,
  'spaces for line breaks': (text: string) => Buffer.from(text.replaceAll('\n', ' ')),
  'escaped line breaks': (text: string) => Buffer.from(JSON.stringify(text)),
})) {
  test(`certificates and keys with ${name} work from files, buffers and strings`, async (t) => {
    const folder = await folderOf(t);
    const pems = await somePems();
    const ca = save(pems.ca);
    const cert = save(pems.cert);
    const key = save(pems.key);
    for (const [file, bytes] of Object.entries({ ca, a: cert, 'a-key': key }))
      writeFileSync(join(folder, `${file}.pem`), bytes);
    const replica = { id: 'a', group: 'billing', members: { a: '127.0.0.1:1' } };
    for (const read of [
      readCertificate(join(folder, 'a.pem')),
      readCredentials({ ca, cert, key }, replica),
      readCredentials({ ca: decodeText(ca), cert: decodeText(cert), key: decodeText(key) }, replica),
    ]) {
      t.notThrows(() => createSecureContext(read));
      t.is(read.ca.trimEnd(), pems.ca.trimEnd());
    }
  });
}

for (const [mistake, from, to] of [
  ['a comma too many', '"removed":[]', '"removed":["n4",]'],
  ['a name without its list', '"removed":[]', '"removed":"n4"'],
] as const) {
  test(`${mistake} in electorate.json asks for a correction`, async (t) => {
    const folder = await folderOf(t);
    editIdentity(folder, (text) => text.replace(from, to));
    const error = t.throws(() => findIdentity(folder), { code: 'storeForeign', message: /correct it/u });
    t.notRegex(error.message, /is damaged/u);
  });
}

test('a small file that is far too large is refused', async (t) => {
  const file = join(await folderOf(t), 'ca.pem');
  writeFileSync(file, Buffer.alloc(2 ** 24 + 1));
  t.throws(() => readSmallText(file), { message: /larger than 16 MiB/u });
});

test('the phases of a result with sorted fields keep their order in time', async (t) => {
  const file = join(await folderOf(t), 'result.json');
  const result = await someResult();
  const sorted = JSON.stringify(result, (name, value: object) =>
    name === 'phases' ? Object.fromEntries(Object.entries(value).toSorted()) : value,
  );
  writeFileSync(file, sorted);
  const [read, written] = [await readResult(file), result].map(({ cells }) => cells[0]?.elections[0]?.phases);
  t.deepEqual(Object.keys(read ?? {}), Object.keys(written ?? { missing: 0 }));
});
