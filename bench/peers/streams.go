package main

import (
	"bytes"
	"context"
	"io"
	"net"
	"strconv"
	"time"

	"github.com/hashicorp/raft"
)

// A streamTransport is the network transport of one hashicorp/raft node, on the links of an environment.
type streamTransport struct {
	*raft.NetworkTransport
	ended chan struct{}
}

func newStreamTransport(e *environment, node int, backlogs []chan net.Conn) raft.Transport {
	const pooledConnections, callTimeout = 3, 10 * time.Second
	open, cancel := context.WithCancel(context.Background())
	layer := &streamLayer{e, node, backlogs, open, cancel}
	return streamTransport{raft.NewNetworkTransport(layer, pooledConnections, callTimeout, io.Discard), e.ended}
}

// AppendEntriesPipeline closes each pipeline when the trial ends. One that has failed while it was full would otherwise
// block the library's Shutdown forever.
func (t streamTransport) AppendEntriesPipeline(id raft.ServerID, peer raft.ServerAddress) (raft.AppendPipeline, error) {
	pipeline, err := t.NetworkTransport.AppendEntriesPipeline(id, peer)
	if err == nil {
		go func() {
			<-t.ended
			check(pipeline.Close())
		}()
	}
	return pipeline, err
}

// A streamLayer replaces TCP, because a real socket would stop virtual time. Connecting takes no time.
type streamLayer struct {
	*environment
	node     int
	backlogs []chan net.Conn // the connections that each node has yet to accept
	open     context.Context
	cancel   context.CancelFunc
}

func (l *streamLayer) Addr() net.Addr {
	return &net.UnixAddr{Name: string(addressOf(l.node))}
}

func (l *streamLayer) Close() error {
	l.cancel()
	return nil
}

func (l *streamLayer) Accept() (net.Conn, error) {
	select {
	case connection := <-l.backlogs[l.node]:
		return connection, nil
	case <-l.open.Done():
		return nil, net.ErrClosed
	}
}

func (l *streamLayer) Dial(address raft.ServerAddress, _ time.Duration) (net.Conn, error) {
	peer, err := strconv.Atoi(string(address))
	check(err)
	near, far := net.Pipe()
	select {
	case l.backlogs[peer] <- newStream(l.environment, far, peer, l.node):
		return newStream(l.environment, near, l.node, peer), nil
	default:
		return nil, net.ErrClosed
	}
}

// A stream is one end of a connection. The transport sends each message with one write.
type stream struct {
	net.Conn
	*environment
	from, to int
	inFlight chan packet
}

func newStream(e *environment, pipe net.Conn, from, to int) net.Conn {
	s := &stream{pipe, e, from, to, make(chan packet, 8)}
	go s.deliver()
	return s
}

func (s *stream) Write(message []byte) (int, error) {
	s.awaitProcess(s.from)
	if s.isCut(s.from, s.to) {
		return len(message), nil
	}
	select {
	case s.inFlight <- s.newPacket(bytes.Clone(message)):
		return len(message), nil
	case <-s.ended:
		return 0, net.ErrClosed
	}
}

// deliver passes the packets on. A stream cannot skip a message, so a loss closes it, which fails the call.
func (s *stream) deliver() {
	defer s.Close()
	for {
		select {
		case <-s.ended:
			return
		case p := <-s.inFlight:
			s.awaitPacket(p, s.to)
			if s.drawLoss() {
				return
			}
			if _, err := s.Conn.Write(p.bytes); err != nil {
				return
			}
		}
	}
}
