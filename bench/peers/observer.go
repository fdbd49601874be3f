package main

import (
	"slices"
	"sync"
	"time"
)

// nobody is the leader of a node that knows none.
const nobody = -1

// An observer records leadership changes. The libraries call it synchronously from their own goroutines, so that its
// timestamps include no scheduling delay.
type observer struct {
	mutex     sync.Mutex
	leaders   []int // the leader that each node follows
	elections []time.Time
	stepDown  time.Time
	changes   int
}

// A view is the observer's state at one moment. Two views are equal if nothing happened between them.
type view struct {
	leader    int // the leader that all nodes follow, or nobody
	elections int
	changes   int
}

func newObserver(nodes int) *observer {
	return &observer{leaders: slices.Repeat([]int{nobody}, nodes)}
}

// elected records that a node has just become leader.
func (o *observer) elected() {
	now := time.Now()
	o.mutex.Lock()
	defer o.mutex.Unlock()
	o.elections = append(o.elections, now)
}

// follows records a node's current leader, which may be the node itself or nobody.
func (o *observer) follows(node, leader int) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	if o.leaders[node] == node && leader != node {
		o.stepDown = time.Now()
	}
	o.leaders[node] = leader
	o.changes++
}

func (o *observer) view() view {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	leader := slices.Min(o.leaders)
	if leader != slices.Max(o.leaders) {
		leader = nobody
	}
	return view{leader: leader, elections: len(o.elections), changes: o.changes}
}

// lastStepDown returns when a leader last stepped down.
func (o *observer) lastStepDown() time.Time {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	return o.stepDown
}

// electedAt returns the time of an election. The first has the number 0.
func (o *observer) electedAt(election int) time.Time {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	return o.elections[election]
}
