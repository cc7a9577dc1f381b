package send_test

import (
	"context"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/stream"
	"printq/printer/stream/internal/send"
	. "printq/printer/stream/internal/streamtest"
)

// A slowPort takes nothing while it is busy, and then 1000 bytes a second.
type slowPort struct {
	options               stream.Options
	busy                  time.Duration
	motions, preparations atomic.Int64
}

// cancel sends a job, cancels it after a second, and returns what the printer has received.
func (p *slowPort) cancel(t *testing.T, job device.Job, unit string) (received string, sent device.Sent) {
	synctest.Test(t, func(t *testing.T) {
		host, printer := net.Pipe()
		stop, closed := make(chan struct{}), make(chan struct{})
		go func() {
			defer close(closed)
			time.Sleep(p.busy)
			for buffer := make([]byte, 100); ; time.Sleep(100 * time.Millisecond) {
				n, err := printer.Read(buffer)
				if received += string(buffer[:n]); err != nil {
					return
				}
			}
		}()
		d := NewDevice("port", func(context.Context) (stream.Conn, error) { return host, nil }, p.options)
		_, err := d.Ready(t.Context(), job)
		Must(t, err)
		d.Printer.Conn().AtPort, d.Printer.Speaks = true, p.options.Speaks
		w := Window(job, 0, job.Units, func(int) (device.Piece, error) { return Piece(unit), nil })
		w.Stop, w.Discard = stop, stop
		time.AfterFunc(time.Second, func() { close(stop) })
		sent, err = d.Send(device.CountPreparation(device.CountMotion(t.Context(), &p.motions), &p.preparations), w)
		Must(t, err)
		Must(t, d.Release())
		<-closed
	})
	return received, sent
}

func TestCanceledPostScriptAtPort(t *testing.T) {
	data := "%!PS\n" + strings.Repeat("0 0 moveto\n", 3000)
	for name, c := range map[string]struct {
		pages int
		stops bool
	}{
		"several pages": {9, true},
		"one page":      {1, false},
	} {
		job, p := TextJob(1), slowPort{options: stream.Options{PJL: stream.Off}}
		job.Format, job.Pages = document.PostScript, c.pages
		if got, sent := p.cancel(t, job, data); strings.Contains(got, data) == c.stops || sent.Unclear != c.stops {
			t.Errorf("%s: the printer has %d of %d bytes: %+v", name, len(got), len(data), sent)
		}
	}
}

func TestCanceledDocumentWithoutAResetAtPort(t *testing.T) {
	for name, c := range map[string]struct {
		size   int
		speaks []string
		stops  bool
	}{
		"small":          {send.MaxWholeUnit, nil, false},
		"large":          {send.MaxWholeUnit + 1, nil, true},
		"known language": {90 << 10, []string{"pcl"}, true},
	} {
		data := "\x1b@" + strings.Repeat("a", c.size-2)
		job, p := TextJob(1), slowPort{options: stream.Options{PJL: stream.Off, Speaks: c.speaks}}
		job.Format, job.Pages = document.OctetStream, 0
		if got, sent := p.cancel(t, job, data); (got != data) != c.stops || sent.Unclear != c.stops || (sent.Out == 0) != c.stops {
			t.Errorf("%s: the printer has %d of %d bytes: %+v", name, len(got), len(data), sent)
		}
	}
}

func TestCanceledPCLFinishesItsLastPage(t *testing.T) {
	data := "\x1bEfirst\f" + strings.Repeat("second page", 3000) + "\f\x1bE"
	job, p := TextJob(1), slowPort{options: stream.Options{PJL: stream.Off}}
	job.Format, job.Pages = document.PCL, 2
	if got, _ := p.cancel(t, job, data); got != data {
		t.Errorf("the printer has %d of %d bytes", len(got), len(data))
	}
}

func TestCanceledUnitDoesNotBegin(t *testing.T) {
	job, p := TextJob(2), slowPort{options: stream.Options{PJL: stream.OneWay}, busy: 1700 * time.Millisecond}
	job.Format, job.Frame = document.PostScript, &device.Frame{Begin: []byte("canceled prolog"), End: []byte("canceled trailer")}
	if got, sent := p.cancel(t, job, "canceled page"); strings.Contains(got, "canceled") || sent.Unclear || sent.Whole > 0 {
		t.Errorf("the printer reads %q: %+v", got, sent)
	}
}

func TestZerosAreOnlyPreparation(t *testing.T) {
	job, p := TextJob(1), slowPort{options: stream.Options{PJL: stream.Off}}
	job.Torn, job.TornBytes, job.TornFormat = true, 1, document.PCL
	if p.cancel(t, job, "next"); p.motions.Load() > 0 || p.preparations.Load() == 0 {
		t.Errorf("%d motions and %d preparations", p.motions.Load(), p.preparations.Load())
	}
}
