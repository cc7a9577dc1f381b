package printer

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"printq/integration/testsize"
	"printq/printer/device"
	"printq/printer/render/rendertest"
)

// A gatedDevice calls a function before each window.
type gatedDevice struct {
	*plainDevice
	gate func()
}

func (d gatedDevice) Send(ctx context.Context, w device.Window) (device.Sent, error) {
	d.gate()
	return d.plainDevice.Send(ctx, w)
}

// unwritablePages returns a driver of a blind printer whose folder for pages is a file.
func unwritablePages(t *testing.T, gate func(*fakeLog)) (l *fakeLog, d *plainDevice, told chan bool) {
	dir := filepath.Join(t.TempDir(), "pages")
	if err := os.WriteFile(dir, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	r, told := rendertest.Borrow(t), make(chan bool, 10)
	d = &plainDevice{state: blind(), drawnPaper: drawnPaper{t: t, renderer: r}}
	l = print(t, gatedDevice{d, func() { gate(l) }}, Options{Renderer: r, Dir: dir, Unwritable: func(on bool) { told <- on }})
	l.submitPDF(rendertest.Coded(1, 2), 1)
	return l, d, told
}

func TestUnwritablePagesBackOff(t *testing.T) {
	testsize.SkipQuick(t, "it waits for several retries")
	t.Parallel()
	l, d, told := unwritablePages(t, func(*fakeLog) {})
	if !<-told {
		t.Error("the folder is called writable")
	}
	decidedAfter := func(retries uint64) int {
		await(t, func() string {
			if s := l.driver.Stats(); len(s) > 0 && s[0].Retries >= retries {
				return l.reason(1)
			}
			return ""
		}, reasonOther)
		l.mu.Lock()
		defer l.mu.Unlock()
		return len(l.decided)
	}
	if before, after := decidedAfter(2), decidedAfter(4); after != before || after > 15 {
		t.Errorf("%d decisions after two retries, and %d after four", before, after)
	}
	l.lose() // as by a kill
	if err := os.Remove(l.driver.options.Dir); err != nil {
		t.Fatal(err)
	}
	if <-told {
		t.Error("the folder is still called unwritable")
	}
	l.lead()
	l.awaitUnits(1, 2)
	expect(t, d.String(), "1 | 2 |")
}

// The handover begins when the page is announced, and has not failed yet.
func TestUnstoredPageLeavesNoDoubtAtAHandover(t *testing.T) {
	t.Parallel()
	quiet, first := make(chan struct{}), true
	l, d, _ := unwritablePages(t, func(l *fakeLog) {
		if first {
			first = false
			l.driver.post(func(l *loop) {
				l.quiet = append(l.quiet, quiet)
				l.finish()
			})
		}
	})
	<-quiet
	l.lose()
	if err := os.Remove(l.driver.options.Dir); err != nil {
		t.Fatal(err)
	}
	l.lead()
	l.awaitUnits(1, 2)
	expect(t, d.String(), "1 | 2 |")
}
