package member

import (
	"testing"
	"testing/synctest"
	"time"

	"printq/node"
)

func TestFirstPrinterPreparesRenderer(t *testing.T) {
	for _, c := range []struct {
		cold        bool
		added, want time.Duration
	}{{true, 5 * time.Second, 5 * time.Second}, {true, time.Hour, prepareAfter}, {false, 0, prepareAfter}} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			err := awaitPreparation(t.Context(), c.cold, func() ([]node.PrinterStatus, error) {
				if time.Since(start) < c.added {
					return nil, nil
				}
				return make([]node.PrinterStatus, 1), nil
			})
			if got := time.Since(start); err != nil || got != c.want {
				t.Errorf("%+v: prepared after %v: %v", c, got, err)
			}
		})
	}
}
