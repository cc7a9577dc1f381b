package zebra_test

import (
	"context"
	"testing"
	"time"

	"printq/printer/codec/zpl"
	"printq/printer/device"
	"printq/printer/internal/risk"
	"printq/printer/stream"
	. "printq/printer/stream/internal/streamtest"
)

func TestPowerFailureDuringATransferToAPort(t *testing.T) {
	for _, showsLabel := range []bool{false, true} {
		p := new(FakeLabelPrinter)
		WithLabelPrinter(t, p, 1, func(t *testing.T, d *Device, job device.Job) {
			d.Printer.Conn().AtPort = true
			back := time.Now().Add(20 * time.Second)
			p.Set(func() {
				p.OnAsk = func(p *FakeLabelPrinter) {
					wasSilent := p.Silent
					if p.Status, p.Silent = (zpl.Status{}), p.Labels > 0 && time.Now().Before(back); wasSilent && showsLabel {
						p.Status.Labels = 1
					}
				}
			})
			w := Window(job, 0, 1, Label)
			w.Waits = func(string, string) {}
			if sent, err := d.Send(t.Context(), w); sent.Unclear == showsLabel || sent.Risk != risk.Unwatched {
				t.Errorf("the printer shows the label: %t; got %+v, %v", showsLabel, sent, err)
			}
		})
	}
}

func TestRestartAtAPort(t *testing.T) {
	const label, slowLabel = "^XA^FDa#b^FS^XZ\n", "^XA^FDa#b#c#d^FS^XZ\n"
	for name, c := range map[string]struct {
		data                string
		pause, silence      time.Duration // in the transfer, and before the label has gone
		usb, ignored, doubt bool
	}{
		"long stall":              {data: label, pause: 20 * time.Second, doubt: true},
		"short stall":             {data: label, pause: 2 * time.Second, doubt: true},
		"short stall on USB":      {data: label, pause: 2 * time.Second, usb: true},
		"long stall on USB":       {data: label, pause: 20 * time.Second, usb: true, doubt: true},
		"storing in flash memory": {data: "~DGE:A.GRF,1,1,00\n" + label, pause: 2 * time.Second},
		"storing in RAM":          {data: "~DGR:A.GRF,1,1,00\n" + label, pause: 2 * time.Second, doubt: true},
		"too short for a restart": {data: label, pause: time.Second},
		"slow port":               {data: slowLabel, pause: 2 * time.Second},
		"label never shown":       {data: slowLabel, pause: time.Second, ignored: true, doubt: true},
		"silence while printing":  {data: label, silence: 2 * time.Second, doubt: true},
		"slow answer":             {data: label, silence: time.Second / 2},
		"first of two labels":     {data: "^XA^FDa#b^FS^XZ^XA^FDc^FS^XZ\n", pause: 20 * time.Second, doubt: true},
		"may be out of labels":    {data: "^XA^FDa^FS^XZ^XA^FDb#c^FS^XZ\n", pause: 20 * time.Second},
	} {
		p, printed := new(FakeLabelPrinter), false
		WithLabelPrinter(t, p, 1, func(t *testing.T, d *Device, job device.Job) {
			d.Dialer = func(ctx context.Context) (stream.Conn, error) {
				conn, err := p.Dial(ctx)
				return &StallingPort{Conn: conn, Pause: c.pause}, err
			}
			_, err := d.Ready(t.Context(), job)
			Must(t, err)
			d.Printer.Conn().AtPort, d.Printer.Conn().AtUSB, driverOf(d).ShowsOneLabel = true, c.usb, true
			p.Set(func() {
				p.OnAsk = func(p *FakeLabelPrinter) {
					if p.Status.Labels = 0; p.Labels > 0 && p.Asked < 20 && !c.ignored && !printed {
						p.Status.Labels = 1
					} else if p.Asked == 20 && !printed {
						printed = true
						time.Sleep(c.silence)
					}
				}
			})
			w := Window(job, 0, 1, func(int) (device.Piece, error) { return Piece(c.data), nil })
			w.Waits = func(string, string) {}
			if sent, err := d.Send(t.Context(), w); sent.Unclear != c.doubt {
				t.Errorf("%s: got %+v, %v", name, sent, err)
			}
		})
	}
}
