package member

import (
	"sync"
	"time"

	"printq/node"
)

const (
	// fewPrinters is how many printers are checked anew for each caller.
	fewPrinters = 100
	// keepPerPrinter is how long the alarms about more printers are kept, for each printer. A check takes a few hundredths of that.
	keepPerPrinter = 5 * time.Millisecond
)

// A deviceAlarmCache keeps the alarms about the devices of a large fleet for a while. Many requests read the cluster's status, only for its
// version or its ID, and must not check thousands of devices each.
type deviceAlarmCache struct {
	mu     sync.Mutex // guards the fields below, and is held during a check: all callers wait for the same
	alarms []string
	until  time.Time
}

// get returns the alarms, which the caller must not change.
func (c *deviceAlarmCache) get(printers func() ([]node.PrinterStatus, error), check func(uri string) error) []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Now().Before(c.until) {
		return c.alarms
	}
	all, err := printers()
	if err != nil {
		return nil
	}
	c.alarms = deviceAlarms(all, check)
	if len(all) > fewPrinters {
		c.until = time.Now().Add(time.Duration(len(all)) * keepPerPrinter)
	}
	return c.alarms
}
