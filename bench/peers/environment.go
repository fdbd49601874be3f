package main

import (
	"math/rand/v2"
	"sync/atomic"
	"time"
)

// An environment is the network and the machines of one group. Faults change it, and the drivers consult it before
// each message and each write.
type environment struct {
	settings
	machines []machine
	ended    chan struct{} // closing it ends every wait
}

type machine struct {
	dropsIncoming, dropsOutgoing atomic.Bool
	process, disk                stall
}

// A stall blocks a process or a disk for a while. Its zero value blocks nothing.
type stall struct {
	end atomic.Pointer[time.Time]
}

// A packet is a marshalled message on its way.
type packet struct {
	bytes []byte
	due   time.Time // zero on a link without delay
}

func newEnvironment(s settings) *environment {
	return &environment{settings: s, machines: make([]machine, s.nodes), ended: make(chan struct{})}
}

func (s *stall) begin(length time.Duration) {
	s.end.Store(new(time.Now().Add(length)))
}

func (e *environment) isCut(from, to int) bool {
	return e.machines[from].dropsOutgoing.Load() || e.machines[to].dropsIncoming.Load()
}

func (e *environment) drawLoss() bool {
	return rand.Float64() < e.linkLoss
}

func (e *environment) newPacket(bytes []byte) packet {
	if e.linkDelay == 0 {
		return packet{bytes: bytes}
	}
	return packet{bytes, time.Now().Add(e.linkDelay)}
}

// awaitPacket blocks until a packet has arrived, and its receiver runs.
func (e *environment) awaitPacket(p packet, to int) {
	if !p.due.IsZero() {
		time.Sleep(time.Until(p.due))
	}
	e.awaitProcess(to)
}

// awaitProcess blocks while a node is paused.
func (e *environment) awaitProcess(node int) {
	e.await(&e.machines[node].process)
}

// awaitDisk blocks for one durable write.
func (e *environment) awaitDisk(node int) {
	e.await(&e.machines[node].disk)
	time.Sleep(e.storeDelay)
}

func (e *environment) await(s *stall) {
	if end := s.end.Load(); end != nil && time.Now().Before(*end) {
		e.sleep(time.Until(*end))
	}
}

// sleep returns false if the environment has ended first.
func (e *environment) sleep(length time.Duration) bool {
	select {
	case <-time.After(length):
		return true
	case <-e.ended:
		return false
	}
}
