package peer

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"printq/internal/wait"
)

// A peer is another member, with the connections in both directions.
type peer struct {
	id      uint64
	key     ed25519.PublicKey
	handler Handler
	listed  string // its address in the list of members; guarded by the transport's mutex, as out is
	out     *outgoing

	incoming atomic.Int32 // connections that it made

	mu        sync.Mutex // guards the fields below; held during calls of the handler, so that they come in order
	in        [2]*incoming
	connected bool // as the handler was told
	retired   bool
}

// An incoming is a connection for frames that a member made to this one.
type incoming struct {
	lane int // 0: urgent
	conn net.Conn
	ours bool          // this member ended it; guarded by the peer's mutex
	done chan struct{} // closed after its last frame was passed on
}

// attach puts a new connection into its lane. It closes the older one and waits until its last frames are passed on, so that
// frames stay in order. It reports false if the peer was removed.
func (p *peer) attach(in *incoming) bool {
	p.mu.Lock()
	if p.retired {
		p.mu.Unlock()
		return false
	}
	p.incoming.Add(1)
	older := p.in[in.lane]
	p.in[in.lane] = in
	if older != nil {
		older.conn.Close()
	}
	if in.lane == 0 && !p.connected {
		p.connected = true
		p.handler.Connected(p.id)
	}
	p.mu.Unlock()
	if older != nil {
		<-older.done
	}
	return true
}

// detach ends a connection, and tells the handler unless a newer one has taken its place.
func (p *peer) detach(in *incoming, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	defer close(in.done)
	defer p.incoming.Add(-1)
	if p.in[in.lane] != in {
		return
	}
	p.in[in.lane] = nil
	if in.lane == 0 {
		p.connected = false
		p.handler.Disconnected(p.id, !in.ours && !errors.Is(err, errGoodbye) && !errors.Is(err, errFrame))
	}
}

// retire closes the connections that the member made, and accepts no more.
func (p *peer) retire() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.retired = true
	for _, in := range p.in {
		if in != nil {
			in.ours = true
			in.conn.Close()
		}
	}
}

// accept accepts connections until the listener is closed. It survives a shortage of file descriptors.
func (t *Transport) accept(ctx context.Context) error {
	const pause = 50 * time.Millisecond
	for {
		conn, err := t.listener.Accept()
		if err != nil {
			if ctx.Err() != nil {
				return nil
			}
			if errors.Is(err, net.ErrClosed) {
				return fmt.Errorf("accept members: %w", err)
			}
			t.opts.Logger.Warn("cannot accept a member's connection", "err", err)
			_ = wait.Sleep(ctx, pause)
			continue
		}
		if tcp, ok := conn.(*net.TCPConn); ok {
			tcp.SetKeepAliveConfig(keepAlive)
		}
		if !t.admit(conn) {
			conn.Close()
			t.opts.Logger.Debug("refused a connection: there are too many", "from", conn.RemoteAddr())
		}
	}
}

// serve serves an accepted connection until it ends.
func (t *Transport) serve(accepted net.Conn) {
	accepted.SetDeadline(time.Now().Add(t.opts.HandshakeTimeout))
	self := t.self.Load()
	if self == nil {
		return // the other side will try again
	}
	conn, err := self.accept(accepted)
	if err != nil {
		t.opts.Logger.Debug("connection without a handshake", "from", accepted.RemoteAddr(), "err", err)
		return
	}
	h, err := readHello(conn)
	var from *peer
	if err == nil {
		from, err = t.examine(conn, h)
	}
	var refusal errRefusal
	var removed errRemoved
	switch {
	case errors.As(err, &removed):
		t.refuse(conn, reply{refusal: string(removed), removed: true})
	case errors.As(err, &refusal):
		t.refuse(conn, reply{refusal: string(refusal)})
	case err != nil:
		t.opts.Logger.Debug("connection without a hello", "from", accepted.RemoteAddr(), "err", err)
	case h.purpose == probe:
		t.serveProbe(conn)
	case h.purpose == stream:
		t.serveStream(conn, from.id, h.header)
	default:
		t.serveMessages(conn, from, h)
	}
}

const (
	// errUnborn is usual for a moment while a cluster forms.
	errUnborn errRefusal = "the member that is dialed is not part of a cluster yet"
	// errStranger also stands for a member that was removed so long ago that its record is gone.
	errStranger errRefusal = "the member that is dialed does not know the key of the one that dials: " +
		"that one belongs to another cluster, or its data directory was emptied, or it joined while the dialed one was away"
)

// examine returns who has said hello; nil: it probes. An errRefusal says why it is refused.
func (t *Transport) examine(conn *secureConn, h hello) (*peer, error) {
	if h.purpose == probe {
		return nil, conn.check(t.opts.Secret, h.header)
	}
	t.mu.RLock()
	defer t.mu.RUnlock()
	if t.cluster == "" {
		return nil, errUnborn
	}
	for _, p := range t.peers {
		switch {
		case !bytes.Equal(p.key, conn.other()):
		case h.cluster != t.cluster:
			return nil, errRefusal(fmt.Sprintf("the member that is dialed belongs to cluster %q, not %q", t.cluster, h.cluster))
		case h.purpose < urgent || h.purpose > stream:
			return nil, errRefusal(h.purpose.String() + " is not known here")
		default:
			return p, nil
		}
	}
	if id := t.removed[string(conn.other())]; id != 0 && h.cluster != t.cluster {
		return nil, errRemoved(fmt.Sprintf("cluster %s was recovered as cluster %s without member %d: keep its data directory if it may "+
			"have jobs that the new cluster lacks, and join with an empty one by printq member add", h.cluster, t.cluster, id))
	} else if id != 0 {
		return nil, errRemoved(fmt.Sprintf("member %d was removed from the cluster: to let its machine join again, run `printq member add` "+
			"on a machine of another member, and start with the line that it prints", id))
	}
	return nil, errStranger
}

// refuse answers with a reason. It reads what the other side still sends, since closing the connection earlier could
// discard the answer.
func (t *Transport) refuse(conn *secureConn, r reply) {
	if r.refusal != string(errUnborn) {
		t.refused.log(t.opts.Logger, conn.RemoteAddr(), r.refusal)
	}
	if _, err := conn.Write(r.encode()); err != nil {
		return
	}
	io.CopyN(io.Discard, conn, helloSize+maxCluster+maxHeader)
}

// welcome accepts a hello and lifts the deadline of the handshake.
func (t *Transport) welcome(conn net.Conn) error {
	if _, err := conn.Write(reply{run: t.run}.encode()); err != nil {
		return err
	}
	return conn.SetDeadline(time.Time{})
}

func (t *Transport) serveMessages(conn *secureConn, p *peer, h hello) {
	in := &incoming{conn: conn, done: make(chan struct{})}
	if h.purpose == bulk {
		in.lane = 1
	}
	if !t.mayAttach(p) || !p.attach(in) {
		t.refuse(conn, reply{refusal: "the member that is dialed is closing its connections with this one"})
		return
	}
	t.connectBack(p, h)
	err := t.welcome(conn)
	if err == nil {
		err = t.receive(t.watched(conn, p.id, h.purpose), p.id)
	}
	p.detach(in, err)
	if errors.Is(err, errFrame) {
		t.opts.Logger.Error("connection from a member is damaged", "peer", p.id, "err", err)
	}
}

// mayAttach reports whether the last connection of an earlier peer with that id has ended, so that the handler is told
// of its end first.
func (t *Transport) mayAttach(p *peer) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if old := t.leaving[p.id]; old != nil && old.incoming.Load() > 0 {
		return false
	}
	delete(t.leaving, p.id)
	return true
}

// connectBack makes this member connect at once to one that has connected to it. That one may have moved to another address,
// which it names: it cannot write it into the log before it hears the leader.
func (t *Transport) connectBack(p *peer, h hello) {
	t.mu.Lock()
	if addr := string(h.header); addr != "" && t.peers[p.id] == p {
		t.redirect(p, addr)
	}
	lanes := p.out.lanes
	t.mu.Unlock()
	for _, l := range lanes {
		l.peerConnected(h.run)
	}
}

func (t *Transport) receive(conn io.Reader, from uint64) error {
	frames := newFrameReader(conn, t.opts.MaxFrame)
	for {
		kind, body, err := frames.next()
		if err != nil {
			return err
		}
		t.handler.Receive(from, kind, body)
	}
}
