package http

import (
	"bufio"
	"context"
	"crypto/tls"
	"io"
	"net"
	nethttp "net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"testing"
	"time"

	"printq/http/internal/call"
	"printq/http/nodetest"
)

// With TLS, another request or an orderly close proves that the client has read the response. Closing only the client's
// side of the TLS session does not.
func TestWhenSeenWithTLS(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the system does not report what was acknowledged")
	}
	config := newTLS(t)
	for name, c := range map[string]struct {
		then func(t *testing.T, c *tls.Conn)
		want bool
	}{
		"another request": {func(t *testing.T, c *tls.Conn) {
			ippRequest(t, c)
			readResponse(t, c)
		}, true},
		"orderly close": {func(t *testing.T, c *tls.Conn) { c.Close() }, true},
		"close of one side": {func(t *testing.T, c *tls.Conn) {
			c.CloseWrite()
			io.Copy(io.Discard, c.NetConn())
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			read, first := make(chan bool, 8), true
			s := newServer(t, nodetest.New("p"), func(o *Options) {
				o.TLS = config
				o.IPP = nethttp.HandlerFunc(func(w nethttp.ResponseWriter, r *nethttp.Request) {
					if r.TLS == nil {
						t.Error("the request does not have its TLS state")
					}
					if first {
						w.(*call.Response).WhenSeen(func() { read <- true })
						first = false
					}
					io.WriteString(w, "answer")
				})
			})
			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			ctx, stop := context.WithCancel(t.Context())
			done := make(chan error, 1)
			go func() { done <- s.Serve(ctx, l) }()
			conn, err := tls.Dial("tcp", l.Addr().String(), &tls.Config{InsecureSkipVerify: true})
			if err != nil {
				t.Fatal(err)
			}
			ippRequest(t, conn)
			readResponse(t, conn)
			c.then(t, conn)
			if c.want {
				<-read
			}
			conn.Close()
			stop()
			if err := <-done; err != nil {
				t.Error(err)
			}
			select {
			case <-read:
				t.Error("the response counts as read, or was counted twice")
			default:
			}
		})
	}
}

// newTLS returns what a member uses that clients call 127.0.0.1.
func newTLS(t *testing.T) *tls.Config {
	t.Helper()
	a, err := nodetest.New().Authority(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	certificate, err := a.Sign(time.Now(), "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	return &tls.Config{Certificates: []tls.Certificate{*certificate}}
}

// One port takes clients with TLS and without, and those that ask for TLS first, as CUPS does.
func TestOnePort(t *testing.T) {
	s := newServer(t, nodetest.New("p"), func(o *Options) { o.TLS = newTLS(t) })
	addr, stop := listen(t, s)
	defer stop()
	const switching = "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: TLS/1.2, HTTP/1.1\r\n\r\n"
	config := &tls.Config{InsecureSkipVerify: true}
	for name, connect := range map[string]func(plain net.Conn) net.Conn{
		"plain": func(plain net.Conn) net.Conn { return plain },
		"TLS":   func(plain net.Conn) net.Conn { return tls.Client(plain, config) },
		"upgrade": func(plain net.Conn) net.Conn {
			io.WriteString(plain, "OPTIONS * HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: upgrade\r\nUpgrade: TLS/1.2,TLS/1.1\r\n\r\n")
			first := make([]byte, len(switching))
			if _, err := io.ReadFull(plain, first); err != nil || string(first) != switching {
				t.Fatalf("%q, %v", first, err)
			}
			secure := tls.Client(plain, config)
			readResponse(t, secure) // to the first request
			return secure
		},
	} {
		plain, err := net.Dial("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		c := connect(plain)
		for range 2 {
			io.WriteString(c, "GET /livez HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n")
			c.SetReadDeadline(time.Now().Add(time.Minute))
			if r, err := nethttp.ReadResponse(bufio.NewReader(c), nil); err != nil || r.StatusCode != nethttp.StatusOK {
				t.Errorf("%s: %v, %v", name, r, err)
			}
		}
		c.Close()
	}
}

// Other hosts have to use TLS. One that does not is told how, and that its token is no longer secret.
func TestOtherHostsNeedTLS(t *testing.T) {
	const near, far = "127.0.0.1:5", "10.0.0.7:5"
	for _, c := range []struct {
		from             string
		secure, insecure bool
		want             int
	}{
		{near, false, false, 200},
		{near, true, false, 200},
		{far, false, false, 426},
		{far, true, false, 200},
		{far, false, true, 200},
	} {
		s := newServer(t, nodetest.New("p"), func(o *Options) { o.TLS, o.Insecure = new(tls.Config), c.insecure })
		r := httptest.NewRequest("GET", "/livez", nil)
		r.RemoteAddr, r.Host = c.from, "127.0.0.1:8631"
		r.Header.Set("Authorization", "Bearer x")
		if c.secure {
			r.TLS = new(tls.ConnectionState)
		}
		w := httptest.NewRecorder()
		s.Handler().ServeHTTP(w, r)
		if w.Code != c.want {
			t.Errorf("%+v: %d", c, w.Code)
		}
		if w.Code == 426 && (!strings.Contains(w.Body.String(), "https://127.0.0.1:8631") || !strings.Contains(w.Body.String(), "revoke") || w.Header().Get("Upgrade") == "") {
			t.Errorf("%v %s", w.Header(), w.Body)
		}
	}
}

func ippRequest(t *testing.T, c net.Conn) {
	t.Helper()
	_, err := io.WriteString(c, strings.ReplaceAll("POST / HTTP/1.1|Host: 127.0.0.1|Content-Type: application/ipp|Content-Length: 2||hi", "|", "\r\n"))
	if err != nil {
		t.Fatal(err)
	}
}

func readResponse(t *testing.T, c net.Conn) {
	t.Helper()
	c.SetReadDeadline(time.Now().Add(10 * time.Second))
	r, err := nethttp.ReadResponse(bufio.NewReader(c), nil)
	if err != nil {
		t.Fatal(err)
	}
	io.Copy(io.Discard, r.Body)
	r.Body.Close()
}
