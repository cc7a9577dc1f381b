package agent

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"printq/printer/device"
)

// A cloggedLine takes any number of bytes, and answers nothing before the job is canceled.
type cloggedLine struct {
	holds  int64
	cancel func()
}

func (l *cloggedLine) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Path == "/v1/print" {
		l.holds, _ = io.Copy(io.Discard, r.Body)
	}
	l.cancel()
	return nil, context.Canceled
}

func TestLineNeverHoldsAWholeDocument(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	line := &cloggedLine{cancel: cancel}
	u := page(device.State{}, 5, 7, 1, strings.Repeat("x", 100_000))
	if err := AtSite(Site{Agent: line}).Print(ctx, u); !errors.Is(err, context.Canceled) || line.holds != u.Size-1 {
		t.Errorf("%v, with %d of %d bytes on the line", err, line.holds, u.Size)
	}
}

func TestDeadlineErrsOnTheEarlySide(t *testing.T) {
	w := stopwatch{"run", time.Now().Add(-time.Hour)}
	for name, deadline := range map[string]reading{
		"restarted":      {"other", 2 * time.Hour, 2 * time.Hour},
		"clock set back": {"run", time.Minute, 2 * time.Hour},
		"has slept":      {"run", 2 * time.Hour, time.Minute},
	} {
		if left := w.until(deadline); left > 0 {
			t.Errorf("%s: %v are left", name, left)
		}
	}
}
