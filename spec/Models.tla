------------------------------- MODULE Models -------------------------------
(* Small groups, in which TLC tries every behaviour within the bounds below. *)
(* To keep them small, messages and writes are handled before the next       *)
(* timer or client acts. A message reaches any servers of its name, or none. *)
(* Only `late` messages are delayed. They may arrive at any later pause,     *)
(* any number of times.                                                      *)
EXTENDS Electorate

CONSTANT Model
VARIABLES
  left,  \* how often each bounded action may still happen
  late,  \* delayed messages
  taken  \* the message that has just arrived, paired with each server that it has reached

Group(voters, old, learners) ==
  [voters |-> voters, old |-> old, learners |-> learners, stores |-> <<>>, firstTerm |-> 0]
Rules(preVote, lease) ==
  [preVote |-> preVote, lease |-> lease,
   restartWait |-> TRUE, exitNotice |-> TRUE, askWhileWriting |-> TRUE, stepDownOnVoteTimeout |-> TRUE]
Entry(term, c) == [term |-> term, config |-> c]

\* `log` and `leader`: initially this server leads the last term of this log. An empty log means no leader.
\* `has`: by server, how many of those entries it holds, and how many it knows to be committed.
\* `candidates`: the names that may campaign first, second and so on. `batches`: how many entries a message may
\* have; `Rest` means all that the peer lacks. `served`: the names that leaders replicate to. `frail`: the
\* names that may crash. `configs`: the configurations that leaders try to append. `offers`: how often a
\* server that does not lead sends entries.
Names == {"a", "b", "c"}
Rest == 99
Three == Group(Names, {}, {})
Defaults ==
  [rules |-> Rules(FALSE, FALSE), boot |-> Three, log |-> <<Entry(1, Three)>>, leader |-> <<"a", None>>,
   has |-> [q \in Names \X {None} |-> <<1, 1>>], batches |-> {1}, served |-> Names, frail |-> Names,
   configs |-> {},
   late |-> 0, crashes |-> 0, commands |-> 0, reads |-> 0, transfers |-> 0, snapshots |-> 0, offers |-> 0]

Votes == [log |-> <<>>, candidates |-> <<{"a"}, {"a", "b"}>>, batches |-> {}, crashes |-> 1, late |-> 1] @@ Defaults
Figure8 == [log |-> <<>>, candidates |-> <<{"a"}, {"b"}, {"a"}, {"b"}>>, served |-> {"c"}] @@ Defaults
Disks == [candidates |-> <<{"b"}>>, commands |-> 1, crashes |-> 1, served |-> {"c"}, snapshots |-> 1] @@ Defaults
Leases == [rules |-> Rules(TRUE, TRUE), candidates |-> <<{"b"}>>, batches |-> {0}, served |-> {"c"},
           crashes |-> 1, transfers |-> 1] @@ Defaults
\* The leader crashes, and only some voters get its exit notice. A token may arrive after the next election.
\* Without pre-vote, a server may campaign as soon as its own lease has ended.
Exits == [rules |-> Rules(FALSE, TRUE), candidates |-> <<{"b"}, {"c"}>>, batches |-> {0}, served |-> {"c"},
          crashes |-> 1, frail |-> {"a"}, late |-> 1] @@ Defaults
Reads == [candidates |-> <<{"b"}>>, batches |-> {0, 1}, reads |-> 1] @@ Defaults
Joint ==
  LET boot == Group({"a"}, {}, {"b", "c"}) IN
  [boot |-> boot, log |-> <<Entry(1, boot)>>, candidates |-> <<{"b"}, {"a"}>>, crashes |-> 1, frail |-> {"a"},
   configs |-> {Group({"b", "c"}, {"a"}, {}), Group({"b", "c"}, {}, {})}] @@ Defaults
\* c never hears the leader, and learns from another server that it has become a voter.
Promoted ==
  [boot |-> Group({"a"}, {}, {"b", "c"}), log |-> <<>>, candidates |-> <<{"a"}, {"c"}>>, served |-> {"b"},
   configs |-> {Group(Names, {"a"}, {}), Three}, offers |-> 2, crashes |-> 1, frail |-> {"c"}] @@ Defaults
\* Two leaders begin to remove a, so entries are offered to logs that conflict with them.
Diverged ==
  [candidates |-> <<{"b"}, {"a"}>>, served |-> {"c"}, batches |-> {Rest}, offers |-> 1,
   configs |-> {Group({"b", "c"}, Names, {}), Group({"b", "c"}, {}, {})}] @@ Defaults

-----------------------------------------------------------------------------
(* Models that reuse a name: it passes from store "1" to store "2". Those    *)
(* with a long history begin in its middle.                                  *)

a1 == <<"a", "1">>  a2 == <<"a", "2">>  b1 == <<"b", "1">>  c1 == <<"c", "1">>  c2 == <<"c", "2">>  d1 == <<"d", "1">>
Before(voters, old, learners) ==
  [Group(voters, old, learners) EXCEPT !.stores = [p \in {"a", "b", "c", "d", "e"} |-> "1"]]
After(p, voters, old, learners) == [Before(voters, old, learners) EXCEPT !.stores[p] = "2"]
Empty == <<0, 0>>
\* Every log that is not empty begins with a configuration, and an empty store knows none.
Reuse == [boot |-> Group({}, {}, {}), leader |-> a1, batches |-> {Rest}] @@ Defaults

\* The founder a has added b and is removed. Its successor reads the log entry by entry, from {a} on.
FounderLeaves ==
  <<Entry(1, Before({"a"}, {}, {})), Entry(1, Before({"a"}, {}, {"b"})),
    Entry(1, Before({"b"}, {"a"}, {})), Entry(1, Before({"b"}, {}, {}))>>
Founder ==
  [log |-> Append(FounderLeaves, Entry(2, Before({"b"}, {}, {}))), leader |-> b1,
   has |-> a1 :> <<4, 3>> @@ b1 :> <<5, 5>> @@ a2 :> Empty, batches |-> {1},
   configs |-> {After("a", {"b"}, {}, {"a"}), After("a", {"a", "b"}, {"b"}, {}), After("a", {"a", "b"}, {}, {})},
   candidates |-> <<{"a"}>>, crashes |-> 1, frail |-> {"a"}] @@ Reuse

\* The founder still leads after its removal, and is asked to add its successor.
Successor ==
  [log |-> FounderLeaves, has |-> a1 :> <<4, 4>> @@ b1 :> <<4, 3>> @@ a2 :> Empty,
   configs |-> {After("a", {"b"}, {}, {"a"}), After("a", {"a"}, {"b"}, {}), After("a", {"a"}, {}, {})},
   candidates |-> <<{"b"}, {"a"}>>] @@ Reuse

\* c is removed but keeps running. Its successor has just become a voter. This model runs without rule 3,
\* which would hide a breach of rule 2.
Replaced ==
  [log |-> <<Entry(1, Before(Names, {}, {})), Entry(1, Before({"a", "b"}, Names, {})),
             Entry(1, Before({"a", "b"}, {}, {})), Entry(1, After("c", {"a", "b"}, {}, {"c"})),
             Entry(1, After("c", Names, {"a", "b"}, {})), Entry(1, After("c", Names, {}, {}))>>,
   has |-> a1 :> <<6, 6>> @@ b1 :> <<6, 5>> @@ c1 :> <<3, 3>> @@ c2 :> <<3, 3>>,
   served |-> {"c"}, commands |-> 1, candidates |-> <<{"b"}>>] @@ Reuse

\* The learner c gets another store, and then takes the place of the only voter.
Learner ==
  [log |-> <<Entry(1, Before({"a"}, {}, {})), Entry(1, Before({"a"}, {}, {"c"}))>>,
   has |-> a1 :> <<2, 2>> @@ c1 :> <<2, 2>> @@ c2 :> Empty,
   configs |-> {After("c", {"a"}, {}, {"c"}), After("c", {"c"}, {"a"}, {}), After("c", {"c"}, {}, {})},
   candidates |-> <<{"a", "c"}, {"a", "c"}>>] @@ Reuse

\* The removal of c is committed, and the old c does not know it. A joint configuration, which b and d lack,
\* adds its successor and e. Then e is switched off, and both servers named c campaign.
Rivals ==
  LET four == {"a", "b", "c", "d"}
      three == {"a", "b", "d"}
  IN [log |-> <<Entry(1, Before(four, {}, {})), Entry(1, Before(three, four, {})), Entry(1, Before(three, {}, {})),
                [term |-> 1, command |-> 0],
                Entry(1, After("c", three, {}, {"c", "e"})), Entry(1, After("c", four \cup {"e"}, three, {}))>>,
      has |-> a1 :> <<6, 4>> @@ b1 :> <<4, 3>> @@ d1 :> <<4, 3>> @@ c1 :> <<4, 2>> @@ c2 :> <<6, 4>>,
      batches |-> {}, candidates |-> <<{"c"}, {"c"}>>] @@ Reuse

\* A leader is asked both to change voter c's store in one step and to remove c the correct way.
Swap ==
  [log |-> <<Entry(1, Before(Names, {}, {}))>>,
   has |-> a1 :> <<1, 1>> @@ b1 :> <<1, 1>> @@ c1 :> <<1, 1>> @@ c2 :> Empty,
   configs |-> {After("c", Names, {}, {}), Before({"a", "b"}, Names, {}), Before({"a", "b"}, {}, {})},
   candidates |-> <<{"b"}>>] @@ Reuse

-----------------------------------------------------------------------------
Servers == DOMAIN Model.has
Named(p) == {q \in Servers : q[1] = p}

\* The leader knows what each member holds. Members have voted for it, and follow it.
Led(q) ==
  LET leader == Model.leader
      term == Last(Model.log).term
      log == Prefix(Model.log, Model.has[q][1])
      disk == [term |-> Last(log).term, vote |-> IF Last(log).term = term THEN leader[1] ELSE None, log |-> log]
      s == [Down(q, Model.rules, Model.boot, 1, disk, 0) EXCEPT !.role = "follower", !.commit = Model.has[q][2]]
      led == [s EXCEPT !.leader = [id |-> leader[1], store |-> leader[2], life |-> 1], !.voteStore = leader[2]]
      Known(peer) == [Peer(peer[2], 0, 0) EXCEPT !.stamp = 1, !.match = IF peer \in Servers THEN Model.has[peer][1] ELSE 0]
  IN IF q = leader
     THEN [led EXCEPT !.role = "leader", !.first = CHOOSE i \in DOMAIN log : log[i].term = term /\ Position(log, i - 1).term < term,
                      !.peers = [p \in Members(Config(s)) \ {q[1]} |-> Known(<<p, StoreOf(Config(s), p)>>)]]
     ELSE IF disk.term = term THEN Leased([led EXCEPT !.follows = TRUE]) ELSE s

Init ==
  /\ net = {} /\ late = {} /\ taken = {}
  /\ left = [kind \in {"candidates", "late", "crashes", "commands", "reads", "transfers", "snapshots", "offers"} |-> Model[kind]]
  /\ IF Model.log = <<>>
     THEN node = [q \in Servers |-> New(q, Model.rules, Model.boot)] /\ chosen = <<>> /\ known = <<>> /\ elected = <<>>
     ELSE /\ node = [q \in Servers |-> Led(q)] /\ chosen = Prefix(Model.log, Model.has[Model.leader][2])
          /\ known = Last(Model.log).term :> Len(chosen) /\ elected = Last(Model.log).term :> Model.leader

Free == UNCHANGED <<left, late, taken>>
Spend(kind) == left[kind] > 0 /\ left' = [left EXCEPT ![kind] = @ - 1] /\ UNCHANGED <<late, taken>>
Fail(s) == s.id \in Model.frail /\ Spend("crashes") /\ Crash(s)
\* The clock has moved between a read and the last message before it.
Clock == 1 + Model.reads - left.reads

Commits(s) == {i \in (s.commit + 1)..Len(s.log) : MayCommit(s, i)}
MustDecide(s) == s.role = "down" \/ HasWon(s, "preVote") \/ HasWon(s, "vote") \/ Commits(s) # {}
Decide(s) ==
  \/ Start(s, 0, OwesLease(s))
  \/ HasWon(s, "preVote") /\ Stand(s, 0)
  \/ Lead(s)
  \/ \E i \in Commits(s) : Commit(s, i)

\* A message that its receiver drops is the same as one that is lost.
Arrive(m, q) ==
  \E s \in {node[q]}, active \in BOOLEAN :
    IsFor(s, m) /\ (active => m.type \in {"preVote", "vote"}) /\ Receive(s, m, active)
Deliver(m) ==
  \E q \in Named(m.to) :
    <<m, q>> \notin taken /\ Arrive(m, q) /\ taken' = taken \cup {<<m, q>>} /\ UNCHANGED <<left, late>>
Carry(m) ==
  \/ Deliver(m)
  \/ Lose({m}) /\ Free
  \/ /\ left.late > 0 /\ left' = [left EXCEPT !.late = @ - 1] /\ late' = late \cup {m}
     /\ UNCHANGED <<node, net, chosen, known, elected, taken>>

Serve(s) ==
  Leads(s) /\ \E p \in Model.served \cap DOMAIN s.peers, batch \in Model.batches :
                LET count == IF batch = Rest THEN Max(1, Len(s.log) - s.peers[p].match) ELSE batch
                IN Replicate(s, PeerOf(s, p), s.peers[p].match, count, Committed(s), Clock) /\ Free
IsNew(s, c) == \A i \in DOMAIN s.log : ConfigAt(s, i) # c

Act(s) ==
  \/ /\ left.candidates # <<>> /\ s.id \in Head(left.candidates)
     /\ AskPreVote(s) \/ \E token \in {0, s.term} : Stand(s, token)
     /\ left' = [left EXCEPT !.candidates = Tail(@)] /\ UNCHANGED <<late, taken>>
  \/ Serve(s)
  \/ \E c \in Model.configs : IsNew(s, c) /\ Reconfigure(s, c, Clock) /\ Free
  \/ (s.lease \/ s.promised > 0) /\ EndLease(s) /\ Free
  \/ s.rules.lease /\ NoticeExit(s) /\ Free
  \/ Fail(s)
  \/ Spend("commands") /\ Propose(s, left.commands)
  \/ Spend("reads") /\ Read(s, left.reads, Clock + 1)
  \/ Spend("transfers") /\ \E p \in Names : HandOver(s, p)
  \/ Spend("snapshots") /\ InstallSnapshot(s, Len(chosen))
  \/ /\ Spend("offers") /\ s.role # "leader"
     /\ \E q \in Servers, count \in DOMAIN s.log : SendEntries(s, q, Len(node[q].log), count)

One(set) == {CHOOSE x \in set : TRUE}
Next ==
  IF taken # {}
  THEN \E m \in {pair[1] : pair \in taken} : Deliver(m) \/ (Lose({m}) /\ taken' = {} /\ UNCHANGED <<left, late>>)
  ELSE \E deciding \in {{q \in Servers : MustDecide(node[q])}},
          carried \in {{m \in net \ late : \A q \in Named(m.to) : IsIdle(node[q])}},
          writing \in {{q \in Servers : node[q].writes # <<>>}} :
         IF deciding # {} THEN \E q \in One(deciding) : Decide(node[q]) /\ Free
         ELSE IF carried # {} THEN \E m \in One(carried) : Carry(m)
         ELSE IF writing # {} THEN \E q \in One(writing) : \/ Write(node[q], 1) /\ Free
                                                           \/ Fail(node[q])
                                                           \/ q[1] \in Model.frail /\ left.crashes > 0 /\ Serve(node[q])
         ELSE \/ \E q \in Servers : \E s \in {node[q]} : Act(s)
              \/ \E m \in late : \E q \in Named(m.to) : Arrive(m, q) /\ Free

ElectionSafety == \A q \in Servers : IsOnlyLeader(node[q])
StateMachineSafety == \A q \in Servers : Agrees(node[q])
LeaderCompleteness == \A q \in Servers : IsComplete(node[q])
\* Must fail in the model Promoted, in which c can lead only with entries from a voter.
NoLeaderByOffer == \A q \in Named("c") : ~Leads(node[q])
FreshReads == \A q \in Servers : ReadsFreshly(node[q])
LeasesProtect == Model.rules.lease => \A q \in Servers : IsProtected(node[q])

-----------------------------------------------------------------------------
(* Wrong rules. A model must fail when one replaces the correct rule.        *)

Always(a, b) == TRUE
Never(a) == FALSE
Same(a, b) == a
IsNewMajority(set, c) == IsMajority(set, c.voters)
=============================================================================
