// Package peer carries messages and streams between members, over TCP with a small framed protocol of its own.
//
// What a caller can rely on:
//
//  1. Each member dials two connections to every other one: for urgent frames and for bulk, so that a heartbeat never waits
//     behind a document. Frames of one connection arrive in the order in which they were sent.
//  2. A frame arrives whole and unchanged, once, or not at all. Frames that wait when a connection breaks are dropped.
//  3. [Transport.Send] never blocks, and the memory that waits for a peer is bounded.
//  4. [Handler.Connected] and [Handler.Disconnected] alternate for each member. They are about the urgent connection that the
//     member made to this one. Disconnected follows the last frame.
//  5. A stream ends with io.EOF only if the other side said that it is complete.
//  6. [Transport.Run] returns when every goroutine of the transport has ended and every connection is closed.
//  7. Frames and streams come from members that [Transport.SetCluster] has named, and go to nobody else: each side of a
//     connection proves that it has the key that stands there. Probes are for those who know the cluster's secret.
//     Strangers are told why they are refused, and nothing about the member or its cluster.
package peer

import (
	"bytes"
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"printq/internal/texts"
	"printq/node/consensus"
	"printq/queue"
)

// errStopped: the transport has been stopped.
var errStopped = errors.New("peer transport is stopped")

// errNoAddress: the member's address is not known.
var errNoAddress = errors.New("no address for member")

// Handler takes what other members send. The methods are called from the transport's goroutines.
type Handler interface {
	// Receive takes a frame. The body is valid only during the call. If the member is behind, Receive blocks, and with it
	// the connection that the frame came by.
	Receive(from uint64, kind byte, body []byte)
	// Arriving is called a few times a second while bytes of bulk frames arrive.
	Arriving(from uint64)
	// Connected and Disconnected tell of a member's urgent connection. reset is true if it ended without a goodbye and
	// this member did not end it, as happens when the process at the other end dies.
	Connected(id uint64)
	Disconnected(id uint64, reset bool)
	// Removed tells that another member refuses this one, because it was removed from the cluster. It may be called again.
	Removed(why string)
	// ServeStream writes the stream that the header names. Its error is sent to the other side as text. keepAlive tells the
	// reader that the stream is still being prepared.
	ServeStream(ctx context.Context, from uint64, header []byte, w io.Writer, keepAlive func()) error
	// ServeProbe answers a probe, also before there is a cluster.
	ServeProbe(ctx context.Context) ([]byte, error)
}

// A RemoteError is what another member answered in place of a connection or a stream.
type RemoteError struct{ Text string }

// remoteError leaves out what is not to be shown on a terminal: anybody may have sent the text.
func remoteError(text string) *RemoteError {
	return &RemoteError{texts.Remove(text, texts.Unprintable)}
}

func (e *RemoteError) Error() string { return e.Text }

// Refusal is Error, for those who look for a reason to show to an administrator.
func (e *RemoteError) Refusal() string { return e.Text }

// A Transport implements node.Transport. All methods may be called at any time from any goroutine, but Run only once.
type Transport struct {
	opts     Options
	handler  Handler
	listener net.Listener
	// run tells this process from earlier ones of the same member.
	run       uint64
	streams   chan struct{} // holds a token for each stream that is served
	questions chan struct{} // the same for questions
	self      atomic.Pointer[identity]
	refused   complaints

	mu      sync.RWMutex // guards the fields below
	cluster string
	peers   map[uint64]*peer
	removed map[string]uint64 // the members that have left, by their keys
	// Peers that were removed while they were connected. The handler is still to be told of the end.
	leaving  map[uint64]*peer
	conns    map[net.Conn]bool // that are open; true: accepted, false: dialed
	accepted int               // of conns
	running  bool
	stopped  bool
	group    sync.WaitGroup // what Run waits for; nothing is added once stopped is true
}

// New listens, so that the address is known. It accepts and dials nothing before Run.
func New(opts Options, handler Handler) (*Transport, error) {
	if opts.ID == 0 {
		return nil, errors.New("peer transport: the member id is 0")
	}
	if opts.Secret == "" {
		return nil, errors.New("peer transport: there is no secret, so anybody could prove that they know it")
	}
	opts.fill()
	l := opts.Listener
	if l == nil {
		lc := net.ListenConfig{KeepAliveConfig: keepAlive}
		var err error
		if l, err = lc.Listen(context.Background(), "tcp", opts.ListenAddr); err != nil {
			return nil, fmt.Errorf("listen for members: %w", err)
		}
	}
	opts.Advertise = cmp.Or(opts.Advertise, l.Addr().String())
	return &Transport{
		opts: opts, handler: handler, listener: l, run: rand.Uint64(),
		streams: make(chan struct{}, opts.MaxStreams), questions: make(chan struct{}, maxQuestions),
		peers: map[uint64]*peer{}, leaving: map[uint64]*peer{}, conns: map[net.Conn]bool{},
	}, nil
}

// Addr returns the address at which others reach this member.
func (t *Transport) Addr() string { return t.opts.Advertise }

// Run accepts and dials connections until ctx ends, then says goodbye to every peer. It returns an error if it can no
// longer accept connections.
func (t *Transport) Run(ctx context.Context) error {
	t.start()
	accepting := make(chan error, 1)
	go func() { accepting <- t.accept(ctx) }()
	var err error
	select {
	case <-ctx.Done():
		t.listener.Close()
		<-accepting
	case err = <-accepting:
		t.listener.Close()
	}
	t.stop()
	return err
}

func (t *Transport) start() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.running = true
	for _, p := range t.peers {
		t.launch(p.out)
	}
}

// stop ends the outgoing connections first, so that frames still arrive while the goodbyes are sent.
func (t *Transport) stop() {
	t.mu.Lock()
	t.stopped = true
	outs := make([]*outgoing, 0, len(t.peers))
	for _, p := range t.peers {
		p.out.cancel()
		outs = append(outs, p.out)
	}
	t.mu.Unlock()
	for _, o := range outs {
		o.group.Wait()
	}
	t.mu.Lock()
	peers := make([]*peer, 0, len(t.peers))
	for _, p := range t.peers {
		peers = append(peers, p)
	}
	t.mu.Unlock()
	for _, p := range peers {
		p.retire()
	}
	t.closeConns()
	t.group.Wait()
}

func (t *Transport) closeConns() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for conn := range t.conns {
		conn.Close()
	}
}

// SetKey sets the key that this member shows. Before it, no connection is made or accepted.
func (t *Transport) SetKey(key ed25519.PrivateKey) { t.self.Store(newIdentity(t.opts.ID, key)) }

// SetCluster sets the cluster's id and its members, this one possibly included. It may be called again with other
// members; connections with those that did not change stay open, and the others are closed. Members that have left are
// told so when they connect. The id must not change once it is set.
func (t *Transport) SetCluster(cluster string, members []*queue.Member) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.stopped {
		return
	}
	t.cluster, t.removed = cluster, map[string]uint64{}
	for _, m := range members {
		if m.GetLeft() != 0 {
			t.removed[string(m.GetKey())] = m.GetId()
		}
	}
	members = slices.DeleteFunc(slices.Clone(members), func(m *queue.Member) bool { return !queue.Belongs(m) })
	for _, p := range t.peers {
		if !slices.ContainsFunc(members, func(m *queue.Member) bool { return m.GetId() == p.id && bytes.Equal(m.GetKey(), p.key) }) {
			t.drop(p)
		}
	}
	for _, m := range members {
		if m.GetId() == t.opts.ID {
			continue
		}
		p := t.peers[m.GetId()]
		if p == nil {
			p = &peer{id: m.GetId(), key: m.GetKey(), handler: t.handler}
			t.peers[p.id] = p
		}
		if p.out == nil || p.listed != m.GetPeer() {
			p.listed = m.GetPeer()
			t.redirect(p, p.listed)
		}
	}
}

// redirect gives a peer an address. The caller holds t.mu.
func (t *Transport) redirect(p *peer, addr string) {
	if p.out != nil {
		if p.out.addr == addr {
			return
		}
		p.out.cancel()
	}
	p.out = t.newOutgoing(p.id, addr, p.key)
	t.launch(p.out)
}

// drop removes a peer. The caller holds t.mu. It may be the handler itself, so the handler is told from another
// goroutine.
func (t *Transport) drop(p *peer) {
	delete(t.peers, p.id)
	p.out.cancel()
	if p.incoming.Load() > 0 {
		t.leaving[p.id] = p
	}
	if !t.stopped {
		t.group.Go(p.retire)
	}
}

// launch starts the lanes of a peer if Run is there to wait for them. The caller holds t.mu.
func (t *Transport) launch(o *outgoing) {
	if !t.running || t.stopped || o.addr == "" {
		return
	}
	for _, l := range o.lanes {
		t.group.Add(1)
		o.group.Add(1)
		go func() {
			defer t.group.Done()
			defer o.group.Done()
			o.connectForever(l)
		}()
	}
}

// Send queues a frame for a member. It never blocks, and reports false if the frame was dropped.
func (t *Transport) Send(to uint64, f consensus.Frame) bool {
	t.mu.RLock()
	p := t.peers[to]
	if p == nil {
		t.mu.RUnlock()
		return false
	}
	o := p.out
	t.mu.RUnlock()
	if f.Urgent {
		return o.lanes[0].push(f)
	}
	return o.lanes[1].push(f)
}

// A PeerStatus describes the connections that this member makes to another one.
type PeerStatus struct {
	ID        uint64
	Addr      string
	Connected bool
	// Why it is not connected, as the other member may have said; empty: connected, or not tried yet.
	LastError string
	// When Connected or LastError last changed.
	Since time.Time
}

// Peers returns the status of every peer, by id.
func (t *Transport) Peers() []PeerStatus {
	t.mu.RLock()
	defer t.mu.RUnlock()
	list := make([]PeerStatus, 0, len(t.peers))
	for _, p := range t.peers {
		list = append(list, p.out.status())
	}
	slices.SortFunc(list, func(a, b PeerStatus) int { return cmp.Compare(a.ID, b.ID) })
	return list
}

// track registers a dialed connection, which the end of Run will close. It reports false if Run has ended.
func (t *Transport) track(conn net.Conn) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.stopped {
		return false
	}
	t.conns[conn] = false
	return true
}

// admit registers an accepted connection and starts to serve it. It reports false if there are too many, or if Run has
// ended.
func (t *Transport) admit(conn net.Conn) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.stopped || t.accepted >= t.opts.MaxConns {
		return false
	}
	t.conns[conn] = true
	t.accepted++
	t.group.Go(func() {
		defer t.release(conn)
		t.serve(conn)
	})
	return true
}

// release closes a tracked connection. It may be called again.
func (t *Transport) release(conn net.Conn) {
	conn.Close()
	t.mu.Lock()
	defer t.mu.Unlock()
	if accepted, ok := t.conns[conn]; ok {
		delete(t.conns, conn)
		if accepted {
			t.accepted--
		}
	}
}
