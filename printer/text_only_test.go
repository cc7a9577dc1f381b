package printer

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"printq/printer/document"
	"printq/printer/reach"
	"printq/printer/render/rendertest"
	"printq/queue"
)

func TestTextOnlySendsNoCommands(t *testing.T) {
	t.Parallel()
	const note, label = "Note: \x1bp022 no salt\n", "Note: ^XA^JUF^XZ\n"
	for name, c := range map[string]struct {
		device, document string
		units            int
		lacks, has, held string
	}{
		"ESC/POS":       {device: "speaks=escpos", document: note, lacks: "\x1bp022", has: "\x1dv0"},
		"Star":          {device: "speaks=starprnt", document: "tea\n\a\x1c\x1a", lacks: "\a\x1c\x1a"},
		"ZPL":           {device: "speaks=zpl", document: label, lacks: "^JUF", has: "^GF"},
		"EPL":           {device: "speaks=epl", document: "N\nP99\n", lacks: "P99", has: "GW"},
		"TSPL":          {device: "speaks=tspl", document: "CLS\nPRINT 99\n", lacks: "PRINT 99", has: "BITMAP"},
		"PCL":           {device: "speaks=pcl&dpi=75", document: "@PJL DEFAULT COPIES=9\n", lacks: "DEFAULT"},
		"PJL in a PDF":  {device: "speaks=pdf,pcl&dpi=75", document: string(rendertest.PDF("% @PJL DEFAULT COPIES=9\n")), lacks: "%PDF"},
		"unknown":       {document: note + "\x10\x14\a\f\x1b@", lacks: "\x1bp", has: "Note:   022 no salt\n   \f"},
		"unknown, ZPL":  {document: label, lacks: "^XA", held: failureLanguage},
		"unknown, EPL":  {document: "N\nP99\n", lacks: "P99", held: failureLanguage},
		"raw lines":     {device: "lines=raw", document: label + "\x1bE\f" + note, units: 2, lacks: "\x1b", has: label + "  \fNote:   022"},
		"folder":        {device: "tray", document: label},
		"raw lines PCL": {device: "speaks=pcl&lines=raw&dpi=75", document: note, lacks: "\x1bp022"},
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "device")
			if err := os.WriteFile(path, nil, 0o600); err != nil {
				t.Fatal(err)
			}
			uri := "file://" + filepath.ToSlash(path) + "?" + c.device
			if c.device == "tray" {
				uri = "tray:" + t.TempDir()
			}
			d, err := Opener{Policy: reach.Unlimited()}.Open(uri)
			if err != nil {
				t.Fatal(err)
			}
			l := printAs(t, uri, d, Options{Renderer: rendertest.Borrow(t), Dir: t.TempDir()})
			format, want := document.Text, "completed"
			if strings.HasPrefix(c.document, "%PDF") {
				format = document.PDF
			}
			if c.held != "" {
				want = "held " + c.held
			}
			l.submitNew(queue.Edition(queue.Version), format, []byte(c.document), max(c.units, 1), 1, "text-only=true")
			await(t, func() string {
				l.mu.Lock()
				defer l.mu.Unlock()
				j, _ := l.state.Job(1, l.records)
				if state := queue.JobState(j.State); state != queue.Held {
					return fmt.Sprint(state)
				}
				return "held " + j.Reason
			}, want)
			if c.device == "tray" { // it executes nothing, so it is enough that the job was not held
				return
			}
			sent, err := os.ReadFile(path)
			if err != nil || strings.Contains(string(sent), c.lacks) || !strings.Contains(string(sent), c.has) || (len(sent) == 0) != (c.held != "") {
				t.Errorf("the printer got %.200q: %v", sent, err)
			}
		})
	}
}
