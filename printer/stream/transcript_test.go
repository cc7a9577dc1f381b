package stream_test

import (
	"context"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"printq/integration/emulator"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/stream"
	. "printq/printer/stream/internal/streamtest"
)

var rewrite = flag.Bool("rewrite", false, "rewrite the files in testdata")

var randomIDs = regexp.MustCompile("(\x1d\\(H\x06\x0000)....|[A-Z2-7]{26}|[0-9A-F]{26}")

// A tappedConn adds each write to a transcript.
type tappedConn struct {
	stream.Conn
	lines *[]string
}

func (c tappedConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	lines := append(*c.lines, fmt.Sprintf("  %q", randomIDs.ReplaceAllString(string(p[:n]), "${1}ID")))
	for size := 1; size <= 4; size++ { // how often a poll is repeated depends on scheduling
		if end := len(lines) - size; end >= size && slices.Equal(lines[end-size:end], lines[end:]) {
			lines = lines[:end]
		}
	}
	*c.lines = lines
	return n, err
}

// TestTranscript shows the bytes that each kind of printer gets for a job of two units.
func TestTranscript(t *testing.T) {
	const text, zpl, tspl, escpos = "page %d\f", "^XA^FD%d^FS^XZ", "CLS\r\nTEXT %d\r\nPRINT 1\r\n", "\x1b@%d\n\x1dVB\x00"
	var lines []string
	for _, c := range []struct {
		name, query  string
		model        emulator.Options
		format, unit string
	}{
		{"laser", "pjl=on", emulator.Options{}, document.Text, text},
		{"laser without reports", "pjl=auto", emulator.Options{NoStatus: true}, document.Text, text},
		{"laser without a counter", "pjl=on", emulator.Options{NoPageCount: true}, document.Text, text},
		{"mute laser", "pjl=auto", emulator.Options{PJL: emulator.PJLMute}, document.Text, text},
		{"laser", "pjl=oneway", emulator.Options{}, document.Text, text},
		{"laser", "pjl=off", emulator.Options{}, document.Text, text},
		{"Zebra", "speaks=zpl", emulator.ZebraZT410, document.ZPL, zpl},
		{"Zebra", "status=zpl", emulator.ZebraZT410, document.ZPL, zpl},
		{"Zebra", "status=zpl&count=on", emulator.ZebraZT410, document.ZPL, zpl},
		{"TSC", "status=tspl", emulator.TSCTE210, document.TSPL, tspl},
		{"Epson", "status=escpos", emulator.EpsonTMT88V, document.ESCPOS, escpos},
		{"Epson", "status=escpos&confirm=off", emulator.EpsonTMT88V, document.ESCPOS, escpos},
	} {
		lines = append(lines, "# "+c.name+", "+c.query)
		WithEmulator(t, c.model, c.query, func(x *LabelRig) {
			dial := x.Device.Dialer
			x.Device.Dialer = func(ctx context.Context) (stream.Conn, error) {
				lines = append(lines, "connect")
				conn, err := dial(ctx)
				return tappedConn{conn, &lines}, err
			}
			state, err := x.Device.Open(x.T.Context(), device.Opening{Printable: true})
			lines = append(lines, fmt.Sprintf("%v: %s", state.Class, state.About))
			if sent, failure := x.Print(c.format, fmt.Sprintf(c.unit, 1), fmt.Sprintf(c.unit, 2)); err != nil || failure != nil || sent.Out != 2 {
				x.T.Errorf("%s, %s: %v, %+v, %v", c.name, c.query, err, sent, failure)
			}
		})
		lines = append(lines, "")
	}
	const path = "testdata/transcript.txt"
	got := strings.Join(lines, "\n")
	if *rewrite {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if want, err := os.ReadFile(path); err != nil || string(want) != got {
		t.Errorf("%s differs (%v): run this test with -rewrite, and read the difference. Got:\n%s", path, err, got)
	}
}
