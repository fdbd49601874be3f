------------------------------- MODULE Models -------------------------------
(* Small groups, in which TLC tries every behaviour within the bounds below. *)
(* To keep them small, messages and writes are dealt with before the next    *)
(* timer or client acts. Any message may be lost. Only `late` of them stay   *)
(* behind, and those arrive at any later pause, any number of times.         *)
EXTENDS Electorate

CONSTANT Model
VARIABLES
  left,  \* how often each bounded action may still happen
  late,  \* messages that stay behind
  taken  \* the message that has just arrived

Nodes == {"a", "b", "c"}
Group(voters, old, learners) == [voters |-> voters, old |-> old, learners |-> learners]
Rules(preVote, lease) ==
  [preVote |-> preVote, lease |-> lease,
   restartWait |-> TRUE, exitNotice |-> TRUE, askWhileWriting |-> TRUE, stepDownOnVoteTimeout |-> TRUE]

\* `led`: in the beginning a leads term 1, and all have its first entry. `candidates`: the nodes that may
\* campaign first, second and so on. `batches`: how many entries a message may have. `served`: the nodes
\* that leaders send them to. `frail`: the nodes that may crash.
Defaults ==
  [rules |-> Rules(FALSE, FALSE), boot |-> Group(Nodes, {}, {}), led |-> TRUE, batches |-> {1}, served |-> Nodes,
   frail |-> Nodes, configs |-> {},
   late |-> 0, crashes |-> 0, commands |-> 0, reads |-> 0, transfers |-> 0, snapshots |-> 0]

Votes == [led |-> FALSE, candidates |-> <<{"a"}, {"a", "b"}>>, batches |-> {}, crashes |-> 1, late |-> 1] @@ Defaults
Figure8 == [led |-> FALSE, candidates |-> <<{"a"}, {"b"}, {"a"}, {"b"}>>, served |-> {"c"}] @@ Defaults
Disks == [candidates |-> <<{"b"}>>, commands |-> 1, crashes |-> 1, served |-> {"c"}, snapshots |-> 1] @@ Defaults
Leases == [rules |-> Rules(TRUE, TRUE), candidates |-> <<{"b"}>>, batches |-> {0}, served |-> {"c"},
           crashes |-> 1, transfers |-> 1] @@ Defaults
Reads == [candidates |-> <<{"b"}>>, batches |-> {0, 1}, reads |-> 1] @@ Defaults
Joint ==
  [boot |-> Group({"a"}, {}, {"b", "c"}), candidates |-> <<{"b"}, {"a"}>>, crashes |-> 1, frail |-> {"a"},
   configs |-> {Group({"b", "c"}, {"a"}, {}), Group({"b", "c"}, {}, {})}] @@ Defaults

-----------------------------------------------------------------------------
FirstLog == <<[term |-> 1, config |-> Model.boot]>>
Led(p) ==
  LET s == [Down(p, Model.rules, Model.boot, 1, [term |-> 1, vote |-> "a", log |-> FirstLog], 0)
              EXCEPT !.commit = 1, !.leader = <<"a", 1>>]
  IN IF p = "a"
     THEN [s EXCEPT !.role = "leader", !.first = 1, !.peers = [q \in Nodes \ {p} |-> [Peer(0, 0) EXCEPT !.match = 1, !.stamp = 1]]]
     ELSE Leased([s EXCEPT !.role = "follower", !.follows = TRUE])

Init ==
  /\ net = {} /\ late = {} /\ taken = {}
  /\ left = [kind \in {"candidates", "late", "crashes", "commands", "reads", "transfers", "snapshots"} |-> Model[kind]]
  /\ IF Model.led
     THEN node = [p \in Nodes |-> Led(p)] /\ chosen = FirstLog /\ known = <<1>> /\ elected = <<"a">>
     ELSE node = [p \in Nodes |-> New(p, Model.rules, Model.boot)] /\ chosen = <<>> /\ known = <<>> /\ elected = <<>>

Free == UNCHANGED <<left, late, taken>>
Spend(kind) == left[kind] > 0 /\ left' = [left EXCEPT ![kind] = @ - 1] /\ UNCHANGED <<late, taken>>
Fail(s) == s.id \in Model.frail /\ Spend("crashes") /\ Crash(s)
\* The clock has moved between a read and the last message before it.
Clock == 1 + Model.reads - left.reads

Commits(s) == {i \in (s.commit + 1)..Len(s.log) : MayCommit(s, i)}
MustDecide(s) == s.role = "down" \/ HasWon(s, "preVote") \/ HasWon(s, "vote") \/ Commits(s) # {}
Decide(s) ==
  \/ Start(s, 0, OwesLease(s))
  \/ HasWon(s, "preVote") /\ Stand(s)
  \/ Lead(s)
  \/ \E i \in Commits(s) : Commit(s, i)

Arrive(m) == \E s \in {node[m.to]}, active \in BOOLEAN : (active => m.type \in {"preVote", "vote"}) /\ Receive(s, m, active)
Carry(m) ==
  \/ Arrive(m) /\ taken' = {m} /\ UNCHANGED <<left, late>>
  \/ Lose({m}) /\ Free
  \/ /\ left.late > 0 /\ left' = [left EXCEPT !.late = @ - 1] /\ late' = late \cup {m}
     /\ UNCHANGED <<node, net, chosen, known, elected, taken>>

Serve(s) ==
  Leads(s) /\ \E p \in Model.served \cap DOMAIN s.peers, count \in Model.batches :
                Replicate(s, p, s.peers[p].match, count, Committed(s), Clock) /\ Free

Act(s) ==
  \/ /\ left.candidates # <<>> /\ s.id \in Head(left.candidates)
     /\ AskPreVote(s) \/ Stand(s)
     /\ left' = [left EXCEPT !.candidates = Tail(@)] /\ UNCHANGED <<late, taken>>
  \/ Serve(s)
  \/ \E c \in Model.configs : c # Config(s) /\ Reconfigure(s, c, Clock) /\ Free
  \/ (s.lease \/ s.promised > 0) /\ EndLease(s) /\ Free
  \/ s.rules.lease /\ NoticeExit(s) /\ Free
  \/ Fail(s)
  \/ Spend("commands") /\ Propose(s, left.commands)
  \/ Spend("reads") /\ Read(s, left.reads, Clock + 1)
  \/ Spend("transfers") /\ \E p \in Nodes : HandOver(s, p)
  \/ Spend("snapshots") /\ InstallSnapshot(s, Len(chosen))

One(set) == {CHOOSE x \in set : TRUE}
Next ==
  IF taken # {} THEN Lose(taken) /\ taken' = {} /\ UNCHANGED <<left, late>>
  ELSE \E deciding \in {{p \in Nodes : MustDecide(node[p])}},
          carried \in {{m \in net \ late : IsIdle(node[m.to])}},
          writing \in {{p \in Nodes : node[p].writes # <<>>}} :
         IF deciding # {} THEN \E p \in One(deciding) : Decide(node[p]) /\ Free
         ELSE IF carried # {} THEN \E m \in One(carried) : Carry(m)
         ELSE IF writing # {} THEN \E p \in One(writing) : \/ Write(node[p], 1) /\ Free
                                                           \/ Fail(node[p])
                                                           \/ p \in Model.frail /\ left.crashes > 0 /\ Serve(node[p])
         ELSE \/ \E p \in Nodes : \E s \in {node[p]} : Act(s)
              \/ \E m \in late : Arrive(m) /\ Free

ElectionSafety == \A p \in Nodes : IsOnlyLeader(node[p])
StateMachineSafety == \A p \in Nodes : Agrees(node[p])
LeaderCompleteness == \A p \in Nodes : IsComplete(node[p])
FreshReads == \A p \in Nodes : ReadsFreshly(node[p])
LeasesProtect == Model.rules.lease => \A p \in Nodes : IsProtected(node[p])

-----------------------------------------------------------------------------
(* Wrong rules. With one in place of the right one a model has to fail.      *)

Always(a, b) == TRUE
Never(a) == FALSE
IsNewMajority(set, c) == IsMajority(set, c.voters)
=============================================================================
