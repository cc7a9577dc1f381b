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
	"./http/api.Doubt.Earlier",
	"./http/api.Doubt.EndsHold",
	"./http/api.Device.LastCheck",
	"./http/api.LastCheck",
	"./http/api.Device.AwaitsRestart",
	"./http/api.Resume",
	"./http/api.HeaderApproximate",
	"./http/api.Job.Key",
	"./http/api.Member.Behind",
	"./http/api.Move.Ask",
	"./http/api.Range",
	"./http/api.Site.System",
	"./http/ipp.Options.Tracker",
	"./http/lpd.Options.Tracker",
	"./http/tcpserver.Options.Delayer",
	"./integration/emulator.(*JetDirect).RestartCounter",
	"./integration/emulator.(*JetDirect).SetCounter",
	"./integration/emulator.Copying",
	"./integration/emulator.EndsAfterFirstCopy",
	"./integration/emulator.EndsAfterLastCopy",
	"./integration/emulator.IPPOptions.EmptyTray",
	"./integration/emulator.IPPOptions.OnlyWarns",
	"./integration/emulator.Mechanics.SaysReady",
	"./integration/emulator.OneCopy",
	"./integration/emulator.Options.Copying",
	"./integration/emulator.Page.Bitmap",
	"./integration/emulator.Page.Darkness",
	"./integration/emulator.Thermal.PowerOnNotice",
	"./integration/emulator.USBPort",
	"./printer/stream.RemoteFile",
	"./printer/stream.(*Device).EndLingering",
	"./printer/document.Found.LongestCommand",
	"./node/consensus.JobStatus.LongestCommand",
	"./queue.Resetting",
	"./queue.RestartStep",
	"./queue.Delivering",
	"./printer/device.Closing.Move",
	"./printer/head.Close.Move",
	"./printer/stream.(*Device).Lingering",
	"./printer/stream.(*Device).Undelivered",
	"./printer/stream.(*Device).RecordReset",
	"./printer/stream.(*Device).ClosedWhileSettling",
	"./printer/device.Opening.TornBytes",
	"./printer/device.Opening.MayLack",
	"./printer/head.Open.TornBytes",
	"./printer/head.Open.MayLack",
	"./queue.Drive.TornBytes",
	"./queue.Drive.MayLack",
	"./printer/document.PageTracker",
	"./printer/document.LabelTracker.Erases",
	"./queue.(*State).ResetAlarms",
	"./integration/emulator.StarCut",
	"./integration/emulator.StarMCPrint3",
	"./integration/emulator.StarTSP143",
	"./integration/emulator.StarTSP654",
	"./integration/emulator.Thermal.CountsNothing",
	"./integration/emulator.Thermal.CountsOnReceipt",
	"./integration/emulator.Thermal.CountsTwice",
	"./integration/emulator.Thermal.DrawsLate",
	"./integration/emulator.Thermal.PeelTime",
	"./integration/emulator.Thermal.SkipsEmptyFeed",
	"./integration/emulator.(*JetDirect).ChangeRoll",
	"./integration/emulator.(*JetDirect).SNMPResponse",
	"./integration/emulator.(*JetDirect).Violations",
	"./integration/emulator.BrotherQL820NWB",
	"./integration/emulator.QLPicture",
	"./integration/emulator.Roll",
	"./integration/emulator.Thermal.NoPhases",
	"./integration/emulator.Thermal.Roll",
	"./integration/emulator.Thermal.StartDelays",
	"./integration/emulator.Thermal.USB",
	"./integration/emulator.Thermal.Wide",
	"./printer.(*Core).CompareRefusals",
	"./printer/document.(*LabelTracker).HasLabel",
	"./printer/document.(*LabelTracker).Prints",
	"./printer/document.LabelTracker.Stores",
	"./queue.Work.KeepsTorn",
	"./queue.Work.LabelBytes",
	"./queue.Work.LastLabel",
	"./printer/device.Drawing.QL",
	"./printer/render.Sheet.QL",
	"./printer/render/encode.Setup.QL",
	"./integration/sim.Defect.Flaps",
	"./integration/sim.Defect.Owner",
	"./integration/sim.Defect.Reserve",
	"./integration/sim.Plan.Discards",
	"./integration/sim.Plan.FloodsMemory",
	"./integration/sim.Plan.Lasers",
	"./integration/sim.Plan.LimitsJobs",
	"./integration/sim.Plan.Ports",
	"./integration/sim.Plan.Rolls",
	"./log.(*Log).MissingFile",
	"./node.(*Node).ProposeInOrder",
	"./node.ErrNotMoved",
	"./node.Health.DriverStalled",
	"./node/consensus.(*Core).DataLost",
	"./node/consensus.(*Core).ProposeInOrder",
	"./node/consensus.(*Core).SetDriverStalled",
	"./node/consensus.(*Core).SetMemory",
	"./node/consensus.Config.SmallBuffers",
	"./node/consensus.ErrAllDataLost",
	"./node/consensus.ErrCannotCommit",
	"./node/consensus.ErrDataLost",
	"./node/consensus.ErrLowMemory",
	"./node/consensus.JobStatus.Asks",
	"./node/consensus.JobStatus.CutsGroups",
	"./node/consensus.JobStatus.Layered",
	"./node/consensus.MemberStatus.Behind",
	"./printer.(*Driver).RunEmpty",
	"./printer.Result.Settings",
	"./printer.Options.RecordReset",
	"./printer/device.Drain.Cleared",
	"./printer/device.Drain.Intact",
	"./printer/device.Drain.OneByOne",
	"./printer/device.Drain.StoppedAt",
	"./printer/device.Opening.Cleared",
	"./printer/device.Opening.WasStopped",
	"./printer/device.Outcome.Cleared",
	"./printer/device.Run.Settings",
	"./printer/device.Sent.Cleared",
	"./printer/device.State.SlidesLabels",
	"./printer/document.PieceText",
	"./printer/head.State.SlidesLabels",
	"./printer/head.Status.SlidesLabels",
	"./printer/picture.(*Album).Sketch",
	"./printer/render.(*Renderer).Sketch",
	"./printer/stream.(*Device).QLStatus",
	"./printer/zpl.Status.PeelOff",
	"./printer.(*Driver).Steps",
	"./printer/device.Choices.NeedsCRLF",
	"./printer/device.JobMark.Discarded",
	"./printer/device.JobMark.Risk",
	"./printer/device.Outcome.Risk",
	"./printer/device.Readiness.SharesPrinter",
	"./printer/device.Run.WarnsAhead",
	"./printer/device.Sent.Reported",
	"./printer/device.Sent.Shortage",
	"./printer/device.(*State).RiskKind",
	"./printer/document.CountOneCopy",
	"./printer/document.Found.CutsGroups",
	"./printer/document.Found.Layered",
	"./printer/document.Found.RawQL",
	"./printer/document.LabelTracker.Feeds",
	"./printer/document.ShiftsCuts",
	"./printer/head.(*Server).Ping",
	"./printer/render.(*Document).Incomplete",
	"./printer/render.Misfit.InkPercent",
	"./queue.(*State).Memory",
	"./queue.(*State).MemoryFootprint",
	"./queue.(*State).MemoryFootprints",
	"./queue.CountDistrusted",
	"./queue.CountsFeeds",
	"./queue.CountsPrinted",
	"./queue.PagesAddUp",
	"./printer/device.Job.TornFormat",
	"./printer/device.Unit.TornFormat",
	"./printer/head.Unit.TornFormat",
	"./printer/device.Job.KeepsTorn",
	"./printer/device.Unit.KeepsTorn",
	"./printer/head.Unit.KeepsTorn",
	"./queue.Work.TornFormat",
	"./queue.RestartNeeded",
	"./queue.Drive.AwaitsRestart",
	"./queue.Drive.About",
	"./queue.Drive.Cleared",
	"./queue.Drive.KeepsCleared",
	"./queue.Drive.WarnsAhead",
	"./queue.LabelsAddUp",
	"./queue.LabelsDiffer",
	"./queue.OwnerVersion",
	"./queue.PieceInUnit",
	"./queue.Progress.Earlier",
	"./queue.Progress.InDoubtEarlier",
	"./queue.Range",
	"./queue.StalledDetail",
	"./queue.WarningUnconfirmed",
	"./queue.Work.ClearsBackground",
	"./queue.Work.CutsGroups",
	"./queue.Work.Reprints",
	"package printq/integration/testsize",
	"package printq/integration/windows",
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
