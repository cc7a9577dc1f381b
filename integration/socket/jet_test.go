package socket

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/printer"
	"printq/printer/device"
	formats "printq/printer/document"
	"printq/printer/stream"
)

// A jet is a raw TCP printer and the device that drives it, as the driver would.
type jet struct {
	*emulator.JetDirect
	t      *testing.T
	device device.Stream
	dial   stream.Dial // only in virtual time
	state  device.State
	text   func(n int) string
	stop   chan struct{}

	mu   sync.Mutex
	told []device.Sent
	wait chan string
	// afterReady is called once, between Ready and the first window.
	afterReady func()
}

func newJet(t *testing.T, o emulator.Options, options string) *jet {
	t.Helper()
	j := &jet{
		JetDirect: emulator.NewJetDirect(o), t: t, stop: make(chan struct{}), wait: make(chan string, 100),
		text: func(n int) string { return fmt.Sprintf("page %d\r\n\f", n) },
	}
	t.Cleanup(func() { j.JetDirect.Close() })
	address, err := j.Start()
	if err != nil {
		t.Fatal(err)
	}
	d, err := printer.Open("socket://" + address + "?" + options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = d.Release() })
	j.device = d.(device.Stream)
	return j
}

func (j *jet) open() {
	j.t.Helper()
	j.openWith(device.Opening{})
}

func (j *jet) openWith(o device.Opening) {
	j.t.Helper()
	state, err := j.device.Open(j.t.Context(), o)
	if err != nil {
		j.t.Fatal(err)
	}
	j.state = state
}

// textJob is one of n pages of text.
func textJob(attempt uint64, n int) device.Job {
	return device.Job{Cluster: "c", ID: attempt, Attempt: attempt, Format: formats.Text, Units: n, Copies: 1, Pages: n}
}

// print prints a job from a unit on, window by window, and answers as the last Send did.
func (j *jet) print(ctx context.Context, job device.Job) (device.Sent, error) {
	j.t.Helper()
	ready, err := j.device.Ready(ctx, job)
	if err != nil {
		return device.Sent{}, err
	}
	if j.afterReady != nil {
		j.afterReady()
		j.afterReady = nil
	}
	for sent := (device.Sent{Whole: job.Start, Out: job.Start}); ; {
		to := min(sent.Out+j.state.Window, job.Total())
		if j.state.Window == 0 {
			to = job.Total()
		}
		if ready.Single && sent.Out > job.Start {
			if _, err := j.device.Ready(ctx, job); err != nil {
				return sent, err
			}
		}
		var err error
		if sent, err = j.device.Send(ctx, j.window(job, sent.Out, to)); err != nil || sent.Out >= job.Total() || sent.Unclear || j.stopping() {
			return sent, err
		}
		if sent.Out != to {
			return sent, fmt.Errorf("Send answered %+v of a window to %d", sent, to)
		}
	}
}

func (j *jet) stopping() bool {
	select {
	case <-j.stop:
		return true
	default:
		return false
	}
}

func (j *jet) window(job device.Job, from, to int) device.Window {
	n := from
	return device.Window{
		Job: job, From: from, To: to, Stop: j.stop,
		Next: func(context.Context) (device.Piece, error) {
			n++
			text := j.text(n)
			return device.Piece{Size: int64(len(text)), Body: strings.NewReader(text)}, nil
		},
		Progress: func(s device.Sent) {
			j.mu.Lock()
			defer j.mu.Unlock()
			if len(j.told) > 0 && (s.Out < j.told[len(j.told)-1].Out || s.Whole < s.Out) {
				j.t.Errorf("told %+v after %+v", s, j.told[len(j.told)-1])
			}
			j.told = append(j.told, s)
		},
		Waits: func(reason, detail string) {
			if reason != "" && detail == "" {
				j.t.Errorf("waits for %s without a word", reason)
			}
			j.wait <- reason
		},
	}
}

// papers fails unless exactly these pages came out, each once and whole.
func (j *jet) papers(want int) {
	j.t.Helper()
	ctx := harness.Within(j.t, 20*time.Second)
	paper, err := j.Wait(ctx, func(p []emulator.Page) bool { return len(p) >= want })
	if err != nil || len(paper) != want {
		j.t.Fatalf("%d pages came out, not %d", len(paper), want)
	}
	for i, p := range paper {
		if text := fmt.Sprintf("page %d\r\n", i+1); p.Torn || !bytes.HasSuffix(p.Data, []byte(text)) {
			j.t.Errorf("page %d is %q, torn: %v", i+1, p.Data, p.Torn)
		}
	}
}
