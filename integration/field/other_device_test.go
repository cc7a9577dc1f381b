package field

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"printq/http/api"
)

// reprint prints a job again at this printer, from a page on. It returns the new job once it has ended or is held.
func (q *queue) reprint(t *testing.T, id uint64, from int) *api.Job {
	t.Helper()
	var job api.Job
	body := map[string]any{"printer": q.name, "from": from}
	if err := q.Call(q.ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/reprint", id), body, &job); err != nil {
		t.Fatal(err)
	}
	return q.settled(t, job.ID)
}

// A text that was laid out for labels prints elsewhere as a new job does there.
func TestTextIsLaidOutForItsDevice(t *testing.T) {
	s := newSite(t)
	labels := s.addFile(t, "labels", "speaks=zpl&media=50x25mm", nil)
	targets := []*queue{s.addFile(t, "pcl", "speaks=pcl&pjl=off", nil), s.addFile(t, "plain", "pjl=off", nil), s.addFile(t, "receipts", "speaks=escpos", nil)}
	page := strings.Repeat("a line of text\n", 20) + "\f"
	document := []byte(page + page + page)
	for _, options := range []string{"", "page-ranges=2-3&copies=2"} {
		first, _ := labels.print(t, document, options)
		for _, q := range targets {
			fresh, want := q.print(t, document, options)
			again := q.reprint(t, first.ID, 1)
			if got := q.output(t); again.State != "completed" || again.Pages != fresh.Pages || again.Units != fresh.Units || !bytes.Equal(got, want) {
				t.Errorf("%q at %s: %s %s, %d pages in %d units and %d bytes; a new job has %d, %d and %d",
					options, q.name, again.State, again.Reason, again.Pages, again.Units, len(got), fresh.Pages, fresh.Units, len(want))
			}
		}
		if job := targets[1].reprint(t, first.ID, 2); job.Reason != "sheets-need-rendering" || len(targets[1].output(t)) > 0 {
			t.Errorf("%q from the second label on, without a language: %s %s", options, job.State, job.Reason)
		}
	}
}

func TestTextContinuesOnAPrinterThatReadsText(t *testing.T) {
	s := newSite(t)
	tray := s.add(t, "tray", api.PrinterSettings{Device: "tray:" + filepath.Join(s.Dir, "tray")})
	pcl := s.addFile(t, "pcl", "speaks=pcl&pjl=off", nil)
	for middle, rendered := range map[string]bool{"Greetings": false, "Grüße": true, strings.Repeat("long ", 30): true} {
		job, err := tray.submit([]byte("one\f"+middle+"\fthree"), "", "")
		if err != nil {
			t.Fatal(err)
		}
		job = pcl.reprint(t, s.settled(t, job.ID).ID, 2)
		got := pcl.output(t)
		if job.State != "completed" || bytes.Contains(got, []byte(middle)) == rendered {
			t.Errorf("%q: the job is %s %s, and the printer got %.60q", middle, job.State, job.Reason, got)
		}
		if _, want := pcl.print(t, []byte(middle+"\fthree"), ""); !bytes.Equal(got, want) {
			t.Errorf("%q: %d bytes, but the same pages as a new job have %d", middle, len(got), len(want))
		}
	}
}

func TestLabelsInAnUnconfirmedLanguage(t *testing.T) {
	zebra := newSite(t).addFile(t, "zebra", "speaks=zpl", nil)
	for name, c := range map[string]struct {
		document []byte
		declared string
	}{
		"other prefixes": {[]byte(strings.NewReplacer("^", "\x1e", "~", "\x10").Replace(string(Input(t, "labels/designer.zpl")))), ""},
		"EPL":            {Input(t, "labels/bin.epl"), ""},
		"declared EPL":   {[]byte("P1\n"), "application/vnd.eltron-epl"},
		"unknown":        {[]byte("\x01\x02\x03\x04\x05\x06"), ""},
	} {
		job, err := zebra.submit(c.document, c.declared, "")
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		for _, job := range []*api.Job{job, zebra.settled(t, job.ID)} {
			if len(job.Warnings) != 1 || job.Warnings[0].Code != "content-language-unconfirmed" {
				t.Errorf("%s: the job is %s, with warnings %v", name, job.State, job.Warnings)
			}
		}
		if got := zebra.output(t); !bytes.Equal(got, c.document) {
			t.Errorf("%s: the printer got %.60q", name, got)
		}
	}
}

func TestLinkToTheFileOfAnotherPrinter(t *testing.T) {
	s := newSite(t)
	const label = "^XA^FDa^FS^XZ"
	first, link := s.addFile(t, "first", "speaks=zpl", nil), filepath.Join(s.Dir, "by-id")
	first.print(t, []byte(label), "")
	if err := os.Symlink(filepath.Base(first.file), link); err != nil {
		t.Fatal(err)
	}
	second := s.add(t, "second", api.PrinterSettings{Device: "file:" + link + "?speaks=zpl"})
	job, err := second.submit([]byte("^XA^FDb^FS^XZ"), "", "")
	if err != nil {
		t.Fatal(err)
	}
	job, err = s.WaitJob(s.ctx, job.ID, func(j *api.Job) bool {
		return j.State == "completed" || strings.Contains(fmt.Sprint(*j), "same device as file:"+first.file)
	})
	if _, got := first.print(t, []byte(label), ""); err != nil || job.State == "completed" || string(got) != label {
		t.Fatalf("the second printer's job is %+v (%v), and the file got %q", job, err, got)
	}
	if err := s.Call(s.ctx, http.MethodDelete, "/v1/printers/first", nil, nil); err != nil {
		t.Fatal(err)
	}
	if job = s.settled(t, job.ID); job.State != "completed" {
		t.Errorf("with the file to itself: %s %s", job.State, job.Reason)
	}
}
