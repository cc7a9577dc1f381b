package http

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"printq/http/access"
	"printq/http/api"
	"printq/http/nodetest"
	"printq/queue"
	"printq/queue/queuepb"
)

// linesOf returns the type and job of each line that a search finds.
func linesOf(t *testing.T, s *Server, query string, headers ...string) (found []string) {
	t.Helper()
	w := ask(s, "GET", "/v1/log?"+query, "", headers...)
	if w.Code != 200 {
		t.Fatalf("%s: %d %s", query, w.Code, w.Body)
	}
	for text := range strings.Lines(w.Body.String()) {
		var l api.LogLine
		if err := json.Unmarshal([]byte(text), &l); err != nil {
			t.Fatal(err)
		}
		if l.Job != 0 {
			found = append(found, fmt.Sprint(l.Type, " ", l.Job))
		}
	}
	return found
}

func TestAuditorFindsADocumentThatLeftTheWard(t *testing.T) {
	n := nodetest.New("ward4-office", "ward9-office")
	auditor, other := bearerWith(n, "ada", "audit:ward4-*"), bearerWith(n, "bob", "audit:ward5-*")
	id := holdAs(t, n, "ann", "ward4-office")
	cancelJob(n, id)
	n.Commit(&queuepb.Command{By: "root", Via: uint32(queue.ViaHTTP), Body: &queuepb.Command_Reprint{Reprint: &queuepb.Reprint{Job: id, Printer: "ward9-office"}}})
	gate, err := access.New(access.Options{Node: n, Trial: true})
	if err != nil {
		t.Fatal(err)
	}
	s := newServer(t, n, func(o *Options) { o.Access = gate })
	for _, query := range []string{"type=document-read,reprint&printer=ward4-*", "type=reprint&job=1", "user=ann", "people=true"} {
		if got := linesOf(t, s, query, auditor); !slices.Contains(got, "reprint 2") {
			t.Errorf("%s: %q", query, got)
		}
	}
	if got := linesOf(t, s, "people=true", other); got != nil {
		t.Errorf("the auditor of another ward finds %q", got)
	}
	if got := linesOf(t, s, "printer=ward4-office", auditor); slices.Contains(got, "reprint 2") {
		t.Errorf("a program that follows the printer's jobs gets %q", got)
	}
}

func TestSearchFindsWhatComesOutAtAPrinter(t *testing.T) {
	n := nodetest.New("a", "b")
	s := newServer(t, n)
	redirect := func(to string) {
		n.Commit(&queuepb.Command{Body: &queuepb.Command_RedirectPrinter{RedirectPrinter: &queuepb.RedirectPrinter{Name: "a", To: to}}})
	}
	wantJobs := func(query string, want ...uint64) {
		t.Helper()
		var list api.Jobs
		if err := json.Unmarshal(ask(s, "GET", "/v1/jobs?"+query, "").Body.Bytes(), &list); err != nil {
			t.Fatal(err)
		}
		if !slices.EqualFunc(list.Jobs, want, func(j api.Job, id uint64) bool { return j.ID == id }) {
			t.Errorf("%s: %+v, want %v", query, list.Jobs, want)
		}
	}
	redirect("b")
	ask(s, "POST", "/v1/printers/a/jobs", "text")
	n.Start("b")
	n.End("b", &queuepb.Done{Units: 1})
	holdAs(t, n, "ann", "a")
	wantJobs("printer=b")
	wantJobs("printer=b&related=true", 2, 1)
	redirect("")
	wantJobs("printer=b&related=true", 1)
	wantJobs("printer=a&related=true", 2, 1)
	if got := linesOf(t, s, "printer=b&related=true"); !slices.Equal(got, []string{"start 1", "usage 1"}) {
		t.Errorf("the log has %q", got)
	}
}
