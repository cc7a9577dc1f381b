package printer

import (
	"context"
	"testing"
	"time"
)

func TestRunEmpty(t *testing.T) {
	t.Parallel()
	waits := func(x *route, limit time.Duration) bool {
		ctx, cancel := context.WithTimeout(x.t.Context(), limit)
		defer cancel()
		return x.driver.RunEmpty(ctx) != nil
	}
	zebra := contractPrinters["zebra"]
	silent := func(x *route) {
		x.submitSheets(1, 20, 0)
		x.awaitSheets(2)
		x.zebra.Hang(true)
		if !waits(x, 15*time.Second) {
			x.t.Error("it did not wait for a printer that may only be busy")
		}
		expect(x.t, x.reason(1), reasonTimedOut)
	}
	t.Run("silent", func(t *testing.T) { onWay(t, direct, zebra.model, zebra.options, silent) })
	onAllWays(t, "out of paper", "zebra PJL", func(x *route) {
		x.zebra.AfterPages(2, x.zebra.PaperOut)
		x.submitSheets(1, 4, 0)
		x.shows("stopped, ALARM printer-stopped media-empty")
		if waits(x, time.Second) {
			x.t.Error("it waited for a printer that reports a stop")
		}
	})
}
