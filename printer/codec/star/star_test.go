package star

import (
	"slices"
	"strings"
	"testing"

	"printq/printer/codec/escpos"
)

func TestRead(t *testing.T) {
	const ready = "\x29\x8a\x00\x00\x00\x00\x00\x04\x00\x00\x00\x06" // as an owner has recorded of an mC-Print3
	status := func(s escpos.Status) escpos.Answer { return escpos.Answer{Kind: escpos.WholeStatus, Status: s} }
	out := func(counter byte) escpos.Answer {
		return escpos.Answer{Kind: escpos.Processed, ID: "#b", Byte: counter}
	}
	well, echo := status(escpos.Status{}), AskProcessed("#b")
	for said, want := range map[string][]escpos.Answer{
		ready + "\x00\x00" + ready:                                      {well, well},
		ready + "\x00\x0f20:B\x00\x08" + echo + "\x11\x00;" + ready:     {well, out(0x11), well},
		ready + "\x00\x0802:B\x00\x01\x10;" + ready:                     {well, well},
		"\x0f\x02\x28\x13\x00\x00\x0c\x00":                              {status(escpos.Status{CoverOpen: true, NoPaper: true, PaperLow: true})},
		"#\x23\x06\x08\x08\x00\x00\x00\x00\x00":                         {status(escpos.Status{Fault: true})},
		AskInOrder + "\xff\x00" + echo + "\x00\x00" + echo + "\x01\x00": {{Kind: escpos.InOrder, Byte: 0xff}, out(0), out(1)},
		echo + "\x07\x00" + echo + "\x01\x00":                           {out(7), {Kind: escpos.PowerOn}, out(1)},
	} {
		var got []escpos.Answer
		Read(strings.NewReader(said), func(a escpos.Answer) bool { got = append(got, a); return true })
		if !slices.Equal(got, want) {
			t.Errorf("%q: got %v, want %v", said, got, want)
		}
	}
}

var (
	dots        = []byte(Cut + quitRaster + "\x1d") // an image may contain any bytes
	twoReceipts = "tea\n\x1bb621\x1e12\x1e" + string(Bands(dots, 4)) + Cut + strings.Repeat(string(Raster(dots, 4)), 2) + RasterCut + "\a"
)

func TestReceiptText(t *testing.T) {
	for i, want := range []string{"tea\n#", "#"} {
		if text, n := ReceiptText([]byte(twoReceipts), i+1, "#"); string(text) != want || n != 2 {
			t.Errorf("receipt %d of %d is %q", i+1, n, text)
		}
	}
}

func TestFinishLeavesNothingOpen(t *testing.T) {
	for n := range len(twoReceipts) + 1 {
		var s, printer Scanner
		for i := range n {
			s.Write([]byte{twoReceipts[i]})
		}
		rest, spoiled := s.Finish()
		printer.Write(append([]byte(twoReceipts[:n]), rest...))
		if printer.Missing() > 0 || printer.raster || printer.inLine || spoiled && printer.inked || n == len(twoReceipts) && len(rest) > 0 {
			t.Errorf("after %q and %q: %+v", twoReceipts[:n], rest, printer)
		}
	}
}

func TestWithoutCut(t *testing.T) {
	for begun, want := range map[string]string{
		"\x1b\x1dS\x01\x02\x00\x01\x00\x00a":   "\x00",
		enterRaster + "b\x02\x00a":             "\x00" + RasterDiscard,
		enterRaster + "\x1b*rE1\x00b\x02\x00a": "\x00" + RasterDiscard,
	} {
		var s Scanner
		s.Write([]byte(begun))
		rest, _ := s.Finish()
		if got := string(WithoutCut(rest)); got != want {
			t.Errorf("%q is followed by %q, want %q", begun, got, want)
		}
	}
}

func TestCutPulses(t *testing.T) {
	for doc, want := range map[string][2]string{
		"tea\n\x1b\a\x0b\n\a":      {"tea\n", "\x1b\a\x0b\n\a"},
		"\x1b@\x1ctea\n\x1a\a\r\n": {"tea\n\r\n", "\x1c\x1a\a"},
		"caf\xe9\n\athanks\n":      {"caf\xe9\nthanks\n", "\a"},
		"caf\x1a au lait\n":        {"caf\x1a au lait\n", ""},
	} {
		if text, pulses := CutPulses([]byte(doc)); string(text) != want[0] || string(pulses) != want[1] {
			t.Errorf("%q: got %q and %q, want %q", doc, text, pulses, want)
		}
	}
}
