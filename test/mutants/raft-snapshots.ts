/** Mutants of snapshots and their transfer. */
import type { MutantsByFile } from './mutant.js';

export const raftSnapshots: MutantsByFile = {
  'raft/replication/snapshots.ts': [
    ['an older snapshot replaces a newer one', '  if (index < earlierIndex) return;\n', ''],
    ['a snapshot moves the log base back', '  if (keptIndex <= log.base.index) return;\n', ''],
    [
      '§5.1 a higher term in the reply to a chunk is ignored',
      'if (reply.term > state.currentTerm) {',
      'if (false) {',
    ],
    [
      'everything that a snapshot stands for is forgotten',
      'keptShare: number = 1 / 10',
      'keptShare: number = 0',
    ],
    ['a snapshot is replaced under its receiver', 'receipt !== null && contact !== null', 'false'],
    [
      'a peer loses its snapshot, and nobody is told',
      "type: 'snapshotReplaced', peer",
      "type: 'snapshotTaken', bytes: 0, peer",
    ],
    ['a peer that is gone holds up all snapshots', ' && nowMs - contact.nowMs < timeoutMs', ''],
    ['parts are kept in any order', 'offset === state.receipt.bytes', 'true'],
    ['the parts of two leaders are mixed', ' || state.receipt.term !== part.term', ''],
    ['anybody may send a snapshot', ' || part.from !== state.leaderId', ''],
    [
      'a snapshot takes back what is committed',
      'if (position.index <= state.commitIndex) return handleSnapshotTaken(turn, snapshot);',
      '',
    ],
    [
      'a leader offers a snapshot that its store has replaced',
      'return handleSnapshotTaken(turn, snapshot);',
      'return;',
    ],
    [
      'entries behind a snapshot stay, whatever they follow',
      'holds(log, snapshot.position) || lastIndexOf',
      'true || lastIndexOf',
    ],
    [
      'a life begins with the log of another snapshot',
      'if (!holds(log, snapshot.position)) begin',
      'if (false) begin',
    ],
    ['a reply that says nothing new gets a reply', ' && peer.receipt.bytes !== reply.receivedBytes', ''],
    [
      'entries behind a snapshot go, though they follow it',
      'holds(log, snapshot.position) || lastIndexOf',
      'lastIndexOf',
    ],
    ['a snapshot below the commit is kept', 'if (index > state.commitIndex) {', 'if (true) {'],
    [
      'a snapshot is never begun again',
      'peer.receipt.bytes !== reply.receivedBytes',
      'peer.receipt.bytes < reply.receivedBytes',
    ],
    [
      'a life begins with a commit below its snapshot',
      'Math.max(state.commitIndex, snapshot.position.index)',
      'state.commitIndex',
    ],
    [
      'a snapshot makes a learner campaign',
      '  applyConfiguration(turn, configuration);\n  sendSnapshotPartReply(turn, position);\n}',
      "  armTimer(turn, 'election', state.timeoutMs);\n  sendSnapshotPartReply(turn, position);\n}\nimport { armTimer } from '../turn.js';",
    ],
    [
      'the configuration with the higher index outlives a snapshot',
      '  beginLogAt(turn, snapshot);\n  state.commitIndex = position.index;',
      '  const own = configurationInForce(state.log);\n  beginLogAt(turn, own.position.index > snapshot.inForce.position.index ? { ...snapshot, inForce: own } : snapshot);\n  state.commitIndex = position.index;',
    ],
    [
      'a snapshot from before a node was added counts',
      'reply.position.index < (peer.added?.index ?? 0)',
      'false',
    ],
    ['identity rule 2: an installed snapshot counts by name', 'reply.from, reply.fromStore', 'reply.from'],
    [
      'identity rule 8: the configuration of an installed snapshot is missed',
      'snapshot === null || holds(log, snapshot.position) ?',
      'true ?',
    ],
  ],
};
