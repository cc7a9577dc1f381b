package ration

import (
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sync/semaphore"

	"printq/node/consensus"
)

func TestWaitsOutlastTheMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "waits")
		open := func() *Waits { return OpenWaits(path, slog.New(slog.DiscardHandler)) }
		check := func(when string, w *Waits, want bool) {
			t.Helper()
			got := strings.Join(w.Alarms(), "")
			if (got != "") != want || want && !strings.HasSuffix(got, "jobs from ward for bands") {
				t.Errorf("%s: alarms %q", when, got)
			}
		}
		ctx := With(open().Context(t.Context()), Claim{Printer: "bands", Host: "ward"})
		_ = Await(ctx, consensus.ErrDiskFull, func() error { check("killed during a wait", open(), true); return nil })
		check("stopped after the job was stored", open(), false)

		_ = Await(ctx, consensus.ErrDiskFull, func() error { return consensus.ErrStopping })
		w := open()
		time.Sleep(alarmTime / 2)
		check("stopped during a wait", w, true)
		check("restarted twice", open(), true)
		time.Sleep(alarmTime)
		check("an hour after it was read", w, false)
		check("restarted after that", open(), false)
	})
}

func TestWaitingJobsKeepTheirOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		turn, freed, stored := semaphore.NewWeighted(1), time.Now().Add(5500*time.Millisecond), make(chan int, 5)
		for job := range cap(stored) {
			go AwaitInTurn(t.Context(), turn, consensus.ErrDiskFull, func() error {
				if time.Now().Before(freed) {
					return consensus.ErrDiskFull
				}
				stored <- job
				return nil
			})
			time.Sleep(300 * time.Millisecond)
		}
		for want := range cap(stored) {
			if got := <-stored; got != want {
				t.Errorf("job %d is stored in place %d", got, want)
			}
		}
	})
}
