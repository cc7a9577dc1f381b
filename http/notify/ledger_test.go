package notify

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

var dawn = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

// mails steps a ledger through some hours. at returns the keys of the problems at a time. Each mail is "TIME +BEGAN -ENDED".
func mails(told []string, at func(d time.Duration) []string) (list []string) {
	l := newLedger(defaultDelay, told)
	for d := time.Duration(0); d < 3*time.Hour; d += 5 * time.Second {
		problems := map[string]problem{}
		for _, key := range at(d) {
			problems[key] = problem{}
		}
		if began, ended := l.due(problems, dawn.Add(d)); len(began)+len(ended) > 0 {
			l.sent(began, ended, dawn.Add(d))
			list = append(list, fmt.Sprintf("%v +%d -%d", d, len(began), len(ended)))
		}
	}
	return list
}

func keyIf(exists bool, key string) []string {
	if exists {
		return []string{key}
	}
	return nil
}

func TestLedger(t *testing.T) {
	const m = time.Minute
	for _, c := range []struct {
		name string
		told []string
		at   func(d time.Duration) []string
		want string
	}{
		{"once, and when it is over", nil, func(d time.Duration) []string { return keyIf(d < 60*m, "printer/a") }, "30s +1 -0, 1h2m0s +0 -1"},
		{"told by the last leader", []string{"printer/a"}, func(d time.Duration) []string { return keyIf(d < 60*m, "printer/a") }, "1h2m0s +0 -1"},
		{"answered at once", nil, func(d time.Duration) []string { return keyIf(d < 20*time.Second, "doubt/1/1") }, ""},
		{"blinking", nil, func(d time.Duration) []string { return keyIf(d%m < 20*time.Second, "printer/a") }, ""},
		{"flapping fast", nil, func(d time.Duration) []string { return keyIf(d%(2*m) < m, "printer/a") }, "30s +1 -0"},
		{
			"flapping slowly", nil, func(d time.Duration) []string { return keyIf(d%(6*m) < m, "printer/a") },
			"30s +1 -0, 3m0s +0 -1, 6m30s +1 -0, 11m0s +0 -1, 12m30s +1 -0",
		},
		{"200 printers, found by polling within two minutes", nil, func(d time.Duration) (keys []string) {
			for i := range 200 {
				found := 2 * m * time.Duration(i) / 200
				keys = append(keys, keyIf(d >= found && d < 10*m+found, fmt.Sprint("printer/", i))...)
			}
			return keys
		}, "2m30s +200 -0, 14m0s +0 -200"},
		{"a doubt does not wait long for a printer that blinks", nil, func(d time.Duration) []string {
			return []string{"doubt/1/1", fmt.Sprint("printer/", d/(10*time.Second))}
		}, "1m30s +1 -0"},
	} {
		if got := strings.Join(mails(c.told, c.at), ", "); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func letterOf(problems map[string]problem, ended ...string) *letter {
	var began []string
	for key := range problems {
		began = append(began, key)
	}
	slices.Sort(began)
	return writeLetter(problems, began, ended, "desk", "https://q/console/#/")
}

func TestLetterIsBounded(t *testing.T) {
	var printers []queue.StoppedPrinter
	var ended []string
	for i := range 6000 {
		printers = append(printers, queue.StoppedPrinter{Name: fmt.Sprint("p", i), Serves: []string{"p"}, Reason: "timed-out", Location: strings.Repeat("x", 1000)})
		ended = append(ended, fmt.Sprintf("doubt/%d/1", i))
	}
	l := letterOf(workProblems(&queuepb.TargetSettings{Mail: &queuepb.MailSettings{}}, printers, nil), ended...)
	if l.subject != "printq: 6000 printers stopped, 6000 resolved" || len(l.body) > 10_000 || !strings.Contains(l.body, "And 5980 more") {
		t.Errorf("%s, %d bytes:\n%.2000s", l.subject, len(l.body), l.body)
	}
}

func TestStoppedPrinterBeginsWithPlainWords(t *testing.T) {
	printers := []queue.StoppedPrinter{{
		Name: "w4-lab", Info: "Lab results", Location: "Ward 4", Serves: []string{"w4-lab"}, Reason: queue.Offline, Detail: "dial tcp: refused", Waiting: 3,
	}}
	l := letterOf(workProblems(&queuepb.TargetSettings{Mail: &queuepb.MailSettings{JobNames: true}}, printers, nil))
	if !strings.HasPrefix(l.body, "Lab results (Ward 4): Does not answer.\n  Printer w4-lab is stopped. Jobs waiting: 3.\n  What to do: ") ||
		!strings.Contains(l.body, "/printers/w4-lab\n  Technical detail: dial tcp: refused\n") {
		t.Error(l.body)
	}
}

func TestJobNames(t *testing.T) {
	const name = "Okafor\r\nBcc: eve@example.org\u202e<b>"
	printers := []queue.StoppedPrinter{{Name: "base", Serves: []string{"base", "a"}, Reason: "media-empty", Detail: "load A4 for " + name}}
	jobs := []queue.DoubtfulJob{{Job: 1, Printer: "b", Name: name}, {Job: 2, Printer: "other", Name: name}}
	for names, want := range map[bool]int{false: 0, true: 2} {
		s := &queuepb.TargetSettings{Printers: []string{"a", "b"}, Mail: &queuepb.MailSettings{JobNames: names}}
		l := letterOf(workProblems(s, printers, jobs))
		if l.subject != "printq: 1 job in doubt, 1 printer stopped" || strings.Count(l.body, "Okafor") != want || strings.Count(l.body, "Okafor  Bcc: eve@example.org <b>") != want {
			t.Errorf("with job names %v: %s\n%s", names, l.subject, l.body)
		}
	}
}

func TestStuckJobsAreMailed(t *testing.T) {
	jobs := []queue.StuckJob{
		{Need: queue.NeedFailed, Job: 3, Name: "Okafor", Printer: "band", Location: "Ward 3", Cause: "the document is damaged", Remedy: "cancel it"},
		{Need: queue.NeedDevice, Job: 4, Name: "Okafor", Printer: "desk", StandsFor: 7, Cause: "printer desk has no device", Remedy: "give it one"},
	}
	for printer, want := range map[string]struct{ subject, body string }{
		"band": {"printq: job 3 at printer band could not be printed", "  The document is damaged. Location: \"Ward 3\".\n  What to do: cancel it\n  https://q/console/#/jobs/3\n"},
		"desk": {"printq: the jobs of printer desk have no device", "  Printer desk has no device. Jobs waiting: 7.\n  What to do: give it one\n"},
		"*":    {"printq: 1 job needs a person, jobs stuck at 1 printer", "printers/desk"},
	} {
		problems := map[string]problem{}
		addStuckJobs(problems, &queuepb.TargetSettings{Printers: []string{printer}, Mail: &queuepb.MailSettings{}}, jobs)
		if l := letterOf(problems); l.subject != want.subject || !strings.Contains(l.body, want.body) || strings.Contains(l.body, "Okafor") {
			t.Errorf("%s: %s\n%s", printer, l.subject, l.body)
		}
	}
	for key, want := range map[string]string{"job/3/failed": "resolved: job 3 was dealt with", "future/3": "1 resolved"} {
		if l := letterOf(nil, key); l.subject != "printq: "+want {
			t.Errorf("the end of %s: %s", key, l.subject)
		}
	}
}

func TestClusterProblems(t *testing.T) {
	members := func(m node.MemberStatus) []node.MemberStatus { return []node.MemberStatus{{ID: 1, Connected: true}, m} }
	const day = 24 * time.Hour
	for _, c := range []struct {
		status node.ClusterStatus
		added  time.Duration // ago
		want   string
	}{
		{node.ClusterStatus{Members: members(node.MemberStatus{ID: 2, Connected: true})}, day, ""},
		{node.ClusterStatus{Members: members(node.MemberStatus{ID: 2})}, day, "printq member replace 2"},
		{node.ClusterStatus{Members: members(node.MemberStatus{ID: 2, Running: true, CutOff: true})}, day, "firewall"},
		{node.ClusterStatus{}, 3 * day, "There is none"},
		{node.ClusterStatus{Backup: dawn.Add(-day)}, 3 * day, ""},
		{node.ClusterStatus{Backup: dawn.Add(-3 * day)}, 0, "The newest is from 2029-12-29"},
	} {
		problems := map[string]problem{}
		addClusterProblems(problems, c.status, dawn.Add(-c.added), dawn)
		if len(problems) != min(len(c.want), 1) || c.want != "" && !strings.Contains(letterOf(problems).body, c.want) {
			t.Errorf("%+v: got %v, want %q", c.status, problems, c.want)
		}
	}
}
