package ipp

import (
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/http/access"
	"printq/node"
	"printq/printer/ticket"
	"printq/queue"
	"printq/queue/queuepb"
)

func TestAccount(t *testing.T) {
	n := newNode()
	n.SetPrinter("office", &queuepb.PrinterSettings{Devices: []string{"socket://127.0.0.1:9"}, Defaults: ticket.Options{ticket.Account: "Ward 4, east"}.List()})
	h := handler(t, n)
	printer := ask(t, h, goipp.OpGetPrinterAttributes, "office").Printer
	if !find(printer, "job-account-id-supported").Equal(boolean("job-account-id-supported", true)) ||
		!find(printer, "job-account-id-default").Equal(names("job-account-id-default", "Ward 4, east")) {
		t.Errorf("the printer says %v and %v", find(printer, "job-account-id-supported"), find(printer, "job-account-id-default"))
	}
	for sent, want := range map[string]string{"finance": "finance", "Küche, 2": "Küche, 2", "": "Ward 4, east"} {
		for _, create := range []bool{false, true} {
			id := printWith(t, h, names(ticket.Account, sent), "a page", create)
			j, _ := n.Job(uint64(id))
			got := find(ask(t, h, goipp.OpGetJobAttributes, "office", integers("job-id", id)).Job, ticket.Account)
			if got == nil || !got.Equal(names(ticket.Account, want)) || len(j.Warnings) > 0 {
				t.Errorf("sent %q: the job has %v and the warnings %v, want %q", sent, got, j.Warnings, want)
			}
		}
	}
}

func TestAccountIsWithheld(t *testing.T) {
	j := &node.JobStatus{Job: &queue.Job{Owner: "ann", Options: ticket.Options{ticket.Account: "oncology", ticket.Sides: "one-sided"}.List()}}
	for name, want := range map[string]string{"ann": "oncology", "bob": withheld} {
		q := &request{caller: &access.Caller{Name: name}}
		if got := reports(q.withoutSecrets(j, jobTemplate(j)), ticket.Account); got != want {
			t.Errorf("%s is told %q, want %q", name, got, want)
		}
	}
	(&access.Caller{Name: "bob"}).Hide(j.Job)
	if got := ticket.Of(j.Options); len(got) != 1 || got[ticket.Sides] == "" {
		t.Errorf("over HTTP, bob sees %v", got)
	}
}
