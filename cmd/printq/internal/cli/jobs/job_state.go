package jobs

import (
	"fmt"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	format "printq/printer/document"
)

// stoppedAs is what a job becomes once its device has stopped, by [api.Job.Stopping].
var stoppedAs = map[string]string{"cancel": "canceled", "hold": "held", "move": "moved"}

// warnStopping names the jobs whose cancel, hold or move is accepted, but not done yet.
func warnStopping(a *cli.App, jobs ...api.Job) {
	for _, j := range jobs {
		if done := stoppedAs[j.Stopping]; done != "" {
			fmt.Fprintf(a.Stderr, "printq: job %d is not %s yet: it waits until its printer has said what came out; if the printer is gone, add --force\n", j.ID, done)
		}
	}
}

// warnForced names the jobs of which a forced stop may have left pages in the printer.
func warnForced(a *cli.App, jobs ...api.Job) {
	for _, j := range jobs {
		if j.InDoubt != nil {
			fmt.Fprintf(a.Stderr, "printq: the printer may still have pages of job %d in its memory: switch it off and on before you refill it\n", j.ID)
		}
	}
}

// progress returns how much of a job is printed and how much there is, over all copies, and what they count. A PDF is
// one unit until its printer answers, or for good, so its pages are given if they are known.
func progress(j *api.Job) (printed, all uint64, what string) {
	switch {
	case j.PerSheet > 1:
		return uint64(j.Printed), units(j), "sheets"
	case inLabelFormats(j):
		return uint64(j.Printed), units(j), "label formats"
	case j.PerSheet == 1 || j.Units != 1 || j.Pages == 1:
		return uint64(j.Printed), units(j), "pages"
	case j.Pages == 0 || j.Options["page-ranges"] != "": // then Pages includes those that do not print
		return uint64(j.Printed), units(j), "copies"
	}
	return uint64(j.Printed) * uint64(j.Pages), units(j) * uint64(j.Pages), "pages"
}

// inLabelFormats reports whether a job's units are ZPL formats, of which some print several labels with ^PQ.
func inLabelFormats(j *api.Job) bool {
	return j.Format == format.ZPL && j.PerSheet == 0 && j.Units > 1 && j.Pages > j.Units && j.Options["page-ranges"] == ""
}
