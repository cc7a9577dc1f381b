package node

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"printq/node/consensus"
	"printq/queue"
	"printq/queue/queuepb"
)

// hub carries frames and streams between nodes of one process.
type hub struct {
	mu    sync.Mutex
	nodes map[uint64]*Node
	cut   map[uint64]bool
}

type hubTransport struct {
	h  *hub
	id uint64
}

func addr(id uint64) string { return fmt.Sprintf("host%d:1", id) }

func (h *hub) node(from, to uint64) *Node {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.cut[from] || h.cut[to] {
		return nil
	}
	return h.nodes[to]
}

func (h *hub) cutAll(cut bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for id := range h.nodes {
		h.cut[id] = cut
	}
}

func (h *hub) set(id uint64, n *Node) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.nodes[id] = n
}

func (t hubTransport) Send(to uint64, f consensus.Frame) bool {
	n := t.h.node(t.id, to)
	if n == nil {
		return false
	}
	body, err := proto.Marshal(f.Message)
	if err != nil {
		panic(err)
	}
	go n.Receive(t.id, f.Kind, body)
	return true
}

func (t hubTransport) Stream(ctx context.Context, to uint64, header []byte) (io.ReadCloser, error) {
	n := t.h.node(t.id, to)
	if n == nil {
		return nil, errors.New("cut off")
	}
	r, w := io.Pipe()
	go func() {
		err := n.ServeStream(ctx, t.id, header, w, func() {})
		if err == nil {
			err = io.EOF
		}
		w.CloseWithError(err)
	}()
	return r, nil
}

func (t hubTransport) Probe(ctx context.Context, to string) ([]byte, error) {
	for id := range uint64(4) {
		if addr(id) == to {
			if n := t.h.node(t.id, id); n != nil {
				return n.ServeProbe(ctx)
			}
		}
	}
	return nil, errors.New("nobody there")
}

func (t hubTransport) SetKey(ed25519.PrivateKey) {}

// SetCluster connects the member with those that are up.
func (t hubTransport) SetCluster(string, []*queue.Member) {
	t.h.mu.Lock()
	defer t.h.mu.Unlock()
	for id, n := range t.h.nodes {
		if n != nil && id != t.id {
			go n.Connected(t.id)
			go t.h.nodes[t.id].Connected(id)
		}
	}
}

func setPrinter(name, device string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_SetPrinter{SetPrinter: &queuepb.SetPrinter{
		Name: name, Settings: &queuepb.PrinterSettings{Devices: []string{device}},
	}}}
}

func submit(printer string, doc []byte) *queuepb.Command {
	sum := sha256.Sum256(doc)
	return &queuepb.Command{Body: &queuepb.Command_Submit{Submit: &queuepb.Submit{
		Printer: printer, Bytes: uint64(len(doc)), Sha256: sum[:], Format: "text/plain", Pages: 1, Units: 1, Copies: 1,
	}}}
}

// quietDriver prints nothing.
type quietDriver struct{}

func (quietDriver) Lead(context.Context, uint64, []queue.Drive) {}
func (quietDriver) Changed([]queue.Drive)                       {}
func (quietDriver) Finish(context.Context) error                { return nil }
func (quietDriver) WindDown(context.Context) error              { return nil }
func (quietDriver) RunEmpty(context.Context) error              { return nil }
func (quietDriver) Steps() uint64                               { return uint64(time.Now().UnixNano()) }
func (quietDriver) Probe(context.Context, string, bool) error   { return errors.ErrUnsupported }
func (quietDriver) SelfTest(context.Context) bool               { return true }

// A cluster is three nodes on disk, in virtual time.
type cluster struct {
	t    *testing.T
	h    *hub
	dir  string
	stop map[uint64]func() error
	list map[uint64]string
	opts func(*Options)

	driver Driver
}

func newCluster(t *testing.T) *cluster {
	return &cluster{
		t: t, h: &hub{nodes: map[uint64]*Node{}, cut: map[uint64]bool{}}, dir: t.TempDir(), stop: map[uint64]func() error{},
		list: map[uint64]string{1: addr(1), 2: addr(2), 3: addr(3)}, driver: quietDriver{},
	}
}

func (c *cluster) data(id uint64) string { return filepath.Join(c.dir, fmt.Sprint(id)) }

func (c *cluster) start(id uint64) *Node {
	c.t.Helper()
	o := Options{ID: id, Dir: c.data(id), Members: maps.Clone(c.list), HTTP: "h", Peer: addr(id), LowDisk: 1, SegmentBytes: 1 << 20}
	if c.opts != nil {
		c.opts(&o)
	}
	n, err := New(o)
	if err != nil {
		c.t.Fatal(err)
	}
	c.h.set(id, n)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- n.Run(ctx, hubTransport{c.h, id}, c.driver) }()
	c.stop[id] = func() error {
		cancel()
		err := <-ended
		c.h.set(id, nil)
		delete(c.stop, id)
		return err
	}
	return n
}

func (c *cluster) all() {
	for id := range c.list {
		c.start(id)
	}
	c.ready()
}

func (c *cluster) restart() {
	c.t.Helper()
	c.end()
	c.all()
}

func (c *cluster) ready() {
	c.t.Helper()
	for _, n := range c.h.nodes {
		for i := 0; n != nil && n.Ready() != nil; i++ {
			if i == 1000 {
				c.t.Fatalf("member %d is never ready: %v", n.cfg.ID, n.Ready())
			}
			time.Sleep(100 * time.Millisecond) // virtual
		}
	}
}

func (c *cluster) end() {
	c.t.Helper()
	for _, id := range []uint64{1, 2, 3} {
		if stop := c.stop[id]; stop != nil {
			if err := stop(); err != nil {
				c.t.Errorf("member %d: %v", id, err)
			}
		}
	}
}

func (c *cluster) print(n *Node, printer string, doc []byte) uint64 {
	c.t.Helper()
	a, err := n.Propose(c.t.Context(), submit(printer, doc), doc)
	if err != nil {
		c.t.Fatal(err)
	}
	return a.Job
}

func (c *cluster) read(n *Node, job uint64) []byte {
	c.t.Helper()
	s, err := n.Job(job)
	if err != nil {
		c.t.Fatal(err)
	}
	r, err := n.OpenDocument(c.t.Context(), s.Job)
	if err != nil {
		c.t.Fatal(err)
	}
	defer r.Close()
	b, err := io.ReadAll(r)
	if err != nil {
		c.t.Fatal(err)
	}
	return b
}
