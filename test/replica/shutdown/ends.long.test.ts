/** Tests how the `lead` callback ends, planned or not, and what the other replicas observe. */
import test from 'ava';
import { eventually } from '../../cluster/support.js';
import { Processes } from '../processes.js';
import { testRequiring } from '../../support/requirements.js';

/** A long timeout keeps a busy machine from causing an election. */
const patient = { electionTimeoutMs: 1_000 };

test.serial(
  'a leader process that exits or throws aborts its signal, notifies its peers, and keeps its exit code and error',
  async (t) => {
    await using processes = await Processes.start({ ...patient, counts: true, mayFail: true });
    for (const [how, code, output] of [
      ['exit', 7, /^$/u],
      ['throw', 1, /^Error: nobody catches this$/mu],
      ['reject', 1, /^Error: nobody handles this$/mu],
    ] as const) {
      await Promise.all(processes.ids.map((id) => processes.writes(id)));
      const { id: leader } = await processes.leading();
      const said: string[] = [];
      const errors: string[] = [];
      let isNoticed = false;
      const forget = processes.listen((id, [word, line = '']) => {
        if (word === 'noticed') isNoticed = true;
        if (word === 'stderr') errors.push(line);
        if (id === leader && (word === 'exits' || word === 'lost')) said.push(word);
      });
      const next = processes.until((id, [word]) => id !== leader && word === 'leads');
      t.is(await processes.end(leader, `end ${how}`), code);
      await next;
      forget();
      t.regex(errors.join('\n'), output);
      t.deepEqual(said, ['exits', 'lost'], 'the listener of the service runs while it still leads');
      t.true(isNoticed, how);
      await processes.start(leader);
    }
    t.log(processes.summary);
    t.deepEqual(await processes.wrongWrites('a'), []);
    t.deepEqual(processes.overlaps, []);
  },
);

test.serial(
  'a lead callback that shuts down after SIGTERM ends before that of the next leader begins',
  async (t) => {
    await using processes = await Processes.start({ ...patient, shutdownMs: 1_500 });
    const { leader } = processes;
    const done = processes.until((id, [word]) => id === leader && word === 'done');
    const next = processes.until((id, [word]) => id !== leader && word === 'leads');
    processes.signal(leader, 'SIGTERM');
    const [[, , doneMs], [, , beganMs]] = await Promise.all([done, next]);
    t.true(Number(doneMs) < Number(beganMs));
  },
);

test.serial(
  'when the lead callback fails, another replica takes over although the process keeps running',
  async (t) => {
    await using processes = await Processes.start({ electionTimeoutMs: 500, shutdownMs: 0 });
    // Retry if a busy machine causes an election first, because that attempt proves nothing.
    for (let attempt = 1; ; attempt += 1) {
      const { id: leader } = await processes.leading();
      const lost = processes.until((id, [word]) => id === leader && word === 'lost');
      processes.tell(leader, 'fail');
      await eventually(async () => processes.leader !== leader);
      const [, , , reason] = await lost;
      if (reason === 'handedOver') break;
      t.true(attempt < 10, `It never handed over: ${reason}`);
      await processes.end(leader);
      await processes.start(leader);
    }
    t.deepEqual(processes.overlaps, []);
  },
);

// On other platforms a wall clock jump cannot be distinguished from a suspend.
testRequiring('linux').serial(
  'setting the wall clock forward or back does not abort the lead callback',
  async (t) => {
    await using processes = await Processes.start(patient);
    await processes.untilAllWatch('local');
    const atStart = processes.leaderships.length;
    const { leader } = processes;
    for (const aheadMs of [200, 3_600_000, -3_600_000]) {
      processes.tell(leader, `calendar ${aheadMs}`);
      t.true((await processes.status(leader)).isLeading, `${aheadMs} ms`);
    }
    t.is(processes.leaderships.length, atStart);
  },
);
