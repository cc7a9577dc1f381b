package wire

import (
	"io"
	"log/slog"
	"net"
	"net/netip"
	"testing"
	"time"
)

// A busy proxy may send headers out of order. The manual lets a job be overtaken only after half a second.
func TestLateHeaderKeepsItsPlace(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l = ListenBehind(l, []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}, time.Minute, slog.New(slog.DiscardHandler))
	defer l.Close()
	began := time.Now()
	for _, header := range []string{"", "PROXY TCP4 192.0.2.1 192.0.2.2 1000 9100\r\n"} {
		c, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		if _, err := io.WriteString(c, header); err != nil {
			t.Fatal(err)
		}
	}
	c, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if waited := time.Since(began); waited < 500*time.Millisecond {
		t.Errorf("the first connection was overtaken after %v", waited)
	}
}
