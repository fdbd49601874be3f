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
	settings
	observer *observer
	members  []*etcdMember
	applied  []chan struct{} // one per client
}

type etcdMember struct {
	storage *raft.MemoryStorage
	inbox   chan etcdPacket
	isUp    atomic.Bool
	node    raft.Node
	cancel  context.CancelFunc
	loops   sync.WaitGroup
}

type etcdPacket struct {
	bytes []byte
	due   time.Time // zero on a link without delay
}

func newEtcdCluster(s settings, o *observer) cluster {
	c := &etcdCluster{settings: s, observer: o}
	voters := &raftpb.ConfState{}
	for node := range s.nodes {
		voters.Voters = append(voters.Voters, uint64(node+1))
	}
	one := proto.Uint64(1)
	for range s.nodes {
		storage := raft.NewMemoryStorage()
		check(storage.ApplySnapshot(&raftpb.Snapshot{Metadata: &raftpb.SnapshotMetadata{Index: one, Term: one, ConfState: voters}}))
		check(storage.SetHardState(&raftpb.HardState{Term: one, Commit: one}))
		c.members = append(c.members, &etcdMember{storage: storage, inbox: make(chan etcdPacket, 4096)})
	}
	for range s.clients {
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
		ID:              uint64(node + 1),
		ElectionTick:    int(c.timeout / c.tick()),
		HeartbeatTick:   int(c.heartbeat / c.tick()),
		Storage:         m.storage,
		Applied:         1,
		MaxSizePerMsg:   1 << 20,
		MaxInflightMsgs: 256,
		PreVote:         true,
		CheckQuorum:     true,
		Logger:          etcdLogger{&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}, c.observer},
	})
	ctx, cancel := context.WithCancel(context.Background())
	m.cancel = cancel
	m.isUp.Store(true)
	m.loops.Go(func() { c.drive(ctx, node) })
	m.loops.Go(func() { m.receive(ctx) })
}

func (c *etcdCluster) crash(node int) {
	m := c.members[node]
	m.isUp.Store(false)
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

// drive ticks a node, and stores, sends and applies what it produces.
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
			m.node.Tick()
		case ready := <-m.node.Ready():
			if ready.SoftState != nil {
				leader = int(ready.Lead) - 1
				c.observer.follows(node, leader)
			}
			if !raft.IsEmptyHardState(ready.HardState) {
				check(m.storage.SetHardState(ready.HardState))
			}
			check(m.storage.Append(ready.Entries))
			for _, message := range ready.Messages {
				c.send(m, message)
			}
			for _, entry := range ready.CommittedEntries {
				if value := entry.GetData(); leader == node && len(value) == valueBytes {
					c.applied[binary.LittleEndian.Uint32(value)] <- struct{}{}
				}
			}
			m.node.Advance()
		}
	}
}

func (c *etcdCluster) send(from *etcdMember, message *raftpb.Message) {
	to := c.members[message.GetTo()-1]
	if !from.isUp.Load() || !to.isUp.Load() || rand.Float64() < c.linkLoss {
		return
	}
	bytes, err := proto.Marshal(message)
	check(err)
	packet := etcdPacket{bytes: bytes}
	if c.linkDelay > 0 {
		packet.due = time.Now().Add(c.linkDelay)
	}
	select {
	case to.inbox <- packet:
	default: // A full inbox drops the message, as etcd's transport does.
	}
}

// receive has its own goroutine, as in etcd's server, so that the node can handle several messages per Ready.
func (m *etcdMember) receive(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case packet := <-m.inbox:
			if !packet.due.IsZero() {
				time.Sleep(time.Until(packet.due))
			}
			message := &raftpb.Message{}
			check(proto.Unmarshal(packet.bytes, message))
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
