----------------------------- MODULE Electorate -----------------------------
(* The protocol of src/raft. Models.tla explores these actions for small     *)
(* groups, and Trace.tla checks simulated histories against them. There are  *)
(* no timers: an action that a timer causes may happen at any moment.        *)
(* A server is a pair <<name, store>>, and several servers may share a name. *)
(* Throughout, p is a name, q is a server, s is a server's state, m is a     *)
(* message and c is a configuration: [voters, old, learners, stores,         *)
(* firstTerm]. It is joint unless old = {}; `stores` maps names to stores.   *)
EXTENDS Naturals, Sequences, FiniteSets, TLC

VARIABLES
  node,    \* by server: its state, with its disk
  net,     \* messages that may reach any server of their name, in any order and any number of times
  chosen,  \* for the properties: the longest log prefix that was ever committed
  known,   \* for the properties: by term, the highest commit index known in that term
  elected  \* for the properties: by term, its first leader

None == ""
Max(a, b) == IF a > b THEN a ELSE b
Min(a, b) == IF a < b THEN a ELSE b

-----------------------------------------------------------------------------
(* Logs and configurations. An entry is [term, command] or [term, config].   *)

Prefix(log, i) == SubSeq(log, 1, i)
Position(log, i) == [index |-> i, term |-> IF i = 0 THEN 0 ELSE log[i].term]
Last(log) == Position(log, Len(log))
Holds(log, at) == at.index <= Len(log) /\ Position(log, at.index) = at
IsOlder(a, b) == a.term < b.term \/ (a.term = b.term /\ a.index < b.index)

RECURSIVE ConfigIndex(_, _)
ConfigIndex(log, i) ==
  IF i = 0 \/ "config" \in DOMAIN log[i] THEN i ELSE ConfigIndex(log, i - 1)
ConfigAt(s, i) ==
  LET at == ConfigIndex(s.log, i) IN IF at = 0 THEN s.boot ELSE s.log[at].config
\* A configuration takes effect as soon as it is appended.
Config(s) == ConfigAt(s, Len(s.log))

Voters(c) == c.voters \cup c.old
Members(c) == Voters(c) \cup c.learners
IsMajority(set, of) == 2 * Cardinality(set \cap of) > Cardinality(of)
IsQuorum(set, c) == IsMajority(set, c.voters) /\ (c.old # {} => IsMajority(set, c.old))

-----------------------------------------------------------------------------
(* Names and stores. Each rule has guards of its own, so that a model can    *)
(* switch it off. The servers of a Cluster have the store None.              *)

Server(s) == <<s.id, s.store>>
StoreOf(c, p) == IF p \in DOMAIN c.stores THEN c.stores[p] ELSE None
IsSameStore(a, b) == a = b \/ a = None \/ b = None

\* Rule 1, campaigning: the configuration does not give this server's name to another store.
OwnsName(s, c) == IsSameStore(StoreOf(c, s.id), s.store)
\* Rule 2, counting: a response counts only from the expected store, and progress belongs to one store.
IsFrom(m, store) == IsSameStore(m.fromStore, store)
KeepsProgress(peer, store) == IsSameStore(peer.store, store)
\* Rule 3, addressing: a server drops messages meant for another store.
IsFor(s, m) == IsSameStore(m.toStore, s.store)
\* Rule 4, remembering: "the same candidate" and "the same leader" include the store.
IsRemembered(remembered, store) == remembered = store
\* Rule 5, changing: a voter's store never changes, and a leader that is not a voter accepts no change.
KeepsStores(now, c) == \A p \in Voters(now) : IsSameStore(StoreOf(now, p), StoreOf(c, p))
TakesChanges(s, now) == s.id \in Voters(now)

IsAlone(s) == Voters(Config(s)) = {s.id} /\ OwnsName(s, Config(s))
\* A removed voter campaigns until it knows that its removal is committed.
Campaigns(s) ==
  /\ OwnsName(s, Config(s))
  /\ {i \in s.commit..Len(s.log) : s.id \in Voters(ConfigAt(s, i)) /\ OwnsName(s, ConfigAt(s, i))} # {}

-----------------------------------------------------------------------------
(* A node, its disk, and the order of writing and sending.                   *)

NoRound == [phase |-> None]
NoLeader == [id |-> None, store |-> None, life |-> 0]

Down(q, rules, boot, life, disk, promised) ==
  [id |-> q[1], store |-> q[2], rules |-> rules, boot |-> boot, life |-> life, role |-> "down",
   term |-> disk.term, vote |-> disk.vote, log |-> disk.log, commit |-> 0,
   disk |-> disk,
   voteStore |-> None,     \* the store that was voted for; the disk holds only the member's name
   writes |-> <<>>,        \* the states that are still to be written to disk
   held |-> {},            \* messages held until the pending writes complete
   leader |-> NoLeader,    \* the leader of this term
   follows |-> FALSE,      \* this node has not timed out on that leader
   noticed |-> FALSE,      \* this node has received that leader's exit notice
   lease |-> FALSE,
   promised |-> promised,  \* for the properties: the term of the last lease granted, until it expires
   round |-> NoRound, rounds |-> 0,
   \* A leader's first index, its progress for each other member, and its pending reads.
   first |-> 0, peers |-> <<>>, reads |-> {}]

New(q, rules, boot) ==
  Down(q, rules, boot, 0, [term |-> 0, vote |-> None, log |-> <<>>], 0)

Durable(s) == [term |-> s.term, vote |-> s.vote, log |-> s.log]
IsIdle(s) == s.role # "down" /\ s.writes = <<>>
IsWritten(s, i) == Holds(s.disk.log, Position(s.log, i))
\* A sole voter becomes leader and commits before its write completes. Neither counts until it is durable.
Leads(s) == s.role = "leader" /\ s.disk.term = s.term
Committed(s) == LET i == Min(s.commit, Len(s.disk.log)) IN IF IsWritten(s, i) THEN i ELSE 0

MayLeave(s, m) ==
  CASE m.type = "preVote"     -> TRUE
    [] m.type = "vote"        -> s.disk.term = m.term \/ s.rules.askWhileWriting
    [] m.type = "voteReply"   -> s.disk.term = m.term /\ (m.ok => s.disk.vote = m.to)
    [] m.type = "append"      -> s.disk.term = m.term /\ IsWritten(s, m.commit)
    [] m.type = "appendReply" -> s.disk.term = m.term /\ IsWritten(s, m.match)
    [] OTHER                  -> s.disk.term = m.term

\* In the code the receiver takes `fromStore` from the connection, so the sender cannot choose it.
Message(s, type, q, fields) ==
  fields @@ [type |-> type, from |-> s.id, fromStore |-> s.store, life |-> s.life,
             to |-> q[1], toStore |-> q[2], term |-> s.term]
Send(s, type, servers, fields) ==
  [s EXCEPT !.held = @ \cup {Message(s, type, q, fields) : q \in servers}]
Sender(m) == <<m.from, m.fromStore>>
IsFromLeader(s, m) == s.leader.id = m.from /\ s.leader.life = m.life /\ IsRemembered(s.leader.store, m.fromStore)

\* Every action of a node ends here. (With `\E x \in {e}` TLC computes e once.)
Become(next) ==
  \E s \in {next} : \E free \in {{m \in s.held : MayLeave(s, m)}}, i \in {Committed(s)} :
    LET isChanged == s.role # "down" /\ Durable(s) # Durable(node[Server(s)]) IN
    /\ node' = [node EXCEPT ![Server(s)] =
                 [s EXCEPT !.held = @ \ free,
                           !.writes = IF isChanged THEN Append(@, Durable(s)) ELSE @]]
    /\ net' = net \cup free
    /\ chosen' = IF i > Len(chosen) THEN chosen \o SubSeq(s.log, Len(chosen) + 1, i) ELSE chosen
    /\ known' = IF i <= Committed(node[Server(s)]) \/ \E t \in DOMAIN known : t <= s.term /\ known[t] >= i
                THEN known ELSE (s.term :> i) @@ known
    /\ elected' = IF Leads(s) /\ s.term \notin DOMAIN elected
                  THEN (s.term :> Server(s)) @@ elected ELSE elected

\* One atomic write may carry several changes.
Write(s, count) ==
  /\ count \in DOMAIN s.writes
  /\ Become([s EXCEPT !.disk = s.writes[count], !.writes = SubSeq(@, count + 1, Len(@))])

Crash(s) == s.role # "down" /\ Become(Down(Server(s), s.rules, s.boot, s.life, s.disk, s.promised))

Lose(messages) == net' = net \ messages /\ UNCHANGED <<node, chosen, known, elected>>

\* A snapshot is a prefix of the log that was committed in the node's term or before.
IsSnapshot(s, i) == i > 0 => \E t \in DOMAIN known : t <= s.term /\ i <= known[t]
WithSnapshot(s, i) ==
  [s EXCEPT !.commit = i, !.log = IF Holds(@, Position(chosen, i)) THEN @ ELSE Prefix(chosen, i)]

\* The previous incarnation may have granted a lease just before it ended.
OwesLease(s) == s.rules.lease /\ s.rules.restartWait /\ s.term > 0 /\ ~IsAlone(s)
Start(s, snapshot, lease) ==
  /\ s.role = "down" /\ IsSnapshot(s, snapshot)
  /\ OwesLease(WithSnapshot(s, snapshot)) => lease
  /\ Become([WithSnapshot(s, snapshot) EXCEPT !.role = "follower", !.life = @ + 1, !.lease = lease])

-----------------------------------------------------------------------------
(* Leases: after leader contact, a node rejects other candidates for a time. *)

Leased(s) == IF s.rules.lease THEN [s EXCEPT !.lease = TRUE, !.promised = s.term] ELSE s
IsBound(s, m) == s.lease /\ ~IsFromLeader(s, m)

EndLease(s) == Become([s EXCEPT !.lease = FALSE, !.promised = 0])

\* A message from the leader counts as contact while it is still queued in the mailbox.
RenewLease(s) == s.follows /\ Become(Leased(s))

\* An exit notice is never wrong. Each server gets it at any later time, or never.
HasExited(q, life) == node[q].life = life => node[q].role = "down"
NoticeExit(s) ==
  /\ IsIdle(s) /\ s.rules.exitNotice /\ s.follows
  /\ \E q \in DOMAIN node : q[1] = s.leader.id /\ IsRemembered(s.leader.store, q[2]) /\ HasExited(q, s.leader.life)
  /\ Become([s EXCEPT !.lease = FALSE, !.follows = FALSE, !.noticed = TRUE])

-----------------------------------------------------------------------------
(* Elections.                                                                *)

Follower(s) ==
  [s EXCEPT !.role = "follower", !.round = NoRound, !.first = 0, !.peers = <<>>, !.reads = {}]
InTerm(s, term) ==
  IF term <= s.term THEN s
  ELSE [Follower(s) EXCEPT !.term = term, !.vote = None, !.voteStore = None,
                           !.leader = NoLeader, !.follows = FALSE, !.noticed = FALSE]

\* `token` is the term of the leader that transferred leadership or exited, or 0.
Asking(s, phase, term, token) ==
  LET id == <<s.life, s.rounds + 1>> IN
  Send([s EXCEPT !.rounds = @ + 1, !.follows = FALSE,
                 !.round = [phase |-> phase, id |-> id, config |-> Config(s), yes |-> {s.id}, no |-> {}]],
       phase, {<<p, StoreOf(Config(s), p)>> : p \in Voters(Config(s)) \ {s.id}},
       [term |-> term, round |-> id, last |-> Last(s.log), token |-> token])
NextTerm(s) == Max(s.term, Config(s).firstTerm) + 1
Candidate(s, token) ==
  Asking([InTerm(s, NextTerm(s)) EXCEPT !.role = "candidate", !.vote = s.id], "vote", NextTerm(s), token)
HasWon(s, phase) == s.round.phase = phase /\ IsQuorum(s.round.yes, s.round.config)

\* An unfit follower gives up its leader some time before it opens a round. This enables no other action.
Suspect(s) == IsIdle(s) /\ s.follows /\ ~s.lease /\ Become([s EXCEPT !.follows = FALSE])

AskPreVote(s) ==
  /\ IsIdle(s) /\ s.rules.preVote /\ s.role = "follower" /\ ~s.lease
  /\ Become(Asking(s, "preVote", NextTerm(s), 0))

\* A server with an exit notice may release the other voters from their leases, as a transfer does.
MayRelease(s, token) == s.noticed
Stand(s, token) ==
  /\ s.role \in {"follower", "candidate"} /\ ~s.lease /\ Campaigns(s)
  /\ token > 0 => token = s.term /\ MayRelease(s, token)
  /\ s.rules.preVote => \/ HasWon(s, "preVote") \/ s.noticed \/ IsAlone(s)
                        \/ s.role = "candidate" /\ ~s.rules.stepDownOnVoteTimeout
  /\ Become(Candidate(s, token))

CloseRound(s) == Become([s EXCEPT !.round = NoRound])
StepDown(s) == s.role \in {"candidate", "leader"} /\ Become(Follower(s))

\* The candidate is not a voter in this node's configuration, and its log cannot hold a later one.
IsStranger(s, m) ==
  /\ Config(s).voters # {}
  /\ m.from \notin Voters(Config(s)) \/ ~IsFrom(m, StoreOf(Config(s), m.from))
  /\ ~IsOlder(Position(s.log, ConfigIndex(s.log, Len(s.log))), m.last)
IsUpToDate(s, m) == ~IsOlder(m.last, Last(s.log))

\* `active`: this node is leader and relies on the leases of a quorum. For a pre-vote, it may also be a
\* follower within its grace period after a stall.
OnPreVote(s, m, active) ==
  Send(s, "preVoteReply", {Sender(m)},
       [round |-> m.round,
        ok |-> ~IsStranger(s, m) /\ m.term > s.term /\ ~active /\ ~IsBound(s, m) /\ IsUpToDate(s, m)])

OnVote(s, m, active) ==
  LET Reply(t, ok) == Send(t, "voteReply", {Sender(m)}, [round |-> m.round, ok |-> ok])
      isReleased == m.token > 0 /\ s.term <= m.token
      t == InTerm([s EXCEPT !.lease = @ /\ ~isReleased], m.term)
  IN IF IsStranger(s, m) \/ m.term < s.term THEN Reply(s, FALSE)
     \* A node bound by a lease does not even adopt the term.
     ELSE IF ~isReleased /\ (active \/ IsBound(s, m)) THEN Reply(s, FALSE)
     ELSE IF t.vote \notin {None, m.from} \/ ~IsUpToDate(t, m) THEN Reply(t, FALSE)
     ELSE IF t.vote = m.from THEN Reply(t, IsRemembered(t.voteStore, m.fromStore))
     ELSE Reply([t EXCEPT !.vote = m.from, !.voteStore = m.fromStore, !.round = NoRound], TRUE)

\* Only each peer's first response counts, and only in the round and incarnation that sent the request.
OnAnswer(s, m) ==
  IF m.term > s.term THEN InTerm(s, m.term)
  ELSE IF s.round = NoRound \/ s.round.id # m.round \/ m.from \in s.round.yes \cup s.round.no THEN s
  ELSE IF ~IsFrom(m, StoreOf(s.round.config, m.from)) THEN s
  ELSE IF m.ok THEN [s EXCEPT !.round.yes = @ \cup {m.from}]
  ELSE [s EXCEPT !.round.no = @ \cup {m.from}]

\* A leader's progress for a member: its store, the highest index and timestamp that it has acknowledged, and
\* the index and timestamp at which it was added.
Peer(store, index, stamp) == [store |-> store, match |-> 0, stamp |-> 0, addedIndex |-> index, addedStamp |-> stamp]
WithConfig(s, c, index, stamp) ==
  [s EXCEPT !.log = Append(@, [term |-> s.term, config |-> c]),
            !.peers = [p \in Members(c) \ {s.id} |->
                         IF p \in DOMAIN s.peers /\ KeepsProgress(s.peers[p], StoreOf(c, p)) THEN s.peers[p]
                         ELSE Peer(StoreOf(c, p), index, stamp)]]
PeerOf(s, p) == <<p, s.peers[p].store>>

\* A leader's first entry repeats the configuration.
Lead(s) ==
  /\ HasWon(s, "vote")
  /\ Become([WithConfig(s, Config(s), 0, 0) EXCEPT
               !.role = "leader", !.round = NoRound, !.first = Len(s.log) + 1,
               !.leader = [id |-> s.id, store |-> s.store, life |-> s.life]])

-----------------------------------------------------------------------------
(* Replication.                                                              *)

Propose(s, command) ==
  s.role = "leader" /\ Become([s EXCEPT !.log = Append(@, [term |-> s.term, command |-> command])])

\* Sends any range of the log, durable or not; an empty range is a heartbeat. `stamp` is the leader's clock.
\* A leader keeps sending to a removed member for a while, and counts none of its responses.
Replicate(s, q, prev, count, commit, stamp) ==
  /\ q[1] \in DOMAIN s.peers => q = PeerOf(s, q[1])
  /\ s.role = "leader" /\ prev + count <= Len(s.log) /\ commit <= s.commit
  /\ Become(Send(s, "append", {q},
                 [prev |-> Position(s.log, prev), commit |-> commit, stamp |-> stamp,
                  entries |-> SubSeq(s.log, prev + 1, prev + count)]))

OnAppend(s, m) ==
  LET Reply(t, ok, match) ==
        Send(t, "appendReply", {Sender(m)}, [asked |-> m.term, ok |-> ok, match |-> match, stamp |-> m.stamp])
      current == InTerm(s, m.term)
      \* A dead leader's last messages do not postpone an election.
      t == IF current.noticed THEN current
           ELSE Leased([Follower(current) EXCEPT !.follows = TRUE,
                          !.leader = [id |-> m.from, store |-> m.fromStore, life |-> m.life]])
      end == m.prev.index + Len(m.entries)
      \* A reordered older message must not remove later entries.
      isKnown == end <= Len(s.log) /\ SubSeq(s.log, m.prev.index + 1, end) = m.entries
  IN IF m.term < s.term THEN Reply(s, FALSE, 0)
     ELSE IF ~Holds(s.log, m.prev) THEN Reply(t, FALSE, 0)
     ELSE Reply([t EXCEPT !.log = IF isKnown THEN @ ELSE Prefix(@, m.prev.index) \o m.entries,
                          !.commit = Max(@, Min(m.commit, end))],
                TRUE, IF m.entries = <<>> THEN 0 ELSE end)

\* The rule voterSendsEntries. Safety does not depend on when a voter sends, or on which range of its log.
SendEntries(s, q, prev, count) ==
  /\ IsIdle(s) /\ count > 0 /\ prev + count <= Len(s.log)
  /\ Become(Send(s, "entries", {q},
                 [prev |-> Position(s.log, prev), entries |-> SubSeq(s.log, prev + 1, prev + count)]))

\* Nothing is truncated or acknowledged. A follower may decline, as the code does while it has a leader.
InSendersTerm(s, m) == InTerm(s, m.term)
Continues(s, m) == m.prev = Last(s.log)
OnEntries(s, m, declines) ==
  LET t == InSendersTerm(s, m) IN
  IF ~declines /\ t.role = "follower" /\ IsFrom(m, StoreOf(Config(t), m.from)) /\ Continues(t, m)
  THEN [t EXCEPT !.log = @ \o m.entries, !.round = NoRound] ELSE t

\* The response may predate its sender's removal and re-addition. A snapshot response has no timestamp.
IsOutdated(peer, m) == IF m.stamp = 0 THEN m.match < peer.addedIndex ELSE m.stamp < peer.addedStamp
OnAppendReply(s, m) ==
  IF m.term > s.term THEN InTerm(s, m.term)
  ELSE IF m.asked # s.term \/ m.from \notin DOMAIN s.peers THEN s
  ELSE IF ~IsFrom(m, s.peers[m.from].store) \/ IsOutdated(s.peers[m.from], m) THEN s
  ELSE [s EXCEPT !.peers[m.from].match = Max(@, m.match), !.peers[m.from].stamp = Max(@, m.stamp)]

\* An entry of an earlier term is never committed by counting replicas.
IsOfOwnTerm(s, i) == s.log[i].term = s.term
MayCommit(s, i) ==
  /\ s.role = "leader" /\ i \in (s.commit + 1)..Len(s.log) /\ IsOfOwnTerm(s, i)
  /\ IsQuorum({s.id} \cup {p \in DOMAIN s.peers : s.peers[p].match >= i}, Config(s))
Commit(s, i) == MayCommit(s, i) /\ Become([s EXCEPT !.commit = i])
IsReady(s) == s.role = "leader" /\ s.commit >= s.first

InstallSnapshot(s, i) == IsIdle(s) /\ i > s.commit /\ IsSnapshot(s, i) /\ Become(WithSnapshot(s, i))

\* With i = 0 the snapshot is not complete yet.
ConfirmSnapshot(s, i) ==
  /\ s.follows /\ i <= s.commit
  /\ Become(Send(s, "appendReply", {<<s.leader.id, s.leader.store>>},
                 [asked |-> s.term, ok |-> TRUE, match |-> i, stamp |-> 0]))

-----------------------------------------------------------------------------
(* Membership changes and leadership transfer.                               *)

MayFollow(s, c) ==
  LET now == Config(s)
      sure == ConfigAt(s, s.commit)
  IN \* The last change of the voters is committed. A change of the learners need not be.
     /\ IsReady(s) /\ sure.voters = now.voters /\ sure.old = now.old
     /\ KeepsStores(now, c) /\ TakesChanges(s, now)
     /\ IF now.old # {} THEN c = [now EXCEPT !.old = {}]
        ELSE IF c.voters = now.voters THEN c.old = {}
        ELSE c.old = now.voters /\ c.voters \subseteq Members(now)
Reconfigure(s, c, stamp) == MayFollow(s, c) /\ Become(WithConfig(s, c, Len(s.log) + 1, stamp))

\* The leader steps down as it sends the transfer request, because the request overrides the leases.
HandOver(s, p) ==
  /\ s.role = "leader" /\ p \in Config(s).voters \ {s.id}
  /\ s.commit = Len(s.log) /\ s.peers[p].match = Len(s.log)
  /\ Become(Send([Follower(s) EXCEPT !.rounds = @ + 1], "timeoutNow", {PeerOf(s, p)}, [term |-> s.term]))

OnTimeoutNow(s, m) ==
  IF s.follows /\ IsFromLeader(s, m) /\ m.term = s.term /\ Campaigns(s)
  THEN Candidate([s EXCEPT !.lease = FALSE], m.term) ELSE s

-----------------------------------------------------------------------------
(* Messages. Heartbeats and their responses are handled during a log write,  *)
(* but then do not move the commit index. All others wait for the disk.      *)

Receive(s, m, active) ==
  /\ m \in net /\ m.to = s.id /\ IsIdle(s)
  /\ (active /\ m.type # "entries") => s.rules.lease /\ (s.role = "leader" \/ (s.follows /\ m.type = "preVote"))
  /\ Become(IF ~IsFor(s, m) THEN s
            ELSE CASE m.type = "preVote"     -> OnPreVote(s, m, active)
                   [] m.type = "vote"        -> OnVote(s, m, active)
                   [] m.type = "append"      -> OnAppend(s, m)
                   [] m.type = "appendReply" -> OnAppendReply(s, m)
                   [] m.type = "entries"     -> OnEntries(s, m, active)
                   [] m.type = "timeoutNow"  -> OnTimeoutNow(s, m)
                   [] OTHER                  -> OnAnswer(s, m))

ReceiveWhileWriting(s, m) ==
  /\ m \in net /\ m.to = s.id /\ IsFor(s, m)
  /\ m.term = s.term /\ s.disk.term = s.term /\ s.disk.vote = s.vote
  /\ \/ m.type = "append" /\ m.entries = <<>> /\ s.follows /\ Become(OnAppend(s, [m EXCEPT !.commit = 0]))
     \/ m.type = "appendReply" /\ m.match = 0 /\ Become(OnAppendReply(s, m))

-----------------------------------------------------------------------------
(* Clients.                                                                  *)

\* `due` is for the properties: the log index that the read must reflect.
Read(s, id, stamp) ==
  /\ s.role = "leader"
  /\ Become([s EXCEPT !.reads = @ \cup
              {[id |-> id, stamp |-> stamp, index |-> Max(s.commit, s.first), due |-> Len(chosen)]}])

\* A quorum has acknowledged a message sent no earlier than the read. Leases play no part.
IsProven(s, read) ==
  IsReady(s) /\ IsQuorum({s.id} \cup {p \in DOMAIN s.peers : s.peers[p].stamp >= read.stamp}, Config(s))
AnswerRead(s, id, index) ==
  \E read \in s.reads :
    read.id = id /\ read.index = index /\ IsProven(s, read) /\ Become([s EXCEPT !.reads = @ \ {read}])

\* A command takes effect at its first occurrence in the log, however often it was proposed.
\* `appliedAt` is 0 for a command without a session, or whose session has expired.
AnswerCommand(s, command, index, appliedAt) ==
  LET IsAt(i) == "command" \in DOMAIN s.log[i] /\ s.log[i].command = command IN
  /\ index <= Committed(s) /\ IsAt(index)
  /\ appliedAt > 0 => appliedAt <= index /\ {i \in 1..appliedAt : IsAt(i)} = {appliedAt}
  /\ Become(s)

-----------------------------------------------------------------------------
(* Properties of every node, in every state.                                 *)

IsOnlyLeader(s) == Leads(s) => elected[s.term] = Server(s)
Agrees(s) == Prefix(s.log, Committed(s)) = Prefix(chosen, Committed(s))
IsComplete(s) ==
  Leads(s) => \A t \in DOMAIN known : t <= s.term => Holds(s.log, Position(chosen, known[t]))
ReadsFreshly(s) == \A read \in s.reads : IsProven(s, read) => read.index >= read.due

\* No later leader is elected while a quorum's leases are in effect.
IsProtected(s) ==
  LET bound == {q \in DOMAIN node : node[q].promised = s.term /\ IsSameStore(StoreOf(Config(s), q[1]), q[2])}
  IN Leads(s) /\ IsQuorum({s.id} \cup {q[1] : q \in bound}, Config(s)) => \A t \in DOMAIN elected : t <= s.term

\* A majority of the stores in the last committed configuration holds every committed entry.
CommitsAreStored ==
  chosen # <<>> =>
    LET c == chosen[ConfigIndex(chosen, Len(chosen))].config
        holders == {q \in DOMAIN node : IsSameStore(StoreOf(c, q[1]), q[2]) /\ Holds(node[q].disk.log, Last(chosen))}
    IN IsMajority({q[1] : q \in holders}, c.voters)
=============================================================================
