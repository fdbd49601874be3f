/** Tests the errors about the properties of an adapter. No system is started. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { resolveSystemCases } from '../../../src/lab/systems/cases.js';
import { temporaryFolder } from '../../cluster/support.js';
import { testRequiring } from '../../support/requirements.js';

const test = testRequiring('posix').serial;

/** Resolves a case whose adapter has these further properties. */
async function resolveAdapter(properties: string): Promise<void> {
  await using folder = await temporaryFolder();
  const system = join(folder.path, 'adapter.mjs');
  await writeFile(system, `export default { name: 'lock', describe: () => '1', start() {}, ${properties} };`);
  await resolveSystemCases('bench', [{ system }], 5);
}

for (const properties of [
  "writes: 'none', canTransfer: true, waitsForTimeout: true, restartOnExit: true, startTimeoutMs: 1",
  'write() {}, transfer() {}, written: 0, timeoutMs: 5, get writer() { throw 1; }',
  'startTimeout: 9, startTimeoutMs: 9000',
])
  test(`an adapter with { ${properties} } is accepted`, async (t) => {
    await t.notThrowsAsync(resolveAdapter(properties));
  });

for (const [properties, message] of [
  ["write: 'leader'", /`write` .* there is no such setting \(did you mean `writes`/u],
  ['cantransfer: true', /did you mean `canTransfer`/u],
  ['waitForTimeout: true', /did you mean `waitsForTimeout`/u],
  ['restartsOnExit: true', /did you mean `restartOnExit`/u],
  ['startTimeout: 9000', /did you mean `startTimeoutMs`/u],
  ["writes: 'Leader'", /`writes` of the adapter lock to be 'leader' or 'none', .* got 'Leader'$/u],
  ['writes: false', /`writes` of the adapter lock to be .* got false$/u],
  ["canTransfer: 'yes'", /`canTransfer` of the adapter lock to be true or false, got 'yes'$/u],
  ['waitsForTimeout: 1', /`waitsForTimeout` of the adapter lock to be true or false, got 1$/u],
  ["restartOnExit: 'yes'", /`restartOnExit` of the adapter lock to be true or false, got 'yes'$/u],
  ['startTimeoutMs: 0', /`startTimeoutMs` of the adapter lock to be a number of ms above 0, got 0$/u],
] as const)
  test(`an adapter with { ${properties} } is refused`, async (t) => {
    await t.throwsAsync(resolveAdapter(properties), { code: 'invalidOption', message });
  });
