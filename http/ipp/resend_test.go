package ipp

import (
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/queue/queuepb"
)

// A Send-Document that is repeated succeeds although the printer no longer reads its document.
func TestResendToAnotherDevice(t *testing.T) {
	for _, format := range []string{"application/octet-stream", "application/vnd.zebra-zpl"} {
		n := newNode("labels")
		h := handler(t, n)
		wantStatus(t, ask(t, h, goipp.OpCreateJob, "labels"), goipp.StatusOk)
		attrs := []goipp.Attribute{integers("job-id", 1), boolean("last-document", true), mimeTypes("document-format", format)}
		for _, language := range []string{"zpl", "pcl"} {
			n.SetPrinter("labels", &queuepb.PrinterSettings{Devices: []string{"socket://labels.invalid?speaks=" + language}})
			wantStatus(t, send(t, h, goipp.OpSendDocument, "labels", "^XA^FDone^FS^XZ", attrs...), goipp.StatusOk)
		}
		wantStatus(t, send(t, h, goipp.OpSendDocument, "labels", "^XA^FDtwo^FS^XZ", attrs...), goipp.StatusErrorNotPossible)
	}
}
