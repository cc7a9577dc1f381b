//go:build unix

package cups

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// AddDriverless adds a queue with the driver "everywhere", and waits until it takes all of the printer's formats.
//
// cupsd 2.4.2 sets such a queue up in a thread of its own, after lpadmin has returned. That thread walks the table of formats without
// a lock, and skips some if the main thread does the same. Enabling the queue afterwards rebuilds its list.
func (c *Scheduler) AddDriverless(ctx context.Context, name, uri string) error {
	if _, err := c.Tool(ctx, "lpadmin", "-p", name, "-v", uri, "-m", "everywhere"); err != nil {
		return err
	}
	for {
		log, err := os.ReadFile(filepath.Join(c.Dir, "error_log"))
		if err != nil {
			return err
		}
		if bytes.Contains(log, fmt.Appendf(nil, "Printer %q is now available", name)) {
			_, err := c.Tool(ctx, "lpadmin", "-p", name, "-E")
			return err
		}
		if pause(ctx, 20*time.Millisecond); ctx.Err() != nil {
			return fmt.Errorf("wait for cupsd to set up %s: %w", name, context.Cause(ctx))
		}
	}
}
