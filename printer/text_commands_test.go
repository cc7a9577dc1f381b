package printer

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"printq/printer/document"
	"printq/printer/reach"
	"printq/printer/render/rendertest"
	"printq/printer/stream"
	"printq/printer/ticket"
	"printq/queue"
	"printq/queue/queuepb"
)

// A fileTill is a printer whose device is a file.
type fileTill struct {
	*fakeLog
	path   string
	speaks []string
}

func newFileTill(t *testing.T, query string) fileTill {
	t.Helper()
	path := filepath.Join(t.TempDir(), "device")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	uri := "file://" + filepath.ToSlash(path) + "?" + query
	d, err := Opener{Policy: reach.Unlimited()}.Open(uri)
	if err != nil {
		t.Fatal(err)
	}
	l := printAs(t, uri, d, Options{Renderer: rendertest.Borrow(t), Dir: t.TempDir()})
	return fileTill{l, path, d.(*stream.Device).Describe(nil, "").Formats}
}

// detectAndSubmit submits a document as a client without options would.
func (f fileTill) detectAndSubmit(t *testing.T, edition uint32, doc, declared string, copies uint32) {
	t.Helper()
	_, found, err := document.Read(strings.NewReader(doc), document.Hints{Edition: edition, Declared: declared, Speaks: f.speaks}, io.ReadAll)
	if err != nil {
		t.Fatal(err)
	}
	intake := &queuepb.Intake{Edition: edition, Warnings: ticket.Record(ticket.Flaws(found))}
	f.submitDocument(&queuepb.Submit{Printer: "p", Format: found.Format, Units: found.Units, Copies: copies, Intake: intake}, doc)
}

// sentAfter waits for a job's state, and returns all that the device has received.
func (f fileTill) sentAfter(t *testing.T, job uint64, want string) string {
	t.Helper()
	await(t, func() string {
		f.mu.Lock()
		defer f.mu.Unlock()
		j, _ := f.state.Job(job, f.records)
		if state := queue.JobState(j.State); state != queue.Held {
			return fmt.Sprint(state)
		}
		return "held " + j.Reason
	}, want)
	sent, err := os.ReadFile(f.path)
	if err != nil {
		t.Fatal(err)
	}
	return string(sent)
}

func TestTextStaysText(t *testing.T) {
	t.Parallel()
	const (
		epson, starLines, starRaster = "speaks=escpos", "speaks=starprnt", "speaks=star"
		zebra, laser                 = "speaks=zpl", "speaks=pcl&dpi=75"

		pulse, cut = "\x1bp0AA", "\x1dV\x00"
		label      = "^XA^FO9,9^FDfree^FS^PQ4^XZ"
		setting    = "@PJL DEFAULT COPIES=9\r\n"
		formatted  = "Order\n\x1bE\x01tea\x1d!\x11\n\x1dkI\x04{B12\x1dv0\x00\x01\x00\x02\x00\x1b\x70\n" + cut
	)
	for name, c := range map[string]struct {
		device, document, declared string
		copies                     uint32
		command                    string
		times, before              int // how often the device gets the command, now and for a job of the previous edition
		held                       bool
	}{
		"pulse in a note":        {device: epson, document: "Order\nNote: " + pulse + " thanks\n", command: pulse, before: 1},
		"real-time pulse":        {device: epson, document: "Order\n\x10\x14\x01\x00\x01 thanks\n", command: "\x10\x14", before: 1},
		"hidden pulse":           {device: epson, document: "Order\n\x1b!\x10\x14\x01\x00\x01 thanks\n", command: "\x10\x14", before: 1},
		"setup in a note":        {device: epson, document: "Order\n\x1d(E\x03\x00\x01IN thanks\n", command: "\x1d(E", before: 1},
		"formatting":             {device: epson, document: formatted, declared: document.Text, command: formatted, times: 1, before: 1},
		"cut and pulse":          {device: epson, document: "tea\n" + cut + pulse, command: cut + pulse, times: 1, before: 1},
		"pulse in declared text": {device: epson, document: "tea\n" + pulse + "\n" + cut, declared: document.Text, command: pulse, before: 1},
		"till in a browser":      {device: epson, document: "tea\n" + cut + pulse, declared: document.Text, command: cut + pulse, times: 1, before: 1},
		"long declared text":     {device: epson, document: "a\x1bE\x01" + strings.Repeat("tea\n", 1<<15) + pulse, declared: document.Text, command: pulse, before: 1},
		"ESC/POS from a browser": {device: epson, document: "\x1b@a\n" + pulse + "b\n", declared: document.Text, command: pulse, times: 1, before: 1},
		"copies":                 {device: epson, document: "\x1b@tea\n" + cut + pulse, copies: 3, command: pulse, times: 1, before: 3},

		"Star note":           {device: starLines, document: "Order\n\a thanks\n\x1bd3", command: "\a", before: 1},
		"Star copies":         {device: starLines, document: "tea\n\x1bd3\a", copies: 2, command: "\x1bd3\a", times: 1, before: 2},
		"Star text note":      {device: starRaster, document: "Order\n\a\a\a thanks\n", command: "\a\a\a", before: 1},
		"Star declared text":  {device: starRaster, document: "tea\n\a\x1a\a", declared: document.Text, command: "\a\x1a\a", before: 1},
		"Star text from DOS":  {device: starRaster, document: "tea\r\n\x1a", command: "\x1b*rB\x1a", before: 1},
		"Star lines from DOS": {device: starLines, document: "a\x1bEtea\x1b\x1da\x01\r\n\x1a", command: "\x1a", before: 1},
		"Star second drawer":  {device: starLines, document: "tea\n\x1bd3\x1a", command: "\x1bd3\x1a", times: 1, before: 1},
		"Star text copies":    {device: starRaster, document: "tea\n\a\x1a\a", copies: 2, command: "\a\x1a\a", times: 1, before: 2},

		"ZPL in a note":      {device: zebra, document: "Order\n" + label, command: "^FDfree", before: 1},
		"ZPL after controls": {device: zebra, document: "Order\n\x01\x01\x01\x01" + label + ".", command: "^FDfree", before: 1},
		"ZPL from a browser": {device: zebra, document: label, declared: document.Text, command: "^FDfree", times: 1, before: 1},
		"PJL in a letter":    {device: laser, document: "Dear Ann,\r\n" + setting, command: "DEFAULT", before: 1},
		"PJL after an exit":  {device: laser, document: "Dear Ann,\r\n\x1b%-12345X" + setting, command: "@PJL DEFAULT", before: 1},
		"unknown, ZPL":       {document: "Order\n" + label, command: label, before: 1, held: true},
		"unknown, pulse":     {document: "Note: " + pulse + " thanks\n", command: pulse, before: 1, held: true},
	} {
		t.Run(name, func(t *testing.T) {
			check := func(t *testing.T, edition uint32, state string, want int) {
				f := newFileTill(t, c.device)
				f.detectAndSubmit(t, edition, c.document, c.declared, max(c.copies, 1))
				sent := f.sentAfter(t, 1, state)
				if got := strings.Count(sent, c.command); got != want {
					t.Errorf("edition %d: the printer got %q %d times, want %d: %.200q", edition, c.command, got, want, sent)
				}
			}
			t.Run("stored", func(t *testing.T) { check(t, queue.BackgroundEdition, "completed", c.before) })
			state := "completed"
			if c.held {
				state = "held " + failureLanguage
			}
			check(t, queue.Edition(queue.Version), state, c.times)
		})
	}
}
