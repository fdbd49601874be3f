/** Priorities of threads exist on Linux; elsewhere the option is refused. */
import { getPriority } from 'node:os';
import test from 'ava';
import { Cluster } from '../../src/cluster/cluster.js';
import { priorityRefusal } from '../../src/supervision/priority.js';
import { quick } from './support.js';
import { testRequiring } from '../support/requirements.js';

const isLinux = process.platform === 'linux';

testRequiring({ trait: 'a system other than Linux', isPresent: !isLinux }).serial(
  'niceness is refused',
  async (t) => {
    await t.throwsAsync(Cluster.start({ ...quick, niceness: 3 }), {
      code: 'invalidOption',
      message: /niceness.*Linux/u,
    });
  },
);

testRequiring('/proc').serial(
  'niceness applies to the supervisor and every node, also after a restart, and to no other thread',
  async (t) => {
    await using cluster = await Cluster.start({ ...quick, niceness: 3 });
    const own = getPriority();
    const { id } = await cluster.settle();
    await cluster.crash(id);
    await cluster.restart(id);
    const { nodes, supervisorThreadId } = await cluster.status();
    const threads = [supervisorThreadId, ...nodes.map(({ threadId }) => threadId)];
    t.deepEqual(
      threads.map((thread) => getPriority(thread ?? -1)),
      threads.map(() => 3),
    );
    t.is(getPriority(), own);
  },
);

test.serial('probing a priority restores the original one, whether or not it was permitted', (t) => {
  const own = getPriority();
  for (const nice of [own - 1, own, own + 1]) {
    const refusal = priorityRefusal(nice);
    t.is(getPriority(), own, `${nice}`);
    if (!isLinux) t.regex(refusal ?? '', /only on Linux/u);
    else if (nice >= own) t.is(refusal, null, `${nice}`);
  }
});
