package queue

import (
	"strings"
	"testing"

	"printq/queue/queuepb"
)

func TestLateStop(t *testing.T) {
	for warning, stop := range map[string]*queuepb.Command{
		"cancel-too-late": cancelJob(1),
		"hold-too-late":   {Body: &queuepb.Command_Hold{Hold: &queuepb.Hold{Job: 1}}},
		"move-too-late":   {Body: &queuepb.Command_Move{Move: &queuepb.Move{Job: 1, Printer: "q"}}},
	} {
		for _, version := range []uint32{paperVersion, ownerVersion} {
			w := traysAt(t, version)
			j := w.jobs[w.submit("p", 1, 1)]
			w.must(stop)
			w.done(1, 1, true, "")
			if w.is(1, Completed, reasonCompleted); hasWarning(&j.Job, warning) != (version == ownerVersion) {
				t.Errorf("%s, version %d: %v", warning, version, j.Warnings)
			}
			w.must(&queuepb.Command{Body: &queuepb.Command_Reprint{Reprint: &queuepb.Reprint{Job: 1}}})
			if warnings := w.jobs[2].Warnings; len(warnings) > 0 {
				t.Errorf("the reprint has %v", warnings)
			}
		}
	}
}

func TestTLSPortIsThePlainPrinter(t *testing.T) {
	const secure = "socket://a:9143?tls=on&pin=any&status=zpl&count=on"
	at, _ := addressOf(secure)
	for uri, want := range map[string]bool{"socket://a": true, "socket://A:9100/": true, "socket://a:9101": false, "socket://b": false, "socket://a?site=s": false} {
		if other, _ := addressOf(uri); at.overlaps(other, dailyVersion) != want {
			t.Errorf("%s is the same printer: want %v", uri, want)
		}
	}
}

func TestAdviceAfterAHoldAtAPausedPrinter(t *testing.T) {
	p := amongLabels(t, ownerVersion, policyWait)
	p.must(&queuepb.Command{Term: p.term, Body: &queuepb.Command_Report{Report: &queuepb.Report{Device: 1, Token: p.devices[1].Token, Reason: "paused"}}})
	p.must(&queuepb.Command{Body: &queuepb.Command_Hold{Hold: &queuepb.Hold{Job: 2}}})
	if got := p.Waits(2); strings.Contains(got, "pause button") || !strings.Contains(got, "leave the printer paused") {
		t.Errorf("the job is %s", got)
	}
	p.loses(1, 2, 3, 4)
	for id := uint64(1); id <= 4; id++ {
		if got := p.Waits(id); !strings.Contains(got, "ends the hold on job 2 and prints") {
			t.Errorf("job %d is %s", id, got)
		}
	}
	if got := p.DoubtfulJobs()[0].Remedy; !strings.Contains(got, "ends the hold on job 2") {
		t.Errorf("mail says: %s", got)
	}
	for _, id := range []uint64{1, 3, 4} {
		p.cameOut(id, 0)
	}
	p.must(p.ending(5, &queuepb.Done{Stopped: true}))
	p.has(1, "[] 1") // the unresolved job blocks no other
}
