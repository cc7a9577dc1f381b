package wire

import (
	"io"
	"net"
	"testing"
	"time"
)

func TestInTransit(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	client, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	server, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	c := &Conn{Conn: server}
	await := func(want bool) {
		t.Helper()
		for end := time.Now().Add(30 * time.Second); time.Now().Before(end); time.Sleep(time.Millisecond) {
			if yes, _ := c.InTransit(); yes == want {
				return
			}
		}
		t.Fatalf("InTransit never returns %v", want)
	}
	const size = 16 << 20 // more than the host takes for a client that does not read
	go func() { _, _ = c.Write(make([]byte, size)) }()
	await(true)
	if _, err := io.CopyN(io.Discard, client, size); err != nil {
		t.Fatal(err)
	}
	await(false)
}
