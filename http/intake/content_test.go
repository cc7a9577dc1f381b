package intake

import (
	"fmt"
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

func TestIntakeRecordsTheResolution(t *testing.T) {
	zebras := func(dpis []int) (devices []*queue.Device) {
		for _, dpi := range dpis {
			devices = append(devices, &queue.Device{Uri: fmt.Sprint("socket://zebra?speaks=zpl&media=4x6in&dpi=", dpi)})
		}
		return devices
	}
	const label, for300 = "^XA^FDa^FS^XZ", "^XA^PW1200^LL1800^FDa^FS^XZ"
	for _, c := range []struct {
		doc            string
		dpis, bypassed []int
		want           uint32
	}{
		{label, []int{203}, nil, 203},
		{label, []int{300, 300}, nil, 300},
		{label, []int{203, 300}, nil, 0},
		{for300, []int{203}, nil, 0},
		{"text", []int{203}, nil, 0},
		{label, []int{300}, []int{203}, 203},
		{label, []int{300}, []int{203, 300}, 0},
		{for300, []int{300}, []int{203}, 0},                       // it is made for the printer that stands in
		{"^XA^PW812^LL1218^FDa^FS^XZ", []int{300}, []int{203}, 0}, // it has a warning already
	} {
		status := &node.PrinterStatus{Printer: new(queue.Printer), Edition: queue.Edition(queue.Version), Devices: zebras(c.dpis)}
		status.Route = queue.Route{Redirected: c.bypassed != nil, Bypassed: zebras(c.bypassed)}
		p, r := For(status), new(Request)
		d, err := p.Receive(r, strings.NewReader(c.doc), func(body io.Reader) (*node.Document, error) {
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
		if got := j.intake(nil, 1).MadeForDpi; got != c.want {
			t.Errorf("%q at %v dpi instead of %v: got %d, want %d", c.doc, c.dpis, c.bypassed, got, c.want)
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
