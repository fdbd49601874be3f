/** The quickest rows of the calibration table. `calibration.long.test.ts` has the others. */
import { testRequiring } from '../../../support/requirements.js';
import { calibrate, type Row } from './row.js';

const rows: readonly Row[] = [
  {
    title: 'times the failovers of a service that needs a Content-Type',
    service: { needsContentType: true },
    command: 'bench',
    leaseMs: 400,
    options: '--fault kill --elections 2 --fail-above max=60s',
    code: 0,
  },
  {
    title: 'fails a limit that is below the lease of a service whose followers answer 503',
    service: { followers: 'answer 503', writes: 'leader' },
    command: 'bench',
    leaseMs: 400,
    options: '--fault hang --elections 2 --fail-above max=1ms',
    code: 1,
    says: [/exceeds the limit/u],
  },
  {
    title: 'counts the attempts that followers fail with HTTP 500',
    service: { followers: 'answer 500 to every other write' },
    command: 'stress',
    leaseMs: 2000,
    options: '--contention none --duration 1s',
    code: 0,
    says: [/HTTP 500 "out of connections"/u],
    check: (t, { run }) => t.regex(run?.clients?.commonestError?.message ?? '', /out of connections/u),
  },
  {
    title: 'shows the error and the log files of a member that crashes at its start',
    service: { atStart: 'crashes' },
    command: 'stress',
    leaseMs: 400,
    options: '--contention none',
    code: 1,
    says: [/Error: the database is locked at openDatabase/u, /electorate-logs-\S+/u, /n\d\.log/u],
    isUnmeasurable: true,
  },
];

for (const row of rows) testRequiring('/proc')(`${row.command} ${row.title}`, (t) => calibrate(t, row));
