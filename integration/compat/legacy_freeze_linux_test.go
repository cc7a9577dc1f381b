package compat

import (
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// legacy is the commit whose data is converted. Nothing but its data is promised to keep working, so it is not in releases.
var legacy = release{"da0f913", "da0f9134977d5a56e0794cc967111f99e9963fc7", 0}

// The printers of makeHistory. What happens at the first is in the state file, and at the second only in the write-ahead log.
var histories = []string{"stored", "logged"}

// TestFreezeLegacy writes the data that TestLegacyData opens.
func TestFreezeLegacy(t *testing.T) {
	source, target := prepareLegacy(t, legacy.name+".zip")
	patch(t, filepath.Join(source, "node", "core.go"), "&c.BatchTicks, 4", "&c.BatchTicks, 1<<30") // the state is written only at a stop
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "head-secret"), "secret-of-the-head\n")
	writeFile(t, filepath.Join(dir, "device-secrets"), headAddr+" secret-of-the-head\n")
	s := startSite(t, compile(t, source).program, dir)

	r := &record{Jobs: map[string]uint64{}}
	s.makeRestingJobs(r.Jobs)
	s.makeDoubt(r.Jobs)
	s.makeHistory(histories[0], r.Jobs)
	stop(s.ctx, s.Cluster, s.member)
	s.Start(s.member)
	s.Ready(s.ctx, s.member)
	s.makeHistory(histories[1], r.Jobs)
	r.Answers = s.answers(withoutDeleted(r.Jobs))
	s.makeJobAtHead(r.Jobs)
	s.makeJobsAtTrays(r.Jobs)
	r.Log = s.log()
	s.Kill(s.member)
	if s.tray("slow") == text("half in the tray") {
		t.Fatal("the tray finished its job before the member was killed: try again")
	}
	writeFile(t, "device-secrets", "head://"+headAddr+" secret-of-the-head\n") // as the upgrade steps say
	r.freeze(t, target)
}

// TestFreezeLegacyCluster writes the data that TestLegacyCluster opens. Member 1 is behind. Member 2 was the leader, and has its
// older documents from a snapshot.
func TestFreezeLegacyCluster(t *testing.T) {
	source, target := prepareLegacy(t, legacy.name+"-cluster.zip")
	s := newLegacyCluster(t, compile(t, source).program, t.TempDir(), "--log-retain", "2")
	behind, leader := s.Members[0], s.Members[1]
	s.Start(s.Members...)
	s.Ready(s.ctx, s.Members...)
	s.Transfer(s.ctx, behind)
	s.Kill(leader)

	r := &record{Jobs: map[string]uint64{}}
	s.setDevice("office", "tray:"+here+"office?delay=50ms")
	r.Jobs["large"] = s.submit("office", "large", "hold=true")
	r.Jobs["completed"] = s.await(s.submit("office", "completed"), "completed").ID
	stop(s.ctx, s.Cluster, behind) // both drop the entries that the leader lacks
	stop(s.ctx, s.Cluster, s.Members[2])
	s.Start(s.Members...)
	s.Ready(s.ctx, s.Members...)
	s.Transfer(s.ctx, leader)
	s.Kill(behind)

	r.Jobs["half in the tray"] = s.submit("office", "half in the tray")
	_, err := s.Out(s.ctx, r.Jobs["half in the tray"], 3)
	check(t, err)
	r.Jobs["last"] = s.submit("office", "last")
	all := s.Members
	s.Members = all[1:]
	r.Log = s.log()
	s.Kill(s.Members...)
	s.Members = all
	if carries, _ := filepath.Glob("member-2/log-1/*.carry"); len(carries) == 0 || s.tray("office") == text("completed", "half in the tray") {
		t.Fatal("member 2 got no snapshot, or the tray finished its job: try again")
	}
	r.freeze(t, target)
}

// prepareLegacy returns the source of da0f913, changed so that the harness can run it, and the path of an archive.
func prepareLegacy(t *testing.T, archive string) (source, target string) {
	if *freeze != legacy.name {
		t.Skip("runs only with -freeze " + legacy.name)
	}
	target, err := filepath.Abs(filepath.Join("testdata", archive))
	check(t, err)
	source = legacy.checkout(t)
	advanceClock(t, source)
	writeFile(t, filepath.Join(source, "cmd", "printq", "newer_flags.go"), dropNewerFlags)
	return source, target
}

const dropNewerFlags = `package main

import (
	"os"
	"slices"
)

func init() {
	os.Args = slices.DeleteFunc(os.Args, func(arg string) bool { return arg == "--exit-with-stdin" })
	for _, flag := range []string{"--device-path", "--device-net"} {
		for i := slices.Index(os.Args, flag); i >= 0; i = slices.Index(os.Args, flag) {
			os.Args = slices.Delete(os.Args, i, i+2)
		}
	}
}
`

// makeHistory does at a new printer what da0f913 stored or logged in another way than later releases.
func (s *site) makeHistory(printer string, jobs map[string]uint64) {
	path, cause := "/v1/printers/"+printer, map[string]any{"by": "Zoë \"Z\"", "why": "a test"}
	requests := keyedRequests(printer, jobs, "by")
	s.call(http.MethodPut, path+"-brief", map[string]any{"device": "tray:" + here + printer + "-brief", "retention": "1s"})
	s.call(http.MethodPut, path, map[string]any{"device": "tray:" + here + printer, "ttl": "100h", "by": cause["by"]})
	s.call(http.MethodPost, path+"/describe", map[string]any{"location": "ward 3", "by": cause["by"], "why": cause["why"]})
	s.call(http.MethodPost, path+"/default", cause)
	for _, name := range []string{"deleted", "original"} {
		jobs[printer+" "+name] = s.await(s.makeJob(requests[name]), "completed").ID
	}
	s.call(http.MethodPost, path+"/pause", cause)
	requests = keyedRequests(printer, jobs, "by")
	for _, name := range []string{"reprint", "moved", "large"} {
		jobs[printer+" "+name] = s.makeJob(requests[name])
	}
	s.call(http.MethodPost, jobPath(jobs[printer+" moved"])+"/move", map[string]any{"printer": printer, "by": cause["by"], "why": cause["why"]})
	s.call(http.MethodPost, jobPath(jobs[printer+" moved"])+"/release", cause)
	s.call(http.MethodPost, jobPath(jobs[printer+" large"])+"/hold", cause)

	user := goipp.MakeAttribute("requesting-user-name", goipp.TagName, goipp.String("ada"))
	id := s.ipp("office", goipp.OpCreateJob, "", user)
	s.ipp("office", goipp.OpSendDocument, text("large by IPP"), user,
		goipp.MakeAttribute("job-id", goipp.TagInteger, goipp.Integer(id)),
		goipp.MakeAttribute("last-document", goipp.TagBoolean, goipp.Boolean(true)))
	s.call(http.MethodPost, jobPath(id)+"/move", api.Move{Printer: printer})
	jobs[printer+" by IPP"] = id
	brief := s.subscribe(1, user)
	s.subscribe(3600, user)
	harness.Until(s.ctx, s.T, "the job is deleted, and the subscription has expired", func() bool {
		return s.Call(s.ctx, http.MethodGet, jobPath(jobs[printer+" deleted"]), nil, nil) != nil && !slices.Contains(s.subscriptions(), brief)
	})
	s.call(http.MethodPost, path+"-brief/reject", cause)
}

// keyedRequests returns the requests with idempotency keys that makeHistory sends. The reprint needs the original in jobs.
// It names a person in a field that is "by" in da0f913, and "for" in the current program.
func keyedRequests(printer string, jobs map[string]uint64, field string) map[string]*harness.Request {
	return map[string]*harness.Request{
		"deleted":  submission(printer+"-brief", printer+" deleted"),
		"original": submission(printer, printer+" original", "user=Zoë \"Z\""),
		"moved":    submission("office", printer+" moved", "hold=true", "ttl=50h", "priority=70", "copies=2"),
		"large":    submission(printer, "large "+printer, "user=ada", "media=iso_a4_210x297mm"),
		"reprint": {
			Method: http.MethodPost, Path: jobPath(jobs[printer+" original"]) + "/reprint", Key: printer + "-reprint",
			ContentType: "application/json", Body: harness.InMemory([]byte(`{"from": 2, "` + field + `": "ada", "why": "torn"}`)),
		},
	}
}

func withoutDeleted(jobs map[string]uint64) map[string]uint64 {
	kept := maps.Clone(jobs)
	maps.DeleteFunc(kept, func(name string, _ uint64) bool { return strings.HasSuffix(name, " deleted") })
	return kept
}

// subscribe makes an IPP subscription that lasts some seconds, and returns its ID.
func (s *site) subscribe(seconds int, attributes ...goipp.Attribute) int {
	m := goipp.NewRequest(goipp.DefaultVersion, goipp.OpCreatePrinterSubscriptions, 1)
	m.Subscription = goipp.Attributes{
		goipp.MakeAttribute("notify-pull-method", goipp.TagKeyword, goipp.String("ippget")),
		goipp.MakeAttribute("notify-lease-duration", goipp.TagInteger, goipp.Integer(seconds)),
	}
	ids := subscriptionsIn(askIPP(s.ctx, s.T, s.member, "office", m, "", attributes...))
	if len(ids) != 1 {
		s.T.Fatalf("made the subscriptions %v, want one", ids)
	}
	return ids[0]
}

// subscriptions returns the IDs of all subscriptions.
func (s *site) subscriptions() []int {
	return subscriptionsIn(askIPP(s.ctx, s.T, s.member, "office", goipp.NewRequest(goipp.DefaultVersion, goipp.OpGetSubscriptions, 1), ""))
}

func subscriptionsIn(answer goipp.Message) (ids []int) {
	for _, a := range answer.Subscription {
		if a.Name == "notify-subscription-id" {
			ids = append(ids, int(a.Values[0].V.(goipp.Integer)))
		}
	}
	return ids
}
