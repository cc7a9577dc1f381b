package client

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"printq/http/api"
	"printq/integration/bench/load"
	"printq/internal/connect"
)

// A member accepts documents as printq does, and records the requests.
type member struct {
	*httptest.Server
	mu  sync.Mutex // guards log
	log []string
}

func newMember(t *testing.T, answer http.HandlerFunc) *member {
	m := new(member)
	m.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		m.mu.Lock()
		m.log = append(m.log, fmt.Sprintf("%s %s %d %q", r.Method, r.URL, len(body), r.Header.Get(api.HeaderKey)))
		m.mu.Unlock()
		answer(w, r)
	}))
	t.Cleanup(m.Close)
	return m
}

func (m *member) addr() string { return m.Listener.Addr().String() }

func (m *member) requests() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.log)
}

func created(w http.ResponseWriter, _ *http.Request) {
	w.WriteHeader(http.StatusCreated)
	fmt.Fprintln(w, `{"id":1}`)
}

func open(t *testing.T, w load.Work) *Clients {
	t.Helper()
	c, err := Open(w)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func TestPut(t *testing.T) {
	m := newMember(t, created)
	c := open(t, load.Work{Endpoints: []string{m.addr()}, Printers: []string{"p", "q"}, Clients: 1, Wait: true})
	for n, size := range []int{10, 1 << 10, maxCopied, maxCopied + 1, 1 << 20} {
		if err := c.Put(t.Context(), 0, uint64(n), make([]byte, size)); err != nil {
			t.Fatal(err)
		}
		want := fmt.Sprintf("POST /v1/printers/%c/jobs?name=%s&wait=10s %d %q", "pq"[n%2], load.Name(uint64(n)), size, "")
		if got := m.requests()[n]; got != want {
			t.Errorf("request is %s, want %s", got, want)
		}
	}
}

func TestPutReusesItsConnection(t *testing.T) {
	addrs := map[string]bool{}
	m := newMember(t, func(w http.ResponseWriter, r *http.Request) {
		addrs[r.RemoteAddr] = true
		if len(addrs) == 2 {
			w.Header().Set("Connection", "close")
		}
		created(w, r)
	})
	c := open(t, load.Work{Endpoints: []string{m.addr()}, Printers: []string{"p"}, Clients: 1})
	put := func() {
		t.Helper()
		if err := c.Put(t.Context(), 0, 1, []byte("x")); err != nil {
			t.Fatal(err)
		}
	}
	put()
	put()
	if len(addrs) != 1 {
		t.Errorf("two requests used %d connections", len(addrs))
	}
	c.conns[0].open.Close()
	if c.Put(t.Context(), 0, 1, []byte("x")) == nil {
		t.Error("a request over a closed connection succeeded")
	}
	put() // opens a connection, which the server closes
	put()
	if len(addrs) != 3 {
		t.Errorf("%d connections were used, want 3", len(addrs))
	}
}

// A client that fails over sends the same request with the same key until a member accepts it.
func TestFailover(t *testing.T) {
	gone := connect.PortsForTest(t, 1)[0]
	broken := newMember(t, func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	full := newMember(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) })
	healthy := newMember(t, created)
	c := open(t, load.Work{
		Endpoints: []string{gone, broken.addr(), full.addr(), healthy.addr()}, Printers: []string{"p"}, Clients: 1, Failover: true,
	})
	if err := c.Put(t.Context(), 0, 7, []byte("x")); err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(c.Retries()); got != "map[connection lost:1 not connected:1 status 503:1]" {
		t.Errorf("retries are %s", got)
	}
	first, last := broken.requests()[0], healthy.requests()[0]
	if first != last || !strings.HasSuffix(last, `7"`) {
		t.Errorf("first request is %s, the last one %s", first, last)
	}
	if err := c.Put(t.Context(), 0, 8, []byte("x")); err != nil || len(healthy.requests()) != 2 || len(full.requests()) != 1 {
		t.Errorf("the client did not stay at the member that answered: %v", err)
	}
}

func TestRefusedRequestIsNotRepeated(t *testing.T) {
	m := newMember(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnprocessableEntity) })
	c := open(t, load.Work{Endpoints: []string{m.addr()}, Printers: []string{"p"}, Clients: 1, Failover: true})
	if err := c.Put(t.Context(), 0, 1, []byte("x")); err == nil || len(m.requests()) != 1 {
		t.Errorf("Put returned %v after %d requests", err, len(m.requests()))
	}
}

func TestTail(t *testing.T) {
	m := newMember(t, func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintln(w, `{"seq":1,"type":"printer-set","printer":"p"}`)
		fmt.Fprintf(w, `{"seq":2,"type":"submit","job":1,"name":"%s"}`+"\n", load.Name(77))
		fmt.Fprintln(w, `{"bookmark":2}`)
		fmt.Fprintln(w, `{"seq":3,"type":"submit","job":2,"name":"somebody else's"}`)
	})
	c := open(t, load.Work{Endpoints: []string{m.addr()}, Printers: []string{"p"}})
	var numbers []uint64
	err := c.Tail(t.Context(), func() {}, func(n uint64) { numbers = append(numbers, n) })
	if err != io.EOF || fmt.Sprint(numbers) != "[77 0]" || !strings.Contains(m.requests()[0], "follow=true") {
		t.Errorf("%v: documents are %v, error is %v", m.requests(), numbers, err)
	}
}
