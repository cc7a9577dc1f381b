package raw_test

import (
	"testing"

	"printq/http/raw"
	"printq/http/tcpserver/tcpservertest"
	"printq/http/wire"
)

// TestCrowd: idle connections and stalled documents do not keep others from printing.
func TestCrowd(t *testing.T) {
	n := tcpservertest.New("labels")
	addr, _ := serve(t, n, func(o *raw.Options) { o.Limiter = wire.NewLimiter(4) })
	for i := range 4 {
		c := dial(t, addr)
		if i%2 == 0 {
			c.Write([]byte("x"))
		}
	}
	// The first attempts are refused: the others have not been silent for long.
	for refused := 0; n.Count() == 0; refused++ {
		if _, err := print(t, addr, []byte("a label")); err != nil && !isReset(err) || refused > 100_000 {
			t.Fatalf("%v after %d attempts", err, refused)
		}
	}
}
