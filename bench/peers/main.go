// Command peers measures etcd/raft and hashicorp/raft for bench/peers.ts, which builds and runs it.
//
// All nodes run in this process, keep their logs in memory and use pre-vote. One invocation takes one measurement of
// one library, and prints a JSON array of numbers:
//
//	peers -library etcd -elections 30           the latency of each election, in ms
//	peers -library etcd -watch 10s              the number of elections without a fault
//	peers -library etcd -write 2s -clients 64   the writes per second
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
}

type settings struct {
	nodes     int
	clients   int
	timeout   time.Duration
	heartbeat time.Duration
}

const valueBytes = 100

func main() {
	log.SetFlags(0)
	var s settings
	flag.IntVar(&s.nodes, "nodes", 5, "number of nodes")
	flag.IntVar(&s.clients, "clients", 1, "number of closed-loop clients for -write")
	flag.DurationVar(&s.timeout, "timeout", 150*time.Millisecond, "shortest election timeout")
	flag.DurationVar(&s.heartbeat, "heartbeat", 30*time.Millisecond, "heartbeat interval; hashicorp/raft derives its own")
	library := flag.String("library", "", "etcd or hashicorp")
	elections := flag.Int("elections", 0, "crash the leader this many times")
	watch := flag.Duration("watch", 0, "count elections for this long")
	write := flag.Duration("write", 0, "write for this long")
	warmUp := flag.Duration("warm-up", time.Second, "time before -watch or -write that does not count")
	flag.Parse()

	b := benchmark{settings: s, observer: newObserver(s.nodes)}
	switch *library {
	case "etcd":
		b.cluster = newEtcdCluster(s, b.observer)
	case "hashicorp":
		b.cluster = newHashicorpCluster(s, b.observer)
	default:
		log.Fatalf("Expected -library to be etcd or hashicorp, got %q", *library)
	}
	for node := range s.nodes {
		b.cluster.start(node)
	}

	var result []float64
	switch {
	case *elections > 0:
		for range *elections {
			result = append(result, b.electionLatency().Seconds()*1000)
		}
	case *watch > 0:
		result = append(result, float64(b.falseElections(*warmUp, *watch)))
	case *write > 0:
		result = append(result, b.writesPerSecond(*warmUp, *write))
	default:
		log.Fatal("Expected one of -elections, -watch and -write")
	}
	check(json.NewEncoder(os.Stdout).Encode(result))
}

// check ends the program on an error, because a measurement with errors is worthless.
func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
