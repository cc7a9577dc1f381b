package ipp

import (
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/http/nodetest"
	"printq/queue"
	"printq/queue/queuepb"
)

// twoDocuments sends job 1 with two documents. It returns functions that send an operation on it, and check the documents' states.
func twoDocuments(t *testing.T, n *nodetest.Node) (func(goipp.Op, ...goipp.Attribute) *goipp.Message, func(...queue.JobState)) {
	h, id := handler(t, n), integers("job-id", 1)
	ask(t, h, goipp.OpCreateJob, "office")
	send(t, h, goipp.OpSendDocument, "office", "one\ftwo", id, boolean("last-document", false))
	send(t, h, goipp.OpSendDocument, "office", "three\ffour", id, boolean("last-document", true))
	do := func(op goipp.Op, attrs ...goipp.Attribute) *goipp.Message {
		t.Helper()
		a := ask(t, h, op, "office", append(attrs, id)...)
		wantStatus(t, a, goipp.StatusOk)
		return a
	}
	are := func(want ...queue.JobState) {
		t.Helper()
		for i, j := range jobs(n) {
			if queue.JobState(j.State) != want[i] {
				t.Errorf("document %d is %v, want %v", i+1, queue.JobState(j.State), want[i])
			}
		}
	}
	return do, are
}

func TestCancelDocumentLeavesTheOthers(t *testing.T) {
	do, are := twoDocuments(t, newNode("office"))
	do(goipp.OpCancelDocument, integers("document-number", 1))
	are(queue.Canceled, queue.Pending)
	do(goipp.OpHoldJob)
	are(queue.Canceled, queue.Held)
}

func TestJobEndsWithItsLastDocument(t *testing.T) {
	n := newNode("office")
	do, _ := twoDocuments(t, n)
	n.Start("office")
	for _, want := range []queue.JobState{queue.Processing, queue.Completed} {
		n.End("office", &queuepb.Done{Units: 2})
		if got := find(do(goipp.OpGetJobAttributes).Job, "job-state").Values[0].V; got != goipp.Integer(want) {
			t.Errorf("job-state is %v, want %d", got, want)
		}
	}
}

func TestResumeJobResumesEveryDocument(t *testing.T) {
	n := newNode("office")
	do, are := twoDocuments(t, n)
	n.Start("office")
	do(goipp.OpSuspendCurrentJob)
	n.End("office", &queuepb.Done{Units: 1, Stopped: true})
	are(queue.Held, queue.Held)
	do(goipp.OpResumeJob)
	are(queue.Processing, queue.Pending)
}

func TestDocuments(t *testing.T) {
	n := newNode("office")
	h := handler(t, n)
	id, last := integers("job-id", 1), boolean("last-document", true)
	ask(t, h, goipp.OpCreateJob, "office", names("job-name", "both"))
	if a := ask(t, h, goipp.OpGetDocuments, "office", id); len(a.Groups) != 1 {
		t.Errorf("Get-Documents of a job without documents returns %v", a.Groups)
	}
	send(t, h, goipp.OpSendDocument, "office", "one", id, boolean("last-document", false))
	send(t, h, goipp.OpSendDocument, "office", "two", id, last)
	a := ask(t, h, goipp.OpGetDocuments, "office", id, keywords("requested-attributes", "all"))
	wantStatus(t, a, goipp.StatusOk)
	if len(a.Groups) != 3 || find(a.Groups[2].Attrs, "document-number").Values.String() != "2" || find(a.Groups[2].Attrs, "last-document").Values.String() != "true" {
		t.Errorf("Get-Documents returns %v, want two documents", a.Groups)
	}
	if got := find(ask(t, h, goipp.OpGetJobAttributes, "office", id).Job, "number-of-documents").Values.String(); got != "2" {
		t.Errorf("number-of-documents is %s, want 2", got)
	}
	number := func(n int) goipp.Attribute { return integers("document-number", n) }
	wantStatus(t, ask(t, h, goipp.OpGetDocumentAttributes, "office", id, number(2)), goipp.StatusOk)
	wantStatus(t, ask(t, h, goipp.OpGetDocumentAttributes, "office", id, number(3)), goipp.StatusErrorNotFound)
	wantStatus(t, ask(t, h, goipp.OpGetDocumentAttributes, "office", id), goipp.StatusErrorBadRequest)
	if _, body := post(t, h, message(goipp.OpCupsGetDocument, "office", id, number(2)), ""); body != "two" {
		t.Errorf("document 2 is %q, want two", body)
	}
	set := message(goipp.OpSetDocumentAttributes, "office", id, number(2))
	set.Document = goipp.Attributes{names("document-name", "second")}
	a, _ = post(t, h, set, "")
	wantStatus(t, a, goipp.StatusOk)
	set.Document = goipp.Attributes{mimeTypes("document-format", "text/plain")}
	a, _ = post(t, h, set, "")
	wantStatus(t, a, goipp.StatusErrorAttributesNotSettable)
	wantStatus(t, ask(t, h, goipp.OpCancelJob, "office", id), goipp.StatusOk)
	for _, j := range jobs(n) {
		if j.State != uint32(queue.Canceled) {
			t.Errorf("after Cancel-Job a document is %v, want canceled", queue.JobState(j.State))
		}
	}
}
