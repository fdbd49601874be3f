/** Checks that a node writes before it sends. */
import { unreachable } from '../../raft/invariant.js';
import { lastIndexOf } from '../../raft/log.js';
import type { Message } from '../../raft/messages.js';
import type { Disk, SimulatedNode } from '../../lab/core-simulator/node.js';
import { fail } from './violation.js';

/**
 * Checks write-before-send: a message reveals no state that is not on the sender's disk. Otherwise a node could
 * forget its vote in a crash and vote twice.
 */
export function checkFlushed({ id, disk }: SimulatedNode, message: Message): void {
  const { currentTerm, votedFor } = disk.hardState;
  switch (message.type) {
    // Vote requests are exempt, because no other node relies on their content.
    case 'preVoteRequest':
    case 'voteRequest':
      return;
    case 'voteReply':
      if (!message.granted) break;
      if (currentTerm === message.term && votedFor === message.to) return;
      return fail(
        'flush before send',
        `${id} votes for ${message.to} in term ${message.term}, ${held(disk)}`,
      );
    case 'appendEntriesReply':
      if ((message.promiseMs ?? 0) > (disk.hardState.promiseMs ?? 0))
        fail(
          'flush before send',
          `${id} grants a lease of ${message.promiseMs} ms without having persisted it`,
        );
      if (!message.success || lastIndexOf(disk) >= message.prevLogIndex + message.entryCount) break;
      return fail(
        'flush before send',
        `${id} acknowledges ${message.prevLogIndex + message.entryCount}, ${held(disk)}`,
      );
    case 'snapshotPartReply':
      if (!message.installed || lastIndexOf(disk) >= message.position.index) break;
      return fail('flush before send', `${id} acknowledges ${message.position.index}, ${held(disk)}`);
    case 'preVoteReply':
    case 'appendEntries':
    case 'snapshotPart':
    case 'timeoutNow':
    case 'probe':
    case 'probeReply':
      break;
    default:
      unreachable(message);
  }
  if (message.term > currentTerm)
    fail('flush before send', `${id} shows term ${message.term}, ${held(disk)}`);
}

function held(disk: Disk): string {
  const { currentTerm, votedFor } = disk.hardState;
  return `its disk holds term ${currentTerm}, vote ${votedFor ?? '-'} and the log up to ${lastIndexOf(disk)}`;
}
