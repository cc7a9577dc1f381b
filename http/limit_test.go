package http

import (
	"bufio"
	"fmt"
	"io"
	"net"
	nethttp "net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"printq/http/nodetest"
	"printq/http/rest/submit"
	"printq/http/wire"
)

// TestSlowBodies: requests whose documents do not arrive keep nobody else from printing and reading.
func TestSlowBodies(t *testing.T) {
	const slow = 5
	s := newServer(t, nodetest.New("p"), func(o *Options) { o.MaxRequests = 2 })
	addr, _ := listen(t, s)
	for range slow {
		c, err := net.Dial("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		// The server answers 100 when it begins to read the body.
		fmt.Fprintf(c, "POST /v1/printers/p/jobs HTTP/1.1\r\nHost: %s\r\nExpect: 100-continue\r\nContent-Length: 1000\r\n\r\n", addr)
		if line, err := bufio.NewReader(c).ReadString('\n'); !strings.Contains(line, "100") {
			t.Fatalf("%q, %v", line, err)
		}
	}
	for method, path := range map[string]string{"POST": "/v1/printers/p/jobs", "GET": "/v1/jobs"} {
		r, _ := nethttp.NewRequest(method, "http://"+addr+path, strings.NewReader("a label"))
		answer, err := nethttp.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		answer.Body.Close()
		if answer.StatusCode >= 300 {
			t.Errorf("%s %s: %s", method, path, answer.Status)
		}
	}
}

// TestOneCaller: an address cannot have all requests of a member. Loopback can: proxies are behind it.
func TestOneCaller(t *testing.T) {
	s := newServer(t, nodetest.New("p"), func(o *Options) { o.MaxRequests = 4 })
	var releases []func()
	for range 2 {
		release, err := s.requests.Hold(httptest.NewRequest("GET", "/", nil))
		if err != nil {
			t.Fatal(err)
		}
		releases = append(releases, release)
	}
	w := ask(s, "GET", "/v1/jobs", "")
	if w.Code != 503 || !strings.Contains(w.Body.String(), "192.0.2.1 has 2") || w.Header().Get("Retry-After") == "" {
		t.Errorf("beyond the limit: %d %s", w.Code, w.Body)
	}
	r := httptest.NewRequest("GET", "http://localhost/v1/jobs", nil)
	r.RemoteAddr = "127.0.0.1:1"
	rec := httptest.NewRecorder()
	s.Handler().ServeHTTP(rec, r)
	if rec.Code != 200 {
		t.Errorf("loopback: %d %s", rec.Code, rec.Body)
	}
	for _, release := range releases {
		release()
	}
	if n := s.requests.Load(); n != 0 {
		t.Errorf("%d requests are still counted", n)
	}
}

// TestArrivingBatches: clients that never finish their batches cannot fill the memory.
func TestArrivingBatches(t *testing.T) {
	s := newServer(t, nodetest.New("p"))
	send := func(batch string) int {
		return ask(s, "POST", "/v1/printers/p/jobs:batch", batch, "Content-Type: multipart/mixed; boundary=B").Code
	}
	const document = "--B\r\n\r\na label\r\n"
	s.submit.Arriving.Store(submit.MaxArriving)
	if code := send(document + "--B--"); code != 503 {
		t.Errorf("while others have taken all: %d", code)
	}
	s.submit.Arriving.Store(0)
	if whole, broken := send(document+"--B--"), send(document); whole != 200 || broken != 400 {
		t.Errorf("a whole batch: %d, a broken one: %d", whole, broken)
	}
	if n := s.submit.Arriving.Load(); n != 0 {
		t.Errorf("%d bytes are still counted", n)
	}
}

// TestCrowd: connections that wait for their clients give way to new ones, and whoever is refused learns why.
func TestCrowd(t *testing.T) {
	for name, sent := range map[string]string{
		"silent":                     "",
		"half a request, but denied": "POST /v1/none HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\nx",
	} {
		t.Run(name, func(t *testing.T) {
			s := newServer(t, nodetest.New("p"), func(o *Options) { o.Limiter, o.BodyTimeout = wire.NewLimiter(3), time.Hour })
			addr, _ := listen(t, s)
			for range 3 {
				c, err := net.Dial("tcp", addr)
				if err != nil {
					t.Fatal(err)
				}
				defer c.Close()
				if _, err := io.WriteString(c, sent); err != nil {
					t.Fatal(err)
				}
			}
			askInCrowd(t, addr)
		})
	}
}

// askInCrowd repeats a request until another connection has given way to it.
func askInCrowd(t *testing.T, addr string) {
	client := &nethttp.Client{Transport: &nethttp.Transport{DisableKeepAlives: true}}
	for refused, began := 0, time.Now(); time.Since(began) < 20*time.Second; refused++ {
		answer, err := client.Get("http://" + addr + "/v1/jobs")
		if err != nil {
			t.Fatal(err)
		}
		text, _ := io.ReadAll(answer.Body)
		answer.Body.Close()
		if answer.StatusCode == 200 {
			if refused == 0 {
				t.Error("connections that have just come gave way")
			}
			return
		}
		if answer.StatusCode != 503 || !strings.Contains(string(text), "this member has 3") || !answer.Close {
			t.Fatalf("%s: %s", answer.Status, text)
		}
	}
	t.Error("no connection gave way")
}
