/** Jobs in three processes write rising offsets through their mandates, while their leaders keep failing. */
import { fileURLToPath } from 'node:url';
import { createRandom, drawUint32 } from '../../src/raft/random.js';
import type { Progress } from '../state-machines/offsets.js';
import { testRequiring } from '../support/requirements.js';
import { Processes } from './processes.js';

const program = fileURLToPath(new URL('../child-programs/offsets-job.js', import.meta.url));

testRequiring('posix')(
  'through 200 random suspensions, kills and transfers, no write of an earlier term follows one of a later term',
  async (t) => {
    const seed = Date.now();
    t.log(`seed ${seed}`);
    const random = createRandom(seed);
    await using processes = await Processes.create({ program, mayFail: true });
    const failures: string[] = [];
    let latest = { id: '', term: 0, offset: 0 };
    processes.listen((id, [word, ...rest]) => {
      if (word === 'stderr' && rest.join(' ').includes('Error')) failures.push(rest.join(' '));
      const [term = 0, offset = 0] = rest.map(Number);
      if (word === 'saved' && offset > latest.offset) latest = { id, term, offset };
    });
    const writesAfter = (term: number): Promise<unknown> =>
      processes.until((_, [word, each]) => word === 'saved' && Number(each) > term);
    const faults: ((id: string, term: number) => Promise<unknown>)[] = [
      async function suspend(id, term) {
        processes.signal(id, 'SIGSTOP');
        await writesAfter(term);
        processes.signal(id, 'SIGCONT');
      },
      async function kill(id) {
        await processes.kill(id);
        await processes.start(id);
      },
      async function transfer(id, term) {
        // A transfer is refused until a successor is connected.
        using _ = setInterval(() => processes.tell(id, 'transfer'), 200);
        await writesAfter(term);
      },
    ];

    await Promise.all([writesAfter(0), ...processes.ids.map((id) => processes.start(id))]);
    for (let count = 0; count < 200 && failures.length === 0; count += 1) {
      await faults[drawUint32(random) % faults.length]?.(latest.id, latest.term);
      await writesAfter(0);
    }

    t.deepEqual(failures, []);
    const saved = latest.offset;
    const { wrong, offset } = (await processes.ask(latest.id, 'count', 'counted')) as Progress;
    t.deepEqual(wrong, []);
    t.true(offset >= saved);
  },
);
