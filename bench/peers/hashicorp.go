package main

import (
	"cmp"
	"errors"
	"io"
	"math"
	"net"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// hashicorpCluster runs hashicorp/raft. A node's ID and address are its number.
//
// In real time, it uses the library's in-memory transport, which passes messages without marshalling them. With -fault,
// it uses the network transport, because only that one handles heartbeats beside a node's writes. The library's
// goroutines cannot be paused, so a pause holds a node's messages, and its main loop at the next change of state.
type hashicorpCluster struct {
	*environment
	observer *observer
	members  []*hashicorpMember
	backlogs []chan net.Conn
}

type hashicorpMember struct {
	store     *raft.InmemStore
	transport *raft.InmemTransport // nil while the node is down, and with -fault
	node      *raft.Raft
}

func newHashicorpCluster(e *environment, o *observer) cluster {
	c := &hashicorpCluster{environment: e, observer: o}
	var voters raft.Configuration
	for node := range e.nodes {
		voters.Servers = append(voters.Servers, raft.Server{ID: raft.ServerID(addressOf(node)), Address: addressOf(node)})
	}
	for node := range e.nodes {
		store := raft.NewInmemStore()
		_, transport := raft.NewInmemTransport(addressOf(node))
		check(raft.BootstrapCluster(c.config(node), store, store, raft.NewDiscardSnapshotStore(), transport, voters))
		c.members = append(c.members, &hashicorpMember{store: store})
		c.backlogs = append(c.backlogs, make(chan net.Conn, 64))
	}
	return c
}

func addressOf(node int) raft.ServerAddress {
	return raft.ServerAddress(strconv.Itoa(node))
}

// config returns a node's settings. Its times keep the ratios of the library's defaults, but as in Consul, CommitTimeout
// does not grow beyond its default. The leader sends a heartbeat every tenth to fifth of HeartbeatTimeout, and an empty
// AppendEntries every one to two CommitTimeouts.
func (c *hashicorpCluster) config(node int) *raft.Config {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(addressOf(node))
	config.HeartbeatTimeout, config.ElectionTimeout = c.timeout, c.timeout
	config.LeaderLeaseTimeout = cmp.Or(c.lease, c.timeout/2)
	config.CommitTimeout = min(config.CommitTimeout, max(time.Millisecond, c.timeout/20))
	config.SnapshotThreshold = math.MaxUint64
	config.LogOutput, config.LogLevel = io.Discard, "OFF"
	return config
}

func (c *hashicorpCluster) start(node int) {
	m := c.members[node]
	if c.fault != "" {
		c.run(node, newStreamTransport(c.environment, node, c.backlogs))
		return
	}
	_, m.transport = raft.NewInmemTransportWithTimeout(addressOf(node), 5*time.Second)
	c.run(node, m.transport)
	// The node is connected last, so that it cannot learn its leader unobserved.
	for peer, other := range c.members {
		if peer != node && other.transport != nil {
			other.transport.Connect(addressOf(node), m.transport)
			m.transport.Connect(addressOf(peer), other.transport)
		}
	}
}

func (c *hashicorpCluster) run(node int, transport raft.Transport) {
	m := c.members[node]
	store := &diskStore{InmemStore: m.store, environment: c.environment, node: node}
	var err error
	m.node, err = raft.NewRaft(c.config(node), emptyMachine{}, store, store, raft.NewDiscardSnapshotStore(), transport)
	check(err)
	store.isStarted.Store(true)
	// The library calls an observer's filter synchronously, whereas its channel would add a delay.
	m.node.RegisterObserver(raft.NewObserver(nil, false, func(observation *raft.Observation) bool {
		c.awaitProcess(node)
		c.observe(node, observation.Data)
		return false
	}))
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
	c.stop(node)
	m.transport = nil
}

func (c *hashicorpCluster) stop(node int) {
	check(c.members[node].node.Shutdown().Error())
}

func (c *hashicorpCluster) write(leader, _ int) error {
	return c.members[leader].node.Apply(make([]byte, valueBytes), 0).Error()
}

func (c *hashicorpCluster) propose(leader int) {
	c.members[leader].node.Apply([]byte{0}, 0)
}

func (c *hashicorpCluster) transfer(leader int) {
	c.members[leader].node.LeadershipTransfer()
}

func (c *hashicorpCluster) remove(leader int) {
	c.members[leader].node.RemoveServer(raft.ServerID(addressOf(leader)), 0, 0)
}

// A diskStore makes each write wait for the node's disk.
type diskStore struct {
	*raft.InmemStore
	*environment
	node      int
	isStarted atomic.Bool // NewRaft writes too, and waiting there would stagger the starts of the nodes
}

func (s *diskStore) Set(key, value []byte) error {
	s.sync()
	return s.InmemStore.Set(key, value)
}

func (s *diskStore) SetUint64(key []byte, value uint64) error {
	s.sync()
	return s.InmemStore.SetUint64(key, value)
}

func (s *diskStore) StoreLogs(entries []*raft.Log) error {
	s.sync()
	return s.InmemStore.StoreLogs(entries)
}

func (s *diskStore) sync() {
	if s.isStarted.Load() {
		s.awaitDisk(s.node)
	}
}

// emptyMachine is a state machine that ignores its commands.
type emptyMachine struct{}

func (emptyMachine) Apply(*raft.Log) any                 { return nil }
func (emptyMachine) Snapshot() (raft.FSMSnapshot, error) { return nil, errors.ErrUnsupported }
func (emptyMachine) Restore(io.ReadCloser) error         { return errors.ErrUnsupported }
