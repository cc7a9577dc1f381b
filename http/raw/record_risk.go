package raw

import (
	"maps"
	"slices"
	"time"
)

// A member cannot record a job that it has not read yet. So a crash may lose the job of a sender that never reads a result, without
// the sender's knowledge. The crash raises the alarm if such a sender was active within recentTraffic.
const recentTraffic = 10 * time.Minute

// PortOpened takes the space for the file before any job needs it.
func (r *Record) PortOpened() { r.noteTraffic(idlePort) }

// ResultIgnored treats the port of IPP or LPD like a raw port that has received a job.
func (r *Record) ResultIgnored(protocol string) {
	r.noteTraffic("from programs that send over " + protocol + " without reading the result")
}

func (r *Record) noteTraffic(senders string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.atRisk[senders]) >= recentTraffic {
		r.wake()
	}
	r.atRisk[senders] = time.Now()
}

// linesAtRisk names the senders whose jobs a crash at this moment may lose.
func (r *Record) linesAtRisk() (lines []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(r.atRisk)) {
		if name == idlePort || time.Since(r.atRisk[name]) < recentTraffic {
			lines = append(lines, senderLine(name, time.Now().Truncate(time.Minute)))
		}
	}
	return lines
}
