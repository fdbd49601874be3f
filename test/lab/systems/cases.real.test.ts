/** Tests the warnings and errors about the properties of an adapter. No system is started. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { mock } from 'node:test';
import { resolveSystemCases } from '../../../src/lab/systems/cases.js';
import { temporaryFolder } from '../../cluster/support.js';
import { testRequiring } from '../../support/requirements.js';

const test = testRequiring('posix').serial;

for (const [properties, meant] of [
  ["write: 'leader'", ['writes']],
  ['cantransfer: true, waitForTimeout: true', ['canTransfer', 'waitsForTimeout']],
  ['restartsOnExit: true, startTimeout: 9000', ['restartOnExit', 'startTimeoutMs']],
  ["writes: 'none', canTransfer: true, waitsForTimeout: true, restartOnExit: true, startTimeoutMs: 1", []],
  ['write() {}, transfer() {}, written: 0, timeoutMs: 5, get writer() { throw 1; }', []],
  ['startTimeout: 9, startTimeoutMs: 9000', []],
] as const)
  test(`regression: an adapter with { ${properties} } is warned of ${meant.length} misspelled keys`, async (t) => {
    await using folder = await temporaryFolder();
    const system = join(folder.path, 'adapter.mjs');
    await writeFile(
      system,
      `export default { name: 'lock', describe: () => '1', start() {}, ${properties} };`,
    );
    const warnings = mock.method(process, 'emitWarning', () => {}).mock;
    t.teardown(() => warnings.restore());
    await resolveSystemCases('bench', [{ system }], 5);
    t.deepEqual(
      warnings.calls.map((call) => /did you mean `(\w+)`/u.exec(String(call.arguments[0]))?.[1]),
      [...meant],
    );
  });

for (const [properties, message] of [
  ["writes: 'Leader'", /^`writes` of the adapter lock must be 'leader' or 'none', .* got 'Leader'$/u],
  ['writes: false', /^`writes` of the adapter lock must be .* got false$/u],
  ["restartOnExit: 'yes'", /^`restartOnExit` of the adapter lock must be true or false, got 'yes'$/u],
  ['startTimeoutMs: 0', /^`startTimeoutMs` of the adapter lock must be a number of ms above 0, got 0$/u],
] as const)
  test(`an adapter with { ${properties} } is refused`, async (t) => {
    await using folder = await temporaryFolder();
    const system = join(folder.path, 'adapter.mjs');
    await writeFile(
      system,
      `export default { name: 'lock', describe: () => '1', start() {}, ${properties} };`,
    );
    await t.throwsAsync(resolveSystemCases('bench', [{ system }], 5), { code: 'systemFailed', message });
  });
