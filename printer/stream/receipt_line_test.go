package stream

import (
	"context"
	"strings"
	"testing"
	"time"

	"printq/internal/device/escpos"
	"printq/printer/internal/risk"
)

func TestSignsOfARestartWithoutANotice(t *testing.T) {
	const ready = "\x10\x00\x00\x00"
	for name, c := range map[string]struct {
		silent          time.Duration // without a fault
		empty, restarts bool
		usb, confirmed  bool
	}{
		"healthy":                {confirmed: true},
		"short pause":            {silent: time.Second, confirmed: true},
		"long pause":             {silent: 3 * time.Second},
		"long pause on USB":      {silent: 3 * time.Second, usb: true, confirmed: true},
		"new roll":               {empty: true, confirmed: true},
		"new roll after restart": {empty: true, restarts: true},
	} {
		p := &fakeReceiptPrinter{small: true, runsOut: c.empty}
		withReceiptPrinter(t, p, "status=escpos", func(t *testing.T, d *Device) {
			d.dial = func(ctx context.Context) (Conn, error) {
				conn, err := p.dial(ctx)
				return &stallingPort{Conn: conn, pause: c.silent}, err
			}
			w, _ := receipts(t, d, 1, strings.Replace(imageReceipt, "\xff", "#", 1))
			d.port = &port{line: serialLine{baud: 230400}}
			d.conn.atPort, d.conn.atUSB = true, c.usb
			if c.empty {
				time.AfterFunc(20*time.Second, func() {
					p.set(func() {
						if p.status = (escpos.Status{}); !c.restarts {
							p.answers <- ready
						}
					})
				})
			}
			sent, err := d.Send(t.Context(), w)
			if err != nil || sent.Out != 1 || sent.NoPaper == c.confirmed || (sent.Risk == risk.None) != c.confirmed {
				t.Errorf("%s: got %+v, %v", name, sent, err)
			}
		})
	}
}
