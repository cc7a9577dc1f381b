package stream_test

import (
	"strings"
	"testing"

	"printq/printer/codec/dialect"
	"printq/printer/codec/escpos"
	"printq/printer/device"
	. "printq/printer/stream/internal/streamtest"
)

func TestWhatEachURISends(t *testing.T) {
	for query, want := range map[string]string{
		"speaks=escpos":             TeaReceipt + TeaReceipt,
		"speaks=tspl":               TeaReceipt + TeaReceipt,
		"status=escpos&confirm=off": escpos.AskStatus + escpos.Select + escpos.AskModel + escpos.AskInOrder + escpos.AskStatus + SelectAndAsk + strings.Repeat(escpos.AskStatus+TeaReceipt+escpos.AskInOrder, 2),
		"status=tspl":               strings.Repeat(dialect.TSPL.AskState, 3) + TeaReceipt + dialect.TSPL.AskState + TeaReceipt + dialect.TSPL.AskState,
	} {
		p := new(FakeReceiptPrinter)
		WithReceiptPrinter(t, p, query, func(t *testing.T, d *Device) {
			if state, err := d.Open(t.Context(), device.Opening{}); err != nil || state.Confirms || state.Reports != strings.HasPrefix(query, "status") {
				t.Fatalf("%s: %+v, %v", query, state, err)
			}
			w, _ := Receipts(t, d, 2, TeaReceipt)
			WantOut(t, d, w)
		})
		for strings.HasSuffix(p.Got, dialect.TSPL.AskState+dialect.TSPL.AskState) { // until it is idle
			p.Got = strings.TrimSuffix(p.Got, dialect.TSPL.AskState)
		}
		if p.Got != want {
			t.Errorf("%s: sent %q, want %q", query, p.Got, want)
		}
	}
}
