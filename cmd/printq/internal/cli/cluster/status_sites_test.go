package cluster

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/queue"
	"printq/queue/queuepb"
)

// absentSites returns a member with so many absent sites. Each has a printer with a waiting job.
func absentSites(count int) *nodetest.Node {
	n := nodetest.New()
	var names []string
	for i := range count {
		name, printer := fmt.Sprint("shop-", i), fmt.Sprint("till-", i)
		hash := sha256.Sum256([]byte(name))
		n.Commit(&queuepb.Command{Body: &queuepb.Command_InviteSite{InviteSite: &queuepb.InviteSite{Name: name, Sha256: hash[:], Expires: time.Now().Add(time.Hour).UnixNano()}}})
		n.Commit(&queuepb.Command{Body: &queuepb.Command_JoinSite{JoinSite: &queuepb.JoinSite{Sha256: hash[:], Key: hash[:]}}})
		n.SetPrinter(printer, &queuepb.PrinterSettings{Devices: []string{"socket://192.0.2.50?site=" + name}})
		n.AddJobs(printer, "ada", queue.Pending)
		names = append(names, name)
	}
	n.Commit(&queuepb.Command{Body: &queuepb.Command_ObserveSites{ObserveSites: &queuepb.ObserveSites{Absent: names}}})
	return n
}

func TestAbsentSiteStandsForItsPrinters(t *testing.T) {
	n := absentSites(1)
	n.SetPrinter("alias", &queuepb.PrinterSettings{AliasOf: "till-0"})
	n.AddJobs("alias", "ada", queue.Pending)
	n.SetPrinter("labels", &queuepb.PrinterSettings{Devices: []string{"socket://192.0.2.51?site=shop-0"}})
	n.SetPrinter("other", &queuepb.PrinterSettings{Devices: []string{"tray:/a"}})
	n.Answer(3, &queuepb.Resume{Cluster: "other"})
	s := statusOf(t, n)
	if alarms := append(s.siteAlarms(true), s.workAlarms()...); len(alarms) != 1 || !strings.Contains(alarms[0], "with 2 jobs waiting for labels and till-0") {
		t.Errorf("alarms: %q", alarms)
	}
	if len(s.Stopped) != 1 || s.Stopped[0].Name != "other" {
		t.Errorf("stopped: %+v", s.Stopped)
	}
}

func TestConnectingSiteIsNoAlarm(t *testing.T) {
	n := absentSites(1)
	n.Commit(&queuepb.Command{Body: &queuepb.Command_ObserveSites{ObserveSites: &queuepb.ObserveSites{Back: []string{"shop-0"}}}})
	n.Answer(1, &queuepb.Resume{})
	n.Report(1, queue.WaitsForSite)
	s := statusOf(t, n)
	if alarms := append(s.siteAlarms(true), s.workAlarms()...); len(alarms) > 0 || !isStopped(&s.printers[0]) {
		t.Errorf("alarms %q for %+v", alarms, s.printers[0])
	}
}

func TestConnectingSiteAddsNoPrintersToAnAlarm(t *testing.T) {
	n := absentSites(3)
	n.Commit(&queuepb.Command{Body: &queuepb.Command_ObserveSites{ObserveSites: &queuepb.ObserveSites{Back: []string{"shop-0", "shop-1", "shop-2"}}}})
	for i, reason := range []string{"media-empty", queue.WaitsForSite, queue.WaitsForSite} {
		n.Answer(uint64(i+1), &queuepb.Resume{})
		n.Report(uint64(i+1), reason)
	}
	s := statusOf(t, n)
	if alarms := s.workAlarms(); len(alarms) != 1 || alarms[0] != "1 printer stopped with 1 job waiting" {
		t.Errorf("alarms: %q", alarms)
	}
	if len(s.Stopped) != 3 {
		t.Errorf("%d printers are listed as stopped, want all 3", len(s.Stopped))
	}
}

func TestManyAbsentSitesAreOneAlarm(t *testing.T) {
	s := statusOf(t, absentSites(50))
	if text := s.render(3); strings.Count(text, "shop-") != namesShown || !strings.Contains(text, "50 sites are absent, with 50 jobs waiting") || strings.Contains(text, "Stopped") {
		t.Errorf("the status is\n%s", text)
	}
	if alarms := s.siteAlarms(false); len(alarms) != 50 {
		t.Errorf("a script gets %d alarms", len(alarms))
	}
}

func TestClosedShopIsNoAlarm(t *testing.T) {
	n := absentSites(2)
	n.Commit(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: 1}}})
	s := statusOf(t, n)
	if text := s.render(3); strings.Contains(text, "shop-0") || strings.Contains(text, "till-0") ||
		!strings.Contains(text, "site shop-1 is absent") || !strings.Contains(text, "2 absent") {
		t.Errorf("the status is\n%s", text)
	}
}

func TestAbsentSiteIsAnAlarmIfItsJobsAreNotCounted(t *testing.T) {
	s := statusOf(t, absentSites(1))
	s.Sites[0].WaitingJobs = nil
	if alarms := s.siteAlarms(true); len(alarms) != 1 || !strings.Contains(alarms[0], "an unknown number of jobs") {
		t.Errorf("alarms: %q", alarms)
	}
}

func TestRefusedAgentIsAnAlarmWithoutJobs(t *testing.T) {
	s := &status{Sites: []api.Site{{Name: "shop", State: "connecting", Refusal: "upgrade it", WaitingJobs: new(0)}}}
	if got := s.siteAlarms(true); len(got) != 1 || got[0] != "site shop is refused: upgrade it" {
		t.Errorf("one site: %q", got)
	}
	s.Sites = slices.Repeat(s.Sites, 50)
	if got := s.siteAlarms(true); len(got) != 1 || !strings.HasSuffix(got[0], "upgrade their agents to "+queue.OldestRelease+" or later") {
		t.Errorf("many sites: %q", got)
	}
}
