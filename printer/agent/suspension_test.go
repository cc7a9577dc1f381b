package agent

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"printq/printer/device"
	"printq/printer/stream"
)

// A sleeper is a head that has slept in the middle of a document, at a slow printer that answers nothing.
type sleeper struct {
	manualRig
	task     *task
	received atomic.Int64
	atWaking int64
}

const sleeperBytes = 100_000

func (r *sleeper) dial(context.Context) (stream.Conn, error) {
	here, there := net.Pipe()
	go func() {
		for err := error(nil); err == nil; time.Sleep(70 * time.Millisecond) {
			var n int64
			n, err = io.CopyN(io.Discard, there, 1000)
			r.received.Add(n)
		}
	}()
	return here, nil
}

func runSleeper(t *testing.T, name string, sleep time.Duration, test func(*sleeper)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			r := &sleeper{manualRig: manualRig{t: t}}
			var err error
			r.s, err = NewServer("id", Options{Dir: t.TempDir(), Secret: "s", Printer: stream.New("p", r.dial, stream.Options{PJL: stream.Off})})
			r.must(err)
			defer time.Sleep(time.Second)
			defer r.s.Close()
			var paused atomic.Int64
			r.s.sleep.paused = func() time.Duration { return time.Duration(paused.Load()) }
			r.claim()
			u := r.unit(7, 1, 1)
			u.Size, u.Format, u.Run = sleeperBytes, "application/vnd.hp-pcl", device.Run{}
			f, err := os.CreateTemp(r.s.options.Dir, "unit-")
			r.must(err)
			_, err = f.WriteString(strings.Repeat("page\f", sleeperBytes/5))
			r.must(err)
			r.task, err = r.s.begin(u, reading{}, f)
			r.must(err)
			time.Sleep(time.Second)
			paused.Store(int64(sleep))
			time.Sleep(time.Second)
			r.atWaking = r.received.Load()
			test(r)
		})
	})
}

func (r *sleeper) request(ctx context.Context) { _ = r.s.await(ctx, r.task, r.task.unit) }

func (r *sleeper) wantWhole() {
	r.t.Helper()
	<-r.task.done
	if r.wantMark(Mark{Attempt: 7, Copy: 1, Page: 1, Closed: true}); r.received.Load() != sleeperBytes {
		r.t.Errorf("the printer got %d bytes", r.received.Load())
	}
}

func (r *sleeper) wantCutOff() {
	r.t.Helper()
	<-r.task.done
	if n, mark := r.received.Load()-r.atWaking, r.s.status().Mark; n > 0 || !mark.Unclear {
		r.t.Errorf("the printer got %d bytes after waking, and the mark is %+v", n, mark)
	}
}

func TestDocumentWaitsAfterSleep(t *testing.T) {
	cancel := func(r *sleeper) {
		_, err := r.s.close(r.t.Context(), Close{Token: currentToken, Epoch: r.epoch, Attempt: 7, Discard: true})
		if !errors.As(err, new(*device.Trouble)) {
			r.must(err)
		}
		r.wantCutOff()
	}
	runSleeper(t, "canceled", time.Hour, cancel)
	runSleeper(t, "canceled in a short pause", 3*time.Second, cancel)
	runSleeper(t, "short pause in an outage", 3*time.Second, (*sleeper).wantWhole)
	runSleeper(t, "only old requests", time.Hour, func(r *sleeper) {
		givenUp, giveUp := context.WithCancel(r.t.Context())
		giveUp()
		r.request(givenUp)
		r.request(r.t.Context())
		_ = r.s.idle(r.t.Context(), Close{Token: olderToken})
		r.wantCutOff()
	})
	runSleeper(t, "wanted", time.Hour, func(r *sleeper) {
		time.Sleep(time.Minute)
		r.request(r.t.Context())
		r.request(r.t.Context())
		r.wantWhole()
	})
	runSleeper(t, "wanted by a new leader", time.Hour, func(r *sleeper) {
		for range 2 {
			_, _ = r.s.open(r.t.Context(), Open{Token: newerToken, Cluster: "c"}, "")
		}
		r.wantWhole()
	})
}
