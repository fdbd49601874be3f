package main

import (
	"log"
	"math/rand/v2"
	"os"
	"runtime"
	"testing"
	"testing/synctest"
	"time"
)

const (
	// noElection takes the place of a latency if no node became leader.
	noElection = -1
	// limitTimeouts is the wait for an election after a fault, in election timeouts.
	limitTimeouts = 10
	forever       = 24 * time.Hour
)

// inVirtualTime runs a function with a clock that jumps ahead whenever all goroutines wait, and then exits. Only a
// test can get such a clock.
func inVirtualTime(run func()) {
	// Virtual time leaves little to do in parallel, and waking other threads would cost more.
	runtime.GOMAXPROCS(1)
	test := func(t *testing.T) {
		synctest.Test(t, func(*testing.T) {
			run()
			os.Exit(0)
		})
	}
	matchAll := func(_, _ string) (bool, error) { return true, nil }
	testing.Main(matchAll, []testing.InternalTest{{Name: "VirtualTime", F: test}}, nil, nil)
}

// faultLatenciesMs injects the fault into a new group for each trial.
func faultLatenciesMs(s settings, trials int) []float64 {
	latencies := make([]float64, trials)
	for trial := range latencies {
		b := startBenchmark(s)
		latencies[trial] = b.faultLatencyMs()
		close(b.ended)
		for node := range s.nodes {
			b.cluster.stop(node)
		}
	}
	return latencies
}

// faultLatencyMs returns the time from the fault to the next election, even if the same node wins it.
func (b benchmark) faultLatencyMs() float64 {
	var before view
	if b.fault != "start" {
		before = b.viewAtRandomPhase()
		if b.writeEvery > 0 {
			go b.keepWriting(before.leader)
			time.Sleep(b.timeout + rand.N(b.writeEvery))
		}
		b.inject(before.leader)
	}
	began := time.Now()
	if !b.holdsWithin(limitTimeouts*b.timeout, func() bool { return b.observer.view().elections > before.elections }) {
		return noElection
	}
	if b.fault == "remove" {
		// A leader serves clients until its removal has been committed.
		began = b.observer.lastStepDown()
	}
	return b.observer.electedAt(before.elections).Sub(began).Seconds() * 1000
}

func (b benchmark) keepWriting(leader int) {
	for b.sleep(b.writeEvery) {
		go b.cluster.propose(leader)
	}
}

// inject knows the faults of `electorate bench`, and stalls of several disks.
func (b benchmark) inject(leader int) {
	m := &b.machines[leader]
	switch b.fault {
	case "crash", "kill", "isolate":
		// Neither library suspects a peer whose connection closes, so the followers cannot tell these apart.
		m.dropsIncoming.Store(true)
		m.dropsOutgoing.Store(true)
	case "cut-in":
		m.dropsIncoming.Store(true)
	case "cut-out":
		m.dropsOutgoing.Store(true)
	case "hang":
		m.process.begin(b.stallFor)
	case "transfer":
		go b.cluster.transfer(leader)
	case "remove":
		go b.cluster.remove(leader)
	case "shutdown":
		go b.cluster.stop(leader)
	case "disk-stall":
		b.stallDisks(leader, func(node int) bool { return node == leader })
	case "disk-stall-followers":
		b.stallDisks(leader, func(node int) bool { return node != leader })
	case "disk-stall-all":
		b.stallDisks(leader, func(int) bool { return true })
	default:
		log.Fatalf("Expected -fault to be a fault of `electorate bench`, disk-stall-followers or disk-stall-all, got %q", b.fault)
	}
}

// stallDisks also proposes an entry, because an idle node would not notice its disk.
func (b benchmark) stallDisks(leader int, isAffected func(node int) bool) {
	for node := range b.machines {
		if isAffected(node) {
			b.machines[node].disk.begin(b.stallFor)
		}
	}
	go b.cluster.propose(leader)
}
