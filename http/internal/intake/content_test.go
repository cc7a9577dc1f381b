package intake

import (
	"io"
	"strings"
	"testing"

	"printq/node"
	"printq/queue"
)

func TestDownloadToAPoolWarns(t *testing.T) {
	const logo = "~DGR:LOGO.GRF,1,1,FF"
	for text, stores := range map[string]bool{logo: true, "^XA^DFR:F.ZPL^FDa^FS^XZ": true, logo + "^XA^XGLOGO^FS^XZ": false, "^XA^MCY^XZ": false} {
		for devices := 1; devices <= 2; devices++ {
			p, r := &Printer{Edition: queue.Edition(queue.Version), Devices: make([]Device, devices)}, new(Request)
			d, err := p.Receive(r, strings.NewReader(text+"^XA^XZ"), func(body io.Reader) (*node.Document, error) {
				_, err := io.Copy(io.Discard, body)
				return new(node.Document), err
			})
			if err != nil {
				t.Fatal(err)
			}
			if j, err := p.Decide(r, d); err != nil || (len(j.Warnings) == 1) != (stores && devices > 1) {
				t.Errorf("%q at %d devices: %+v, %v", text, devices, j, err)
			}
		}
	}
}

func TestIntakeRecordsTheBackground(t *testing.T) {
	p, r := &Printer{Edition: queue.Edition(queue.Version)}, new(Request)
	d, err := p.Receive(r, strings.NewReader("^XA^MCY^XZ^XA^FDa^FS^MCN^XZ"), func(body io.Reader) (*node.Document, error) {
		_, err := io.Copy(io.Discard, body)
		return new(node.Document), err
	})
	if err != nil {
		t.Fatal(err)
	}
	j, err := p.Decide(r, d)
	if err != nil {
		t.Fatal(err)
	}
	if use := j.intake(nil, 1).BackgroundUse; !use.GetKeeps() || !use.GetTolerates() || use.GetClears() {
		t.Errorf("got %v", use)
	}
}
