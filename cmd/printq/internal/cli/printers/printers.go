package printers

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/cli/sites"
	"printq/http/api"
	"printq/http/client"
	"printq/queue"
	"printq/queue/queuepb"
)

// printerColumns are the columns of printq printers, and of every other table of printers.
var printerColumns = []cli.Column[api.Printer]{
	{Name: "NAME", Value: func(p *api.Printer) any { return p.Name }},
	{Name: "STATE", Value: func(p *api.Printer) any { return printerState(p) }},
	{Name: "PENDING", Value: func(p *api.Printer) any { return p.Pending }},
	{Name: "HELD", Value: func(p *api.Printer) any { return p.Held }},
	{Name: "PROCESSING", Value: func(p *api.Printer) any { return p.Processing }},
	{Name: "STOPPED", Value: func(p *api.Printer) any { return p.Stopped }},
	{Name: "DEVICE", Value: func(p *api.Printer) any {
		if p.PrintsAt != "" {
			return routeInWords(&p.Route)
		}
		if p.OnlyHolds {
			return "none: only holds jobs"
		}
		if n := len(p.Devices); n > 1 {
			return fmt.Sprintf("%s and %d more", p.Device, n-1)
		}
		return p.Device
	}},
	{Name: "WHY", Value: func(p *api.Printer) any { return PrinterWhy(p) }},
}

var printerStates = []string{"idle", "processing", "stopped", "attention", "unchecked"}

// printerState is the printer's state, but never idle while one of its jobs needs a person, or before a device has answered.
func printerState(p *api.Printer) string {
	if p.State == "idle" && len(p.NeedsPerson) > 0 {
		return "attention"
	}
	if p.Unchecked {
		return "unchecked" // one word, for scripts that split the table at spaces
	}
	return p.State
}

// PrinterWhy says briefly why a printer or some of its jobs do not print, and what to do about it.
func PrinterWhy(p *api.Printer) string {
	why := StoppedWhy(p)
	if cure := Cure(p); cure != "" {
		why += ": " + cure
	} else if p.State == "stopped" && why == queue.Trouble(p.Reason) && why != "" { // the device's detail may say more
		why += ": printq printer show " + cmp.Or(p.PrintsAt, p.Name)
	}
	for _, d := range p.Status {
		if d.WaitsFor != 0 && d.Detail == why {
			return fmt.Sprintf("waiting for job %d: printq job show %[1]d", d.WaitsFor)
		}
	}
	for _, n := range p.NeedsPerson {
		switch {
		case p.State != "stopped", why == "":
			return briefNeed(n)
		case ofQueue(n), p.Reason == queue.Reserved: // why says that already
		default:
			return why + "; " + briefNeed(n)
		}
	}
	return why
}

// Cure says what to do at a printer that has stopped. It is empty if [StoppedWhy] says what to do, or only the device's detail can.
func Cure(p *api.Printer) string {
	switch {
	case p.State != "stopped", p.Paused, p.PausedBy != "", p.ToAdopt != "", slices.ContainsFunc(p.Status, isToAdopt):
		return ""
	case p.PrintsAt != "" && queue.Trouble(p.Reason) == "":
		return ""
	case p.Reason == queue.RestartNeeded && p.PrintsAt == "" && len(p.Status) == 1:
		return queue.RestartStep(p.Name, p.Status[0].AwaitsRestart)
	case p.Reason == queue.RestartNeeded:
		return "see which device to restart: printq printer show " + cmp.Or(p.PrintsAt, p.Name)
	}
	detail := ""
	if at := slices.IndexFunc(p.Status, func(d api.Device) bool { return d.Reason == p.Reason }); at >= 0 {
		detail = p.Status[at].Detail
	}
	return queue.Cure(p.Reason, detail)
}

// awaitsLostLeader reports whether the printer probably waits for the connection of a failed leader.
func awaitsLostLeader(d api.Device) bool {
	return strings.HasPrefix(d.Detail, "the printer is probably still waiting for the connection")
}

// StoppedWhy says why a printer begins no job, or else gives its notice.
func StoppedWhy(p *api.Printer) string {
	toAdopt := slices.IndexFunc(p.Status, isToAdopt)
	lost := slices.IndexFunc(p.Status, awaitsLostLeader)
	trouble := queue.Trouble(p.Reason)
	switch {
	case p.PausedBy != "":
		return p.PausedBy + " is " + pauseWords(p) + ": printq printer resume " + p.PausedBy
	case p.ToAdopt != "" && (p.PrintsAt != "" || p.OnlyHolds):
		return p.ToAdopt + " waits to be adopted: printq printer adopt " + p.ToAdopt
	case p.PrintsAt != "" && !p.Paused: // its own devices do not matter
		if trouble == "" && p.State == "stopped" {
			return p.PrintsAt + " cannot print: printq printer show " + p.PrintsAt
		}
		return cmp.Or(trouble, p.Reason)
	case p.State == "stopped" && toAdopt >= 0:
		return p.Status[toAdopt].Detail
	case p.Paused:
		return pauseWords(p) + ": printq printer resume " + p.Name
	case lost >= 0 && p.Reason == queue.Offline:
		return p.Status[lost].Detail
	case trouble != "" && p.Reason != queue.WaitsForSite: // that one's detail names the site
		return trouble
	}
	for _, d := range p.Status {
		if (p.State == "stopped" || d.Reason == "other-warning") && d.Detail != "" {
			if d.Reason == queue.Offline {
				return queue.Trouble(d.Reason)
			}
			return d.Detail
		}
	}
	if p.Unchecked && p.Reason == "" {
		return "not checked yet"
	}
	return cmp.Or(trouble, delays[p.Reason], p.Reason)
}

var delays = map[string]string{
	queue.Resetting: "resetting after an interrupted job", queue.Delivering: "still reading the job", queue.LabelWaiting: "a label waits to be taken",
}

func isToAdopt(d api.Device) bool { return d.Stopped }

func pauseWords(p *api.Printer) string {
	x := cmp.Or(p.Pause, &api.Pause{})
	return queue.PauseWords(&queuepb.Pause{By: x.By, For: x.For, Why: x.Why})
}

func printPrinters(a *cli.App, printers ...api.Printer) error {
	return cli.PrintList(a, printers, printerColumns)
}

func PrintersCmd(a *cli.App) *cobra.Command {
	var low bool
	var site, pattern string
	var states []string
	c := &cobra.Command{
		Use: "printers [flags]", Short: "List printers, or export and apply their settings", Args: cobra.NoArgs,
		Example: "  printq printers --state stopped,attention\n  printq printers -p 'ward4-*' -o json",
		RunE: a.WithClient(func(ctx context.Context, c *client.Client) error {
			for _, state := range states {
				if !slices.Contains(printerStates, state) {
					return cli.Usage("--state must be one of %s, got %q", strings.Join(printerStates, ", "), state)
				}
			}
			var list api.Printers
			if err := c.Get(ctx, "/v1/printers", nil, &list); err != nil {
				return err
			}
			if site != "" {
				list.Printers = slices.DeleteFunc(list.Printers, func(p api.Printer) bool { return !isAtSite(&p, site) })
			}
			if site != "" && len(list.Printers) == 0 {
				if _, err := sites.Get(ctx, c, site); isProblem(err, api.ProblemNoSite) {
					return err
				}
			}
			list.Printers = slices.DeleteFunc(list.Printers, func(p api.Printer) bool {
				return pattern != "" && !queue.Matches(pattern, p.Name) || len(states) > 0 && !slices.Contains(states, printerState(&p))
			})
			if low {
				return printLowSupplies(a, list.Printers)
			}
			return printPrinters(a, list.Printers...)
		}),
	}
	c.Flags().BoolVar(&low, "low-supplies", false, "list only printers that are low on toner or other supplies, and show which supplies are low")
	c.Flags().StringVar(&site, "site", "", "list only printers that have a device at the site `NAME`")
	c.Flags().StringVarP(&pattern, "printer", "p", "", "list only `PRINTER`, which may be a pattern such as ward4-*")
	c.Flags().StringSliceVar(&states, "state", nil, "list only printers in one of `STATE,...`: "+strings.Join(printerStates, ", "))
	c.AddCommand(newPrintersExportCmd(a), newPrintersApplyCmd(a))
	return c
}

// ofQueue reports whether an alarm only repeats that its printer is stopped.
func ofQueue(n api.Need) bool {
	cause := queue.Need(n.Cause)
	return cause == queue.NeedStopped || cause == queue.NeedDevice || cause == queue.NeedBlocked
}

func needLine(n api.Need) string { return needJobs(n) + ": " + n.Why }

// briefNeed is needLine for a list, in which one long sentence would widen every row.
func briefNeed(n api.Need) string {
	const maxWhy = 80
	if len(n.Why) <= maxWhy {
		return needLine(n)
	}
	return fmt.Sprintf("%s %s: printq job show %d", needJobs(n), NeedWords(queue.Need(n.Cause)), n.Job)
}

func needJobs(n api.Need) string {
	if n.Jobs > 1 {
		return fmt.Sprintf("job %d and %d more", n.Job, n.Jobs-1)
	}
	return fmt.Sprint("job ", n.Job)
}

var needWords = map[queue.Need]string{
	queue.NeedFailed: "could not be printed", queue.NeedRestored: "held after a restore", queue.NeedDuplicate: "held as a possible duplicate",
	queue.NeedStopping: "stuck in a cancel, hold or move", queue.NeedDevice: "without a device", queue.NeedBlocked: "blocked",
	queue.NeedInDoubt: "in doubt", queue.NeedStopped: "at a device that cannot print",
}

// NeedWords returns the words that follow some jobs with a need.
func NeedWords(need queue.Need) string { return cmp.Or(needWords[need], string(need)) }
