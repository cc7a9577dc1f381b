package tunnel

import (
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"printq/internal/wait"
)

// A cutLine is a listener with one connection. It keeps what is written during a cut, and delivers it afterwards.
type cutLine struct {
	net.Listener
	conns chan net.Conn
	back  atomic.Int64
}

func (l *cutLine) Accept() (net.Conn, error) {
	if c, ok := <-l.conns; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}

func (l *cutLine) Close() error { close(l.conns); return nil }

func (l *cutLine) dial(context.Context, string, string) (net.Conn, error) {
	here, near := net.Pipe()
	far, there := net.Pipe()
	go l.carry(far, near)
	go l.carry(near, far)
	l.conns <- there
	return here, nil
}

func (l *cutLine) carry(to, from net.Conn) {
	packets := make(chan []byte, 1000)
	defer close(packets)
	go func() {
		defer to.Close()
		for p := range packets {
			time.Sleep(max(time.Until(time.Unix(0, l.back.Load())), 10*time.Millisecond))
			to.Write(p)
		}
	}()
	for {
		p := make([]byte, 1500)
		n, err := from.Read(p)
		if err != nil {
			return
		}
		packets <- p[:n]
	}
}

func TestDocumentInASilentLine(t *testing.T) {
	for name, c := range map[string]struct {
		cut, stopped, ttl time.Duration
		paper             string
	}{
		"wanted":                    {12 * time.Second, time.Hour, time.Hour, "onetwo"},
		"canceled":                  {12 * time.Second, 11 * time.Second, time.Hour, ""},
		"expired":                   {12 * time.Second, time.Hour, 5 * time.Second, ""},
		"just expired":              {12 * time.Second, time.Hour, 11900 * time.Millisecond, ""},
		"expires between two pages": {0, time.Hour, 29 * time.Second, "onetwo"},
	} {
		synctest.Test(t, func(t *testing.T) {
			port, printer := net.Pipe()
			line, routes := &cutLine{conns: make(chan net.Conn)}, http.NewServeMux()
			HandleForwarding(routes, func(context.Context, Forwarding) (net.Conn, error) { return port, nil })
			agent := &http.Server{Handler: routes, Protocols: onlyHTTP2()}
			go agent.Serve(line)
			defer time.Sleep(time.Minute)
			defer agent.Close()
			job := func() Forwarding {
				stop := make(chan struct{})
				time.AfterFunc(c.stopped, func() { close(stop) })
				return Forwarding{Job: Job{stop, time.Now().Add(c.ttl)}}
			}
			member := &http.Transport{DialContext: line.dial, Protocols: onlyHTTP2()}
			conn, err := Forward(t.Context(), member, job())
			if err != nil {
				t.Fatal(err)
			}
			line.back.Store(time.Now().Add(c.cut).UnixNano())
			io.WriteString(conn, "one")
			time.AfterFunc(30*time.Second, func() { io.WriteString(conn, "two") })
			time.AfterFunc(time.Minute, func() { conn.Close() })
			if paper, _ := io.ReadAll(printer); string(paper) != c.paper {
				t.Errorf("%s: the printer got %q, want %q", name, paper, c.paper)
			}
			line.back.Store(time.Now().Add(c.cut).UnixNano())
			if conn, err := Forward(t.Context(), member, job()); (err == nil) != (c.paper != "") {
				t.Errorf("%s: connecting during the cut: %v", name, err)
			} else if err == nil {
				conn.Close()
			}
		})
	}
}

func TestLateAnswerIsAskedForAgain(t *testing.T) {
	for want, delays := range map[string][]time.Duration{"": {6 * time.Second}, "page": {1500 * time.Millisecond, 1500 * time.Millisecond}} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			body, member := io.Pipe()
			paper, answers := new(strings.Builder), make(chan struct{}, 1)
			time.AfterFunc(3*time.Second, func() {
				io.WriteString(member, "page")
				member.Close()
				for _, delay := range delays {
					time.Sleep(delay)
					answers <- struct{}{}
				}
			})
			if passWanted(ctx, paper, body, &frameWriter{w: io.Discard}, answers, nil); paper.String() != want {
				t.Errorf("with answers after %v, the printer got %q", delays, paper)
			}
		})
	}
}

// The agent sleeps while it waits for the printer. The rest of the document is already in its buffers.
func TestBufferedBytesWaitAfterSleep(t *testing.T) {
	for want, wanted := range map[string]bool{"one": false, "onetwo": true} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			defer cancel()
			awake, sleep := context.WithCancel(ctx)
			freezes, answers := wait.DetectFreezes(awake, silentAfter), make(chan struct{}, 1)
			printer, port := io.Pipe()
			go func() {
				body := io.MultiReader(strings.NewReader("one"), strings.NewReader("two"))
				port.CloseWithError(passWanted(ctx, port, body, &frameWriter{w: io.Discard}, answers, freezes))
			}()
			sleep()
			if time.Sleep(time.Minute); wanted {
				answers <- struct{}{}
			}
			if paper, _ := io.ReadAll(printer); string(paper) != want {
				t.Errorf("the printer got %q, want %q", paper, want)
			}
		})
	}
}
