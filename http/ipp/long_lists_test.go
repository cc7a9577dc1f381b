package ipp

import (
	"fmt"
	"slices"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

func TestMoreJobsThanOneResponse(t *testing.T) {
	n := newNode("office")
	n.AddJobs("office", "ann", slices.Repeat([]queue.JobState{queue.Pending}, maxJobs+10)...)
	h := handler(t, n)
	if a := ask(t, h, goipp.OpGetJobs, "office"); find(a.Operation, "limit") == nil || find(a.Operation, "status-message") == nil {
		t.Errorf("the list ends in silence: %v", a.Operation)
	}
	wantStatus(t, ask(t, h, goipp.OpCancelJobs, "office"), goipp.StatusOk)
	if left, err := n.Jobs(node.JobFilter{States: whichJobs["not-completed"], Limit: maxJobs}); len(left) > 0 || err != nil {
		t.Errorf("%d jobs are not canceled: %v", len(left), err)
	}
}

func TestAllPrintersAreListed(t *testing.T) {
	n := newNode()
	for i := range maxJobs + 1 {
		n.SetPrinter(fmt.Sprint("p", i), &queuepb.PrinterSettings{})
	}
	a := ask(t, handler(t, n), goipp.OpCupsGetPrinters, "", keywords("requested-attributes", "printer-name"))
	if all, _ := n.Printers(); len(a.Groups) != 1+len(all) {
		t.Errorf("%d of %d printers", len(a.Groups)-1, len(all))
	}
}
