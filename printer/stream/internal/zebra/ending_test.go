package zebra_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"printq/printer/document"
	. "printq/printer/stream/internal/streamtest"
)

func TestUnknownDataEndsInsideAFormat(t *testing.T) {
	WithLabelRig(t, "status=zpl", func(x *LabelRig) {
		sent, first := x.Print(document.OctetStream, "^XA^FD<a>")
		_, second := x.Print(document.ZPL, "^XA^FD<z>^FS^XZ")
		if got := x.Paper(); sent.Out != 0 || !strings.Contains(fmt.Sprint(first), "ends inside") || second != nil || got != "<z>" {
			t.Errorf("got %q, %+v; errors: %v, %v", got, sent, first, second)
		}
	})
}

// The watchdog must tell a long batch from a printer that hangs.
func TestRunningBatchMoves(t *testing.T) {
	for _, c := range []struct{ query, format, doc string }{
		{"status=zpl", document.ZPL, "^XA^FDa^FS^PQ100^XZ"},
		{"status=tspl", document.TSPL, "PRINT 100\r\n"},
	} {
		WithLabelRig(t, c.query, func(x *LabelRig) {
			seen := make(chan int64, 4)
			for _, s := range []time.Duration{5, 10, 20, 30} {
				time.AfterFunc(s*time.Second, func() { seen <- x.Motions.Load() })
			}
			x.DuringPage(40, x.Offline)
			x.Print(c.format, c.doc)
			if n := []int64{<-seen, <-seen, <-seen, <-seen}; n[0] == n[1] || n[2] != n[3] {
				t.Errorf("%s: motions while it prints and while it is paused: %v", c.query, n)
			}
		})
	}
}
