/** The checker of system call traces finds each vote that was sent before its flush. */
import test from 'ava';
import { findUnflushedVotes, type UnflushedVote } from './system-calls.js';

/** The strace output of a node that writes its vote, flushes it and sends it, with threads interleaved. */
const orderly = [
  '10 pwrite64(31</d/n1/wal/03.wal>, "\\1hardState\\"currentTerm\\":7,\\"votedFor\\":\\"n2\\"", 44, 90) = 44',
  '11 pwrite64(33</d/n2/wal/03.wal>, "\\1hardState\\"currentTerm\\":7,\\"votedFor\\":\\"n2\\"", 44, 90) = 44',
  '10 fdatasync(31</d/n1/wal/03.wal> <unfinished ...>',
  '11 fdatasync(33</d/n2/wal/03.wal>) = 0',
  '10 <... fdatasync resumed>) = 0',
  '12 write(9</d/trace>, "send voteReply n1 n2 7\\n", 23) = 23',
  '13 write(9</d/trace>, "send appendEntries n2 n1 7\\n", 27) = 27',
];

test('a vote sent after its flush passes the check', (t) => {
  const { unflushed, votes } = findUnflushedVotes(orderly);
  t.deepEqual([unflushed, votes], [[], 2]);
});

const disorderly: readonly [title: string, lines: readonly string[]][] = [
  ['before the flush has returned', orderly.toSpliced(4, 1).toSpliced(5, 0, orderly[4] ?? '')],
  ['before the write', [...orderly.slice(5, 6), ...orderly.slice(0, 5)]],
  ['after the flush of another node only', orderly.filter((line) => !line.includes('/n1/'))],
  ['after the flush of an earlier term only', orderly.map((line) => line.replace('n1 n2 7', 'n1 n2 8'))],
  [
    'after the flush of its term without the vote',
    orderly.with(0, orderly[0]?.replace('\\"n2\\"', 'null') ?? ''),
  ],
  [
    'after the flush of a file outside the log',
    orderly.map((line) => line.replace('n1/wal/', 'n1/wal.tmp/')),
  ],
  ['after a flush that failed', orderly.map((line) => line.replace('resumed>) = 0', 'resumed>) = -1 EIO'))],
];

for (const [title, lines] of disorderly) {
  test(`a vote sent ${title} is detected`, (t) => {
    const { unflushed } = findUnflushedVotes(lines);
    t.deepEqual(
      unflushed.map(({ node }: UnflushedVote) => node),
      ['n1'],
    );
  });
}
