package http

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"io"
	"math"
	"net"
	nethttp "net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/node"
)

// A pair is two members of one cluster.
type pair struct {
	t       *testing.T
	node    *nodetest.Node
	servers [2]*Server
	addrs   [2]string
	stops   [2]func() error
	secure  bool // clients use TLS
}

// withPairs runs a test in parallel with TLS and without.
func withPairs(t *testing.T, name string, test func(t *testing.T, p *pair)) {
	for _, secure := range []bool{false, true} {
		t.Run(fmt.Sprintf("%s/TLS=%t", name, secure), func(t *testing.T) {
			t.Parallel()
			p := &pair{t: t, node: nodetest.New("p"), secure: secure}
			for i := range p.servers {
				p.servers[i] = newServer(t, p.node, func(o *Options) { o.TLS = newTLS(t) })
				p.addrs[i], p.stops[i] = listen(t, p.servers[i])
			}
			test(t, p)
		})
	}
}

type sender struct {
	net.Conn
	socket *net.TCPConn
}

func (p *pair) dial(member int) sender {
	c, err := net.Dial("tcp", p.addrs[member])
	if err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() { c.Close() })
	if !p.secure {
		return sender{c, c.(*net.TCPConn)}
	}
	secure := tls.Client(c, &tls.Config{InsecureSkipVerify: true})
	if err := secure.Handshake(); err != nil {
		p.t.Fatal(err)
	}
	return sender{secure, c.(*net.TCPConn)}
}

// dropResponses drops the packets with data before this host acknowledges them.
func (c sender) dropResponses(t *testing.T) {
	const flagsAt, push = 13, 0x08 // in the TCP header
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_B | unix.BPF_ABS, K: flagsAt},
		{Code: unix.BPF_JMP | unix.BPF_JSET | unix.BPF_K, K: push, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K},
		{Code: unix.BPF_RET | unix.BPF_K, K: math.MaxUint32},
	}
	raw, err := c.socket.SyscallConn()
	if err == nil {
		_ = raw.Control(func(fd uintptr) {
			err = unix.SetsockoptSockFprog(int(fd), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]})
		})
	}
	if err != nil {
		t.Fatal(err)
	}
}

// post sends a request, and reads the header of its response.
func (c sender) post(t *testing.T, request string) *nethttp.Response {
	io.WriteString(c, request)
	r, err := nethttp.ReadResponse(bufio.NewReader(c), nil)
	if err != nil || r.StatusCode > 201 {
		t.Errorf("%v, %v", r, err)
		return &nethttp.Response{Body: nethttp.NoBody}
	}
	return r
}

func (c sender) exchange(t *testing.T, request string) string {
	body, _ := io.ReadAll(c.post(t, request).Body)
	return string(body)
}

func postOf(route, headers, body string) string {
	return fmt.Sprintf("POST /v1/printers/p/%s HTTP/1.1\r\nHost: 127.0.0.1\r\n%sContent-Length: %d\r\n\r\n%s", route, headers, len(body), body)
}

func formOf(route string, files int) string {
	const part = "--b\r\nContent-Disposition: form-data; name=file; filename=a\r\n\r\nlabel\r\n"
	return postOf(route, "Content-Type: multipart/form-data; boundary=b\r\n", strings.Repeat(part, files)+"--b--\r\n")
}

func (p *pair) await(what string, holds func() bool) {
	p.t.Helper()
	for deadline := time.Now().Add(20 * time.Second); !holds(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			p.t.Fatal("timed out waiting for", what)
		}
	}
}

func (p *pair) awaitJobs(printing, duplicates int) {
	p.t.Helper()
	p.await(fmt.Sprintf("%d jobs that print and %d duplicates", printing, duplicates), func() bool {
		jobs, _ := p.node.Jobs(node.JobFilter{Limit: 10000})
		held := 0
		for _, j := range jobs {
			if j.DuplicateOf != 0 {
				held++
			}
		}
		return held == duplicates && len(jobs) == printing+duplicates
	})
}

func TestRetryWithoutKeyIsHeld(t *testing.T) {
	t.Parallel()
	label := postOf("jobs", "", "label")
	for name, c := range map[string]struct {
		request      string
		jobs, member int
	}{
		"same member":   {label, 1, 0},
		"other member":  {label, 1, 1},
		"last response": {postOf("jobs", "Connection: close\r\n", "label"), 1, 0},
		"form":          {formOf("jobs", 1), 1, 0},
		"JSON":          {postOf("jobs:json", "Content-Type: application/json\r\n", `{"text":"label"}`), 1, 0},
		"batch":         {formOf("jobs:batch", 2), 2, 0},
		"test page":     {postOf("test", "", ""), 1, 0},
	} {
		withPairs(t, name, func(t *testing.T, p *pair) {
			streak := p.servers[0].submit.Receipts.Streak()
			first := p.dial(0)
			first.dropResponses(t)
			io.WriteString(first, c.request)
			p.await("an overdue response", func() bool { return p.servers[0].submit.Receipts.Streak() != streak })
			first.socket.SetLinger(0)
			first.socket.Close()
			retry := p.dial(c.member)
			body := retry.exchange(t, c.request)
			for _, want := range []string{`"state":"held"`, `"reason":"possible-duplicate"`, `"duplicate_of":`} {
				if strings.Count(body, want) != c.jobs {
					t.Errorf("the response lacks %s: %s", want, body)
				}
			}
			retry.Close()
			p.dial(c.member).exchange(t, c.request) // one lost response explains only one retry
			p.awaitJobs(2*c.jobs, c.jobs)
		})
	}
	withPairs(t, "reprint", func(t *testing.T, p *pair) {
		action := func(verb string) string { return strings.Replace(postOf(verb, "", ""), "printers/p", "jobs/1", 1) }
		c := p.dial(1)
		c.exchange(t, postOf("jobs", "Idempotency-Key: a\r\n", "label"))
		c.exchange(t, action("cancel"))
		streak := p.servers[0].submit.Receipts.Streak()
		first := p.dial(0)
		first.dropResponses(t)
		io.WriteString(first, action("reprint"))
		p.await("an overdue response", func() bool { return p.servers[0].submit.Receipts.Streak() != streak })
		first.socket.SetLinger(0)
		first.socket.Close()
		c.exchange(t, action("reprint"))
		c.exchange(t, action("reprint"))
		p.awaitJobs(3, 1)
	})
	withPairs(t, "gives up waiting", func(t *testing.T, p *pair) {
		streak := p.servers[0].submit.Receipts.Streak()
		first := p.dial(0)
		io.WriteString(first, postOf("jobs?wait=1m", "", "label"))
		p.awaitJobs(1, 0)
		time.Sleep(600 * time.Millisecond) // the client's timeout
		first.Close()
		p.await("the client's departure", func() bool { return p.servers[0].submit.Receipts.Streak() != streak })
		p.dial(0).exchange(t, label)
		p.awaitJobs(1, 1)
	})
	withPairs(t, "receipt is never recorded", func(t *testing.T, p *pair) {
		first := p.dial(0)
		io.WriteString(first, postOf("jobs?wait=1m", "", "label"))
		p.awaitJobs(1, 0)
		p.node.Fail("Propose", node.ErrNoQuorum)
		first.Close()
		p.stops[0]()
		p.node.Fail("Propose", nil)
		p.dial(1).exchange(t, label)
		p.awaitJobs(1, 1)
	})
}

// Each client repeats its request at both members in turn. So a job prints only if the receipt of the one before it is recorded.
func TestRepeatsWithoutKeyPrint(t *testing.T) {
	t.Parallel()
	const repeats = 6
	label := postOf("jobs", "", "label")
	for name, send := range map[string]func(t *testing.T, c sender){
		"stays open":      func(t *testing.T, c sender) { c.exchange(t, label) },
		"closes":          func(t *testing.T, c sender) { c.exchange(t, label); c.Close() },
		"resets":          func(t *testing.T, c sender) { c.exchange(t, label); c.socket.SetLinger(0); c.socket.Close() },
		"asks to close":   func(t *testing.T, c sender) { c.exchange(t, postOf("jobs", "Connection: close\r\n", "label")) },
		"leaves the body": func(t *testing.T, c sender) { c.post(t, label); c.Close() },
		"never reads":     func(_ *testing.T, c sender) { io.WriteString(c, label) },
		"never waits":     func(_ *testing.T, c sender) { io.WriteString(c, label); c.socket.CloseWrite() },
	} {
		withPairs(t, name, func(t *testing.T, p *pair) {
			for i := range repeats {
				send(t, p.dial(i%2))
			}
			p.awaitJobs(repeats, 0)
		})
	}
	withPairs(t, "kept connections", func(t *testing.T, p *pair) {
		conns := []sender{p.dial(0), p.dial(1)}
		for i := range 4 * repeats {
			if body := conns[i/4%2].exchange(t, label); strings.Contains(body, "duplicate") {
				t.Error(body)
			}
		}
		p.awaitJobs(4*repeats, 0)
	})
	withPairs(t, "concurrently", func(t *testing.T, p *pair) {
		var clients sync.WaitGroup
		for i := range 8 {
			c := p.dial(i % 2)
			clients.Go(func() {
				for range repeats {
					c.exchange(t, label)
				}
			})
		}
		clients.Wait()
		p.awaitJobs(8*repeats, 0)
	})
	withPairs(t, "large response is left unread", func(t *testing.T, p *pair) {
		for i := range 2 {
			c := p.dial(i)
			c.post(t, formOf("jobs:batch", 1000))
		}
		p.awaitJobs(2000, 0)
	})
	withPairs(t, "another key", func(t *testing.T, p *pair) {
		first := p.dial(0)
		first.dropResponses(t)
		io.WriteString(first, label)
		p.awaitJobs(1, 0)
		p.dial(1).exchange(t, postOf("jobs", api.HeaderKey+": a\r\n", "label"))
		p.awaitJobs(2, 0)
	})
}
