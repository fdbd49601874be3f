/** Mutants of the actor that runs a node. */
import type { MutantsByFile } from './mutant.js';

export const actor: MutantsByFile = {
  'runtime/actor/apply/snapshotter.ts': [
    ['a slow peer takes all memory of its leader', 'logBytes >= maxKeptBytes || ', ''],
    ['a large state is written down again and again', 'Math.max(snapshotBytes, stateBytes)', 'snapshotBytes'],
    ['small writes pay for the whole state', 'Math.min(stateBytes / 2, maxDeferredBytes)', '0'],
    ['a damaged snapshot from the leader is installed', '(snapshot.sum ?? sum) === sum', 'true'],
    ['a damaged snapshot is never replaced', 'this.#needsRepair = true;', ''],
    [
      'a snapshot that was not saved compacts the log',
      'if (await this.#store(snapshot, parts)) saved',
      'await this.#store(snapshot, parts);\n    saved',
    ],
  ],
  'runtime/actor/apply/applier.ts': [
    ['a replay does not count as lag', 'if (toReplay > 0)', 'if (false)'],
    [
      '§6.4: a node serves a read before it has caught up',
      'if (index > this.#submittedIndex) {',
      'if (false) {',
    ],
    ['readers wait for a node that has failed', 'return this.#failPending();', 'return;'],
  ],
  'runtime/actor/mailbox.ts': [
    [
      'a read breaks up a write batch',
      'requests.push(...next.requests);\n      } else passed.push(next);',
      'requests.push(...next.requests);\n      } else break;',
    ],
    ['a read passes a proposal', "if (next.type === 'propose') break;", ''],
    [
      'what a batch has passed is reordered',
      'queue.putBack(passed);\n    return { ...first, requests };',
      'queue.putBack(passed.toReversed());\n    return { ...first, requests };',
    ],
    ['a short way: mail that was alone is lost to the next', 'if (single !== null) this.#enter(single);', ''],
    [
      'pitfall 12: bulk goes before heartbeats',
      'control.queue.shift() ?? data.queue.shift()',
      'data.queue.shift() ?? control.queue.shift()',
    ],
    ['rule controlLane is not read', 'this.#rules.controlLane ? new Queue() : queue', 'new Queue()'],
    [
      'a heartbeat that is due waits its turn',
      'if (!this.#rules.controlLane || !isHeartbeat(mail)) return null;',
      'return null;',
    ],
    ['a heartbeat waits for whom a quorum check hears first', ' || isDeposing(other)', ''],
    ['a node may do something before it begins', "    if (mail.type === 'start') return () => true;\n", ''],
    [
      'without a control lane heartbeats overtake',
      '!this.#rules.controlLane || !isHeartbeat(mail)',
      '!isHeartbeat(mail)',
    ],
    ['there is no control lane', 'this.#rules.controlLane ? new Queue() : queue', 'queue'],
    ['rule drainBeforeSuspect is not read by what deposes', ' || !this.#rules.drainBeforeSuspect', ''],
    [
      'rule drainBeforeSuspect is not read by the contact that waits',
      '!this.#rules.drainBeforeSuspect || leaderId === null',
      'leaderId === null',
    ],
    ['the oldest is looked for in the control lane alone', 'since(data.queue), ', ''],
    ['the most that waited is kept for ever', 'this.#maxWaiting = { control, data };', ''],
    ['a stale flood starves the data lane', 'counter.isStaleFlood(mail)', 'false'],
    [
      'pitfall 1: what deposes goes before contacts that wait',
      'return this.#deferredExpiry.contacts >= 0;',
      'return false;',
    ],
    [
      'pitfall 1: what deposes goes before contacts that came after it',
      'control.queue.remove(isContact) ?? data.queue.remove(isContact)',
      'data.queue.remove(isContact)',
    ],
    ['a flood puts off for ever what deposes', '    this.#deferredExpiry.contacts -= 1;\n', ''],
    ['what a dead life has left stays', "if (mail.type === 'peerExited') this.#dropMessagesOf(mail);", ''],
    ['what the next life says is forgotten too', 'mail.message.incarnation <= incarnation &&', ''],
    ['what others say is forgotten too', 'mail.message.from === node &&', ''],
    [
      'pitfall 1: the oldest contact that waits',
      'mail.arrived.nowMs > newest.nowMs',
      'mail.arrived.nowMs < newest.nowMs',
    ],
    ['a contact of an earlier term wins', ' || mail.message.term !== currentTerm', ''],
    ['a contact of somebody else wins', 'mail.message.from !== leaderId || ', ''],
    [
      'pitfall 1: no expiry hears of the contact that waits',
      "timer === 'election' ? this.#newestContact(followed) : null",
      'null',
    ],
    [
      'identity rule 4: an exit notice drops the messages of another store',
      'isSameStore(mail.message.fromStore, fromStore)',
      'true',
    ],
  ],
  'runtime/actor/lane-counter.ts': [
    [
      'pitfall 29: an own expiry is dropped from a full lane',
      '!isDroppable(mail) || !this.#isFull(mail)',
      '!this.#isFull(mail)',
    ],
    ['a lane has no bound', 'queued >= this.#bound', 'false'],
    ['backpressure: proposals crowd out acknowledgements', '? this.#messages :', '? this.#droppable :'],
    ['a lane has no bound in bytes', 'this.#bytes + bytesIn(mail) > maxLaneBytes', 'false'],
    ['values that have left still take up room', 'by * bytesIn(mail)', 'bytesIn(mail)'],
    ['no sender has a share', '>= shareOfLane(this.#bound, this.#peers.size)', '< 0'],
    ['mail that has left still takes up its share', 'get(type) ?? 0) + by', 'get(type) ?? 0) + 1'],
    ['mail that has left still takes a place', 'this.#droppable += by', 'this.#droppable += 1'],
    [
      'backpressure: stale mail uses the quota of current mail',
      'isStale === true ? this.#stale : this.#current',
      'this.#current',
    ],
    ['backpressure: stale mail fills a whole lane', '<= 2 * this.#droppable', '<= this.#droppable'],
  ],
  'runtime/actor/mail.ts': [
    [
      'every expiry overtakes',
      "mail.type === 'timer' && mail.expiry.timer === 'heartbeat'",
      "mail.type === 'timer'",
    ],
    ['a heartbeat waits for what has arrived', "return timer !== 'heartbeat';", 'return true;'],
    ['no expiry waits for what has arrived', "return timer !== 'heartbeat';", 'return false;'],
    ['a vote expiry waits for no contact', " || mail.expiry.timer === 'vote'", ''],
    ['a quorum check waits for no contact', "mail.expiry.timer === 'quorumCheck' || ", ''],
    ['a reply is no contact', " || mail.message.type === 'appendEntriesReply'", ''],
    ['requests are never dropped', "mail.type === 'message' || isRequest(mail)", "mail.type === 'message'"],
  ],
  'runtime/actor/interpreter.ts': [
    ['a page goes by places, not by indexes', 'Math.max(index, this.#flushed.base.index + 1)', 'index'],
    [
      'a page has no bound in bytes',
      'return firstBatchOf(entriesFrom(this.#flushed, first, limit))',
      'return entriesFrom(this.#flushed, first, limit)',
    ],
    [
      'writes on after a failed write',
      "return failureOf('store', error);",
      "for (const effect of remaining) if (effect.type === 'persist') void store.write(effect);\n return failureOf('store', error);",
    ],
    ['what was truncated stays in the log that is shown', '    applyLogWrite(this.#flushed, write);\n', ''],
    ['pitfall 5: nothing waits for a flush', 'await store.write(write);', 'void store.write(write);'],
    [
      'pitfall 5: sends before the flush',
      'if (messages.length > 0) this.#send(messages);',
      "this.#send(effects.flatMap((each) => (each.type === 'send' ? [each.message] : [])));",
    ],
    [
      'pitfall 5: sends behind a failed write',
      "return failureOf('store', error);",
      "this.#send(remaining);\n return failureOf('store', error);",
    ],
    ['what a failed write was to allow is told', 'if (!failed) reporter', 'reporter'],
    [
      'a proposal behind a failed write is committed',
      "failed ? { type: 'outcomeUnknown' } : effect.outcome",
      'effect.outcome',
    ],
  ],
  'base/time/clock.ts': [
    ['a short way: a clock rests right after a stall', 'nowMs + alertMs', '0'],
    ['a rest uses up the grace', 'longestMs, (electionTimeoutMs - heartbeatMs) / 3', '60'],
    ['an idle replica ticks between heartbeats', '? 1.25 * heartbeatMs', '? 40'],
    ['a rest puts a suspicion off', ', electionTimeoutMs - stallGraceMs', ''],
  ],
  'runtime/actor/timers.ts': [
    [
      'each heartbeat sets a timer anew',
      'this.#dueMs(effect) - spinMs - this.#earlyMs(effect) < this.#wakeMs',
      'true',
    ],
    [
      'a nearer deadline waits for the next tick',
      'this.#dueMs(effect) - spinMs - this.#earlyMs(effect) < this.#wakeMs',
      'false',
    ],
    ['timers of the loop pile up', '    this.#cancel();\n    this.#cancel = ', '    this.#cancel = '],
    ['a node spins for as long as it has stood still', 'this.#clock.sharedMsOf(deadlineMs)', 'deadlineMs'],
  ],
  'runtime/actor/transport/parse-message.ts': [
    ['the envelope is not checked', 'checkEnvelope(message) ?? ', ''],
  ],
  'runtime/actor/transport/packed.ts': [
    ['a short way: optional fields are lost', 'isHalted: list[19]', 'isHalted: undefined'],
  ],
  'runtime/actor/transport/send-window.ts': [
    ['backpressure: a window has no limit', 'quota.used < this.#limits[lane]', 'true'],
    ['backpressure: a data window grows with its lane', 'Math.min(maxUnreadData, ', 'Math.max(0, '],
    ['backpressure: a lone unread message uses no quota', 'this.#single = first;', ''],
    ['backpressure: a window never reopens', 'quota.used -= 1', 'quota.used -= 0'],
    [
      'backpressure: unread messages count as read',
      'this.#inFlight.length - unread',
      'this.#inFlight.length',
    ],
    ['backpressure: all types share a quota', 'typeNumbers.get(message.type) ?? 0', '0'],
    ['backpressure: both lanes share a quota', "(lane === 'control' ? 0 : 2)", '0'],
    ['backpressure: stale messages use the quota of current ones', '(terms.isStale(message) ? 1 : 0)', '0'],
    ["backpressure: a pre-vote request outdates its sender's term", "if (type !== 'preVoteRequest') ", ''],
    ['backpressure: a drop is reported again and again', '    peer.dropped = null;\n', ''],
    ['backpressure: a dropped report is lost', 'addDropsOf(message, peer.dropped);', ''],
    ['backpressure: a report replaces an earlier one', 'addDropsOf(carrier.message, dropped);', ''],
    [
      'backpressure: a pipe is always empty',
      'window.admit(deliveries, unwritten)',
      'window.admit(deliveries, 0)',
    ],
  ],
  'runtime/actor/transport/direct-channel.ts': [
    ['backpressure: a direct channel is always empty', 'messages, this.#outgoing.inFlight', 'messages, 0'],
    ['backpressure: a batch leaves the gate as one message', 'leave(messages.length)', 'leave()'],
  ],
  'runtime/actor/transport/transport.ts': [
    ['backpressure: the port to the supervisor is always empty', 'gate.enter(messages.length);', ''],
    [
      'backpressure: a node never confirms a delivery',
      'toNode.leave(input.messages.length)',
      'toNode.leave(0)',
    ],
  ],
  'runtime/actor/reporter.ts': [
    ['a short way: events are posted though nobody listens', '!this.hasListeners && ', 'false && '],
    [
      'a short way: nobody is told who leads',
      '!this.hasListeners && (!isUrgent || onlyForListeners.has(event.type))',
      '!this.hasListeners',
    ],
  ],
  'runtime/actor/mailbox-loop.ts': [
    ['pitfall 1: what has come since the expiry was offered waits', 'if (mailbox.needsDrain) drain();', ''],
    [
      'pitfall 11: the next input is taken while a write is under way',
      'if (work === null) continue;',
      'if (work === null || this.#turns % turnsPerSlice > 0) continue;',
    ],
    ['pitfall 12: a slice begins anew with each message', 'this.#turns += 1;', 'this.#turns = 1;'],
    [
      'the core is not told of a failed write',
      'if (failure === null) return null;',
      'if (failure !== undefined) return null;',
    ],
  ],
  'runtime/actor/load-injector.ts': [
    [
      'a write does not wait for the code of a stalled disk',
      'this.#loading?.then(({ disk }) => disk.waitUntilWritable(isLight))',
      'this.#burdens?.disk.waitUntilWritable(isLight)',
    ],
  ],
  'runtime/actor/actor.ts': [
    [
      'pitfall 1: an expiry goes before what waits in the port',
      'if (needsDrain(expiry.timer)) this.#drain();',
      '',
    ],
    ['what comes before the beginning is heard', 'if (!this.#mailboxLoop.hasBegun) return;', ''],
    ['the end does not wait for the write under way', 'await lastWrite;', 'void lastWrite;'],
    ['the store is left open', '      await this.#resources.store.close();\n', ''],
    ['status stays as it was in the beginning', 'this.#lastTurn = lastTurnOf(this.#state);\n    if', 'if'],
    ['backpressure: no mail is stale', 'message.term < this.#state.currentTerm', 'false'],
    ["backpressure: a sender's drops are not counted", 'this.#mailbox.countDropped(lane, drops[lane]);', ''],
    ["backpressure: a sender's drops are not reported", 'if (drops[lane] > 0)', 'if (false)'],
    ['drops are not reported', 'if (dropped > 0) this.#report', 'if (false) this.#report'],
    ['a full lane is no drop', 'nowMs);\n    return isQueued;', 'nowMs);\n    return true;'],
    [
      'identity rule 8: a node reports its configuration only when it has begun',
      '      actor.reportStoredMembers();\n',
      '',
    ],
  ],
};
