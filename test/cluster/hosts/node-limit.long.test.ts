/** A host that runs as many processes as it may. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { maxHostedNodes } from '../../../src/base/limits.js';
import { openHost } from '../../../src/cluster/hosts/host.js';
import { testRequiring } from '../../support/requirements.js';
import { temporaryFolder } from '../support.js';
import { anywhere, Guest, startWith } from './guest.js';

testRequiring('posix').serial('a host at its node limit rejects another node', async (t) => {
  await using folder = await temporaryFolder();
  await using host = await openHost(anywhere, null, () => {});
  // So many real nodes would take gigabytes.
  const { execPath } = process;
  t.teardown(() => void (process.execPath = execPath));
  process.execPath = join(folder.path, 'idle');
  await writeFile(process.execPath, '#!/bin/sh\nexec sleep 100\n', { mode: 0o755 });
  using guest = await Guest.visit(host);
  const last = maxHostedNodes + 1;
  const refused = guest.hears(`{"type":"exited","process":${last},"refused":"startFailed"`);
  for (let number = 1; number <= last; number += 1) guest.say({ ...startWith(), process: number });
  t.true(await refused);
});
