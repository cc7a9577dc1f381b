package printer

import (
	"bytes"
	"fmt"
	"image"
	"image/png"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/document"
	"printq/printer/reach"
	"printq/printer/render/rendertest"
	"printq/queue"
)

const keepsBackground = "^XA^FDcustoms^FS^MCN^XZ"

// The jobs of each case follow one that keeps its background. Each result says whether the job's label has that background.
func TestContractInheritedBackground(t *testing.T) {
	t.Parallel()
	const plain, clear = "^XA^FDa^FS^XZ", "^XA^MCY^XZ"
	for name, c := range map[string]struct {
		jobs []string
		want string
	}{
		"plain":           {[]string{plain, plain}, "blank, blank"},
		"variable fields": {[]string{"^XA^FVa^FS^XZ", "^XA^FVb^FS^MCY^XZ", plain}, "over, over, blank"},
		"clears first":    {[]string{clear + plain, plain}, "blank, blank"},
		"clears too late": {[]string{"^XA^MCY^FDa^FS^XZ", plain}, "blank, blank"},
		"keeps another":   {[]string{"^XA^FDa^FS^MCN^XZ", plain}, "blank, blank"},
	} {
		for when, between := range map[string]func(*route){
			"at once":    func(*route) {},
			"new leader": func(x *route) { x.shows("done"); x.restart() },
		} {
			onAllWays(t, name+", "+when, "zebra count", func(x *route) {
				x.submitZPL(keepsBackground)
				between(x)
				for _, doc := range c.jobs {
					x.submitZPL(doc)
				}
				x.shows("done")
				labels := x.zebra.Pages()
				if len(labels) != 1+len(c.jobs) {
					x.t.Fatalf("%d labels, and the first job is %s", len(labels), x.resultOf(1))
				}
				if got := x.backgrounds(labels[1:], 2); got != c.want {
					x.t.Errorf("got %q, want %q", got, c.want)
				}
			})
		}
	}
}

// Another computer has left a background before printq's first job. Each result says whether the job's label has that background.
func TestContractUnknownBackground(t *testing.T) {
	t.Parallel()
	const plain, variable = "^XA^FDa^FS^XZ", "^XA^FVa^FS^XZ"
	for name, c := range map[string]struct {
		jobs []string
		want string
	}{
		"plain":           {[]string{plain, plain, plain}, "blank, blank, blank"},
		"variable fields": {[]string{variable, variable, plain}, "over, over, blank"},
	} {
		onAllWays(t, name, "zebra count", func(x *route) {
			other, err := x.dial(x.t.Context())
			if err != nil {
				x.t.Fatal(err)
			}
			io.WriteString(other, keepsBackground)
			other.Close()
			time.Sleep(time.Minute)
			for _, doc := range c.jobs {
				x.submitZPL(doc)
			}
			x.shows("done")
			labels := x.zebra.Pages()
			if len(labels) != 1+len(c.jobs) {
				x.t.Fatalf("%d labels, and the first job is %s", len(labels), x.resultOf(1))
			}
			if got := x.backgrounds(labels[1:], 1); got != c.want {
				x.t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

// backgrounds says of each label whether it has the background of keepsBackground. The labels are those of the jobs from first on.
// It adds the outcome of a job that has not ended like job 1.
func (x *route) backgrounds(labels []emulator.Page, first int) string {
	var results []string
	for i, label := range labels {
		result := "blank"
		if bytes.Contains(label.Data, []byte("customs")) {
			result = "over"
		}
		if outcome := x.resultOf(uint64(first + i)); outcome != x.resultOf(1) {
			result += " " + outcome
		}
		results = append(results, result)
	}
	return strings.Join(results, ", ")
}

func TestRenderedLabelsHaveNoBackground(t *testing.T) {
	t.Parallel()
	model := emulator.ZebraZT410
	model.PageTime = time.Millisecond
	p := emulator.NewJetDirect(model)
	t.Cleanup(func() { p.Close() })
	address, err := p.Start()
	if err != nil {
		t.Fatal(err)
	}
	uri := "socket://" + address + "?speaks=zpl&status=zpl&count=on&media=2x1in"
	d, err := Opener{Policy: reach.Unlimited()}.Open(uri)
	if err != nil {
		t.Fatal(err)
	}
	edition := queue.Edition(queue.Version)
	other, err := net.Dial("tcp", address) // before the printer was added
	if err != nil {
		t.Fatal(err)
	}
	io.WriteString(other, keepsBackground)
	other.Close()
	await(t, func() string { return fmt.Sprint(len(p.Pages())) }, "1")
	l := printAs(t, uri, d, Options{Renderer: rendertest.Borrow(t), Dir: t.TempDir()})
	x := &route{zebraRig: &zebraRig{fakeLog: l}}
	l.submitNew(edition, document.PDF, rendertest.Coded(1, 2), 1, 1, "")
	x.submitZPL("^XA^FDa^FS^XZ")
	x.submitZPL(keepsBackground)
	l.submitNew(edition, document.Text, []byte("test page\f"), 1, 1, "")
	x.submitZPL("^XA^FDb^FS^XZ")
	x.submitZPL(keepsBackground)
	var picture bytes.Buffer
	if err := png.Encode(&picture, image.NewGray(image.Rect(0, 0, 40, 20))); err != nil {
		t.Fatal(err)
	}
	l.submitNew(edition, document.PNG, picture.Bytes(), 1, 1, "")
	x.submitZPL("^XA^FDc^FS^XZ")
	await(t, func() string { return fmt.Sprint(x.shown(), " ", len(p.Pages())) }, "confirmed 10")
	for i, label := range p.Pages() {
		if own := i == 0 || i == 4 || i == 7; bytes.Contains(label.Data, []byte("customs")) != own {
			t.Errorf("label %d is %.60q", i+1, label.Data)
		}
	}
}
