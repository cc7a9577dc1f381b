package peer

import (
	"crypto/ed25519"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/queue"
)

// stranger is the key of nobody's.
var stranger = keyOf(99)

func TestRefusals(t *testing.T) {
	for _, c := range []struct {
		name string
		key  ed25519.PrivateKey
		hello
		want string
	}{
		{"frames of a stranger", stranger, hello{purpose: urgent, cluster: "c"}, string(errStranger)},
		{"large frames of a stranger", stranger, hello{purpose: bulk, cluster: "c"}, string(errStranger)},
		{"a stream for a stranger", stranger, hello{purpose: stream, cluster: "c", header: []byte("s")}, string(errStranger)},
		{"a stranger who asks for the cluster's id", stranger, hello{purpose: urgent, cluster: "d"}, string(errStranger)},
		{"a stranger's unknown purpose", stranger, hello{purpose: 9}, string(errStranger)},
		{"a probe without a proof", stranger, hello{purpose: probe}, string(errSecret)},
		{"a probe with a false proof", stranger, hello{purpose: probe, header: make([]byte, proofSize)}, string(errSecret)},
		{"a member's probe without a proof", keyOf(2), hello{purpose: probe}, string(errSecret)},
		{"a member in another cluster", keyOf(2), hello{purpose: urgent, cluster: "d"}, `cluster "c", not "d"`},
		{"a member's unknown purpose", keyOf(2), hello{purpose: 9, cluster: "c"}, "purpose 9 is not known"},
	} {
		t.Run(c.name, func(t *testing.T) {
			pair(t, nil, func(t *testing.T, n *network, a, b *host) {
				a.take()
				conn := n.connect(t, "host1", c.key)
				r := say(t, conn, c.hello)
				if !strings.Contains(r.refusal, c.want) || r.run != 0 {
					t.Fatalf("reply %+v; want %q", r, c.want)
				}
				go conn.Write(appendFrame(nil, frame('u', "forged")))
				synctest.Wait()
				expect(t, "frames", a.seen(&a.frames))
				expect(t, "events", a.take())
			})
		})
	}
}

func TestUnfitHellos(t *testing.T) {
	for want, damage := range map[string]func([]byte){
		"version 3": func(b []byte) { b[5] = 3 },
		"too long":  func(b []byte) { b[16] = 1 },
	} {
		pair(t, nil, func(t *testing.T, n *network, a, b *host) {
			conn := n.connect(t, "host1", keyOf(2))
			bytes, _ := hello{purpose: urgent, cluster: "c"}.encode()
			damage(bytes)
			go conn.Write(bytes)
			if r, err := readReply(conn); err != nil || !strings.Contains(r.refusal, want) {
				t.Errorf("reply %+v, %v; want %q", r, err, want)
			}
		})
	}
}

// Who does not show a key, or speaks no TLS, gets no byte that it could use.
func TestNoKey(t *testing.T) {
	pair(t, nil, func(t *testing.T, n *network, a, b *host) {
		raw, err := n.dialer("")(t.Context(), "host1")
		if err != nil {
			t.Fatal(err)
		}
		defer raw.Close()
		conn := tls.Client(raw, &tls.Config{InsecureSkipVerify: true})
		bytes, _ := hello{purpose: urgent, cluster: "c"}.encode()
		go conn.Write(bytes)
		if got, err := io.ReadAll(conn); len(got) > 0 || err == nil {
			t.Errorf("got %q, %v", got, err)
		}
	})
}

func TestSecretsDiffer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		a := n.start(t, 1)
		defer a.stop()
		b := n.start(t, 2, func(o *Options, _ *recorder) { o.Secret = "another" })
		defer b.stop()
		if got, err := a.Probe(t.Context(), "host2"); err == nil || !strings.Contains(err.Error(), string(errSecret)) {
			t.Errorf("%q, %v", got, err)
		}
	})
}

// A stranger at a member's address accepts a probe, and returns the proof that it got.
func TestReflectedProof(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		a := n.start(t, 1)
		defer a.stop()
		l := n.listen("host2")
		go func() {
			raw, _ := l.Accept()
			conn, err := newIdentity(2, stranger).accept(raw)
			if err != nil {
				t.Error(err)
				return
			}
			h, err := readHello(conn)
			if err != nil {
				t.Error(err)
				return
			}
			conn.Write(reply{}.encode())
			w := newChunkWriter(conn, time.Second)
			w.Write(append(h.header, "answer"...))
			w.end(nil)
		}()
		if got, err := a.Probe(t.Context(), "host2"); !errors.Is(err, errSecret) {
			t.Errorf("%q, %v", got, err)
		}
	})
}

// relay ends TLS on both sides, and passes on what it reads.
func relay(t *testing.T, n *network, l net.Listener, to string) {
	self := newIdentity(0, stranger)
	for {
		raw, err := l.Accept()
		if err != nil {
			return
		}
		front, err := self.accept(raw)
		if err != nil {
			t.Error(err)
			return
		}
		raw, err = n.dialer("")(t.Context(), to)
		if err != nil {
			t.Error(err)
			return
		}
		back, err := self.dial(raw)
		if err != nil {
			t.Error(err)
			return
		}
		go func() { io.Copy(front, back); front.Close() }()
		go func() { io.Copy(back, front); back.Close() }()
	}
}

func TestRelay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		a, b := n.start(t, 1), n.start(t, 2)
		defer a.stop()
		defer b.stop()
		l := n.listen("between")
		defer l.Close()
		go relay(t, n, l, "host2")
		// Before there is a cluster.
		if got, err := a.Probe(t.Context(), "between"); err == nil || !strings.Contains(err.Error(), string(errRelay)) {
			t.Errorf("%q, %v", got, err)
		}
		// Afterwards the keys are known. The second member does not reach the first one, and so cannot say where it is.
		b.SetCluster("c", map[uint64]string{1: "", 2: "host2"})
		a.SetCluster("c", map[uint64]string{1: "host1", 2: "between"})
		time.Sleep(time.Second)
		synctest.Wait()
		if s := a.Peers()[0]; s.Connected || !strings.Contains(s.LastError, "another key than member 2") {
			t.Errorf("status %+v", s)
		}
		expect(t, "events", b.take())
	})
}

// A wiped member, or one of another cluster, has another key than the cluster knows.
func TestUnknownKeys(t *testing.T) {
	pair(t, nil, func(t *testing.T, n *network, a, b *host) {
		n.kill("host2")
		b.stop()
		synctest.Wait() // until member 1 has noticed
		a.take()
		b2 := n.start(t, 2)
		defer b2.stop()
		b2.SetKey(stranger)
		b2.SetCluster("c", three)
		time.Sleep(5 * time.Second)
		synctest.Wait()
		if s := a.Peers()[0]; s.Connected || !strings.Contains(s.LastError, "another key than member 2") {
			t.Errorf("as member 1 sees it: %+v", s)
		}
		if s := b2.Peers()[0]; s.Connected || !strings.Contains(s.LastError, "does not know the key") {
			t.Errorf("as the other one sees it: %+v", s)
		}
		expect(t, "events", a.take())
	})
}

// A member that has left is told so. Once its record is gone, it is a stranger.
func TestRemovedMemberIsRefused(t *testing.T) {
	pair(t, nil, func(t *testing.T, n *network, a, b *host) {
		a.take()
		b.take()
		a.Transport.SetCluster("c", []*queue.Member{{Id: 2, Peer: "host2", Key: keyOf(2).Public().(ed25519.PublicKey), Left: 1}})
		time.Sleep(time.Second)
		synctest.Wait()
		expect(t, "events", a.take(), "disconnected 2 reset=false")
		if s := b.Peers()[0]; s.Connected || !strings.Contains(s.LastError, "member 2 was removed from the cluster") {
			t.Errorf("as the removed member sees it: %+v", s)
		}
		if events := strings.Join(b.take(), "\n"); !strings.Contains(events, "removed: member 2 was removed") {
			t.Errorf("the removed member was told %q", events)
		}
		a.SetCluster("c", map[uint64]string{1: "host1", 3: "host3"})
		time.Sleep(5 * time.Second)
		synctest.Wait()
		if s := b.Peers()[0]; s.Connected || !strings.Contains(s.LastError, "does not know the key") {
			t.Errorf("as the removed member sees it: %+v", s)
		}
	})
}

// Nothing between members expires.
func TestClocksTenYearsAhead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		a, b := n.start(t, 1), n.start(t, 2)
		defer a.stop()
		defer b.stop()
		time.Sleep(10 * 365 * 24 * time.Hour)
		a.SetCluster("c", map[uint64]string{2: "host2"})
		b.SetCluster("c", map[uint64]string{1: "host1"})
		time.Sleep(time.Second)
		synctest.Wait()
		if s := a.Peers()[0]; !s.Connected {
			t.Errorf("status %+v", s)
		}
		expect(t, "events", a.take(), "connected 2")
	})
}
