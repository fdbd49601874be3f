// Two vote requests and a timer reach one hung voter together. Its mailbox hands them to it one at a time.
import { Cluster } from 'electorate';

// Plain Raft has no pre-vote. With this rule, a node reads the messages that wait before it handles a timeout.
const protocol = { design: /** @type {const} */ ('vanilla'), rules: { drainBeforeSuspect: true } };
const cluster = await Cluster.start({ ...protocol, nodes: 3, engine: 'simulation', seed: 1, trace: true });
await cluster.cut('n1', 'n2'); // Each candidate needs the vote of n3.
await cluster.slowDisk('n3', 2);
await cluster.sleep(140); // No election timer expires before 150 ms.
await cluster.hang('n3');
const campaigns = Promise.all([cluster.campaign('n1'), cluster.campaign('n2')]);
await cluster.sleep(140); // The election timer of n3 expires meanwhile.

const turns = [];
cluster.subscribe((event) => event.type === 'turn' && event.node === 'n3' && turns.push(event));
const resumedMs = cluster.now();
await cluster.resume('n3');
await campaigns;
await cluster.stop();

const widths = [5, 20, 8, 6, 6, 9, 0];
const print = (...cells) => console.log(cells.map((cell, at) => `${cell}`.padEnd(widths[at])).join(''));
print('turn', 'input', 'arrived', 'began', 'ended', 'stores', 'replies');
for (const { number, input, arrivedMs, beganMs, endedMs, stored, sent } of turns.slice(0, 3)) {
  const what = input.kind === 'message' ? `${input.type} from ${input.from}` : `${input.type} ${input.kind}`;
  const times = [arrivedMs, beganMs, endedMs].map((ms) => (ms - resumedMs).toFixed(2));
  const stores = stored.map(({ votedFor }) => `vote ${votedFor}`);
  const replies = sent.map(({ granted, reason }) => (granted ? 'granted' : `refused: ${reason}`));
  print(number, what, ...times, stores.join() || '-', replies.join() || '-');
}
