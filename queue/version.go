package queue

import (
	"fmt"
	"maps"
	"slices"

	"google.golang.org/protobuf/reflect/protoreflect"

	"printq/queue/queuepb"
)

// The cluster version selects the rules by which entries are applied. It keeps members that run different releases in agreement during
// a rolling upgrade:
//
//  1. A cluster begins with the newest version that all its founders know. The leader raises it when the programs of all
//     members know a newer one.
//  2. Nothing that needs a version is proposed before the cluster has it.
//  3. Apply does what the cluster version says, however new the program is. A command, field or keyword that is newer
//     than the cluster is unknown to every member.
//
// Apply is also the migration of old data. A stopped member's log usually has entries that its store lacks, and those entries mean
// something only under the rules of their own version. So the checks of old versions in Apply must stay, and the golden files and
// TestReplayV1 test them. Code that Apply cannot reach assumes OldestVersion.
//
// Any change to the behavior of Apply, or to a limit, needs a new version. The code checks State.Version, and keeps the old rule
// beside the new rule. A new command or field must also be listed in the map since, and a new value of a setting in the map keywords.
// TestSchema fails until they are listed.
const (
	// Version is the newest cluster version that this program can apply.
	Version      = 17
	firstVersion = 1
	// waitVersion added in_doubt=wait with StepAside (R11), ids for doubts, and idempotency keys for actions (R12). From this version
	// on, recovery also puts a job in doubt if the page counter is too low, if a page was counted after a second claim, or if a mark
	// covers a whole document but is still open.
	waitVersion = 2
	// ticketVersion added edition 1 of the rules for documents, warnings on jobs and default options of printers. By
	// default, it also keeps an ended job at least as long as its document.
	ticketVersion = 3
	// backupVersion added records of backups, [LogSettings], and the states of jobs and devices after a restore (R13).
	backupVersion = 4
	// fleetVersion added targets of notifications, what idle devices report, conditional changes of printers, redirection, and
	// idempotency keys for each owner.
	fleetVersion = 5
	// peopleVersion added people from a directory, roles for groups and for patterns of printers, and release at the printer.
	peopleVersion = 6
	// outageVersion added the rules for printers that are off, empty or gone (R15 to R20), and plans that depend on the device. It
	// recognizes more spellings of a URI as the same device. The line that ends an attempt or a job now always includes the progress
	// and any doubt.
	outageVersion = 7
	// clientVersion added edition 2 of the rules for documents, jobs that are held until a time, the address of an anonymous
	// sender, and networks that may print without TLS.
	clientVersion = 8
	// sessionVersion added sign-outs of single sessions, deadlines of requests, idempotency keys for all other changes, webhooks
	// for Slack, ResumeTarget, and more spellings of LPD devices. From it on, new people from FreeIPA are known by ipaUniqueID.
	// It also lets an LPD device have the option reserve, and a queue whose name is empty or has spaces.
	sessionVersion = 9
	// usageVersion added the audit log lines that count paper, edition 3 of the rules for documents, a longer log in new clusters, and
	// printers that enforce their offers or limit copies. It also added PromoteAlias.
	usageVersion = 10
	// confirmVersion added whether a job was confirmed or only sent, counters of labels, and jobs that check a printer.
	confirmVersion = 11
	// siteVersion added sites, and devices that are reached through a site's agent.
	siteVersion = 12
	// paperVersion added edition 4 of the rules for documents, and counts progress and people's answers in labels (R25). From this
	// version on, a released job continues where it stopped.
	// It also lets a device have images=columns or pjl=listed.
	paperVersion = 13
	// ownerVersion added edition 5 of the rules for documents, and lets in_doubt=reprint use all its tries before it asks a person
	// (R27). A hold or move at a printer that confirms nothing now causes a warning or, on request, a doubt (R29). A device may have
	// the options jobs=N, rewrite and waiteof. A job's last usage line has its idempotency key, and a device keeps the result of its
	// last check and its late resets.
	ownerVersion = 14
	// dailyVersion added edition 6 of the rules for documents. It also lets a device have render=always or tls=on, and lets a job open a
	// cash drawer (R38) and have more than maxOptions options.
	// A job that is closed because its document was refused keeps the cause as a warning. If a printer is out of labels or has its
	// cover open, its label count is kept across a planned change of leader.
	dailyVersion = 15
	// adoptionVersion added edition 7 of the rules for documents. It also lets a device with status=escpos have the option count.
	// A job of which nothing was sent keeps its pulse for the cash drawer when the leader changes (R38).
	// Labels that are counted after a planned change of leader during a roll change get no warning.
	// A device may have the option length.
	// A created job records that its client was told to send the document again.
	// An access token may have sign-in codes.
	// A printer may let its operators reprint its jobs.
	adoptionVersion = 16
	// defaultsVersion is the version of release 0.17.
	// Secure release also holds jobs without an owner.
	// An access token or a group may have the role metrics.
	// After a restore, tokens and roles wait for ConfirmAccess. AddToken can refuse a name that is in use.
	// A reprint has its original's key.
	// The log records what the leader has detected at a device.
	// One command can act on many jobs.
	// A reprint can have an end and a priority. A reprint of a partial reprint prints the same part.
	// A partial reprint drops the warnings about the rest of the job.
	// The release of a job that is held as a misprint accepts its warnings.
	defaultsVersion = 17
)

// since maps each field of a command to the cluster version that added it. Fields of the first version are omitted. A whole command is
// listed as a field of Command.
var since = map[protoreflect.FullName]uint32{
	"printq.queue.v1.Command.key":        waitVersion,
	"printq.queue.v1.Command.step_aside": waitVersion,
	"printq.queue.v1.Resolve.doubt":      waitVersion,

	"printq.queue.v1.Submit.intake":            ticketVersion,
	"printq.queue.v1.AttachDocument.intake":    ticketVersion,
	"printq.queue.v1.CreateJob.warnings":       ticketVersion,
	"printq.queue.v1.PrinterSettings.defaults": ticketVersion,
	"printq.queue.v1.Command.warn":             ticketVersion,

	"printq.queue.v1.Command.set_log":       backupVersion,
	"printq.queue.v1.Command.record_backup": backupVersion,
	"printq.queue.v1.Resume.traces":         backupVersion,
	"printq.queue.v1.Resume.all_traces":     backupVersion,

	"printq.queue.v1.PrinterSettings.alias_of": fleetVersion,
	"printq.queue.v1.Command.redirect_printer": fleetVersion,

	"printq.queue.v1.SetPrinter.condition":    fleetVersion,
	"printq.queue.v1.SetPrinter.info":         fleetVersion,
	"printq.queue.v1.SetPrinter.location":     fleetVersion,
	"printq.queue.v1.SetPrinter.networks":     fleetVersion,
	"printq.queue.v1.RemovePrinter.condition": fleetVersion,

	"printq.queue.v1.Command.observe": fleetVersion,

	"printq.queue.v1.Command.add_target":    fleetVersion,
	"printq.queue.v1.Command.remove_target": fleetVersion,
	"printq.queue.v1.Command.notified":      fleetVersion,

	"printq.queue.v1.PrinterSettings.hold_for_release": peopleVersion,
	"printq.queue.v1.Release.at":                       peopleVersion,

	"printq.queue.v1.Command.set_person":        peopleVersion,
	"printq.queue.v1.Command.block_person":      peopleVersion,
	"printq.queue.v1.Command.sign_out_person":   peopleVersion,
	"printq.queue.v1.Command.change_group_role": peopleVersion,
	"printq.queue.v1.Expire.people":             peopleVersion,

	"printq.queue.v1.Cancel.force":              outageVersion,
	"printq.queue.v1.Hold.force":                outageVersion,
	"printq.queue.v1.Resume.may_have_restarted": outageVersion,
	"printq.queue.v1.Resume.uptime_seconds":     outageVersion,
	"printq.queue.v1.Cancel.only":               outageVersion,
	"printq.queue.v1.Expire.devices":            outageVersion,

	"printq.queue.v1.Submit.hold_until":    clientVersion,
	"printq.queue.v1.CreateJob.hold_until": clientVersion,
	"printq.queue.v1.SetJob.hold_until":    clientVersion,
	"printq.queue.v1.Expire.holds":         clientVersion,

	"printq.queue.v1.Command.as_sender":         clientVersion,
	"printq.queue.v1.AllowNetwork.plain":        clientVersion,
	"printq.queue.v1.SetPrinter.plain_networks": clientVersion,
	"printq.queue.v1.Intake.moot":               clientVersion,
	"printq.queue.v1.AttachDocument.gather":     clientVersion,

	"printq.queue.v1.Remote.last": clientVersion,

	"printq.queue.v1.TargetSettings.slack":  sessionVersion,
	"printq.queue.v1.Command.resume_target": sessionVersion,

	"printq.queue.v1.TargetSettings.job_names": defaultsVersion,

	"printq.queue.v1.Command.sign_out": sessionVersion,
	"printq.queue.v1.Expire.sign_outs": sessionVersion,
	"printq.queue.v1.Command.deadline": sessionVersion,
	"printq.queue.v1.Command.request":  sessionVersion,

	"printq.queue.v1.MailSettings.supplies":      usageVersion,
	"printq.queue.v1.PrinterSettings.enforce":    usageVersion,
	"printq.queue.v1.PrinterSettings.max_copies": usageVersion,
	"printq.queue.v1.Command.promote_alias":      usageVersion,

	"printq.queue.v1.Intent.batch": confirmVersion,

	"printq.queue.v1.Done.only_sent":  confirmVersion,
	"printq.queue.v1.Resume.feedback": confirmVersion,

	"printq.queue.v1.Command.check_printer": confirmVersion,

	"printq.queue.v1.Command.invite_site":   siteVersion,
	"printq.queue.v1.Command.join_site":     siteVersion,
	"printq.queue.v1.Command.remove_site":   siteVersion,
	"printq.queue.v1.Command.stop_site":     siteVersion,
	"printq.queue.v1.Command.observe_sites": siteVersion,

	"printq.queue.v1.PinLeader.now": paperVersion,

	"printq.queue.v1.Report.stalled_job": paperVersion,
	"printq.queue.v1.Chunk.printer":      paperVersion,
	"printq.queue.v1.Chunk.keep_alive":   paperVersion,
	"printq.queue.v1.Expire.for_space":   paperVersion,

	"printq.queue.v1.Command.cancel_unstored": paperVersion,

	"printq.queue.v1.Seen.submitted":    paperVersion,
	"printq.queue.v1.Seen.documents":    paperVersion,
	"printq.queue.v1.Submit.unseen_for": paperVersion,
	"printq.queue.v1.Submit.streak":     paperVersion,
	"printq.queue.v1.Command.earliest":  paperVersion,

	"printq.queue.v1.Command.confirm_clock":  paperVersion,
	"printq.queue.v1.Command.clock_jump":     paperVersion,
	"printq.queue.v1.Command.doubt_clock":    paperVersion,
	"printq.queue.v1.Command.set_clock_back": paperVersion,

	"printq.queue.v1.Submit.unless_after":   ownerVersion,
	"printq.queue.v1.Submit.retried_within": ownerVersion,

	"printq.queue.v1.ResumePrinter.restarted": ownerVersion,
	"printq.queue.v1.Observe.reset_job":       ownerVersion,

	"printq.queue.v1.Done.check": ownerVersion,
	"printq.queue.v1.Done.torn":  ownerVersion,

	"printq.queue.v1.Intake.layered":         ownerVersion,
	"printq.queue.v1.Intake.cuts_groups":     ownerVersion,
	"printq.queue.v1.Warn.label_bytes":       ownerVersion,
	"printq.queue.v1.Intake.longest_command": ownerVersion,

	"printq.queue.v1.Intake.quantities": paperVersion,
	"printq.queue.v1.Resume.drain":      paperVersion,
	"printq.queue.v1.Printed.part":      paperVersion,
	"printq.queue.v1.Printed.only_sent": paperVersion,
	"printq.queue.v1.Resume.only_sent":  paperVersion,
	"printq.queue.v1.Resume.dropped":    paperVersion,
	"printq.queue.v1.Resume.rested":     paperVersion,
	"printq.queue.v1.Resume.unwatched":  paperVersion,
	"printq.queue.v1.Resume.address":    paperVersion,
	"printq.queue.v1.Done.part":         paperVersion,
	"printq.queue.v1.Done.part_at_most": paperVersion,
	"printq.queue.v1.Resolve.came_out":  paperVersion,
	"printq.queue.v1.Resolve.partial":   paperVersion,

	"printq.queue.v1.Release.start_over": paperVersion,
	"printq.queue.v1.Move.rest":          paperVersion,
	"printq.queue.v1.Move.start_over":    paperVersion,
	"printq.queue.v1.Reprint.from_label": paperVersion,
	"printq.queue.v1.Report.traits":      paperVersion,

	"printq.queue.v1.Printed.room":   paperVersion,
	"printq.queue.v1.Intent.follows": paperVersion,
	"printq.queue.v1.Mark.further":   paperVersion,
	"printq.queue.v1.Done.further":   paperVersion,
	"printq.queue.v1.Done.sides":     paperVersion,

	"printq.queue.v1.Mark.recent":       paperVersion,
	"printq.queue.v1.JobMark.attempt":   paperVersion,
	"printq.queue.v1.JobMark.out":       paperVersion,
	"printq.queue.v1.JobMark.only_sent": paperVersion,

	"printq.queue.v1.JobMark.discarded": ownerVersion,
	"printq.queue.v1.Done.cleared":      ownerVersion,
	"printq.queue.v1.Report.cleared":    ownerVersion,
	"printq.queue.v1.Drain.cleared":     ownerVersion,

	"printq.queue.v1.Drain.intact":     ownerVersion,
	"printq.queue.v1.Drain.stopped_at": ownerVersion,
	"printq.queue.v1.Move.ask":         ownerVersion,
	"printq.queue.v1.Printed.reported": ownerVersion,

	"printq.queue.v1.CloseJob.refused": dailyVersion,
	"printq.queue.v1.Report.handover":  dailyVersion,
	"printq.queue.v1.Printed.pulsed":   dailyVersion,
	"printq.queue.v1.Done.pulsed":      dailyVersion,

	"printq.queue.v1.Command.add_sign_in_code": adoptionVersion,
	"printq.queue.v1.Command.use_sign_in_code": adoptionVersion,
	"printq.queue.v1.SignOut.from_code":        adoptionVersion,

	"printq.queue.v1.Intake.background_use": adoptionVersion,
	"printq.queue.v1.LabelBatch.receipts":   adoptionVersion,
	"printq.queue.v1.Seen.told_to_resend":   adoptionVersion,

	"printq.queue.v1.PrinterSettings.reprint_by": adoptionVersion,
	"printq.queue.v1.Reprint.as_operator":        adoptionVersion,

	"printq.queue.v1.Command.confirm_access": defaultsVersion,
	"printq.queue.v1.Command.together":       defaultsVersion,
	"printq.queue.v1.AddToken.unique_name":   defaultsVersion,
	"printq.queue.v1.Intake.made_for_dpi":    defaultsVersion,
	"printq.queue.v1.Intake.numbered":        defaultsVersion,
	"printq.queue.v1.Reprint.unseen_for":     defaultsVersion,
	"printq.queue.v1.Reprint.last_label":     defaultsVersion,
	"printq.queue.v1.JobMark.printed":        defaultsVersion,
	"printq.queue.v1.Reprint.from_page":      defaultsVersion,
	"printq.queue.v1.Reprint.last_page":      defaultsVersion,
	"printq.queue.v1.Reprint.priority":       defaultsVersion,
	"printq.queue.v1.Reprint.streak":         defaultsVersion,
	"printq.queue.v1.Observe.detection":      defaultsVersion,
	"printq.queue.v1.Observe.forget":         defaultsVersion,
}

// keywords holds the values that each printer setting takes, with the version in which they were added.
var keywords = map[string]map[string]uint32{
	"in_doubt":   {policyHold: firstVersion, "reprint": firstVersion, "skip": firstVersion, policyWait: waitVersion},
	"pool":       {poolBalanced: firstVersion, poolOrdered: firstVersion, poolStandby: firstVersion},
	"enforce":    {enforceOffers: usageVersion},
	"reprint_by": {reprintByOperators: adoptionVersion},
	"durability": {string(ByMajority): firstVersion, string(InAllZones): firstVersion, string(ByAll): firstVersion},
}

// knows reports whether value is valid for a setting in the current cluster version.
func (s *State) knows(setting, value string) bool {
	added, ok := keywords[setting][value]
	return ok && added <= s.version
}

// Version returns the cluster version that entries are applied by.
func (s *State) Version() uint32 { return s.version }

// VersionHeld reports whether an operator has blocked raising the cluster version.
func (s *State) VersionHeld() bool { return s.versionHeld }

// forgetNewer clears the fields of a command that are newer than the cluster version. This member then sees the same command as a
// member that runs an older release.
func (t *transition) forgetNewer(c *queuepb.Command) {
	if t.version < Version {
		clearNewer(c.ProtoReflect(), t.version)
	}
}

// clearNewer clears the fields of m, and of the messages in it, that were added after the version.
func clearNewer(m protoreflect.Message, version uint32) {
	eachField(m, func(m protoreflect.Message, f protoreflect.FieldDescriptor) {
		if since[f.FullName()] > version {
			m.Clear(f)
		}
	})
}

// VersionOf returns the cluster version that the fields and roles of a command need; 0 if every version knows them.
func VersionOf(c *queuepb.Command) (version uint32) {
	if slices.Contains(rolesIn(c), RoleMetrics) {
		version = defaultsVersion
	}
	eachField(c.ProtoReflect(), func(_ protoreflect.Message, f protoreflect.FieldDescriptor) {
		version = max(version, since[f.FullName()])
	})
	return version
}

// eachField visits the fields that are set in m and in the messages within it. visit may clear its field.
func eachField(m protoreflect.Message, visit func(protoreflect.Message, protoreflect.FieldDescriptor)) {
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.Message() == nil:
		case f.IsList():
			for i := range v.List().Len() {
				eachField(v.List().Get(i).Message(), visit)
			}
		default:
			eachField(v.Message(), visit)
		}
		visit(m, f)
		return true
	})
}

func (t *transition) raise(c *queuepb.RaiseVersion) error {
	switch {
	case t.versionHeld:
		return refuse("version-held")
	case c.Version > Version:
		t.broken = fmt.Errorf("cluster version is raised to %d: this program knows %d, install a newer one", c.Version, Version)
	default:
		t.raiseTo(c.Version)
	}
	return nil
}

func (t *transition) raiseTo(version uint32) {
	if version <= t.version {
		return
	}
	before := t.version
	t.version, t.access = version, nil
	if before < siteVersion && version >= siteVersion {
		t.readdress()
	}
	if before < adoptionVersion {
		for _, id := range slices.Sorted(maps.Keys(t.devices)) {
			t.suspectBackground(t.devices[id])
		}
	}
	t.identifyDoubts()
	t.beginWatching(before)
	t.begin("version", "", 0)
	t.num("version", uint64(version))
	t.end()
}

func (t *transition) holdVersion(m *queuepb.HoldVersion) error {
	if m.Hold == t.versionHeld {
		return nil
	}
	t.versionHeld = m.Hold
	t.begin(map[bool]string{true: "version-held", false: "version-released"}[m.Hold], "", 0)
	t.cause(m.Cause)
	t.end()
	return nil
}
