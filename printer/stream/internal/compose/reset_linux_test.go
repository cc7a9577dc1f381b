package compose_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/printer/codec/dialect"
	"printq/printer/codec/pjl"
	"printq/printer/codec/ql"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/language"
	"printq/printer/reach"
	. "printq/printer/stream/internal/streamtest"
	"printq/printer/stream/internal/transport"
)

func sendToPath(t *testing.T, path, query string, w device.Window) {
	t.Helper()
	options, err := url.ParseQuery(query)
	Must(t, err)
	d, err := NewPort(path, options, reach.Unlimited())
	Must(t, err)
	_, err = d.Open(t.Context(), device.Opening{})
	Must(t, err)
	_, err = d.Ready(t.Context(), w.Job)
	Must(t, err)
	_, err = d.Send(t.Context(), w)
	Must(t, cmp.Or(err, d.Release()))
}

// sendToPort returns what a serial printer receives. It calls begun after the first byte.
func sendToPort(t *testing.T, query string, w device.Window, begun func()) string {
	t.Helper()
	printer, host := Terminal(t)
	got := make(chan string, 1)
	go func() {
		var all strings.Builder
		io.CopyN(&all, printer, 1)
		begun()
		io.Copy(&all, printer)
		got <- all.String()
	}()
	sendToPath(t, host.Name(), query, w)
	host.Close()
	return <-got
}

func TestTornJobAtPortIsEnded(t *testing.T) {
	const next = "next\r\n"
	for _, c := range []struct {
		query, format, torn string
		tornBytes           int64
		want                string
	}{
		{"speaks=pcl", document.PCL, "\x1b*b32767W", 1, "#\x1bE" + pjl.UEL},
		{"speaks=pclxl", document.PCL, "\x1b*b32767W", 1, "#" + pjl.UEL},
		{"speaks=ps,pcl", document.PostScript, "\x1b*b32767W", 1, "#" + pjl.UEL},
		{"speaks=ps", document.PostScript, "(old", 1, "(old\x04"},
		{"speaks=zpl", document.ZPL, "^XA^GFB,90000,90000,100,", 90100, "^XA#~JX\r\n"},
		{"speaks=zpl", document.ZPL, "~DYE:F,B,T,300000,,", 300100, "#~JX\r\n"},
		{"speaks=epl", document.OctetStream, "GW0,0,102,1218,", 512 << 10, "#\r\nN\r\n"},
		{"speaks=tspl", document.OctetStream, "BITMAP 0,0,102,1218,0,", 512 << 10, "#\r\nCLS\r\n"},
		{"", document.Text, "\x1b*b500W", 600, "#\f"},
		{"", document.Text, "old\f", 0, "old\f"},
		{"", document.OctetStream, "old", 1, "old"},
	} {
		w := DocumentWindow(c.format, next)
		w.Job.Torn, w.Job.TornBytes = true, c.tornBytes
		if got := WithoutImages(c.torn + sendToPort(t, c.query, w, func() {})); got != c.want+next {
			t.Errorf("%q after %q: the printer reads %q, want %q", c.query, c.torn, got, c.want+next)
		}
		plain := filepath.Join(t.TempDir(), "plain")
		sendToPath(t, plain, c.query, w)
		if got, err := os.ReadFile(plain); string(got) != next {
			t.Errorf("%q: a plain file has %.40q, %v", c.query, got, err)
		}
	}
}

// The file that has all remaining sheets is also the first unit of its attempt.
func TestTornJobIsEndedBeforeJoinedSheets(t *testing.T) {
	const all = "%PDF-1.7 sheets 2 to 4"
	w := DocumentWindow(document.PDF, "not used")
	w.Job.Torn, w.Job.TornBytes, w.Job.Units, w.Job.Sides, w.Job.Start, w.From, w.To = true, 1000, 4, 1, 1, 1, 4
	w.Document = func(context.Context) (device.Piece, error) {
		return device.Piece{Size: int64(len(all)), Body: strings.NewReader(all)}, nil
	}
	got := sendToPort(t, "speaks=pdf,pcl&pjl=oneway&unit=job", w, func() {})
	if !strings.HasPrefix(got, "\x00") || strings.Count(got, all) != 1 {
		t.Errorf("the printer reads %d bytes: %.300q", len(got), strings.Trim(got, "\x00"))
	}
}

func TestPortWithoutLanguageEndsTheTornFormat(t *testing.T) {
	for _, c := range []struct{ tornFormat, torn, format, want string }{
		{document.ZPL, "^XA^GFB,900,900,100,", document.OctetStream, "^XA#~JX\r\n"},
		{document.PostScript, "(old", document.PostScript, "(old\x04"},
		{document.PostScript, "(old", document.Text, "(old" + pjl.UEL},
		{document.ESCPOS, "old", document.Text, "old" + WithoutImages(dialect.Receipts[document.ESCPOS].CutOff)},
		{language.QL, "old", document.OctetStream, "old"},
	} {
		w := DocumentWindow(c.format, "next\r\n")
		w.Job.Torn, w.Job.TornBytes, w.Job.TornFormat = true, 1000, c.tornFormat
		if got := WithoutImages(c.torn + sendToPort(t, "", w, func() {})); got != c.want+"next\r\n" {
			t.Errorf("%s after %s: the printer reads %q", c.format, c.tornFormat, got)
		}
	}
}

func TestOnlyPortsNeedARestart(t *testing.T) {
	w := DocumentWindow(document.OctetStream, "next")
	w.Job.Torn, w.Job.TornBytes, w.Job.TornFormat = true, 1000, document.OctetStream
	sendToPath(t, os.DevNull, "", w)
	sendToPath(t, filepath.Join(t.TempDir(), "plain"), "", w)
}

func TestLargePCLAtPortStopsAfterItsPage(t *testing.T) {
	row := fmt.Sprintf("\x1b*b32750W%s", strings.Repeat("\f", 32750)) // the page ends just before a chunk does
	w, stop := DocumentWindow(document.PCL, strings.Repeat(strings.Repeat(row, 6)+"\f", 4)), make(chan struct{})
	w.Stop, w.Discard = stop, stop
	if got := WithoutImages(sendToPort(t, "speaks=pcl", w, func() { close(stop) })); got != "######\f\x1bE" {
		t.Errorf("the printer reads %.80q", got)
	}
}

func TestSwallowedQueryAtPortStopsTheDevice(t *testing.T) {
	for name, value := range map[string]string{"pjl": "on", "status": "zpl"} {
		_, host := Terminal(t)
		d, err := NewPort(host.Name(), url.Values{name: {value}, "probe": {"100ms"}}, reach.Unlimited())
		Must(t, err)
		if _, err := d.Open(t.Context(), device.Opening{}); !errors.Is(err, device.ErrUsed) && !errors.Is(err, device.ErrUnreachable) {
			t.Errorf("%s=%s: got %v", name, value, err)
		}
	}
}

func TestJobBehindZerosHasNotBegun(t *testing.T) {
	for query, format := range map[string]string{"speaks=pclxl": document.PCL, "speaks=escpos": document.ESCPOS} {
		w, stop := DocumentWindow(format, "canceled\n"), make(chan struct{})
		w.Job.Torn, w.Job.TornBytes, w.Stop, w.Discard = true, 1<<20, stop, stop
		if got := strings.Trim(sendToPort(t, query, w, func() { close(stop) }), "\x00"); got != "" {
			t.Errorf("%s: the printer reads %q", query, got)
		}
	}
}

func TestRawQLAtPortStopsAfterItsLabel(t *testing.T) {
	t.Parallel()
	const labels = 9
	row := "g\x00\x5a" + strings.Repeat("\x1a", 90)
	label := "\x1biz\x4e\x0b\x3e\x1d\x0f\x01\x00\x00\x00\x00" + strings.Repeat(row, 271) + "\x1a"
	w, stop := DocumentWindow(document.OctetStream, ql.Reset+strings.Repeat(label, labels)), make(chan struct{})
	w.Stop, w.Discard = stop, stop
	got := sendToPort(t, "", w, func() { close(stop); time.Sleep(4 * transport.WriteSlice) }) // the write times out at the full port
	if n := strings.Count(got, label); n == labels || got != ql.Reset+strings.Repeat(label, n) {
		t.Errorf("the printer reads %d whole labels in %d bytes", n, len(got))
	}
}
