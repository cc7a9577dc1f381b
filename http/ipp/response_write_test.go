package ipp

import (
	"bytes"
	"io"
	"net"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/OpenPrinting/goipp"
)

// writeListener reports each write to its connections.
type writeListener struct {
	net.Listener
	writes chan []byte
}

type writeConn struct {
	net.Conn
	writes chan []byte
}

func (l writeListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return writeConn{c, l.writes}, err
}

func (c writeConn) Write(p []byte) (int, error) {
	c.writes <- slices.Clone(p)
	return c.Conn.Write(p)
}

// Java's javax.print reads each value with a single read, and loses the printer if that is short.
func TestResponseInOneWrite(t *testing.T) {
	server := httptest.NewUnstartedServer(handler(t, newNode("office")))
	writes := make(chan []byte, 100)
	server.Listener = writeListener{server.Listener, writes}
	server.Start()
	defer server.Close()
	request, err := message(goipp.OpGetPrinterAttributes, "office").EncodeBytes()
	if err != nil {
		t.Fatal(err)
	}
	response, err := server.Client().Post(server.URL+"/ipp/print/office", goipp.ContentType, bytes.NewReader(request))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil || len(body) <= 4<<10 {
		t.Fatalf("got %d bytes and %v, want more than the buffer of net/http", len(body), err)
	}
	for len(writes) > 1 {
		<-writes
	}
	if last := <-writes; !bytes.HasSuffix(last, body) {
		t.Errorf("the last write has %d of %d bytes", len(last), len(body))
	}
}
