package compat

import (
	"bytes"
	"sync"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/testsize"
)

// TestHalfPrinted runs with the last releases that send a page as one image, and as tiles.
func TestHalfPrinted(t *testing.T) {
	testsize.NeedLong(t, "it builds two old releases")
	for _, r := range []release{releaseOf(7), releaseOf(12)} {
		t.Run(r.name, func(t *testing.T) { testHalfPrinted(t, r.build(t)) })
	}
}

// testHalfPrinted replaces all members while printers are in the middle of rendered jobs. The release has sent the first pages as
// images, and the rest follows as display lists.
func testHalfPrinted(t *testing.T, old build) {
	ctx := harness.Within(t, 2*time.Minute)
	c := old.startCluster(ctx, t)

	small := press.Small(emulator.Options{Languages: []string{"PCL", "PCLXL"}}, 5*time.Millisecond)
	xl, printer := press.JetDirect(t, "pcl-xl", "?dpi=300", small, true)
	presses := []*press.Press{xl, press.Socket(t, "pcl", "?speaks=pcl&dpi=75", small, true)}
	reader, upgraded := press.NewPDFReader(t), make(chan struct{})
	goOn := sync.OnceFunc(func() { close(upgraded) })
	defer goOn()
	for _, p := range presses {
		reached := make(chan struct{})
		p.Printer.DuringPage(2, func() {
			close(reached)
			<-upgraded
		})
		p.WithPDFs(reader).Make(ctx, c)
		p.Submit(ctx, c, 6)
		select {
		case <-reached:
		case <-ctx.Done():
			t.Fatalf("%s does not begin page 2", p.Name)
		}
	}

	upgradeAtOnce(ctx, c)
	goOn()
	press.Reckon(ctx, c, presses)

	const beginImage = "\xf8\x67\xb0"
	sheets := printer.Pages()
	first, last := bytes.Count(sheets[0].Data, []byte(beginImage)), bytes.Count(sheets[len(sheets)-1].Data, []byte(beginImage))
	if first == 0 || last != 0 {
		t.Errorf("the first sheet has %d images and the last %d, want some and none", first, last)
	}
}
