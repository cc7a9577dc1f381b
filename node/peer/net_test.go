package peer

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"sync"
	"testing"
	"testing/synctest"

	"printq/internal/wait"
	"printq/queue"
)

// A network is one of pipes, so that tests run in virtual time. A host is one process: it can be killed.
type network struct {
	mu        sync.Mutex
	listeners map[string]*pipeListener
	conns     map[string][]net.Conn // by either end's address
}

func newNetwork() *network {
	return &network{listeners: map[string]*pipeListener{}, conns: map[string][]net.Conn{}}
}

type pipeListener struct {
	n     *network
	addr  string
	conns chan net.Conn
	done  chan struct{}
	once  sync.Once
}

type pipeAddr string

func (a pipeAddr) Network() string { return "pipe" }
func (a pipeAddr) String() string  { return string(a) }

func (n *network) listen(addr string) *pipeListener {
	n.mu.Lock()
	defer n.mu.Unlock()
	l := &pipeListener{n: n, addr: addr, conns: make(chan net.Conn), done: make(chan struct{})}
	n.listeners[addr] = l
	return l
}

func (l *pipeListener) Addr() net.Addr { return pipeAddr(l.addr) }
func (l *pipeListener) Close() error   { l.once.Do(func() { close(l.done) }); return nil }
func (l *pipeListener) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.done:
		return nil, net.ErrClosed
	}
}

func (n *network) dialer(from string) func(context.Context, string) (net.Conn, error) {
	return func(ctx context.Context, to string) (net.Conn, error) {
		n.mu.Lock()
		l := n.listeners[to]
		alive := n.listeners[from] != nil || from == ""
		n.mu.Unlock()
		if l == nil || !alive {
			return nil, errors.New("connection refused")
		}
		near, far := net.Pipe()
		select {
		case l.conns <- far:
		case <-l.done:
			return nil, errors.New("connection refused")
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		n.mu.Lock()
		defer n.mu.Unlock()
		n.conns[to] = append(n.conns[to], near, far)
		n.conns[from] = append(n.conns[from], near, far)
		return near, nil
	}
}

// kill ends a host as SIGKILL does: nothing is said, and its kernel closes what it had.
func (n *network) kill(addr string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, c := range n.conns[addr] {
		c.Close()
	}
	n.listeners[addr].Close()
	delete(n.listeners, addr)
	delete(n.conns, addr)
}

// A recorder is a Handler that remembers.
type recorder struct {
	mu      sync.Mutex
	events  []string
	frames  []string
	changed chan struct{} // holds one
	hold    func(kind byte)
	stream  func(ctx context.Context, header []byte, w io.Writer) error
	probe   func(ctx context.Context) ([]byte, error)
}

func newRecorder() *recorder { return &recorder{changed: make(chan struct{}, 1)} }

func (r *recorder) note(list *[]string, text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	*list = append(*list, text)
	wait.Signal(r.changed)
}

func (r *recorder) Receive(from uint64, kind byte, body []byte) {
	if r.hold != nil {
		r.hold(kind)
	}
	r.note(&r.frames, fmt.Sprintf("%d %c %s", from, kind, bodyOf(body)))
}
func (r *recorder) Arriving(uint64)     {}
func (r *recorder) Connected(id uint64) { r.note(&r.events, fmt.Sprintf("connected %d", id)) }
func (r *recorder) Disconnected(id uint64, reset bool) {
	r.note(&r.events, fmt.Sprintf("disconnected %d reset=%v", id, reset))
}

func (r *recorder) Removed(why string) { r.note(&r.events, "removed: "+why) }

// An aliveWriter is what a recorder's stream writes to.
type aliveWriter struct {
	io.Writer
	keepAlive func()
}

func (r *recorder) ServeStream(ctx context.Context, from uint64, header []byte, w io.Writer, keepAlive func()) error {
	return r.stream(ctx, header, aliveWriter{w, keepAlive})
}

func (r *recorder) ServeProbe(ctx context.Context) ([]byte, error) { return r.probe(ctx) }

func (r *recorder) seen(list *[]string) []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(*list)
}

// take returns the events since the last take.
func (r *recorder) take() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	events := r.events
	r.events = nil
	return events
}

// A host is a transport that runs.
type host struct {
	*Transport
	*recorder
	stop func() // and waits
}

func (n *network) start(t *testing.T, id uint64, change ...func(*Options, *recorder)) *host {
	t.Helper()
	addr := fmt.Sprint("host", id)
	r := newRecorder()
	opts := Options{ID: id, Listener: n.listen(addr), Dial: n.dialer(addr), Logger: slog.New(slog.DiscardHandler)}
	for _, c := range change {
		c(&opts, r)
	}
	return run(t, opts, r)
}

func run(t testing.TB, opts Options, r *recorder) *host {
	t.Helper()
	opts.Secret = cmp.Or(opts.Secret, "secret")
	tr, err := New(opts, r)
	if err != nil {
		t.Fatal(err)
	}
	tr.SetKey(keyOf(opts.ID))
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- tr.Run(ctx) }()
	stop := sync.OnceFunc(func() {
		cancel()
		// A killed host cannot accept, and says so.
		if err := <-ended; err != nil && !errors.Is(err, net.ErrClosed) {
			t.Errorf("Run: %v", err)
		}
	})
	return &host{tr, r, stop}
}

// keyOf returns the key of a member.
func keyOf(id uint64) ed25519.PrivateKey {
	seed := make([]byte, ed25519.SeedSize)
	seed[0] = byte(id)
	return ed25519.NewKeyFromSeed(seed)
}

// SetCluster names members at these addresses, each with its key.
func (h *host) SetCluster(cluster string, addrs map[uint64]string) {
	var members []*queue.Member
	for id, addr := range addrs {
		members = append(members, &queue.Member{Id: id, Peer: addr, Key: keyOf(id).Public().(ed25519.PublicKey)})
	}
	h.Transport.SetCluster(cluster, members)
}

// connect connects to a member and shows a key.
func (n *network) connect(t *testing.T, to string, key ed25519.PrivateKey) *secureConn {
	t.Helper()
	raw, err := n.dialer("")(t.Context(), to)
	if err != nil {
		t.Fatal(err)
	}
	return handshake(t, raw, key)
}

func handshake(t *testing.T, raw net.Conn, key ed25519.PrivateKey) *secureConn {
	t.Helper()
	conn, err := newIdentity(9, key).dial(raw)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return conn
}

// say sends a hello and returns the reply.
func say(t *testing.T, conn *secureConn, h hello) reply {
	t.Helper()
	bytes, err := h.encode()
	if err != nil {
		t.Fatal(err)
	}
	go conn.Write(bytes)
	r, err := readReply(conn)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

var three = map[uint64]string{1: "host1", 2: "host2", 3: "host3"}

// pair is two members that are connected, in a bubble of virtual time that ends with them.
func pair(t *testing.T, change func(*Options, *recorder), test func(t *testing.T, n *network, a, b *host)) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		if change == nil {
			change = func(*Options, *recorder) {}
		}
		a, b := n.start(t, 1, change), n.start(t, 2, change)
		defer a.stop()
		defer b.stop()
		members := map[uint64]string{1: "host1", 2: "host2"}
		a.SetCluster("c", members)
		b.SetCluster("c", members)
		synctest.Wait()
		test(t, n, a, b)
	})
}
