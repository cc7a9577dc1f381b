// Package view converts the records of packages node and queue to the types of package api. It never calls the node.
package view

import (
	"cmp"
	"encoding/hex"
	nethttp "net/http"
	"slices"
	"time"

	"printq/http/access"
	"printq/http/api"
	"printq/node"
	"printq/printer/check"
	"printq/printer/device"
	"printq/printer/printersetting"
	"printq/printer/profile"
	"printq/queue"
	"printq/queue/queuepb"
)

// Visible returns a job as the caller may see it.
func Visible(r *nethttp.Request, s *node.JobStatus) api.Job {
	caller := access.From(r.Context())
	caller.Hide(s.Job)
	job := JobOf(s)
	job.OwnerLogin = caller.LoginOf(job.Owner)
	return job
}

// JobOf returns a whole job, as only its submitter may see it.
func JobOf(s *node.JobStatus) api.Job {
	j := s.Job
	job := api.Job{
		ID: j.Id, Printer: j.Printer, State: queue.JobState(j.State).String(), Reason: j.Reason, Waits: s.Waits, Failure: queue.FailureOf(j),
		Name: j.Name, User: UserOf(j), Owner: j.Owner, OwnerName: j.OwnerName, Format: j.Format, Bytes: j.Bytes, SHA256: hex.EncodeToString(j.Sha256),
		Pages: j.Pages, Units: j.Units, Printed: j.Printed, Copies: j.Copies, Priority: j.Priority, Of: j.Of, AsOperator: j.AsOperator, DuplicateOf: j.DuplicateOf,
		Submitted: api.Submitted{
			Index: j.Submitted.GetIndex(), Term: j.Submitted.GetTerm(), Time: TimeOf(j.Submitted.GetTime()),
		},
		Attempts: make([]api.Attempt, len(j.Attempts)),
		PerSheet: PerSheet(j), Reordered: queue.SheetsOf(j).Reordered(), Stopping: stoppingOf(j.Stopping), MoveTo: j.MoveTo, DocumentGone: j.DocumentGone, Changed: j.Changed,
		Start: j.Start, Reserved: j.Reserved, WaitsFor: j.WaitsFor, Inside: j.Inside, MoreInside: j.MoreInside, PrintsAt: j.PrintsAt,
		Parts: j.Parts, PartOf: j.PartOf, ChecksDevice: j.ChecksDevice,
		NeedsPerson: string(s.Need), Output: queue.OutputOf(j), Key: access.ShownKey(j.Key), OfKey: access.ShownKey(j.OfKey),
	}
	if w := s.Wait; w != nil {
		job.WaitCause = w.Cause
		job.NeedsAttention = w.Attention
		job.WaitSummary = w.Summary
		job.Remedies = w.Remedies
		job.NextStep = w.NextStep
	}
	if j.Ttl > 0 {
		job.TTL = time.Duration(j.Ttl).String()
	}
	job.ReleaseBy = queue.Expires(j)
	if j.Released > 0 && j.ReleaseBy == 0 {
		job.Released = TimeOf(j.Released)
	}
	if j.HoldUntil != 0 {
		job.HoldUntil = TimeOf(j.HoldUntil)
	}
	if j.Began > 0 {
		job.Began = TimeOf(j.Began)
	}
	if j.Ended > 0 {
		job.Ended = TimeOf(j.Ended)
	}
	job.Progress, job.InDoubt = ProgressOf(j), doubtOf(j)
	if r := j.Restored; r != nil {
		job.Restored = &api.Restored{Finding: queue.FindingOf(r).String(), WasHeld: r.WasHeld}
	}
	if options := queue.ReportedOptions(j); len(options) > 0 {
		job.Options = make(map[string]string, len(options))
		for _, o := range options {
			job.Options[o.Name] = o.Value
		}
	}
	for _, w := range queue.WarningsOf(j.Warnings) {
		job.Warnings = append(job.Warnings, api.Warning(w))
	}
	for i, a := range j.Attempts {
		job.Attempts[i] = api.Attempt{
			Token: tokenOf(a.Token), Number: a.Number, Device: a.Device, From: a.From, Printed: a.Printed, Outcome: a.Outcome,
			Remote: a.Remote,
		}
	}
	return job
}

// ProgressOf returns nil for a job without a document.
func ProgressOf(j *queue.Job) *api.Progress {
	if j.Units == 0 || j.Bytes == 0 {
		return nil
	}
	g := queue.ProgressOf(j)
	p := &api.Progress{Unit: g.Unit, Out: g.Out, Total: g.Total, LeftOut: g.LeftOut, Uncertain: g.Uncertain}
	if copies := queue.PrintedCopies(j); copies != j.Copies {
		p.Copies = copies
	}
	return p
}

func doubtOf(j *queue.Job) *api.Doubt {
	d := j.InDoubt
	if d == nil {
		return nil
	}
	g := queue.ProgressOf(j)
	doubt := &api.Doubt{
		Copy: d.Copy, From: d.From, To: d.To, Last: cmp.Or(d.Last, j.Units*j.Copies), Why: queue.Sentence(d.Why, d.Values), Code: d.Why, ID: d.Id,
		Unit: g.Unit, AtLeast: g.AtLeast, AtMost: g.AtMost, GaveUpAfter: g.GaveUpAfter, EndsHold: d.EndsHold,
	}
	var batches []api.Indivisible
	for _, x := range g.Indivisible {
		batches = append(batches, api.Indivisible{First: x.First, Last: x.Last, Code: x.Code, Why: queue.Sentence(x.Code, nil)})
	}
	if batches != nil {
		doubt.Indivisible = &batches
	}
	var earlier []api.Range
	for _, r := range g.Earlier {
		earlier = append(earlier, api.Range(r))
	}
	if earlier != nil {
		doubt.Earlier = &earlier
	}
	if len(d.Together) > 0 {
		doubt.Together = &d.Together
	}
	return doubt
}

// PerSheet returns how many pages are on each sheet, or 0 if the job's units are not sheets.
func PerSheet(j *queue.Job) uint32 {
	if !j.Planned {
		return 0
	}
	s := queue.SheetsOf(j)
	return uint32(s.PerSide * s.Sides)
}

// UserOf returns for whom a job was submitted.
func UserOf(j *queue.Job) string { return cmp.Or(j.User, j.OwnerName, j.Owner) }

func stoppingOf(n uint32) string {
	switch n {
	case 1:
		return "cancel"
	case 2:
		return "hold"
	case 3:
		return "move"
	}
	return ""
}

func TimeOf(unixNano int64) time.Time { return time.Unix(0, unixNano).UTC() }

func tokenOf(t *queuepb.Token) [2]uint64 { return [2]uint64{t.GetTerm(), t.GetIndex()} }

func PrinterOf(s *node.PrinterStatus) api.Printer {
	p := api.Printer{
		Name: s.Name, Paused: s.Paused, Accepting: !s.Rejecting, Default: s.Default,
		Info: s.Description.GetInfo(), Location: s.Description.GetLocation(), State: StateOf(s), Reason: s.Reason, OperatorMessage: s.Description.GetMessage(),
		Pending: s.Pending, Held: s.Held, Processing: s.Processing, Stopped: s.Stopped, NeedsPerson: NeedsOf(s),
		Status: make([]api.Device, len(s.OwnDevices())), Created: s.Created, Changed: s.Changed,
		Networks: s.Networks, PlainNetworks: s.PlainNetworks, Route: RouteOf(s), ETag: ETagOf(s.Printer), LowSupplies: LowSupplies(s),
		Unchecked: Unchecked(s), NeedsAttention: NeedsAttention(s),
	}
	printersetting.Show(&p, &s.Settings)
	if j := s.LastJob; j.ID != 0 {
		p.LastJob = &api.LastJob{ID: j.ID, State: j.State.String(), Ended: j.Ended.UTC()}
	}
	if len(p.Devices) > 0 {
		p.Device = p.Devices[0]
	}
	for i, d := range s.OwnDevices() {
		p.Status[i] = deviceOf(d)
	}
	// Keep the order of the settings, which matters in a pool. Devices that are being removed come last.
	position := func(d api.Device) int {
		if i := slices.Index(p.Devices, d.URI); i >= 0 {
			return i
		}
		return len(p.Devices)
	}
	slices.SortStableFunc(p.Status, func(a, b api.Device) int { return position(a) - position(b) })
	return p
}

func NeedsOf(s *node.PrinterStatus) (needs []api.Need) {
	for _, a := range s.Alarms {
		needs = append(needs, api.Need{Cause: string(a.Need), Jobs: a.Jobs, Job: a.Job, Why: a.Why})
	}
	return needs
}

// NeedsAttention returns api.Printer.NeedsAttention.
func NeedsAttention(s *node.PrinterStatus) bool {
	switch {
	case len(s.Alarms) > 0:
		return true
	case StateOf(s) != "stopped":
		return false
	case s.Pending+s.Stopped > 0:
		return true
	}
	hasFault := func(d *queue.Device) bool { return d.Stopped || queue.Blocking(d.Reason) && !queue.IsSilence(d.Reason) }
	return s.PausedBy() == "" && slices.ContainsFunc(s.Devices, hasFault)
}

// StateOf returns the printer-state of IPP (RFC 8011 §5.4.11). A printer is stopped if it would not print a new job.
func StateOf(s *node.PrinterStatus) string {
	working := 0
	for _, d := range s.Devices {
		if d.Reason == queue.HistoryLost {
			return "stopped"
		}
		if !queue.Blocking(d.Reason) && !d.Stopped {
			working++
		}
	}
	switch {
	case s.PausedBy() != "", working == 0 && !s.Route.OnlyHolds:
		return "stopped"
	case s.Busy():
		return "processing"
	}
	return "idle"
}

// Unchecked reports whether a printer is idle only because none of its devices has answered or failed yet.
func Unchecked(s *node.PrinterStatus) bool {
	return len(s.Devices) > 0 && !slices.ContainsFunc(s.Devices, func(d *queue.Device) bool { return !unchecked(d) }) && StateOf(s) == "idle"
}

func unchecked(d *queue.Device) bool { return !d.Known && d.Reason == "" && d.Condition == nil }

func deviceOf(d *queue.Device) api.Device {
	dev := api.Device{
		ID: d.Id, URI: d.Uri, Site: queue.SiteOf(d.Uri), Token: tokenOf(d.Token), Resumed: d.Resumed, Identity: d.Identity, Epoch: d.Epoch,
		Job: d.Job, Attempt: d.Attempt, Printed: d.Progress, Recovering: Recovering(d), AwaitsRestart: d.AwaitsRestart,
		Reason: d.Reason, Detail: d.Detail, Stopped: d.Stopped, About: d.About, Formats: d.Formats, Remote: d.Remote, WaitsFor: d.WaitsFor,
	}
	dev.Model, dev.Condition = modelOf(d.About), deviceConditionOf(d.Condition)
	if effective := profile.URI(d); effective != d.Uri {
		dev.EffectiveURI = effective
	}
	if queue.IsDetected(d.Uri, d.Detection) {
		dev.Model = cmp.Or(dev.Model, d.Detection.Model)
	}
	if d.Known {
		p := device.PromiseAt(d)
		dev.Class = queue.Class(d.Class).String()
		dev.Promise = p.Sentence()
		dev.PromiseKeyword = p.Keyword()
	}
	dev.Unchecked, dev.LastCheck = unchecked(d), lastCheckOf(d)
	if d.Intended > d.Progress {
		dev.Announced = d.Intended
	}
	if len(d.Ahead) > 0 {
		first := d.Ahead[0]
		dev.Job = first.Job
		dev.Attempt = first.Attempt
		dev.Remote = first.Remote
		dev.Following = JobsAt(d)[1:]
		dev.Printed, dev.Announced = 0, 0
		if first.Remote == "" {
			dev.Announced = 1
		}
	}
	return dev
}

func lastCheckOf(d *queue.Device) *api.LastCheck {
	switch c := d.LastCheck; {
	case c != nil:
		return &api.LastCheck{Result: c.Result, Time: time.Unix(0, c.Time).UTC(), Problems: c.Problems, Promise: c.Promise}
	case check.Supports(profile.URI(d)) == nil:
		return &api.LastCheck{Result: "never"}
	}
	return nil
}

// JobsAt returns the jobs that a device is printing, in the order of their paper.
func JobsAt(d *queue.Device) (ids []uint64) {
	for _, a := range d.Ahead {
		ids = append(ids, a.Job)
	}
	if d.Job != 0 {
		ids = append(ids, d.Job)
	}
	return ids
}

// Recovering reports whether a device has yet to say what came out of one of its jobs.
func Recovering(d *queue.Device) bool { return d.Recovering || len(d.Ahead) > 0 && !d.Resumed }

func ClusterOf(s node.ClusterStatus, version string) api.Cluster {
	c := api.Cluster{
		Cluster: s.Cluster, ID: s.ID, Leader: s.Leader, Term: s.Term, Applied: s.Applied, Commit: s.Commit,
		Version: s.Version, VersionHeld: s.VersionHeld, Software: version, Members: make([]api.Member, len(s.Members)),
		OthersLeader: s.OthersLeader, Starting: s.Starting, Tolerates: s.Tolerates, OldestWaiting: s.OldestWaiting,
		Seq: s.Seq, Chain: s.Chain, Log: logSettingsOf(s.Log), Alarms: s.Alarms, Backup: s.Backup,
	}
	if s.Pinned.After(time.Now().Add(s.ClockCorrection)) {
		c.Pinned = s.Pinned
	}
	if s.KeyReach > 0 {
		c.KeyReach = s.KeyReach.String()
	}
	for _, l := range s.BrokenLinks {
		c.BrokenLinks = append(c.BrokenLinks, api.Link(l))
	}
	for i, m := range s.Members {
		c.Members[i] = api.Member{
			ID: m.ID, HTTP: m.HTTP, Peer: m.Peer, Zone: m.Zone, Voter: m.Voter, Spare: m.Spare, Leaving: m.Leaving, Replaces: m.Replaces,
			Connected: m.Connected, Lag: m.Lag, Running: m.Running, CutOff: m.CutOff, Silent: m.Silent, Unfit: m.Unfit, Behind: m.Behind,
			Software: m.Software, KnowsVersion: m.KnowsVersion,
		}
		if m.KnowsVersion > s.Version {
			c.NextVersion = max(c.NextVersion, m.KnowsVersion)
		}
	}
	for _, m := range s.Members {
		if c.NextVersion != 0 && (m.KnowsVersion < c.NextVersion || !m.Connected || m.CutOff || m.Apart) {
			c.VersionWaitsFor = append(c.VersionWaitsFor, m.ID)
		}
	}
	return c
}

func RouteOf(s *node.PrinterStatus) api.Route {
	r := api.Route{
		AliasOf: s.Settings.AliasOf, RedirectTo: s.RedirectTo, PrintsAt: s.Route.At, PrintsAtLocation: s.Route.Location,
		Aliases: s.Route.Aliases, RedirectedFrom: s.Route.RedirectedFrom, OnlyHolds: s.Route.OnlyHolds, ToAdopt: s.Route.ToAdopt,
		HeldBy: s.Route.HeldBy,
	}
	if p := s.Route.Pause; p != nil {
		r.Pause = &api.Pause{By: p.By, For: p.For, Why: p.Why}
	}
	if !s.Paused {
		r.PausedBy = s.PausedBy()
	}
	return r
}

// ETagOf returns a printer's entity tag, with its quotes.
func ETagOf(p *queue.Printer) string { return `"` + queue.TagOf(p) + `"` }

// logSettingsOf converts the settings for the API. They are empty until the member has read its state.
func logSettingsOf(s queue.LogSettings) api.LogSettings {
	if s.Keep == 0 {
		return api.LogSettings{}
	}
	return api.LogSettings{Keep: s.Keep.String(), Lines: s.Lines, JobNames: s.JobNames}
}
