package tsc_test

import (
	"strings"
	"testing"

	"printq/printer/device"
	"printq/printer/document"
	. "printq/printer/stream/internal/streamtest"
)

func TestTSPLBatchIsCalledOff(t *testing.T) {
	long := strings.Repeat("BITMAP 0,0,100,100,0,"+strings.Repeat("x", 10000)+"\r\nPRINT 1\r\n", 100)
	for doc, most := range map[string]int{"PRINT 500\r\n": 15, long: 20} {
		WithLabelRig(t, "status=tspl", func(x *LabelRig) {
			x.DuringPage(10, func() { close(x.CalledOff) })
			sent, err := x.Print(document.TSPL, doc)
			if x.Paper(); err != nil || sent.Out != 0 || !sent.Unclear || len(x.Pages()) > most {
				t.Errorf("%d labels: %+v, %v", len(x.Pages()), sent, err)
			}
			if _, err := x.Device.Open(x.T.Context(), device.Opening{}); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestTSPLBatchOfAnEarlierClaim(t *testing.T) {
	WithLabelRig(t, "status=tspl", func(x *LabelRig) {
		x.DuringPage(5, x.Reset)
		x.DuringPage(10, func() { close(x.CalledOff) })
		x.Print(document.TSPL, "PRINT 500\r\n")
		_, err := x.Device.Open(x.T.Context(), device.Opening{Discard: x.CalledOff})
		if x.Paper(); err != nil || len(x.Pages()) != 10 {
			t.Errorf("%d labels, %v", len(x.Pages()), err)
		}
	})
}

func TestTSPLJobsDoNotRunAhead(t *testing.T) {
	WithLabelRig(t, "status=tspl", func(x *LabelRig) {
		x.LoadRoll(3)
		out := 0
		for range 10 {
			sent, _ := x.Print(document.TSPL, "PRINT 1\r\n")
			out += sent.Out
		}
		if out != 3 {
			t.Errorf("%d jobs are out on 3 labels", out)
		}
	})
}

func TestTSPLBatchIsSeenToEnd(t *testing.T) {
	WithLabelRig(t, "status=tspl", func(x *LabelRig) {
		x.DuringPage(5, x.Reset)
		x.Print(document.TSPL, "PRINT 20\r\n")
		for _, want := range []device.Drain{{First: 1}, {First: 1, Last: 1}} {
			if state, err := x.Device.Open(x.T.Context(), device.Opening{Discard: x.CalledOff}); err != nil || state.Drain != want {
				t.Errorf("drained %+v, %v, want %+v", state.Drain, err, want)
			}
		}
	})
}
