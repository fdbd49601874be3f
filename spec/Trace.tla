------------------------------- MODULE Trace -------------------------------
(* Checks recorded histories against Electorate.tla. Each line names an       *)
(* action, its arguments and the resulting state of the code. A line that the *)
(* specification does not allow has no next state, and TLC stops there.       *)
EXTENDS Electorate, Lines

VARIABLES
  at,    \* the number of lines consumed
  until  \* by server: its lease must not end before this, in microseconds on its clock

DiskOf(disk) == [term |-> disk.term, vote |-> disk.vote, last |-> Last(disk.log)]
StateOf(s) ==
  [role |-> s.role, term |-> s.term, vote |-> s.vote, last |-> Last(s.log), commit |-> s.commit,
   follows |-> IF s.follows THEN s.leader.id ELSE None, phase |-> s.round.phase,
   matches |-> {<<p, s.peers[p].match>> : p \in DOMAIN s.peers}]

Action(s, e) ==
  CASE e.action = "Receive"             -> Receive(s, e.message, e.active)
    [] e.action = "Replicate"           -> Replicate(s, e.to, e.prev, e.count, e.commit, e.stamp)
    [] e.action = "Stutter"             -> UNCHANGED <<node, net, chosen, known, elected>>
    [] e.action = "Write"               -> \E i \in DOMAIN s.writes : DiskOf(s.writes[i]) = e.disk /\ Write(s, i)
    [] e.action = "ReceiveWhileWriting" -> ReceiveWhileWriting(s, e.message)
    [] e.action = "Propose"             -> Propose(s, e.command)
    [] e.action = "Commit"              -> Commit(s, e.index)
    [] e.action = "AnswerCommand"       -> AnswerCommand(s, e.command, e.index, e.appliedAt)
    [] e.action = "Read"                -> Read(s, e.id, e.stamp)
    [] e.action = "AnswerRead"          -> AnswerRead(s, e.id, e.index)
    [] e.action = "Suspect"             -> Suspect(s)
    [] e.action = "AskPreVote"          -> AskPreVote(s)
    [] e.action = "Stand"               -> Stand(s, e.token)
    [] e.action = "CloseRound"          -> CloseRound(s)
    [] e.action = "Lead"                -> Lead(s)
    [] e.action = "StepDown"            -> StepDown(s)
    [] e.action = "EndLease"            -> e.now >= until[Server(s)] /\ EndLease(s)
    [] e.action = "RenewLease"          -> RenewLease(s)
    [] e.action = "NoticeExit"          -> NoticeExit(s)
    [] e.action = "Reconfigure"         -> Reconfigure(s, e.config, e.stamp)
    [] e.action = "SendEntries"         -> s.rules.voterSendsEntries /\ SendEntries(s, e.to, e.prev, e.count)
    [] e.action = "HandOver"            -> HandOver(s, e.to)
    [] e.action = "InstallSnapshot"     -> InstallSnapshot(s, e.index)
    [] e.action = "ConfirmSnapshot"     -> ConfirmSnapshot(s, e.index)
    [] e.action = "Crash"               -> Crash(s)
    [] e.action = "Start"               -> Start(s, e.snapshot, e.lease)
    [] e.action = "Lose"                -> Lose(e.messages)

Require(holds, complaint) == IF holds THEN TRUE ELSE Tell(complaint) /\ FALSE

Check(s, e) ==
  /\ "state" \in DOMAIN e => Require(StateOf(s) = e.state, <<"the state should be", StateOf(s)>>)
  /\ "config" \in DOMAIN e => Require(Config(s) = e.config, <<"the members should be", Config(s)>>)
  /\ Require(e.sent \subseteq net', <<"the node may send only", net' \ net, "and holds back", s.held>>)
  /\ Require(IsOnlyLeader(s)', "two leaders in one term")
  /\ Require(Agrees(s)', "two entries are committed at one index")
  /\ Require(e.action = "Lead" => IsComplete(s)', "the leader lacks a committed entry")
  /\ Require(ReadsFreshly(s), "a stale read")

Step(e) ==
  /\ \E s \in {node[<<e.node, e.store>>]} : Action(s, e)
  /\ \E s \in {node'[<<e.node, e.store>>]} :
       /\ Check(s, e)
       /\ until' = [until EXCEPT ![Server(s)] =
                      IF ~s.lease THEN 0 ELSE IF "until" \in DOMAIN e THEN Max(@, e.until) ELSE @]

Begin(e) ==
  /\ node' = [q \in {each.server : each \in e.servers} |->
                New(q, e.rules, (CHOOSE each \in e.servers : each.server = q).boot)]
  /\ until' = [q \in {each.server : each \in e.servers} |-> 0]
  /\ net' = {} /\ chosen' = <<>> /\ known' = <<>> /\ elected' = <<>>

Init == at = 0 /\ node = <<>> /\ until = <<>> /\ net = {} /\ chosen = <<>> /\ known = <<>> /\ elected = <<>>

Next ==
  \E e \in {Line(at + 1)} :
    /\ at' = at + 1
    /\ CASE e.action = "Begin" -> Begin(e)
         [] e.action = "End"   -> Tell("accepted") /\ UNCHANGED <<node, net, chosen, known, elected, until>>
         [] OTHER              -> Step(e)

\* A line has at most one next state, so the line number identifies the state.
View == at
=============================================================================
