package lpd_test

import (
	"io"
	"strings"
	"testing"

	"printq/http/lpd"
	"printq/http/tcpserver/tcpservertest"
	"printq/http/wire"
)

// TestCrowd: a client that comes to a busy member is told so, and idle connections give way.
func TestCrowd(t *testing.T) {
	n := tcpservertest.New("labels")
	addr, _ := serve(t, n, func(o *lpd.Options) { o.Limiter = wire.NewLimiter(2) })
	dial(t, addr)
	dial(t, addr).begin("labels")
	for refused := 0; ; refused++ {
		c := dial(t, addr)
		c.send("\x02labels\n")
		octet, err := c.octet()
		if octet == 0 {
			if refused == 0 {
				t.Error("connections that have just come gave way")
			}
			return
		}
		if text, _ := io.ReadAll(c); octet != 1 || !strings.Contains(string(text), "too many connections") {
			t.Fatalf("octet %d, %v, %q", octet, err, text)
		}
	}
}
