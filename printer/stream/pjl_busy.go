package stream

import (
	"time"

	"printq/printer/pjl"
)

// Some printers say "printing" for minutes after a job. The next job need not wait for that. But a printer that works on the first
// page of another host's job looks the same, and those pages must not be counted as ours. So a printer has to show the habit once.

const (
	processingJob = 10023 // the PJL status code
	// staysBusyLimit is for how long after a job that code may still be about it.
	staysBusyLimit = 10 * time.Minute
)

// A rest is the end of a window whose pages were all confirmed. The zero rest is none.
type rest struct {
	at    time.Time
	final bool // no further page can follow, as from wrapped text
}

// onlySeemsBusy takes an answer of a printer that was watched for some time, and reports whether it has nothing left to print.
func (c *counting) onlySeemsBusy(s pjl.Status, counter uint64, watched time.Duration) bool {
	switch since := time.Since(c.left.at); {
	case since > staysBusyLimit:
	case counter > c.due: // others print there, too
		c.left, c.staysBusy = rest{}, false
	case s.Code != processingJob || s.Stopped():
		c.left = rest{}
	case counter == c.due:
		c.staysBusy = c.staysBusy || watched >= pathTime
		return c.staysBusy && (c.left.final || since >= pathTime)
	}
	return false
}
