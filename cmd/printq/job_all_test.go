package main

import (
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"printq/cmd/printq/internal/cli"
	"printq/http/nodetest"
	"printq/printer/ticket"
	"printq/queue"
	"printq/queue/queuepb"
)

func wantSaid(t *testing.T, said string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(said, part) {
			t.Errorf("nothing says %q:\n%s", part, said[max(0, len(said)-2000):])
		}
	}
}

// Responses are lost as in a failover, and jobs arrive before the retries.
func TestActOnMoreThanOneEntryTakes(t *testing.T) {
	const many = queue.MaxTogether + 10
	n := nodetest.New("p", "q")
	n.AddJobs("p", "ann", slices.Repeat([]queue.JobState{queue.Pending}, many)...)
	var requests atomic.Int64
	s := newSiteOf(t, n, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if strings.HasPrefix(r.URL.Path, "/v1/jobs:") && requests.Add(1)%2 == 1 {
			next.ServeHTTP(httptest.NewRecorder(), r)
			n.AddJobs("p", "bob", queue.Pending)
			n.AddJobs("q", "bob", queue.Pending)
			panic(http.ErrAbortHandler)
		}
		next.ServeHTTP(w, r)
	})
	wantSaid(t, s.must("job move --all -p p --to q", ""), fmt.Sprintf("%d of %[1]d jobs moved.", many))
	if p, _ := n.Printer("p"); p.Paused {
		t.Error("the old printer is still paused")
	}
	wantSaid(t, s.must("job cancel --all -p q", ""), fmt.Sprintf("%d of %[1]d jobs canceled.", many+1))
	if left := s.must("jobs --state pending", ""); strings.Count(left, "bob") != 3 || strings.Contains(left, "ann") {
		t.Error(left)
	}
}

func TestActOnAWave(t *testing.T) {
	for _, version := range []uint32{queue.Version - 1, queue.Version} {
		s := newSiteOf(t, nodetest.NewAt(version, "p", "q"), nil)
		for _, key := range []string{"w7/1/label", "w7/1/slip", "w7/10/label", "w7/2/label", "w70/1/label"} {
			s.must("submit - -p p --key "+key, "text")
		}
		s.node.Start("p")
		wantSaid(t, s.must("job hold --under w7 --starting w7/10", ""), "3   p        held", "4   p        held", "2 of 2 jobs held.")
		wantSaid(t, s.printq("job move --under w7/1 --to q", ""), "1 job (1): not moved, because printing has begun", "1 of 2 jobs moved.\nexit 5")
		wantSaid(t, s.must("job release --under w7/ --starting 4", ""), "4   p        pending", "1 of 1 job released.")
		wantSaid(t, s.must("job cancel --under w7 -p q", ""), "2   q        canceled", "1 of 1 job canceled.")
		wantSaid(t, s.printq("job cancel --under w8", ""), `no job under the key "w8"`, "exit 3")
		wantSaid(t, s.printq("job cancel --under w7 --starting w7/9", ""), "has the key", "exit 2")
		wantSaid(t, s.printq("job cancel 3 99 4", ""), "3   p        canceled", "4   p        canceled", "exit 3")
	}
}

func TestReprintAWave(t *testing.T) {
	s := newSiteOf(t, nodetest.New("p", "q"), nil)
	s.node.AddJobs("p", "ann", queue.Completed, queue.Completed, queue.Canceled, queue.Completed)
	wantSaid(t, s.printq("job reprint --all -p p", ""), "add starting", "exit 2")
	wantSaid(t, s.printq("job reprint 1 2 --from 2", ""), "use --labels or --pages", "exit 2")
	for range 2 {
		wantSaid(t, s.must("job reprint --all -p p --starting 2 --to q --priority 90 --key k", ""), "5   q ", "6   q ", " 90 ", "2 of 2 jobs reprinted.")
	}
	wantSaid(t, s.must("job reprint 2 1 -p q", ""), "7   q ", "8   q ")
	if j, err := s.node.Job(7); err != nil || j.Of != 1 {
		t.Errorf("the first reprint is %v, %v", j, err)
	}
}

func TestReprintAPartOfSeveralJobs(t *testing.T) {
	s := newSiteOf(t, nodetest.New("p"), nil)
	s.node.AddJobs("p", "ann", queue.Completed, queue.Completed)
	wantSaid(t, s.printq("job reprint 1 2 --pages 0", ""), "pages must be a number or a range", "exit 2")
	wantSaid(t, s.printq("job reprint 1 2 --labels 1", ""), "labels in job 1", "labels in job 2")
	wantSaid(t, s.printq("job reprint --all -p p --starting 1 --pages 2", ""), "0/1", "2 of 2 jobs reprinted.")
}

func TestReprintShowsItsPart(t *testing.T) {
	s := newSiteOf(t, nodetest.New("p"), nil)
	document := []byte("^XA^FDa^FS^PQ20^XZ")
	sum := sha256.Sum256(document)
	_, err := s.node.Propose(t.Context(), &queuepb.Command{Body: &queuepb.Command_Submit{Submit: &queuepb.Submit{
		Printer: "p", Format: "application/vnd.zebra-zpl", Bytes: uint64(len(document)), Sha256: sum[:], Pages: 20, Units: 1, Copies: 3, Hold: true,
		Intake: &queuepb.Intake{
			Edition: queue.Edition(queue.Version), Quantities: []*queuepb.Quantity{{Units: 1, Pieces: 20}},
			Warnings: []*queuepb.Warning{
				{Option: "copies", Code: ticket.Overridden, Message: "multiplied"},
				{Option: "copies", Code: queue.MisprintSerials, Message: "serials"},
				{Code: queue.MisprintTooFine, Message: "barcode"},
			},
		},
	}}}, document)
	if err != nil {
		t.Fatal(err)
	}
	s.must("job cancel 1", "")
	wantSaid(t, s.printq("job reprint 1 --labels 59-62", ""), "job 1 has labels 1 to 60", "got 62")
	for i, c := range []struct{ flags, row, facts string }{
		{"", "0/60 3", "multiplied serials barcode 20 3"},
		{"--labels 11-16", "0/6 1", "6 1"},
		{"--labels 40", "0/1 1", "1 1"},
		{"--labels 60", "0/1 1", "1 1"},
		{"--labels 21-", "0/40 2", "serials 20 2"},
	} {
		wantSaid(t, strings.Join(strings.Fields(s.must("job reprint 1 "+c.flags, "")), " "), c.row)
		var facts []string
		for _, m := range regexp.MustCompile(`(?m)\b(?:warning|pages|copies):?  +(\w+)$`).FindAllStringSubmatch(s.must(fmt.Sprint("job show ", i+2), ""), -1) {
			facts = append(facts, m[1])
		}
		if got := strings.Join(facts, " "); got != c.facts {
			t.Errorf("the warnings, pages and copies of a reprint with %q are %q, want %q", c.flags, got, c.facts)
		}
	}
}

func TestMoveAllLeavesPaperAlone(t *testing.T) {
	s := newSiteOf(t, nodetest.New("p", "q"), nil)
	s.must("printer edit p --in-doubt hold", "")
	s.node.AddJobs("p", "ann", queue.Processing)
	s.node.Commit(&queuepb.Command{Body: &queuepb.Command_Hold{Hold: &queuepb.Hold{Job: 1, Force: true}}})
	s.node.AddJobs("p", "ann", queue.Processing, queue.Pending, queue.Held, queue.Canceled)
	wantSaid(t, s.printq("job move --all -p p --to q", ""),
		"1 job (1): not moved, because pages are in doubt", "1 job (2): not moved, because printing has begun", "2 of 4 jobs moved.\nexit 5\n")
	wantSaid(t, s.must("job move 3 4 --to p", ""), "3   p        pending", "4   p        held")
	wantSaid(t, s.must("job cancel --all -p p", ""), "1 job (1): pages are in doubt", "1 job (2): not canceled until", "3 of 4 jobs canceled.")
	wantSaid(t, s.must("job cancel --all -p p --force", ""), "1 of 1 job canceled.")
	wantSaid(t, s.must("job cancel --all -p p", ""), "0 of 0 jobs canceled.")
}

func TestAllWithoutTheRight(t *testing.T) {
	s := newSiteOf(t, nodetest.New("p"), func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.Method == http.MethodGet {
			next.ServeHTTP(w, r)
			return
		}
		const refused = `"status":403,"problem":{"type":"forbidden","title":"Forbidden","status":403,"detail":"not your job"}`
		_, _ = w.Write([]byte(`[{"id":2,"status":200},{"id":1,` + refused + `},{"id":3,` + refused + `}]`))
	})
	wantSaid(t, s.printq("job cancel --all -p p", ""), "2 jobs (1 and 3): not canceled: Forbidden: not your job", "1 of 3 jobs canceled.\nexit 4\n")
}

func TestAllIsNeverImplied(t *testing.T) {
	s := newSiteOf(t, nodetest.New("p"), nil)
	s.node.AddJobs("p", "ann", queue.Pending)
	before := s.node.Applied()
	for line, want := range map[string]string{
		"job cancel --all": "--all needs --printer", "job cancel -p p": "--printer needs --all", "job cancel --all -p ''": "--all needs --printer",
		"job cancel --all -p p 1": "either --all or", "job cancel --all -p typo": "exit 3", "job cancel --all -p '*'": "exit 3",
		"job cancel --under ''": "--under is empty", "job hold --all -p p --starting ''": "--starting is empty", "job hold --starting 1": "--starting needs",
		"job move --all -p p": "--to is missing", "job move --all -p p --to P": "at p already", "job move --all -p p --to typo": "exit 3",
	} {
		wantSaid(t, s.printq(line, ""), want)
	}
	if s.node.Applied() != before {
		t.Error("something was changed")
	}
}

func TestAllOfOneUser(t *testing.T) {
	s := newSiteOf(t, nodetest.New("p", "q"), nil)
	for _, user := range []string{"muller", "Müller", "bob", "muller"} {
		s.node.AddJobs("p", user, queue.Pending)
	}
	wantSaid(t, s.printq("job cancel --all -p p --user ''", ""), "--user is empty", "exit 2")
	wantSaid(t, s.printq("job cancel 2 --user muller", ""), "exit 2")
	wantSaid(t, s.must("job cancel --all -p p --user muller --for bob", ""), "2 of 2 jobs canceled.")
	wantSaid(t, s.must("job move --all -p p --to q --user bob", ""), "1 of 1 job moved.")
	wantSaid(t, s.must("jobs --state pending", ""), "2   p ", "3   q ")
}

func TestForIsNoSelection(t *testing.T) {
	s := newSiteOf(t, nodetest.New("p", "q"), nil)
	s.node.AddJobs("p", "ann", queue.Held)
	s.node.AddJobs("p", "bob", queue.Held)
	s.node.AddJobs("q", "eve", queue.Pending)
	before := s.node.Applied()
	for _, line := range []string{
		"cancel --all -p p --for ann", "cancel --all -p p --for ANN", "cancel --all -p p --for eve", "move --all -p p --to q --for ann",
		"cancel --restored --for ann", "release --restored --for ann",
	} {
		wantSaid(t, s.printq("job "+line, ""), "add --user", "exit 2")
	}
	typed := &cli.App{Terminal: true, Stdout: io.Discard, Stderr: io.Discard, Getenv: func(string) string { return "" }}
	if code := run(t.Context(), typed, split("job cancel --all -p p --for anm --server "+s.url)); code != 2 || s.node.Applied() != before {
		t.Fatalf("exit code %d at a terminal; the log went from %v to %v", code, before, s.node.Applied())
	}
	wantSaid(t, s.must("job cancel --all -p q --for eve", ""), "1 of 1 job canceled.")
	wantSaid(t, s.must("job move --all -p p --to q --for ann --everybody", ""), "2 of 2 jobs moved.")
	wantSaid(t, s.must("job cancel --all -p q --for nightly", ""), "warning: --for is only a note", "2 of 2 jobs canceled.")
}

func TestMoveAsksOrStartsOver(t *testing.T) {
	s := newSiteOf(t, nodetest.New("p", "q"), nil)
	s.node.AddJobs("p", "ann", queue.Processing)
	wantSaid(t, s.must("job move 1 --to q --force --rest", ""), "job 1 goes on once you have said what came out")
	wantSaid(t, s.must("job show 1", ""), "once printer p has paper")
	s.must("job move 1 --to p --start-over", "")
	if j, err := s.node.Job(1); err != nil || j.Printer != "p" || queue.JobState(j.State) == queue.Held {
		t.Errorf("the job is %v, %v", j, err)
	}
}

func TestMoveAllAdvisesFlagsThatGoTogether(t *testing.T) {
	for _, given := range []string{"", " --start-over"} {
		s := newSiteOf(t, nodetest.New("p", "q"), nil)
		s.node.AddJobs("p", "ann", queue.Processing)
		line := "job move --all -p p --to q" + given
		_, advice, _ := strings.Cut(s.printq(line, ""), "name the job, or add ")
		flags, _, _ := strings.Cut(advice, "\n")
		wantSaid(t, s.must(line+" "+flags, ""), "1 of 1 job moved.")
	}
}
