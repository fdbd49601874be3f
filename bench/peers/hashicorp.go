package main

import (
	"cmp"
	"errors"
	"io"
	"math"
	"strconv"
	"time"

	"github.com/hashicorp/raft"
)

// hashicorpCluster runs hashicorp/raft with its in-memory transport, which passes messages without marshalling them.
// A node's ID and address are its number.
type hashicorpCluster struct {
	settings
	observer *observer
	members  []*hashicorpMember
}

type hashicorpMember struct {
	store     *raft.InmemStore
	transport *raft.InmemTransport // nil while the node is down
	node      *raft.Raft
}

func newHashicorpCluster(s settings, o *observer) cluster {
	c := &hashicorpCluster{settings: s, observer: o}
	var voters raft.Configuration
	for node := range s.nodes {
		voters.Servers = append(voters.Servers, raft.Server{ID: raft.ServerID(addressOf(node)), Address: addressOf(node)})
	}
	for node := range s.nodes {
		store := raft.NewInmemStore()
		_, transport := raft.NewInmemTransport(addressOf(node))
		check(raft.BootstrapCluster(c.config(node), store, store, raft.NewDiscardSnapshotStore(), transport, voters))
		c.members = append(c.members, &hashicorpMember{store: store})
	}
	return c
}

func addressOf(node int) raft.ServerAddress {
	return raft.ServerAddress(strconv.Itoa(node))
}

// config returns a node's settings. Its times keep the ratios of the library's defaults. The leader sends a heartbeat
// every tenth to fifth of HeartbeatTimeout, and an empty AppendEntries every one to two CommitTimeouts.
func (c *hashicorpCluster) config(node int) *raft.Config {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(addressOf(node))
	config.HeartbeatTimeout, config.ElectionTimeout = c.timeout, c.timeout
	config.LeaderLeaseTimeout = cmp.Or(c.lease, c.timeout/2)
	config.CommitTimeout = max(time.Millisecond, c.timeout/20)
	config.SnapshotThreshold = math.MaxUint64
	config.LogOutput, config.LogLevel = io.Discard, "ERROR"
	return config
}

func (c *hashicorpCluster) start(node int) {
	m := c.members[node]
	_, m.transport = raft.NewInmemTransportWithTimeout(addressOf(node), 5*time.Second)
	var err error
	m.node, err = raft.NewRaft(c.config(node), emptyMachine{}, m.store, m.store, raft.NewDiscardSnapshotStore(), m.transport)
	check(err)
	// The library calls an observer's filter synchronously, whereas its channel would add a delay.
	m.node.RegisterObserver(raft.NewObserver(nil, false, func(observation *raft.Observation) bool {
		c.observe(node, observation.Data)
		return false
	}))
	// The node is connected last, so that it cannot learn its leader unobserved.
	for peer, other := range c.members {
		if peer != node && other.transport != nil {
			other.transport.Connect(addressOf(node), m.transport)
			m.transport.Connect(addressOf(peer), other.transport)
		}
	}
}

func (c *hashicorpCluster) observe(node int, event any) {
	switch event := event.(type) {
	case raft.RaftState:
		if event == raft.Leader {
			c.observer.elected()
		}
	case raft.LeaderObservation:
		leader, err := strconv.Atoi(string(event.LeaderID))
		if err != nil {
			leader = nobody
		}
		c.observer.follows(node, leader)
	}
}

func (c *hashicorpCluster) crash(node int) {
	m := c.members[node]
	m.transport.DisconnectAll()
	for _, other := range c.members {
		other.transport.Disconnect(addressOf(node))
	}
	check(m.node.Shutdown().Error())
	m.transport = nil
}

func (c *hashicorpCluster) write(leader, _ int) error {
	return c.members[leader].node.Apply(make([]byte, valueBytes), 0).Error()
}

// emptyMachine is a state machine that ignores its commands.
type emptyMachine struct{}

func (emptyMachine) Apply(*raft.Log) any                 { return nil }
func (emptyMachine) Snapshot() (raft.FSMSnapshot, error) { return nil, errors.ErrUnsupported }
func (emptyMachine) Restore(io.ReadCloser) error         { return errors.ErrUnsupported }
