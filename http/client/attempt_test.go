package client

import (
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// A pipes is a listener for connections in memory.
type pipes chan net.Conn

func (p pipes) Accept() (net.Conn, error) {
	if c, ok := <-p; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}

func (p pipes) Close() error   { return nil }
func (p pipes) Addr() net.Addr { return &net.TCPAddr{} }

// A request with a body goes to the next server if the first one takes it and never answers, as a paused process does.
func TestPausedServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, err := New("http://paused:1,http://works:1", 30*time.Second)
		if err != nil {
			t.Fatal(err)
		}
		accepted := make(pipes)
		defer close(accepted)
		go http.Serve(accepted, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			w.Write(body)
		}))
		transport := &http.Transport{DialContext: func(_ context.Context, _, addr string) (net.Conn, error) {
			near, far := net.Pipe()
			if addr == "paused:1" {
				go io.Copy(io.Discard, far) // the system takes what is sent
			} else {
				accepted <- far
			}
			return near, nil
		}}
		c.http.Transport = transport
		defer transport.CloseIdleConnections()
		r := &Request{
			Method: http.MethodPost, Path: "/", Key: "k", Repeatable: true, Length: 5,
			Body: func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader("label")), nil },
		}
		began := time.Now()
		answer, err := c.Do(t.Context(), r)
		if err != nil {
			t.Fatal(err)
		}
		defer answer.Body.Close()
		if text, err := io.ReadAll(answer.Body); string(text) != "label" || err != nil {
			t.Errorf("%q, %v", text, err)
		}
		if waited := time.Since(began); waited > 5*time.Second {
			t.Errorf("it took %v", waited)
		}
	})
}
