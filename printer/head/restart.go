package head

import (
	"io"
	"os"
	"strings"
	"time"

	"printq/printer/device"
	"printq/printer/document"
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

// disproved reports whether the printer's answer shows that the unit did not come out.
func (b *begun) disproved(s device.State, now time.Time) bool { return b.roseBy(0, s, now) }

// proved reports whether it shows that all labels of the unit came out.
func (b *begun) proved(s device.State, now time.Time) bool {
	return b.Due > 0 && b.roseBy(b.Due, s, now)
}

// roseBy reports whether the printer's counter has risen by exactly n, and it has not restarted, which may lose counts (rule R20).
func (b *begun) roseBy(n uint64, s device.State, now time.Time) bool {
	stayedOn := !s.MayHaveRestarted || !b.At.IsZero() && queue.OnSince(s.Uptime, now.Sub(b.At))
	return b.Counts && s.Counts && s.Counter == b.Counter+n && stayedOn
}

// labelsIn returns by how much a unit raises the label count, or 0 if that would not show that it is out.
func labelsIn(unit io.Reader) (labels uint64) {
	certain := true
	_, err := io.Copy(document.NewQuantityScanner(func(q document.Quantity) {
		labels, certain = labels+uint64(q.Labels), certain && !q.Recalls && !q.NoReprint
	}), unit)
	if err != nil || !certain {
		return 0
	}
	return labels
}
