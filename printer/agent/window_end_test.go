package agent

import (
	"errors"
	"testing"

	"printq/printer/device"
)

func TestWindowEndsAfterUnitThatMustBeAlone(t *testing.T) {
	for name, c := range map[string]struct{ alone, single, shared bool }{
		"ordinary label":      {shared: true},
		"job requires it":     {alone: true},
		"printer requires it": {single: true},
	} {
		runManual(t, name, func(t *testing.T, r *manualRig) {
			r.ready = device.Readiness{SingleLabels: 4, Single: c.single}
			u := r.unit(7, 1, 3)
			u.Run.OneLabel, u.Run.Alone = true, c.alone
			r.offer(u)
			if got := r.window.To > 1 || r.window.Extended != nil; got != c.shared {
				t.Errorf("other units may join: %v, want %v", got, c.shared)
			}
		})
	}
}

// The printer has asked for two of three pages when Send returns.
func TestWindowEndsEarly(t *testing.T) {
	for name, c := range map[string]struct {
		sent    device.Sent
		err     error
		moved   bool
		unclear bool
	}{
		"both are out":              {sent: device.Sent{Whole: 2, Out: 2}, err: device.ErrLate},
		"both are out, but unclear": {sent: device.Sent{Whole: 2, Out: 2, Unclear: true}, err: device.ErrUnclear, unclear: true},
		"second is not sent":        {sent: device.Sent{Whole: 1, Out: 1}, moved: true},
		"first is still inside":     {sent: device.Sent{Whole: 1}, unclear: true},
	} {
		runManual(t, name, func(t *testing.T, r *manualRig) {
			r.deliver(r.unit(7, 1, 3))
			task := r.deliver(r.unit(7, 2, 3))
			if c.moved {
				task.motions.Add(1)
			}
			r.endSend(c.sent, c.err)
			if mark := r.s.status().Mark; mark.Unclear != c.unclear || errors.Is(task.err, device.ErrUnclear) != c.unclear {
				t.Errorf("the mark is %+v and the error is %v, want unclear: %v", mark, task.err, c.unclear)
			}
		})
	}
}
