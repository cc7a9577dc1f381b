package printers

import (
	"cmp"
	"context"
	"errors"
	nethttp "net/http"
	"slices"

	"printq/http/access"
	"printq/http/api"
	"printq/http/intake"
	"printq/http/rest/call"
	"printq/http/rest/view"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

const (
	// One check has up to call.MaxElements changes, with this many bytes and values.
	maxChangesJSON   = 32 << 20
	maxChangesValues = 32 * call.MaxElements
	// maxChangesOfOne is how often a check may name one printer. Each change gets a copy of all its settings.
	maxChangesOfOne = 4
	// MaxChecks is how many checks a member holds in memory at a time. The largest take over 500 MB.
	MaxChecks = 1
	// maxPasses is how often a check tries a change that another one may have made possible.
	maxPasses = 16
)

// printerActions are the actions that an [api.PrinterChange] may name.
var printerActions = map[string]func(string, *queuepb.Cause) *queuepb.Command{
	"pause": intake.Pause, "resume": intake.Resume, "accept": intake.Accept, "reject": intake.Reject, "default": intake.SetDefault,
}

// A change is an [api.PrinterChange] as it is checked.
type change struct {
	api.PrinterChange
	Patch patch `json:"patch"`

	commands []*queuepb.Command // those that have not been rehearsed yet
	refused  error
	step     int
}

// checkPrinters answers what changes to many printers would do together. It proposes nothing, and contacts no device.
func (h *Handler) checkPrinters(w *call.Response, r *nethttp.Request) error {
	var body struct {
		Changes []change `json:"changes"`
	}
	if err := h.Read(w, r, call.ParseQuery(r)); err != nil {
		return err
	}
	release, err := h.checks.Hold(r)
	if err != nil {
		return err
	}
	defer release()
	if err := h.ReadBodyOf(maxChangesJSON, maxChangesValues, w, r, &body); err != nil {
		return err
	}
	rehearsal, err := h.newRehearsal()
	if err != nil {
		return err
	}
	named, version := map[string]int{}, h.node.Cluster().Version
	for i := range body.Changes {
		c := &body.Changes[i]
		if named[c.Name]++; named[c.Name] > maxChangesOfOne {
			c.refused = call.Invalid("printer %.64q is named more than %d times: put all that is to be done to it into one change", c.Name, maxChangesOfOne)
			continue
		}
		old, _ := rehearsal.Printer(c.Name)
		c.commands, c.refused = h.commandsOf(r.Context(), c, old)
		for _, cmd := range c.commands {
			c.refused = cmp.Or(c.refused, call.RequireVersion(version, queue.VersionOf(cmd)))
		}
	}
	rehearse(rehearsal, body.Changes)
	checks, onWindows := make([]api.PrinterCheck, len(body.Changes)), h.tunnels.windowsSites(r.Context())
	for i, c := range body.Changes {
		if c.refused != nil {
			checks[i].Problem = new(call.ProblemOf(c.refused, true))
		} else if p, settings := rehearsal.Printer(c.Name); p != nil {
			checks[i].Printer = new(view.PrinterOf(&node.PrinterStatus{Printer: p, Settings: settings}))
			checks[i].Printer.Warnings = append(settingWarnings(&settings), windowsWarnings(checks[i].Printer.Devices, onWindows)...)
		}
		checks[i].Step = c.step
	}
	return w.JSON(nethttp.StatusOK, api.PrinterChecks{Checks: checks})
}

func (h *Handler) newRehearsal() (*queue.Rehearsal, error) {
	printers, err := h.node.Printers()
	if err != nil {
		return nil, err
	}
	originals := make([]queue.Original, len(printers))
	for i, p := range printers {
		jobs := queue.Counts{Pending: p.Pending, Held: p.Held, Processing: p.Processing, Stopped: p.Stopped}
		originals[i] = queue.Original{Printer: p.Printer, Devices: p.OwnDevices(), Jobs: jobs}
		if originals[i].Occupants, err = h.occupants(&p); err != nil {
			return nil, err
		}
	}
	r := queue.NewRehearsal(h.node.Cluster().Version, originals)
	r.SetSites(h.node.Access().Sites())
	return r, nil
}

// occupants returns the jobs that a printer's own devices print or are reserved for.
func (h *Handler) occupants(p *node.PrinterStatus) (jobs []*queue.Job, err error) {
	ids := slices.Clone(p.Route.Reserving)
	for _, d := range p.OwnDevices() {
		ids = append(ids, view.JobsAt(d)...)
	}
	for _, id := range ids {
		if j, err := h.node.Job(id); err == nil {
			jobs = append(jobs, j.Job)
		} else if !errors.Is(err, queue.ErrNoJob) {
			return nil, err
		}
	}
	return jobs, nil
}

// commandsOf returns the commands that make a change, if the caller may propose them.
func (h *Handler) commandsOf(ctx context.Context, c *change, old *queue.Printer) ([]*queuepb.Command, error) {
	if err := call.CheckText("the printer's name", c.Name); err != nil {
		return nil, err
	}
	// First, because the check of a device tells what this member may reach.
	if err := h.Access.Enter(access.From(ctx), access.Admin, c.Name); err != nil {
		return nil, err
	}
	if c.Remove {
		return []*queuepb.Command{{Body: &queuepb.Command_RemovePrinter{RemovePrinter: &queuepb.RemovePrinter{Name: c.Name}}}}, nil
	}
	set, err := h.patchCommand(c.Name, old, c.Patch)
	if err != nil {
		return nil, err
	}
	commands := []*queuepb.Command{set}
	for _, name := range c.Actions {
		if printerActions[name] == nil || len(commands) > len(printerActions) {
			return nil, call.Invalid("actions must be some of pause, resume, accept, reject and default, got %.64q", name)
		}
		commands = append(commands, printerActions[name](c.Name, nil))
	}
	for _, cmd := range commands {
		if err := h.Access.Allow(ctx, cmd); err != nil {
			return nil, err
		}
	}
	return commands, nil
}

// rehearse carries out changes in an order in which they succeed. Those that are refused are tried again after the others,
// backwards, so that a chain of devices that are handed on takes two passes in either direction.
func rehearse(rehearsal *queue.Rehearsal, changes []change) {
	var open []*change
	for i := range changes {
		if changes[i].refused == nil {
			open = append(open, &changes[i])
		}
	}
	steps := 0
	for range maxPasses {
		var refused []*change
		for _, c := range open {
			if c.refused = c.try(rehearsal); c.refused != nil {
				refused = append(refused, c)
			} else {
				steps++
				c.step = steps
			}
		}
		if len(refused) == len(open) {
			return
		}
		open = refused
		slices.Reverse(open)
	}
}

func (c *change) try(rehearsal *queue.Rehearsal) error {
	for ; len(c.commands) > 0; c.commands = c.commands[1:] {
		if err := rehearsal.Try(c.commands[0]); err != nil {
			return err
		}
	}
	return nil
}
