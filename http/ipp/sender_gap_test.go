package ipp

import (
	"context"
	"io"
	nethttp "net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/wire"
)

// A member may be stopped inside a read. A slow but steady upload is no such pause.
func TestCloseAfterPauseInsideRead(t *testing.T) {
	for pause, want := range map[time.Duration]wire.Departure{400 * time.Millisecond: wire.NeverWaited, 3 * time.Second: wire.Unclear} {
		synctest.Test(t, func(t *testing.T) {
			body, client := io.Pipe()
			go func() {
				defer client.Close()
				for range 3 {
					time.Sleep(pause)
					_, _ = io.WriteString(client, "label")
				}
			}()
			ctx, leave := context.WithCancel(t.Context())
			s := newSender(httptest.NewRequestWithContext(ctx, nethttp.MethodPost, "/", body))
			s.state, s.watched = new(idleConnection).hangup, true
			_, err := io.ReadAll(s)
			leave()
			if got := s.departure(); got != want || err != nil {
				t.Errorf("pauses of %v: departure %d, %v, want %d", pause, got, err, want)
			}
		})
	}
}
