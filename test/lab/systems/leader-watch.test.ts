import test from 'ava';
import { asNodeId, type NodeId } from '../../../src/raft/brands.js';
import { LeaderWatch, pollMs } from '../../../src/lab/systems/stress/leader-watch.js';
import { FakeLoop } from '../../runtime/actor/fake-loop.js';

const ids = ['n1', 'n2', 'n3'].map(asNodeId) as [NodeId, NodeId, NodeId];

/** Each step lasts eight polls, and has each member's reply: yes, no or none. `fault` and `undo` concern n1. */
async function watched(steps: string): Promise<{ interruptions: number; leaders: string; polls: number }> {
  const loop = new FakeLoop();
  const leaders: string[] = [];
  let replies = '';
  let polls = 0;
  const leads = async (id: NodeId): Promise<boolean | null> => {
    polls += 1;
    const reply = replies[ids.indexOf(id)];
    return reply === '-' ? null : reply === 'y';
  };
  using watch = new LeaderWatch(
    { ids, leads, onLeader: (id) => void (id === null || leaders.push(id)) },
    ids[0],
    loop,
  );
  for (replies of steps.split(' ')) {
    if (replies === 'fault') watch.beginFault(ids[0]);
    else if (replies.startsWith('exit-')) watch.exited(asNodeId(replies.slice(5)));
    else if (replies === 'undo') watch.endFault(ids[1]);
    else
      for (let tick = 0; tick < 8; tick += 1) {
        loop.advance(pollMs);
        await Promise.resolve();
      }
  }
  return { interruptions: watch.interruptions.length, leaders: leaders.join(' '), polls };
}

for (const [title, steps, expected] of [
  ['followers of a stable leader are rarely polled', 'ynn', { interruptions: 0, polls: 10 }],
  ['a missing reply is no interruption', '-nn --- ynn', { interruptions: 0, leaders: '' }],
  ['a leader that steps down and returns counts once', 'nnn ynn', { interruptions: 1, leaders: 'n1' }],
  ['a leader without a successor counts', 'nnn', { interruptions: 1, leaders: '' }],
  ["a former leader's stale claim does not count", '-yn yyn nyn', { interruptions: 1, leaders: 'n2' }],
  ['a successor is found although the leader still claims', 'yny yny', { interruptions: 1, leaders: 'n3' }],
  ['an injected fault does not count', 'fault ynn -nn undo yyn nyn', { interruptions: 0, leaders: 'n2' }],
  ['a loss after an injected fault counts', 'fault -yn undo nny', { interruptions: 1, leaders: 'n2 n3' }],
  ['a leader that exits counts once', 'exit-n1 -yn nyn', { interruptions: 1, leaders: 'n2' }],
  ['the exit of a deposed leader adds nothing', '-yn exit-n1 nyn', { interruptions: 1 }],
  ['an exit after an injected fault does not count', 'fault -yn undo exit-n1 nyn', { interruptions: 0 }],
  ['an exit during an injected fault does not count', 'fault exit-n1 -yn undo nyn', { interruptions: 0 }],
  ['each further exit counts', 'fault -yn undo exit-n1 nyn exit-n1 exit-n3', { interruptions: 2 }],
] as const)
  test(title, async (t) => void t.like(await watched(steps), expected));
