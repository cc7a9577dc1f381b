package detect

import (
	"strings"

	"printq/internal/device/uri"
	"printq/queue"
)

// What a candidate's note says of pjl=listed and of pjl=auto.
const (
	askedAgain = "It is asked again before a job: once it answers, its pages are counted."
	askedOnce  = "If it stays silent when it is added, its pages are not counted: run printq printer adopt when it is awake."
)

// forVersion replaces pjl=listed while the cluster would refuse it, so that printers can be added during an upgrade.
func (a answer) forVersion(version uint32) answer {
	d := &a.Detection
	for i := range d.Candidates {
		c := &d.Candidates[i]
		if version >= queue.PaperVersion || uri.Get(c.Device, "pjl") != "listed" {
			continue
		}
		older := uri.With(c.Device, "pjl", "auto")
		if d.Device == c.Device {
			d.Device = older
		}
		c.Device, c.Note = older, strings.Replace(c.Note, askedAgain, askedOnce, 1)
	}
	return a
}
