package printer

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/paper"
	"printq/integration/testsize"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/reach"
	"printq/printer/render/rendertest"
	"printq/printer/stream"
	"printq/queue"
	"printq/queue/queuepb"
)

// A Star printer is polled, and then prints two copies of a PDF of two pages. Each copy is one slip.
func TestStarRenders(t *testing.T) {
	t.Parallel()
	testsize.NeedFull(t, "it prints in real time")
	for speaks, model := range map[string]emulator.Options{"star": emulator.StarTSP143, "starprnt": emulator.StarMCPrint3} {
		model.PageTime = time.Millisecond
		p := emulator.NewJetDirect(model)
		t.Cleanup(func() { p.Close() })
		address, err := p.Start()
		if err != nil {
			t.Fatal(err)
		}
		uri := "socket://" + address + "?status=star&speaks=" + speaks
		d, err := Opener{Policy: reach.Unlimited()}.Open(uri)
		if err != nil {
			t.Fatal(err)
		}
		p.PaperOut()
		if c, err := d.(device.Poller).Poll(t.Context()); err != nil || c.Source != "star" || fmt.Sprint(c.Reasons) != "[media-empty]" {
			t.Errorf("the poll returns %v, %v", c, err)
		}
		p.PaperIn()
		l := printAs(t, uri, d, Options{Renderer: rendertest.Borrow(t), Dir: t.TempDir()})
		l.submitPDF(rendertest.Coded(1, 2), 2)
		await(t, func() string { return fmt.Sprint(len(p.Pages())) }, "4")
		for i, page := range p.Pages() {
			picture, err := paper.Picture(page.Data)
			if err != nil {
				t.Fatal(err)
			}
			number, whole := rendertest.ReadCode(picture)
			if cut := bytes.HasSuffix(page.Data, []byte(emulator.StarCut)); number != i%2+1 || !whole || cut != (number == 2) || picture.Stride != 576 {
				t.Errorf("%s: page %d shows %d in %v; whole: %t, cut: %t", speaks, i+1, number, picture.Rect, whole, cut)
			}
		}
	}
}

// A till's documents are detected, and printed with the options that printer add proposes.
func TestStarDrawer(t *testing.T) {
	t.Parallel()
	testsize.NeedFull(t, "it prints in real time")
	for speaks, model := range map[string]emulator.Options{"star": emulator.StarTSP143, "star,starprnt": emulator.StarTSP654, "starprnt": emulator.StarMCPrint3} {
		model.PageTime = time.Millisecond
		p := emulator.NewJetDirect(model)
		t.Cleanup(func() { p.Close() })
		address, err := p.Start()
		if err != nil {
			t.Fatal(err)
		}
		uri := "socket://" + address + "?status=star&dpi=203&speaks=" + speaks
		d, err := Opener{Policy: reach.Unlimited()}.Open(uri)
		if err != nil {
			t.Fatal(err)
		}
		l := printAs(t, uri, d, Options{Renderer: rendertest.Borrow(t), Dir: t.TempDir()})
		hints := document.Hints{Edition: queue.Edition(queue.Version), Speaks: d.(*stream.Device).Describe(nil, "").Formats}
		var drawers []int
		var slips int
		for _, c := range []struct {
			document string
			drawers  []int
			slips    int
		}{
			{"\a", []int{1}, 0},
			{"\x1a", []int{2}, 0},
			{"\x1c", []int{1}, 0},
			{"\x1b@\a", []int{1}, 0},
			{"\x1b\a\x0b7\a", []int{1}, 0},
			{"tea\n", nil, 1},
			{"tea\n\x19", []int{2}, 1},
			{"\xff\xfe\x1c\x20\x07\x01 \x00", nil, 1}, // UTF-16
			{"tea\n\x1a", nil, 1},                     // the end mark of a DOS text
			{"tea\n\x1b\a\x0b7\a", []int{1}, 1},
		} {
			_, found, err := document.Read(strings.NewReader(c.document), hints, io.ReadAll)
			if err != nil {
				t.Fatalf("%s: %q: %v", speaks, c.document, err)
			}
			l.submitDocument(&queuepb.Submit{Printer: "p", Format: found.Format, Units: 1, Copies: 1, Intake: &queuepb.Intake{Edition: hints.Edition}}, c.document)
			drawers, slips = append(drawers, c.drawers...), slips+c.slips
			await(t, func() string { return fmt.Sprint(p.Drawers(), len(p.Pages())) }, fmt.Sprint(drawers, slips))
		}
		if pages := p.Pages(); !bytes.Equal(pages[0].Data, pages[1].Data) || speaks == "star" && !bytes.Equal(pages[0].Data, pages[4].Data) {
			t.Errorf("%s: a drawer command has changed the text", speaks)
		}
	}
}
