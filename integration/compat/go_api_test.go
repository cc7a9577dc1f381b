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
	"./printer/device.Opening.Batch",
	"./printer/device.Readiness.Labels",
	"./printer/device.Readiness.BootID",
	"./printer/device.Sent.Counter",
	"./printer/document.Quantity",
	"./printer/document.QuantityScanner",
	"./printer/document.NewQuantityScanner",
	"./printer/stream.Options.CountLabels",
	"./queue.Batch",
	"./printer.Result.Quantity",
	"./integration/sim.Plan.Labels",
	"./queue.Work.Batch",
	"./node/consensus.JobStatus.CopyOpenAt",
	"./node/consensus.JobStatus.SheetsAhead",
	"./node/consensus.JobStatus.SidesAhead",
	"./integration/emulator.Thermal",
	"./integration/emulator.Options.Thermal",
	"./integration/emulator.Options.ServesTwo",
	"./integration/emulator.Options.DeviceID",
	"./integration/emulator.ZebraZT410",
	"./integration/emulator.EpsonTMT88V",
	"./integration/emulator.TSCTE210",
	"./integration/emulator.(*JetDirect).LoadRoll",
	"./integration/emulator.(*JetDirect).Feed",
	"./integration/emulator.(*JetDirect).LoseAnswer",
	"./integration/emulator.(*JetDirect).Idle",
	"./integration/emulator.(*JetDirect).Uptime",
	"./integration/emulator.(*JetDirect).StartSNMP",
	"./http/client.TailOptions.Since",
	"./http/client.TailOptions.Until",
	"./http/api.Check",
	"./http/api.CheckAnswer",
	"./http/api.CheckRequest",
	"./http/api.CheckStep",
	"./http/api.Job.ChecksDevice",
	"./node/consensus.JobStatus.ChecksDevice",
	"./printer.Options.Check",
	"./printer.RunCheck",
	"./integration/sim.Plan.Checks",
	"./printer/stream.(*Device).Dial",
	"./printer/stream.(*Device).Languages",
	"./printer/stream.(*Device).Uptime",
	"./queue.CheckFailed",
	"./queue.CheckInterrupted",
	"./queue.Work.Check",
	"./http/client.TailOptions.User",
	"./http/client.TailOptions.People",
	"./http/client.TailOptions.Type",
	"./http/api.Job.FromLog",
	"./http/api.Job.Output",
	"./http/api.Device.PromiseKeyword",
	"./http/api.Device.Unchecked",
	"./http/api.Printer.Unchecked",
	"./queue.Feedback",
	"./queue.FeedbackOf",
	"./queue.FeedbackUnknown",
	"./queue.NoFeedback",
	"./queue.ReportsState",
	"./queue.Confirms",
	"./queue.OutputOf",
	"./queue.SetOutput",
	"./printer/device.State.Confirms",
	"./printer/device.State.Reports",
	"./printer/device.State.Relays",
	"./printer/device.State.Feedback",
	"./printer/device.Outcome.PassedOn",
	"./printer/head.State.Confirms",
	"./printer/head.Status.Confirms",
	"./printer/head.Unit.Confirmed",
	"./http/api.WatchedPrinter.Unchecked",
	"./node/consensus.JobStatus.Output",
	"./http/api.Detect",
	"./http/api.Detection",
	"./http/api.Candidate",
	"./http/api.Probe",
	"./http.Options.Detect",
	"./printer/ipp.Find",
	"./printer/ipp.Found",
	"./http/api.Jobs.KnownSince",
	"./http/api.Cluster.NextVersion",
	"./http/api.Cluster.VersionWaitsFor",
	"./http/api.Member.KnowsVersion",
	"./http/api.Member.Software",
	"./node.Options.Software",
	"./node/consensus.Config.Software",
	"./node/consensus.MemberStatus.KnowsVersion",
	"./node/consensus.MemberStatus.Software",
	"./queue.DeviceCondition.Info",
	"./queue.DeviceCondition.Location",
	"./queue.StoppedPrinter.Info",
	"./http/api.Mail.Supplies",
	"./http/api.NewTarget.Supplies",
	"./http/api.Target.Supplies",
	"./http/access.Trace",
	"./http/access.(*Caller).MayAudit",
	"./http/api.HeaderKeptSince",
	"./http/api.Older",
	"./http/api.Printer.Enforce",
	"./http/api.Printer.MaxCopies",
	"./http/api.PrinterSettings.Enforce",
	"./http/api.PrinterSettings.MaxCopies",
	"./queue.JobLimits",
	"./queue.Route.Limits",
	"./queue.Settings.Enforce",
	"./queue.Settings.MaxCopies",
	"./http/api.Description.OperatorMessage",
	"./http/api.Printer.OperatorMessage",
	"./http/api.Route.HeldBy",
	"./http/api.Printer.HeldBy",
	"./http/api.WatchedPrinter.HeldBy",
	"./http/api.LowSupply",
	"./http/api.Printer.LowSupplies",
	"./http/api.WatchedPrinter.LowSupplies",
	"./http/api.WatchedPrinter.NeverAnswered",
	"./integration/sim.Limit",
	"./integration/sim.Plan.Renames",
	"./integration/sim.Rename",
	"./queue.UsageVersion",
	"./queue.ConfirmVersion",
	"./node.(*Node).Answer",
	"./node.(*Node).AskLeader",
	"./node.ErrLeaderTooOld",
	"./node.(*Node).Usage",
	"./http/api.Usage",
	"./http/api.UsageAmounts",
	"./http/api.UsageGap",
	"./http/api.UsageRow",
	"./http/nodetest.(*Node).Usage",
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
