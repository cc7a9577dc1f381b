package head

import (
	"context"
	"testing"

	"printq/printer/device"
)

// An openedPrinter notes whether it was opened.
type openedPrinter struct {
	fakePrinter
	opened bool
}

func (p *openedPrinter) Open(ctx context.Context, o device.Opening) (device.State, error) {
	p.opened = true
	return p.fakePrinter.Open(ctx, o)
}

// A head that restarts while it is idle gets its next unit under the token that it has stored. It must still find out that its
// printer counts pages, or it takes a page for printed as soon as the network has it.
func TestPrinterIsOpenedAfterARestart(t *testing.T) {
	before, after := t.TempDir(), t.TempDir()
	_, d := start(t, before, &fakePrinter{counts: true})
	state, err := d.Open(t.Context(), opening(1))
	if err != nil {
		t.Fatal(err)
	}
	kill(t, before, after)
	p := &openedPrinter{fakePrinter: fakePrinter{counts: true}}
	_, d = start(t, after, p)
	if err := d.Print(t.Context(), page(state, 1, 1, 1, "A1")); err != nil {
		t.Fatal(err)
	}
	if !p.opened {
		t.Error("the head has printed without opening its printer")
	}
}
