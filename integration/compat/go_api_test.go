package compat

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// decided lists what was added to the Go API since the newest release, as apidiff names it: "./http/api.Job.Account" or
// "package printq/printer/epl". Each entry is promised for good, so put it below an internal folder if you can.
var decided = []string{
	"./http.Options.Detect",
	"./http/api.Candidate",
	"./http/api.Check",
	"./http/api.CheckAnswer",
	"./http/api.CheckRequest",
	"./http/api.CheckStep",
	"./http/api.Detect",
	"./http/api.Detection",
	"./http/api.Device.PromiseKeyword",
	"./http/api.Device.Site",
	"./http/api.Device.Unchecked",
	"./http/api.Job.ChecksDevice",
	"./http/api.Job.Output",
	"./http/api.NewSite",
	"./http/api.Printer.Unchecked",
	"./http/api.Probe",
	"./http/api.ProblemNoSite",
	"./http/api.Site",
	"./http/api.SiteCode",
	"./http/api.SiteCodeRequest",
	"./http/api.Sites",
	"./http/api.WatchedPrinter.Unchecked",
	"./integration/emulator.(*JetDirect).Feed",
	"./integration/emulator.(*JetDirect).Idle",
	"./integration/emulator.(*JetDirect).LoadRoll",
	"./integration/emulator.(*JetDirect).LoseAnswer",
	"./integration/emulator.(*JetDirect).StartSNMP",
	"./integration/emulator.(*JetDirect).Uptime",
	"./integration/emulator.EpsonTMT88V",
	"./integration/emulator.Options.DeviceID",
	"./integration/emulator.Options.ServesTwo",
	"./integration/emulator.Options.Thermal",
	"./integration/emulator.TSCTE210",
	"./integration/emulator.Thermal",
	"./integration/emulator.ZebraZT410",
	"./integration/sim.Plan.Checks",
	"./integration/sim.Plan.Labels",
	"./node.(*Node).Answer",
	"./node.(*Node).AskLeader",
	"./node.ErrLeaderTooOld",
	"./node/consensus.JobStatus.ChecksDevice",
	"./node/consensus.JobStatus.Output",
	"./printer.Options.Check",
	"./printer.Result.Quantity",
	"./printer.RunCheck",
	"./printer/device.Opening.Batch",
	"./printer/device.Outcome.PassedOn",
	"./printer/device.Readiness.BootID",
	"./printer/device.Readiness.Labels",
	"./printer/device.Sent.Counter",
	"./printer/device.State.Confirms",
	"./printer/device.State.Feedback",
	"./printer/device.State.Relays",
	"./printer/device.State.Reports",
	"./printer/document.NewQuantityScanner",
	"./printer/document.Quantity",
	"./printer/document.QuantityScanner",
	"./printer/head.State.Confirms",
	"./printer/head.Status.Confirms",
	"./printer/head.Unit.Confirmed",
	"./printer/ipp.Find",
	"./printer/ipp.Found",
	"./printer/stream.(*Device).Dial",
	"./printer/stream.(*Device).Languages",
	"./printer/stream.(*Device).Uptime",
	"./printer/stream.Options.CountLabels",
	"./queue.Batch",
	"./queue.CheckFailed",
	"./queue.CheckInterrupted",
	"./queue.ConfirmVersion",
	"./queue.Confirms",
	"./queue.Drive.Confirms",
	"./queue.Feedback",
	"./queue.FeedbackOf",
	"./queue.FeedbackUnknown",
	"./queue.NoFeedback",
	"./queue.OutputOf",
	"./queue.ReportsState",
	"./queue.SetOutput",
	"./queue.Work.Batch",
	"./queue.Work.Check",
}

// testGoAPI lets apidiff compare all packages that are not internal. Since the newest release, additions must be decided on, too.
func testGoAPI(t *testing.T, old build, newest bool) {
	apidiff, err := run(t, root, "go", "tool", "-modfile=.ci/tools.mod", "-n", "apidiff")
	if err != nil {
		missing(t, "apidiff", err)
	}
	apidiff = strings.TrimSpace(apidiff)
	exported := filepath.Join(t.TempDir(), "api")
	mustRun(t, old.source, apidiff, "-m", "-w", exported, "printq")
	broken, added := apiChanges(mustRun(t, root, apidiff, "-m", exported, "printq"))
	for _, change := range broken {
		t.Error(change)
	}
	if !newest {
		return
	}
	for _, name := range added {
		if !slices.Contains(decided, name) {
			t.Errorf("%s is new in the Go API: make it internal, or add it to decided", name)
		}
	}
	for _, name := range decided {
		if !slices.Contains(added, name) {
			t.Errorf("%s is not new since the newest release: remove it from decided", name)
		}
	}
}

// apiChanges splits a report of apidiff into incompatible changes and the names of additions. Code that is generated from .proto
// files is decided on there.
func apiChanges(report string) (broken, added []string) {
	incompatible, compatible, _ := strings.Cut(report, "Compatible changes:\n")
	for line := range strings.Lines(strings.TrimPrefix(incompatible, "Incompatible changes:\n")) {
		if !strings.HasPrefix(line, "- ./queue.Version: value changed") { // with each new cluster version
			broken = append(broken, strings.TrimSpace(line))
		}
	}
	for line := range strings.Lines(compatible) {
		name, _, _ := strings.Cut(strings.TrimPrefix(line, "- "), ": ")
		if !strings.Contains(name, "/queuepb.") && !strings.Contains(name, "/nodepb.") {
			added = append(added, name)
		}
	}
	return broken, added
}
