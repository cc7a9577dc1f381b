package ipp

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/OpenPrinting/goipp"

	"printq/printer/ticket"
	"printq/queue"
	"printq/queue/queuepb"
)

// reports returns the values of an option in a job's attributes.
func reports(job goipp.Attributes, name string) string {
	a := find(job, name)
	if col := find(job, "media-col"); a == nil && col != nil {
		a = find(goipp.Attributes(col.Values[0].V.(goipp.Collection)), name)
	}
	if a == nil {
		return ""
	}
	return ticket.Typed(a.Values)
}

// valuesToTry returns valid values of an option: the one that clients are told is the default, the neutral one and others.
func valuesToTry(o *ticket.Option, usual string) (values []string) {
	for _, typed := range slices.Concat([]string{usual}, o.Neutral, o.Values, strings.Fields("1-9 12 A6 600dpi cp850 true")) {
		if value, err := o.Normalize(typed); err == nil && len(values) < 3 && !slices.Contains(values, value) {
			values = append(values, value)
		}
	}
	return values
}

// A job shows every option of its sender, or has a warning that names it.
func TestEveryOptionIsReported(t *testing.T) {
	documents := []string{documents["document-a4.pdf"], "a page\n\fanother\n", "^XA^FO9,9^FDa^FS^XZ"}
	for _, device := range []string{
		"tray:/tmp/office", "socket://127.0.0.1:9", "socket://127.0.0.1:9?speaks=zpl", "socket://127.0.0.1:9?speaks=pdf,pcl",
		"socket://127.0.0.1:9?speaks=escpos", "ipp://127.0.0.1:9/ipp/print",
	} {
		t.Run(device, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) { // some refusals are delayed
				n := newNode()
				n.SetPrinter("office", &queuepb.PrinterSettings{Devices: []string{device}})
				h := handler(t, n)
				p, _ := n.Printer("office")
				usual, made := capabilitiesOf(p).usual(), 0
				for _, o := range ticket.Table {
					values := valuesToTry(&o, usual[o.Name])
					if values == nil {
						t.Fatalf("no value to try for %s", o.Name)
					}
					for i, value := range values {
						for k, document := range documents {
							sent := ticket.Attribute(o.Name, value)
							id := printWith(t, h, sent, document, (i+k)%2 == 0)
							if id == 0 {
								continue
							}
							made++
							j, _ := n.Job(uint64(id))
							got := reports(ask(t, h, goipp.OpGetJobAttributes, "office", integers("job-id", id)).Job, o.Name)
							if got != ticket.Typed(sent.Values) && !slices.ContainsFunc(j.Warnings, func(w *queuepb.Warning) bool { return w.Option == o.Name }) {
								t.Errorf("%s=%s for %.4q: the job reports %q, and has the warnings %v", o.Name, value, document, got, j.Warnings)
							}
						}
					}
				}
				if made < len(ticket.Table) {
					t.Errorf("only %d jobs were accepted", made)
				}
			})
		})
	}
}

// printWith prints a document by Print-Job, or as lp does. It returns the job's id, or 0 if it was refused.
func printWith(t *testing.T, h *Handler, a goipp.Attribute, document string, create bool) int {
	m := message(goipp.OpPrintJob, "office")
	if m.Job = (goipp.Attributes{a}); create {
		m.Code = goipp.Code(goipp.OpCreateJob)
	}
	answer, _ := post(t, h, m, document)
	ids := jobIDs(answer)
	if create && ids != nil {
		ids = jobIDs(send(t, h, goipp.OpSendDocument, "office", document, integers("job-id", ids[0]), boolean("last-document", true)))
	}
	if ids == nil {
		return 0
	}
	return ids[0]
}

// A default that a client sends back is reported, also by a reprint, until it is removed. It reaches no driver.
func TestMootOption(t *testing.T) {
	n := newNode()
	n.SetPrinter("office", &queuepb.PrinterSettings{Devices: []string{"tray:/tmp/office"}})
	h := handler(t, n)
	reported := func(id int) string {
		return reports(ask(t, h, goipp.OpGetJobAttributes, "office", integers("job-id", id)).Job, ticket.Resolution)
	}
	id := printWith(t, h, dpi(ticket.Resolution, 300), "a page", true)
	if j := jobs(n)[0]; reported(id) != "300dpi" || queue.OptionValue(j.Options, ticket.Resolution) != "" || len(j.Warnings) > 0 {
		t.Errorf("job %v reports %q, want 300dpi without an option or a warning", j, reported(id))
	}
	ask(t, h, goipp.OpCancelJob, "office", integers("job-id", id))
	id = jobIDs(ask(t, h, goipp.OpResubmitJob, "office", integers("job-id", id)))[0]
	if got := reported(id); got != "300dpi" {
		t.Errorf("the reprint reports %q", got)
	}
	m := message(goipp.OpSetJobAttributes, "office", integers("job-id", id))
	m.Job = goipp.Attributes{outOfBand(ticket.Resolution, goipp.TagDeleteAttr)}
	a, _ := post(t, h, m, "")
	if wantStatus(t, a, goipp.StatusOk); reported(id) != "" {
		t.Errorf("after its removal the job reports %q", reported(id))
	}
}
