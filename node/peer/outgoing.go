package peer

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"strings"
	"sync"
	"time"
)

// An outgoing keeps both lanes to a member at one address connected, until it is cancelled.
type outgoing struct {
	t      *Transport
	id     uint64
	addr   string
	key    ed25519.PublicKey // that the member must show
	logger *slog.Logger
	lanes  [2]*lane // urgent, bulk
	ctx    context.Context
	cancel context.CancelFunc
	group  sync.WaitGroup

	mu    sync.Mutex // guards all below
	up    int        // lanes that are connected
	err   string     // the last error that was logged
	since time.Time
}

func (t *Transport) newOutgoing(id uint64, addr string, key ed25519.PublicKey) *outgoing {
	o := &outgoing{t: t, id: id, addr: addr, key: key, since: time.Now(), logger: t.opts.Logger.With("peer", id, "addr", addr)}
	o.ctx, o.cancel = context.WithCancel(context.Background())
	o.lanes[0] = newLane(urgent, t.opts.UrgentFrames, t.opts.UrgentBytes, t.opts.MaxFrame)
	o.lanes[1] = newLane(bulk, t.opts.BulkFrames, t.opts.BulkBytes, t.opts.MaxFrame)
	return o
}

func (o *outgoing) connectForever(l *lane) {
	opts := &o.t.opts
	backoff := opts.MinBackoff
	for {
		began := time.Now()
		err := o.connect(l)
		if o.ctx.Err() != nil {
			return
		}
		o.failed(err)
		if removed, ok := errors.AsType[errRemoved](err); ok {
			o.t.handler.Removed(string(removed))
		}
		if time.Since(began) > opts.MaxBackoff {
			backoff = opts.MinBackoff
		}
		timer := time.NewTimer(backoff/2 + rand.N(backoff))
		select {
		case <-timer.C:
			backoff = min(2*backoff, opts.MaxBackoff)
		case <-l.redial:
			backoff = opts.MinBackoff
		case <-o.ctx.Done():
		}
		timer.Stop()
	}
}

// connect connects a lane and returns when the connection has ended, with the reason.
func (o *outgoing) connect(l *lane) error {
	ctx, cancel := context.WithTimeout(o.ctx, o.t.opts.HandshakeTimeout)
	defer cancel()
	conn, answer, err := o.t.dialMember(ctx, o, hello{purpose: l.purpose, header: []byte(o.t.opts.Advertise)})
	if err != nil {
		return err
	}
	defer o.t.release(conn.NetConn())
	l.open(conn, answer.run)
	defer l.close()
	o.connected(+1)
	defer o.connected(-1)
	return l.carry(o.ctx, &progressConn{Conn: conn, timeout: o.t.opts.WriteTimeout}, o.t.opts.GoodbyeTimeout)
}

func (o *outgoing) connected(change int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	was := o.up == len(o.lanes)
	o.up += change
	is := o.up == len(o.lanes)
	if is != was {
		o.since = time.Now()
	}
	if is {
		o.err = ""
		o.logger.Info("member is connected")
	}
}

// failed logs an error, unless it is the same as the last one: a member may be away for days.
func (o *outgoing) failed(err error) {
	text := reason(err)
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.err == text {
		return
	}
	o.err, o.since = text, time.Now()
	level := slog.LevelWarn
	if strings.HasSuffix(text, string(errUnborn)) { // as in every first start
		level = slog.LevelInfo
	}
	o.logger.Log(o.ctx, level, "no connection to member", "err", text)
}

// reason returns the text of an error without the ports, which differ with every attempt.
func reason(err error) string {
	var op *net.OpError
	if errors.As(err, &op) {
		return op.Op + ": " + op.Err.Error()
	}
	var refused interface{ Refusal() string }
	if errors.As(err, &refused) {
		return "refused: " + refused.Refusal()
	}
	return err.Error()
}

func (o *outgoing) status() PeerStatus {
	o.mu.Lock()
	defer o.mu.Unlock()
	return PeerStatus{ID: o.id, Addr: o.addr, Connected: o.up == len(o.lanes), LastError: o.err, Since: o.since}
}

// dialMember connects to a member that the cluster has, and exchanges hello and reply.
func (t *Transport) dialMember(ctx context.Context, o *outgoing, h hello) (*secureConn, reply, error) {
	t.mu.RLock()
	h.cluster = t.cluster
	t.mu.RUnlock()
	return t.dial(ctx, o.addr, func(conn *secureConn) (hello, error) {
		if !bytes.Equal(conn.other(), o.key) {
			return h, errRefusal(fmt.Sprintf("%s shows another key than member %d: its data directory was emptied, "+
				"a member of another cluster listens there, or something in between reads the connection", o.addr, o.id))
		}
		return h, nil
	})
}

// dial connects to an address. It sends the hello that greet returns once the other side has shown its key, and reads
// the reply. The caller must release the connection. A refusal is a *RemoteError, an errRemoved or an errRefusal.
func (t *Transport) dial(ctx context.Context, addr string, greet func(*secureConn) (hello, error)) (*secureConn, reply, error) {
	self := t.self.Load()
	if self == nil {
		return nil, reply{}, errNoKey
	}
	dialed, err := t.opts.Dial(ctx, addr)
	if err != nil {
		return nil, reply{}, fmt.Errorf("connect to member at %s: %w", addr, err)
	}
	if !t.track(dialed) {
		dialed.Close()
		return nil, reply{}, errStopped
	}
	stop := context.AfterFunc(ctx, func() { dialed.SetDeadline(time.Unix(1, 0)) })
	conn, answer, err := t.shakeHands(self, dialed, greet)
	if !stop() {
		err = ctx.Err()
	}
	if err != nil {
		t.release(dialed)
		return nil, reply{}, fmt.Errorf("handshake with member at %s: %w", addr, err)
	}
	return conn, answer, nil
}

func (t *Transport) shakeHands(self *identity, dialed net.Conn, greet func(*secureConn) (hello, error)) (*secureConn, reply, error) {
	conn, err := self.dial(dialed)
	if err != nil {
		return nil, reply{}, err
	}
	h, err := greet(conn)
	if err != nil {
		return nil, reply{}, err
	}
	h.run = t.run
	encoded, err := h.encode()
	if err != nil {
		return nil, reply{}, err
	}
	if _, err := conn.Write(encoded); err != nil {
		return nil, reply{}, err
	}
	answer, err := readReply(conn)
	if err == nil && answer.refusal != "" {
		err = remoteError(answer.refusal)
		if answer.removed {
			err = errRemoved(err.Error())
		}
	}
	return conn, answer, err
}
