package main

import (
	"bufio"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// A benchmark takes the same measurements of any library.
type benchmark struct {
	*environment
	cluster  cluster
	observer *observer
}

// startBenchmark starts a new group of nodes.
func startBenchmark(s settings) benchmark {
	b := benchmark{environment: newEnvironment(s), observer: newObserver(s.nodes)}
	switch s.library {
	case "etcd":
		b.cluster = newEtcdCluster(b.environment, b.observer)
	case "hashicorp":
		b.cluster = newHashicorpCluster(b.environment, b.observer)
	default:
		log.Fatalf("Expected -library to be etcd or hashicorp, got %q", s.library)
	}
	for node := range s.nodes {
		b.cluster.start(node)
	}
	return b
}

// electionLatenciesMs shares the elections among independent groups, which run side by side.
func electionLatenciesMs(s settings, groups, elections int) []float64 {
	latencies := make([]float64, elections)
	var running sync.WaitGroup
	for group := range groups {
		running.Go(func() {
			b := startBenchmark(s)
			for election := group; election < elections; election += groups {
				latencies[election] = b.electionLatency().Seconds() * 1000
			}
		})
	}
	running.Wait()
	return latencies
}

// electionLatency crashes a stable leader, and returns the time until another node becomes leader. It then restarts
// the crashed node.
func (b benchmark) electionLatency() time.Duration {
	for {
		before := b.viewAtRandomPhase()
		leader := before.leader
		crashed := time.Now()
		b.cluster.crash(leader)
		b.waitFor("a new leader", func() bool { return b.observer.view().elections > before.elections })
		latency := b.observer.electedAt(before.elections).Sub(crashed)
		b.observer.follows(leader, nobody)
		b.cluster.start(leader)
		// A false election just before the crash is not the crash's election.
		if latency > 0 {
			return latency
		}
	}
}

// falseElections returns how many times a node becomes leader although no node fails.
func (b benchmark) falseElections(warmUp, duration time.Duration) int {
	b.waitFor("a leader", func() bool { return b.observer.view().elections > 0 })
	time.Sleep(warmUp)
	before := b.observer.view().elections
	time.Sleep(duration)
	return b.observer.view().elections - before
}

// serveElectionCounts responds to each line of stdin with the number of elections so far, once a leader is stable.
func (b benchmark) serveElectionCounts() {
	for requests := bufio.NewScanner(os.Stdin); requests.Scan(); {
		b.stableLeader()
		fmt.Println(b.observer.view().elections)
	}
}

// writesPerSecond returns the throughput of clients that each send a write when their previous one completes.
func (b benchmark) writesPerSecond(warmUp, duration time.Duration) float64 {
	leader := b.stableLeader()
	writeFor := func(duration time.Duration) float64 {
		began := time.Now()
		var writes atomic.Int64
		var clients sync.WaitGroup
		for client := range b.clients {
			clients.Go(func() {
				for time.Since(began) < duration {
					check(b.cluster.write(leader, client))
					writes.Add(1)
				}
			})
		}
		clients.Wait()
		return float64(writes.Load()) / time.Since(began).Seconds()
	}
	writeFor(warmUp)
	return writeFor(duration)
}

// viewAtRandomPhase waits until a leader has been stable for 2 to 5 timeouts, so that a fault meets each timer at any
// phase.
func (b benchmark) viewAtRandomPhase() view {
	for {
		b.stableLeader()
		before := b.observer.view()
		time.Sleep(b.timeout + rand.N(3*b.timeout))
		if before.leader != nobody && b.observer.view() == before {
			return before
		}
	}
}

// stableLeader waits until all nodes have followed the same leader for one election timeout, and returns it.
func (b benchmark) stableLeader() int {
	last, since := b.observer.view(), time.Now()
	b.waitFor("a stable leader", func() bool {
		if now := b.observer.view(); now != last {
			last, since = now, time.Now()
		}
		return last.leader != nobody && time.Since(since) >= b.timeout
	})
	return last.leader
}

func (b benchmark) waitFor(what string, holds func() bool) {
	if limit := 200*b.timeout + 20*time.Second; !b.holdsWithin(limit, holds) {
		log.Fatalf("Timed out after %v waiting for %s", limit, what)
	}
}

// holdsWithin polls a condition. The interval does not limit the precision, because the observer takes the timestamps.
func (b benchmark) holdsWithin(limit time.Duration, holds func() bool) bool {
	for began := time.Now(); !holds(); time.Sleep(max(2*time.Millisecond, b.timeout/20)) {
		if time.Since(began) > limit {
			return false
		}
	}
	return true
}
