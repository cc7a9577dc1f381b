package ipp

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/http/nodetest"
	"printq/queue"
	"printq/queue/queuepb"
)

// If a document did not arrive, CUPS's ipp backend gets a status after which it sends the job again. Other clients just see a
// job that is waiting for its document.
func TestBackendResendsLostDocument(t *testing.T) {
	n := newNode("office")
	h := handler(t, n)
	id, asked := integers("job-id", 1), keywords("requested-attributes", backendAttributes...)
	wantStatus(t, ask(t, h, goipp.OpCreateJob, "office"), goipp.StatusOk)

	resend := ask(t, h, goipp.OpGetJobAttributes, "office", id, asked)
	wantStatus(t, resend, goipp.StatusErrorBusy)
	// The backend only stops asking if the job is held or has ended.
	if state := find(resend.Job, "job-state"); state == nil || state.Values[0].V.String() != "4" {
		t.Errorf("job-state is %v, want 4 (pending-held)", state)
	}
	wantStatus(t, ask(t, h, goipp.OpGetJobAttributes, "office", id), goipp.StatusOk)
	wantStatus(t, ask(t, h, goipp.OpGetJobAttributes, "office", id, keywords("requested-attributes", backendAttributes[1:]...)), goipp.StatusOk)

	wantStatus(t, send(t, h, goipp.OpSendDocument, "office", "pages", id, boolean("last-document", true)), goipp.StatusOk)
	wantStatus(t, ask(t, h, goipp.OpGetJobAttributes, "office", id, asked), goipp.StatusOk)
	wantStatus(t, send(t, h, goipp.OpPrintJob, "office", "pages"), goipp.StatusOk)
	wantStatus(t, ask(t, h, goipp.OpGetJobAttributes, "office", integers("job-id", 2), asked), goipp.StatusOk)

	wantStatus(t, ask(t, h, goipp.OpCreateJob, "office"), goipp.StatusOk)
	wantStatus(t, ask(t, h, goipp.OpCancelJob, "office", integers("job-id", 3)), goipp.StatusOk)
	wantStatus(t, ask(t, h, goipp.OpGetJobAttributes, "office", integers("job-id", 3), asked), goipp.StatusOk)
}

// A document that cannot be printed ends its job with the cause, and the backend is not told to send it again.
func TestRefusedDocumentEndsItsJob(t *testing.T) {
	for name, c := range map[string]struct {
		document, format string
		status           goipp.Status
	}{
		"detected format": {"%!PS\nshowpage\n", "application/octet-stream", goipp.StatusErrorDocumentFormatNotSupported},
		"declared format": {"%!PS\nshowpage\n", "application/postscript", goipp.StatusErrorDocumentFormatNotSupported},
		"too large":       {strings.Repeat("^XA^XZ", 100), "application/octet-stream", goipp.StatusErrorRequestEntity},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNode("labels")
			n.SetPrinter("labels", &queuepb.PrinterSettings{Devices: []string{"socket://labels.invalid?speaks=zpl"}})
			h := handler(t, n)
			h.options.MaxDocument = 100
			id := integers("job-id", 1)
			wantStatus(t, ask(t, h, goipp.OpCreateJob, "labels"), goipp.StatusOk)
			refusal := send(t, h, goipp.OpSendDocument, "labels", c.document, id, boolean("last-document", true), mimeTypes("document-format", c.format))
			wantStatus(t, refusal, c.status)
			wantStatus(t, ask(t, h, goipp.OpGetJobAttributes, "labels", id, keywords("requested-attributes", backendAttributes...)), goipp.StatusOk)
			job := ask(t, h, goipp.OpGetJobAttributes, "labels", id).Job
			cause, said := textsIn(refusal.Operation, "status-message")[0], textsIn(job, "job-state-message")[0]
			if !slices.Contains(textsIn(job, "job-state-reasons"), "aborted-by-system") || !strings.Contains(said, cause) {
				t.Errorf("the job is %q and says %q, want it aborted with %q", textsIn(job, "job-state-reasons"), said, cause)
			}
		})
	}
}

func TestPrinterListHasURIsOfCUPS(t *testing.T) {
	h := handler(t, newNode("office"))
	for op, want := range map[goipp.Op]string{goipp.OpCupsGetPrinters: "/printers/office", goipp.OpGetPrinterAttributes: "/ipp/print/office"} {
		if got := textsIn(ask(t, h, op, "office").Printer, "printer-uri-supported"); len(got) != 1 || !strings.HasSuffix(got[0], want) {
			t.Errorf("%s: got %q, want %s", op, got, want)
		}
	}
}

// A CUPS queue does not cancel its job after a refusal, so the other documents would print as if the job were complete.
func TestRefusedLaterDocumentCancelsItsJob(t *testing.T) {
	n := newNode("labels")
	n.SetPrinter("labels", &queuepb.PrinterSettings{Devices: []string{"socket://labels.invalid?speaks=zpl"}})
	h, id := handler(t, n), integers("job-id", 1)
	wantStatus(t, ask(t, h, goipp.OpCreateJob, "labels"), goipp.StatusOk)
	wantStatus(t, send(t, h, goipp.OpSendDocument, "labels", "^XA^FDa^FS^XZ", id, boolean("last-document", false)), goipp.StatusOk)
	wantStatus(t, send(t, h, goipp.OpSendDocument, "labels", "%!PS\nshowpage\n", id, boolean("last-document", true)), goipp.StatusErrorDocumentFormatNotSupported)
	if state := queue.JobState(jobs(n)[0].State); state != queue.Canceled {
		t.Errorf("the job is %v", state)
	}
}

func TestQualityZeroOfCUPSBrowsed(t *testing.T) {
	var s submission
	zero := goipp.MakeAttribute("print-quality", goipp.TagEnum, goipp.Integer(0))
	if err := s.readOption(zero, new(capabilities)); err != nil || len(s.Warnings)+len(s.Options)+len(s.unsupported) > 0 {
		t.Errorf("%+v: %v", s, err)
	}
}

// cups-browsed hands over a job only while the printer is idle.
func TestPrinterIsIdleForCUPSBrowsed(t *testing.T) {
	n := newNode("office")
	n.SetPrinter("office", &queuepb.PrinterSettings{}) // a printer without a device is stopped
	h := handler(t, n)
	for asked, want := range map[string]string{
		"printer-name printer-state printer-is-accepting-jobs":                       "3",
		"printer-name printer-state printer-is-accepting-jobs printer-state-reasons": "5",
		"printer-name printer-state":                                                 "5",
		"all":                                                                        "5",
	} {
		a := ask(t, h, goipp.OpGetPrinterAttributes, "office", keywords("requested-attributes", strings.Fields(asked)...))
		if got := find(a.Printer, "printer-state").Values[0].V.String(); got != want {
			t.Errorf("%s: printer-state is %s, want %s", asked, got, want)
		}
	}
}

func TestResendIsRecorded(t *testing.T) {
	n := nodetest.New("office")
	h := handler(t, n)
	for range 2 {
		wantStatus(t, ask(t, h, goipp.OpCreateJob, "office"), goipp.StatusOk)
	}
	ask(t, h, goipp.OpGetJobAttributes, "office", integers("job-id", 1), keywords("requested-attributes", backendAttributes...))
	ask(t, h, goipp.OpGetJobAttributes, "office", integers("job-id", 2))
	stopped, stop := context.WithCancel(t.Context())
	stop()
	_ = h.Run(stopped) // records what is left
	told, _ := n.Job(1)
	other, _ := n.Job(2)
	if !told.ToldToResend || other.ToldToResend {
		t.Errorf("the backend's job is marked: %t, the other job: %t", told.ToldToResend, other.ToldToResend)
	}
}
