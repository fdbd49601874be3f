// Command peers measures etcd/raft and hashicorp/raft for bench/peers.ts and bench/designs.ts.
//
// All nodes run in this process, keep their logs in memory and use pre-vote. One invocation takes one measurement of
// one library, and prints a JSON array of numbers:
//
//	peers -library etcd -elections 30           the latency of each election, in ms
//	peers -library etcd -watch 10s              the number of elections without a fault
//	peers -library etcd -write 2s -clients 64   the writes per second
//
// With -fault, the -elections follow that fault in virtual time, and -1 means that no node was elected.
// With -serve, it instead prints the number of elections so far for each line of stdin.
package main

import (
	"encoding/json"
	"flag"
	"log"
	"os"
	"time"
)

// A cluster is a group of nodes of one library. Nodes are numbered from 0.
type cluster interface {
	// start starts a node, or restarts it with the log that it had.
	start(node int)
	// crash cuts all links of a node at once, and then stops it. Its peers get no notice.
	crash(node int)
	// write replicates a value of valueBytes, and returns once the leader has applied it. Each client has at most one
	// write in flight.
	write(leader, client int) error
	// stop shuts a node down with the library's own call.
	stop(node int)
	// propose submits a small entry, and ignores the outcome.
	propose(leader int)
	// transfer asks the leader to transfer leadership.
	transfer(leader int)
	// remove asks the leader to remove itself from the group.
	remove(leader int)
}

type settings struct {
	library    string
	nodes      int
	clients    int
	timeout    time.Duration
	heartbeat  time.Duration
	lease      time.Duration
	ticks      int
	linkDelay  time.Duration
	linkLoss   float64
	storeDelay time.Duration
	fault      string
	stallFor   time.Duration
	writeEvery time.Duration
}

const valueBytes = 100

func main() {
	log.SetFlags(0)
	var s settings
	flag.IntVar(&s.nodes, "nodes", 5, "number of nodes")
	flag.IntVar(&s.clients, "clients", 1, "number of closed-loop clients for -write")
	flag.DurationVar(&s.timeout, "timeout", 150*time.Millisecond, "shortest election timeout")
	flag.DurationVar(&s.heartbeat, "heartbeat", 30*time.Millisecond, "heartbeat interval; hashicorp/raft derives its own")
	flag.StringVar(&s.library, "library", "", "etcd or hashicorp")
	flag.DurationVar(&s.lease, "lease", 0, "hashicorp only: leader lease (default half of the timeout)")
	flag.IntVar(&s.ticks, "ticks", 15, "etcd only: ticks per timeout, each of at least 1 ms")
	flag.DurationVar(&s.linkDelay, "link-delay", 0, "with -fault: one-way delay of each message")
	flag.Float64Var(&s.linkLoss, "link-loss", 0, "with -fault: share of messages that are lost")
	flag.DurationVar(&s.storeDelay, "store-delay", 0, "duration of each durable write")
	flag.StringVar(&s.fault, "fault", "", "fault that causes the -elections, in virtual time")
	flag.DurationVar(&s.stallFor, "for", forever, "with -fault: length of a hang or a disk stall")
	flag.DurationVar(&s.writeEvery, "write-every", 0, "with -fault: interval between writes (default no writes)")
	groups := flag.Int("groups", 1, "number of groups that share the -elections")
	serve := flag.Bool("serve", false, "print the number of elections for each line of stdin")
	elections := flag.Int("elections", 0, "crash the leader this many times")
	watch := flag.Duration("watch", 0, "count elections for this long")
	write := flag.Duration("write", 0, "write for this long")
	warmUp := flag.Duration("warm-up", time.Second, "time before -watch or -write that does not count")
	flag.Parse()

	switch {
	case *serve:
		startBenchmark(s).serveElectionCounts()
	case *elections > 0 && s.fault != "":
		inVirtualTime(func() { report(faultLatenciesMs(s, *elections)...) })
	case *elections > 0:
		report(electionLatenciesMs(s, *groups, *elections)...)
	case *watch > 0:
		report(float64(startBenchmark(s).falseElections(*warmUp, *watch)))
	case *write > 0:
		report(startBenchmark(s).writesPerSecond(*warmUp, *write))
	default:
		log.Fatal("Expected one of -elections, -serve, -watch and -write")
	}
}

func report(result ...float64) {
	check(json.NewEncoder(os.Stdout).Encode(result))
}

// check ends the program on an error, because a measurement with errors is worthless.
func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
