package ipp

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/internal/memlimit"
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

func TestListingsWaitForMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, free := handler(t, newNode("office")), memlimit.Exhaust()
		defer free()
		for range memlimit.GuaranteedListings + 1 {
			wantStatus(t, ask(t, h, goipp.OpGetJobs, "office"), goipp.StatusOk)
		}
		h.listings.Guaranteed = 0 // as if other listings had taken them
		wantStatus(t, ask(t, h, goipp.OpGetJobs, "office"), goipp.StatusErrorBusy)
		time.AfterFunc(time.Second, free)
		wantStatus(t, ask(t, h, goipp.OpGetJobs, "office"), goipp.StatusOk)
	})
}
