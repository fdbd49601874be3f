package main

import (
	"context"
	"encoding/binary"
	"io"
	"log"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// etcdCluster runs etcd/raft, which leaves timers, storage and transport to its caller. Channels are the network, and
// each message is marshalled as in etcd's server. The library's node IDs start at 1.
type etcdCluster struct {
	*environment
	observer *observer
	members  []*etcdMember
	applied  []chan struct{} // one per client
}

type etcdMember struct {
	storage *raft.MemoryStorage
	inbox   chan packet
	isUp    atomic.Bool
	node    raft.Node
	cancel  context.CancelFunc
	loops   sync.WaitGroup
}

func newEtcdCluster(e *environment, o *observer) cluster {
	c := &etcdCluster{environment: e, observer: o}
	voters := &raftpb.ConfState{}
	for node := range e.nodes {
		voters.Voters = append(voters.Voters, uint64(node+1))
	}
	one := proto.Uint64(1)
	for range e.nodes {
		storage := raft.NewMemoryStorage()
		check(storage.ApplySnapshot(&raftpb.Snapshot{Metadata: &raftpb.SnapshotMetadata{Index: one, Term: one, ConfState: voters}}))
		check(storage.SetHardState(&raftpb.HardState{Term: one, Commit: one}))
		c.members = append(c.members, &etcdMember{storage: storage, inbox: make(chan packet, 4096)})
	}
	for range e.clients {
		c.applied = append(c.applied, make(chan struct{}, 1))
	}
	return c
}

// tick returns the unit of the library's timers. A timeout is a random whole number of ticks, so coarse ticks would
// make nodes time out together.
func (c *etcdCluster) tick() time.Duration {
	return max(time.Millisecond, (c.timeout / time.Duration(c.ticks)).Truncate(time.Millisecond))
}

func (c *etcdCluster) start(node int) {
	m := c.members[node]
	m.node = raft.RestartNode(&raft.Config{
		ID:                uint64(node + 1),
		ElectionTick:      int(c.timeout / c.tick()),
		HeartbeatTick:     int(c.heartbeat / c.tick()),
		Storage:           m.storage,
		Applied:           1,
		MaxSizePerMsg:     1 << 20,
		MaxInflightMsgs:   256,
		PreVote:           true,
		CheckQuorum:       true,
		StepDownOnRemoval: true,
		Logger:            etcdLogger{&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}, c.observer},
	})
	ctx, cancel := context.WithCancel(context.Background())
	m.cancel = cancel
	m.isUp.Store(true)
	m.loops.Go(func() { c.drive(ctx, node) })
	m.loops.Go(func() { c.receive(ctx, node) })
}

func (c *etcdCluster) crash(node int) {
	c.members[node].isUp.Store(false)
	c.stop(node)
}

func (c *etcdCluster) stop(node int) {
	m := c.members[node]
	m.cancel()
	m.loops.Wait()
	m.node.Stop()
}

func (c *etcdCluster) write(leader, client int) error {
	value := make([]byte, valueBytes)
	binary.LittleEndian.PutUint32(value, uint32(client))
	if err := c.members[leader].node.Propose(context.Background(), value); err != nil {
		return err
	}
	<-c.applied[client]
	return nil
}

func (c *etcdCluster) propose(leader int) {
	// The fault may fail the proposal.
	_ = c.members[leader].node.Propose(context.Background(), []byte{0})
}

func (c *etcdCluster) transfer(leader int) {
	successor := (leader + 1) % c.nodes
	c.members[leader].node.TransferLeadership(context.Background(), uint64(leader+1), uint64(successor+1))
}

func (c *etcdCluster) remove(leader int) {
	change := &raftpb.ConfChange{Type: raftpb.ConfChangeRemoveNode.Enum(), NodeId: new(uint64(leader + 1))}
	check(c.members[leader].node.ProposeConfChange(context.Background(), change))
}

// drive ticks a node, and stores, sends and applies what it produces. As in etcd's server, one loop both ticks and
// writes, and only a leader sends before its write is durable.
func (c *etcdCluster) drive(ctx context.Context, node int) {
	m := c.members[node]
	// Nodes on separate machines would not tick in step.
	time.Sleep(rand.N(c.tick()))
	ticker := time.NewTicker(c.tick())
	defer ticker.Stop()
	leader := nobody
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			c.awaitProcess(node)
			m.node.Tick()
		case ready := <-m.node.Ready():
			c.awaitProcess(node)
			if ready.SoftState != nil {
				leader = int(ready.Lead) - 1
				c.observer.follows(node, leader)
			}
			if !raft.IsEmptyHardState(ready.HardState) {
				check(m.storage.SetHardState(ready.HardState))
			}
			check(m.storage.Append(ready.Entries))
			if leader == node {
				c.send(node, ready.Messages)
			}
			if ready.MustSync {
				c.awaitDisk(node)
			}
			if leader != node {
				c.send(node, ready.Messages)
			}
			for _, entry := range ready.CommittedEntries {
				c.apply(m, entry, leader == node)
			}
			m.node.Advance()
		}
	}
}

func (c *etcdCluster) send(from int, messages []*raftpb.Message) {
	for _, message := range messages {
		to := int(message.GetTo()) - 1
		if !c.members[from].isUp.Load() || !c.members[to].isUp.Load() || c.isCut(from, to) || c.drawLoss() {
			continue
		}
		bytes, err := proto.Marshal(message)
		check(err)
		select {
		case c.members[to].inbox <- c.newPacket(bytes):
		default: // A full inbox drops the message, as etcd's transport does.
		}
	}
}

func (c *etcdCluster) apply(m *etcdMember, entry *raftpb.Entry, leads bool) {
	switch value := entry.GetData(); {
	case entry.GetType() == raftpb.EntryConfChange:
		change := &raftpb.ConfChange{}
		check(proto.Unmarshal(value, change))
		m.node.ApplyConfChange(change)
	case leads && len(value) == valueBytes:
		c.applied[binary.LittleEndian.Uint32(value)] <- struct{}{}
	}
}

// receive has its own goroutine, as in etcd's server, so that the node can handle several messages per Ready.
func (c *etcdCluster) receive(ctx context.Context, node int) {
	m := c.members[node]
	for {
		select {
		case <-ctx.Done():
			return
		case p := <-m.inbox:
			c.awaitPacket(p, node)
			message := &raftpb.Message{}
			check(proto.Unmarshal(p.bytes, message))
			// Step fails only when the node is being stopped.
			_ = m.node.Step(ctx, message)
		}
	}
}

// etcdLogger reports elections. The log call is the library's only hook at that moment: Ready comes later.
type etcdLogger struct {
	raft.Logger
	observer *observer
}

func (l etcdLogger) Infof(format string, _ ...any) {
	if format == "%x became leader at term %d" {
		l.observer.elected()
	}
}
