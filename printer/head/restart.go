package head

import (
	"os"
	"strings"
	"time"

	"printq/printer/device"
	"printq/queue"
)

// hostBoot returns a text that changes when this host restarts. It is empty on systems other than Linux.
func hostBoot() string {
	id, _ := os.ReadFile("/proc/sys/kernel/random/boot_id")
	return strings.TrimSpace(string(id))
}

// since returns device.Opening.Since for a unit that was begun. It is unknown if the printer's connection broke, which is what
// a restart looks like, and after a restart of this host, which may have no clock that runs without power.
func (b *begun) since(boot string) time.Time {
	if b.Broken || b.Boot != boot {
		return time.Time{}
	}
	return b.At
}

// disproved reports whether the printer's answer shows that the unit did not come out: its counter has not moved, and it
// has not restarted, which may lose counts (rule R20).
func (b *begun) disproved(s device.State, now time.Time) bool {
	stayedOn := !s.MayHaveRestarted || !b.At.IsZero() && queue.OnSince(s.Uptime, now.Sub(b.At))
	return b.Counts && s.Counts && s.Counter == b.Counter && stayedOn
}
