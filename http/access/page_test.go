package access_test

import (
	"crypto/tls"
	"net/http/httptest"
	"strings"
	"testing"

	"printq/http/access"
	"printq/printer/ticket"
	"printq/queue"
	"printq/queue/queuepb"
)

func operatorOf(t *testing.T, w *world) *access.Caller {
	r := httptest.NewRequest("GET", "/", nil)
	r.TLS = &tls.ConnectionState{}
	r.Header.Set("Authorization", "Bearer "+w.tokens["operator"].String())
	operator, err := w.gate.Caller(r, queue.ViaHTTP)
	if err != nil {
		t.Fatal(err)
	}
	return operator
}

// Whoever has to say what came out sees the pages in doubt and the ones next to them, and no others.
func TestPagesInDoubt(t *testing.T) {
	w := newWorld(t)
	operator := operatorOf(t, w)
	for _, c := range []struct {
		about         string
		units, copies uint32
		state         queue.JobState
		doubt         *queuepb.Doubt
		seen          string // for each page, whether it is seen
	}{
		{"nothing is in doubt", 6, 1, queue.Held, nil, "------"},
		{"one page", 6, 1, queue.Held, &queuepb.Doubt{Copy: 1, From: 3, To: 3, Last: 3}, "-yyy--"},
		{"the first page", 6, 1, queue.Held, &queuepb.Doubt{Copy: 1, From: 1, To: 1, Last: 1}, "yy---y"},
		{"all from a page on", 6, 1, queue.Held, &queuepb.Doubt{Copy: 1, From: 5, To: 6}, "y--yyy"},
		{"the second copy", 6, 3, queue.Held, &queuepb.Doubt{Copy: 2, From: 2, To: 3, Last: 9}, "yyyy--"},
		{"into the next copy", 6, 3, queue.Held, &queuepb.Doubt{Copy: 1, From: 6, To: 6, Last: 7}, "yy--yy"},
		{"all from the first copy on", 6, 3, queue.Held, &queuepb.Doubt{Copy: 1, From: 5, To: 6}, "yyyyyy"},
		{"the document as a whole", 1, 1, queue.Held, &queuepb.Doubt{Copy: 1, From: 1, To: 1}, "yyyyyy"},
		{"the job goes on", 6, 1, queue.Processing, &queuepb.Doubt{Copy: 1, From: 3, To: 3, Last: 3}, "------"},
	} {
		j := &queue.Job{Id: 1, Owner: "ann", Printer: "p", Units: c.units, Copies: c.copies, State: uint32(c.state), InDoubt: c.doubt}
		var seen strings.Builder
		for page := range len(c.seen) {
			if w.gate.MayRead(access.OfPage(access.With(t.Context(), operator), page+1), j) == nil {
				seen.WriteByte('y')
			} else {
				seen.WriteByte('-')
			}
		}
		if seen.String() != c.seen {
			t.Errorf("%s: %s, want %s", c.about, seen.String(), c.seen)
		}
		if w.gate.MayRead(access.With(t.Context(), operator), j) == nil {
			t.Errorf("%s: an operator gets the document", c.about)
		}
	}
}

// In a reordered job, they are the pages on the sheets that print just before and after.
func TestReorderedPagesInDoubt(t *testing.T) {
	w := newWorld(t)
	operator := operatorOf(t, w)
	for option, want := range map[[2]string]string{
		{ticket.PageDelivery, "reverse-order"}: "-yyy---",
		{ticket.Collate, ticket.Uncollated}:    "yy-----",
	} {
		j := &queue.Job{
			Id: 1, Owner: "ann", Printer: "p", Edition: 2, Planned: true, Pages: 6, Units: 6, Copies: 3, State: uint32(queue.Held),
			Options: ticket.Options{option[0]: option[1]}.List(), InDoubt: &queuepb.Doubt{Copy: 1, From: 4, To: 4, Last: 4},
		}
		for i, seen := range want {
			if err := w.gate.MayRead(access.OfPage(access.With(t.Context(), operator), i+1), j); (err == nil) != (seen == 'y') {
				t.Errorf("%v, page %d: %v", option, i+1, err)
			}
		}
	}
}

// The log says who looked at a page in doubt.
func TestPageInDoubtIsLogged(t *testing.T) {
	w := newWorld(t)
	if a := w.ask(callers["operator"], "GET", "/v1/jobs/1/pages/1", "", ""); a.Code != 403 {
		t.Fatalf("before: %d %s", a.Code, a.Body)
	}
	w.Start("p")
	w.End("p", &queuepb.Done{Stopped: true, Unclear: true, Failure: "media-jam"})
	for name, want := range map[string]int{"operator": 200, "operator-q": 403, "bob": 403} {
		if a := w.ask(callers[name], "GET", "/v1/jobs/1/pages/1", "", ""); a.Code != want {
			t.Errorf("%s: %d %s", name, a.Code, a.Body)
		}
	}
	if line := w.lastLine(t); !strings.Contains(line, `"by":"operator"`) || !strings.Contains(line, "page 1 may be in doubt") {
		t.Error(line)
	}
}
