package ipp

import (
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/printer/ticket"
	"printq/queue"
	"printq/queue/queuepb"
)

func TestLimitsBindIPP(t *testing.T) {
	const duplex = "two-sided-long-edge"
	n := newNode("office")
	n.SetPrinter("office", &queuepb.PrinterSettings{
		Devices: []string{"tray:/office"}, Enforce: "offers", MaxCopies: 3, Offers: offers(map[string]string{ticket.Sides: duplex}),
	})
	h := handler(t, n)
	for _, c := range []struct {
		op   goipp.Op
		attr goipp.Attribute
		want goipp.Status
	}{
		{goipp.OpPrintJob, integers("copies", 3), goipp.StatusOk},
		{goipp.OpPrintJob, integers("copies", 4), goipp.StatusErrorAttributesOrValues},
		{goipp.OpCreateJob, integers("copies", 4), goipp.StatusErrorAttributesOrValues},
		{goipp.OpPrintJob, keywords(ticket.Sides, "one-sided"), goipp.StatusOkIgnoredOrSubstituted},
		{goipp.OpPrintJob, names("Duplex", "None"), goipp.StatusOkIgnoredOrSubstituted},
		{goipp.OpSetJobAttributes, keywords(ticket.Sides, "one-sided"), goipp.StatusErrorAttributesOrValues},
		{goipp.OpSetJobAttributes, integers("copies", 4), goipp.StatusErrorAttributesOrValues},
	} {
		m := message(c.op, "office", integers("job-id", 1))
		m.Job = goipp.Attributes{c.attr}
		if a, _ := post(t, h, m, "a page"); goipp.Status(a.Code) != c.want {
			t.Errorf("%v with %v: %v, want %v", c.op, c.attr, goipp.Status(a.Code), c.want)
		}
	}
	if len(jobs(n)) != 3 {
		t.Errorf("the jobs are %v", jobs(n))
	}
	for _, j := range jobs(n) {
		if queue.OptionValue(j.Options, ticket.Sides) != duplex {
			t.Errorf("job %v is not two-sided", j)
		}
	}
}
