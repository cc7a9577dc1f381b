package clients

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// TestLabelsOverRawAndLPD sends labels over raw TCP and LPD through all members, while the leader is killed twice.
// Every acknowledged label must come out once. LPD clients send a job again until it is acknowledged; raw TCP clients
// go on with another label.
func TestLabelsOverRawAndLPD(t *testing.T) {
	t.Parallel()
	const each, clients = 200, 3
	ctx := harness.Within(t, 90*time.Second)
	c := harness.NewCluster(t)
	f := newFrontLoad(t, c)
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	c.Printer(ctx, "labels", "?delay=1ms")
	group, sending := errgroup.WithContext(ctx)
	for i := range clients {
		group.Go(func() error { return f.send(sending, "raw", i, each/clients+1, f.raw) })
		group.Go(func() error { return f.send(sending, "lpd", i, each/clients+1, f.lpd) })
	}
	for _, at := range []int{each / 4, each} {
		harness.Until(ctx, t, fmt.Sprintf("%d labels are acknowledged", at), func() bool { return f.count() >= at })
		leader := c.Leader(ctx)
		c.Kill(leader)
		harness.Sleep(ctx, 300*time.Millisecond)
		c.Start(leader)
		c.Ready(ctx, leader)
	}
	if err := group.Wait(); err != nil {
		t.Fatal(err)
	}
	c.Ready(ctx, c.Members...)
	quiet(ctx, c)
	f.check()
	c.CompareLogs(ctx)
}

// TestKilledMemberAcknowledgesNothing kills a member that has received a label and cannot commit it. The kernel then
// closes its connections, which must not look like an acknowledgement.
func TestKilledMemberAcknowledgesNothing(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 30*time.Second)
	c := harness.NewCluster(t)
	f := newFrontLoad(t, c)
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	c.Printer(ctx, "labels", "")
	last := c.Members[0]
	c.Kill(c.Others(last)...)
	ends := map[string]chan error{"raw": make(chan error, 1), "lpd": make(chan error, 1)}
	go func() { ends["raw"] <- f.raw(ctx, 0, 0, "a label") }()
	go func() { ends["lpd"] <- f.tryLPD(ctx, f.lpdAddr[0], 1, "a label", false) }()
	harness.Sleep(ctx, 500*time.Millisecond) // they wait for the commit now
	c.Kill(last)
	for kind, end := range ends {
		if err := <-end; !errors.Is(err, syscall.ECONNRESET) {
			t.Errorf("%s: the client sees %v", kind, err)
		}
	}
}

// TestLargeOverRawAndLPD sends documents that do not fit into one entry, and checks the members' memory.
func TestLargeOverRawAndLPD(t *testing.T) {
	t.Parallel()
	const bytes = 64 << 20
	ctx := harness.Within(t, 60*time.Second)
	c := harness.NewCluster(t)
	f := newFrontLoad(t, c)
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	c.Printer(ctx, "labels", "")
	m := c.Others(c.Leader(ctx))[0].ID - 1
	sent := []harness.Body{harness.Noise("%!PS\n", bytes, 1), harness.Noise("%!PS\n", bytes, 2)}
	over := func(addr string, send func(net.Conn) error) {
		t.Helper()
		l, err := connect(ctx, addr)
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		if err := send(l); err != nil {
			t.Fatal(err)
		}
		if err := l.CloseWrite(); err != nil {
			t.Fatal(err)
		}
		if rest, err := io.ReadAll(l); err != nil || slices.ContainsFunc(rest, func(octet byte) bool { return octet != 0 }) {
			t.Fatalf("the server ends with %q, %v", rest, err)
		}
	}
	over(f.rawAddr[m], func(l net.Conn) error { return harness.CopyTo(l, sent[0]) })
	over(f.lpdAddr[m], func(l net.Conn) error {
		const control = "ldfA001host\n"
		fmt.Fprintf(l, "\x02labels\n\x02%d cfA001host\n%s\x00\x03%d dfA001host\n", len(control), control, bytes)
		if err := harness.CopyTo(l, sent[1]); err != nil {
			return err
		}
		_, err := l.Write([]byte{0})
		return err
	})
	quiet(ctx, c)
	paper := c.Papers()["labels"]
	if len(paper) != len(sent) {
		t.Fatalf("%d sheets", len(paper))
	}
	for i, s := range paper {
		if err := harness.CompareBodies(sent[i], s.Data); err != nil {
			t.Error(err)
		}
	}
	c.CheckMemory(c.Members...)
}

// A frontLoad records the labels that clients sent over raw TCP and LPD, by their text.
type frontLoad struct {
	cluster *harness.Cluster
	rawAddr []string
	lpdAddr []string

	mu sync.Mutex
	// acked says of each label whether it was acknowledged. again counts the labels that LPD clients sent again.
	// Guarded by mu.
	acked map[string]bool
	again int
}

func newFrontLoad(t *testing.T, c *harness.Cluster) *frontLoad {
	f := &frontLoad{cluster: c, acked: map[string]bool{}}
	addrs := harness.FreeAddrs(t, 2*harness.ClusterSize)
	f.rawAddr, f.lpdAddr = addrs[:harness.ClusterSize], addrs[harness.ClusterSize:]
	for i, m := range c.Members {
		m.Args = []string{"--raw", f.rawAddr[i] + "=labels", "--lpd", f.lpdAddr[i]}
	}
	return f
}

func (f *frontLoad) note(label string, acked bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.acked[label] = f.acked[label] || acked
}

func (f *frontLoad) count() (n int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, acked := range f.acked {
		if acked {
			n++
		}
	}
	return n
}

// send runs a client until that many labels are acknowledged.
func (f *frontLoad) send(ctx context.Context, kind string, client, labels int, one func(ctx context.Context, client, n int, label string) error) error {
	for n := 0; labels > 0; n++ {
		label := fmt.Sprintf("^XA^FD%s client %d label %d^FS^XZ", kind, client, n)
		f.note(label, false)
		if err := one(ctx, client, n, label); err == nil {
			f.note(label, true)
			labels--
		} else if ctx.Err() != nil {
			return err
		} else {
			harness.Sleep(ctx, 20*time.Millisecond)
		}
	}
	return nil
}

// raw sends a label once. Only an orderly end from the server acknowledges it.
func (f *frontLoad) raw(ctx context.Context, client, n int, label string) error {
	c, err := connect(ctx, f.rawAddr[(client+n)%harness.ClusterSize])
	if err != nil {
		return err
	}
	defer c.Close()
	if _, err := io.WriteString(c, label); err != nil {
		return err
	}
	if err := c.CloseWrite(); err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, c)
	return err
}

// lpd sends a label until it is acknowledged, through one member after the other. Each client has its own job numbers.
func (f *frontLoad) lpd(ctx context.Context, client, n int, label string) error {
	var err error
	for try := 0; ctx.Err() == nil; try++ {
		lose := try == 0 && n%10 == 5
		if err = f.tryLPD(ctx, f.lpdAddr[(client+n+try)%harness.ClusterSize], client*100+n%100, label, lose); err == nil {
			return nil
		}
		f.mu.Lock()
		f.again++
		f.mu.Unlock()
		harness.Sleep(ctx, 20*time.Millisecond)
	}
	return errors.Join(ctx.Err(), err)
}

// tryLPD sends a label. With lose, the network drops the last acknowledgement, and the member hears no more of the client.
func (f *frontLoad) tryLPD(ctx context.Context, addr string, number int, label string, lose bool) error {
	c, err := connect(ctx, addr)
	if err != nil {
		return err
	}
	if lose {
		context.AfterFunc(ctx, func() { c.Close() })
	} else {
		defer c.Close()
	}
	control := fmt.Sprintf("Hhost\nPada\nldfA%03[1]dhost\nUdfA%03[1]dhost\nNlabel\n", number)
	for _, said := range []string{
		"\x02labels\n",
		fmt.Sprintf("\x02%d cfA%03dhost\n", len(control), number), control + "\x00",
		fmt.Sprintf("\x03%d dfA%03dhost\n", len(label), number), label + "\x00",
	} {
		if lose && said == label+"\x00" {
			return errors.Join(errors.New("the acknowledgement was lost"), loseAnswerTo(ctx, c, said))
		}
		if _, err := io.WriteString(c, said); err != nil {
			return err
		}
		var octet [1]byte
		if _, err := io.ReadFull(c, octet[:]); err != nil {
			return err
		}
		if octet[0] != 0 {
			why, _ := io.ReadAll(c)
			return fmt.Errorf("octet %d: %s", octet[0], why)
		}
	}
	return nil
}

func connect(ctx context.Context, addr string) (*net.TCPConn, error) {
	d := net.Dialer{Timeout: time.Second}
	c, err := d.DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	end, _ := ctx.Deadline()
	return c.(*net.TCPConn), c.SetDeadline(end)
}

// quiet waits until every job has ended.
func quiet(ctx context.Context, c *harness.Cluster) {
	c.T.Helper()
	harness.Until(ctx, c.T, "all jobs have ended", func() bool {
		q := url.Values{"state": {"pending,held,processing,stopped"}, "limit": {"1"}}
		_, b, err := c.Do(ctx, &harness.Request{Method: http.MethodGet, Path: "/v1/jobs", Query: q})
		var list api.Jobs
		if err == nil {
			err = json.Unmarshal(b, &list)
		}
		if err != nil {
			c.T.Fatal(err)
		}
		return len(list.Jobs) == 0
	})
}

// check compares the paper with what was sent.
func (f *frontLoad) check() {
	t := f.cluster.T
	t.Helper()
	out := map[string]int{}
	for _, s := range f.cluster.Papers()["labels"] {
		out[readBody(t, s.Data)]++
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	acked, unasked := 0, 0
	for _, label := range slices.Sorted(maps.Keys(f.acked)) {
		switch n := out[label]; {
		case n > 1:
			t.Errorf("%s came out %d times", label, n)
		case f.acked[label] && n == 0:
			t.Errorf("%s was acknowledged and did not come out", label)
		case f.acked[label]:
			acked++
		default:
			unasked += n
		}
		delete(out, label)
	}
	for label := range out {
		t.Errorf("%.200q came out, which nobody sent", label)
	}
	t.Logf("%d acknowledged labels came out once; of %d that raw TCP did not acknowledge, %d; LPD sent %d again",
		acked, len(f.acked)-acked, unasked, f.again)
}

func readBody(t *testing.T, b harness.Body) string {
	t.Helper()
	r, err := b.Open()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	all, err := io.ReadAll(r)
	if err != nil && !errors.Is(err, os.ErrClosed) {
		t.Fatal(err)
	}
	return string(all)
}
