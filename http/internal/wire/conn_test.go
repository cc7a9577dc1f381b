package wire

import (
	"bufio"
	"fmt"
	"io"
	"net"
	nethttp "net/http"
	"runtime"
	"testing"
	"time"

	"printq/http/admission"
)

func TestWhenSeen(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the system does not report what was acknowledged")
	}
	for name, c := range map[string]struct {
		do   func(t *testing.T, c *net.TCPConn)
		want bool
	}{
		"another request": {func(t *testing.T, c *net.TCPConn) {
			sendRequest(t, c)
			readResponse(t, c)
			sendRequest(t, c)
			readResponse(t, c)
		}, true},
		"orderly close": {func(t *testing.T, c *net.TCPConn) {
			sendRequest(t, c)
			readResponse(t, c)
			c.Close()
		}, true},
		"Connection: close": {func(t *testing.T, c *net.TCPConn) {
			io.WriteString(c, "POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: 2\r\n\r\nhi")
			readResponse(t, c)
			c.Close()
		}, true},
		"Connection: close, response unread": {func(t *testing.T, c *net.TCPConn) {
			io.WriteString(c, "POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: 2\r\n\r\nhi")
			if _, err := io.ReadFull(c, make([]byte, 1)); err != nil {
				t.Fatal(err)
			}
			c.Close()
		}, false},
		"closed before the response": {func(t *testing.T, c *net.TCPConn) {
			sendRequest(t, c)
			c.Close()
		}, false},
		"reset": {func(t *testing.T, c *net.TCPConn) {
			sendRequest(t, c)
			readResponse(t, c)
			c.SetLinger(0)
			c.Close()
		}, false},
		"closed with the response unread": {func(t *testing.T, c *net.TCPConn) {
			sendRequest(t, c)
			one := make([]byte, 1)
			if _, err := io.ReadFull(c, one); err != nil { // the response has arrived, but is not read to its end
				t.Fatal(err)
			}
			c.Close()
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			read, ended := make(chan int, 8), make(chan struct{})
			respond := make(chan struct{})
			n := 0
			server := &nethttp.Server{
				Handler: nethttp.HandlerFunc(func(rw nethttp.ResponseWriter, r *nethttp.Request) {
					n++
					if n == 1 {
						From(r.Context()).WhenSeen(func() { read <- n })
					}
					if name == "closed before the response" {
						<-respond
					}
					fmt.Fprint(rw, "answer")
				}),
				ConnContext: WithConn,
				ConnState: func(c net.Conn, state nethttp.ConnState) {
					connOf(c).setState(state)
					if state == nethttp.StateClosed {
						close(ended)
					}
				},
			}
			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			served := make(chan struct{})
			go func() { defer close(served); server.Serve(&Listener{Listener: l, Limiter: admission.NewLimiter(0)}) }()
			defer func() { server.Close(); <-served }()
			conn, err := net.Dial("tcp", l.Addr().String())
			if err != nil {
				t.Fatal(err)
			}
			c.do(t, conn.(*net.TCPConn))
			if name == "closed before the response" {
				close(respond)
			}
			conn.Close()
			<-ended
			select {
			case <-read:
				if !c.want {
					t.Error("the response counts as read")
				}
			default:
				if c.want {
					t.Error("the response does not count as read")
				}
			}
		})
	}
}

func sendRequest(t *testing.T, c net.Conn) {
	t.Helper()
	if _, err := io.WriteString(c, "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nhi"); err != nil {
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
