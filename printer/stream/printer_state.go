package stream

import (
	"fmt"
	"time"

	"printq/printer/internal/motion"
	"printq/printer/internal/unsent"
	"printq/queue"
)

// timedOut is the printer-state-reasons keyword for a printer that takes no data and gives no reason.
const timedOut = "timed-out"

// reportWaiting tells the caller what the printer waits for, if that has changed.
func (p *progress) reportWaiting() {
	reason, detail := p.cause()
	if reason == timedOut && p.s.losesPackets() {
		detail = unsent.PacketsLost
	} else if reason == timedOut && p.s.monitor.warmsUp() {
		reason, detail = "", ""
	}
	if p.s.d.peeling(reason) && !p.s.stopping() { // a hold needs the reason, to wait for the label
		reason, detail = "", ""
	}
	warningIsOver := reason == "" && p.s.d.warned // it may be from an earlier window
	unchanged := reason == p.reason && (detail == p.detail || reason == timedOut)
	if unchanged && !warningIsOver || p.s.w.Waits == nil {
		return
	}
	p.reason, p.detail = reason, detail
	p.s.d.warned = reason != "" && !queue.Blocking(reason) && detail != noPages && !motion.IsDelay(reason)
	p.s.w.Waits(reason, detail)
}

// cause returns what the printer waits for, as a printer-state-reasons keyword and a sentence. Both are empty if
// it waits for nothing.
func (p *progress) cause() (reason, detail string) {
	reason, detail = p.s.monitor.waitingFor()
	if reason == "" && !p.resetBegan.IsZero() && time.Since(p.resetBegan) >= noticeTime {
		reason = queue.Resetting
	}
	if !queue.Blocking(reason) && p.inactive() >= stallTime {
		return p.stalled(reason, detail)
	}
	return reason, detail
}

// stalled returns what the port or the connection shows about a printer that has done nothing for long, or else its arguments.
func (p *progress) stalled(reason, detail string) (string, string) {
	s := p.s
	if c, ok := s.conn.(interface {
		StopReason() (reason, detail string)
	}); ok {
		if reason, detail := c.StopReason(); reason != "" {
			return reason, detail
		}
	}
	if s.backedUp() {
		return timedOut, fmt.Sprintf("the printer has taken no data for at least %v", p.inactive().Round(time.Second))
	}
	return reason, detail
}

// end withdraws the reason that was reported, because Send no longer waits. A warning stays until the printer reports
// something else.
func (p *progress) end() {
	if p.reason != "" && !p.s.d.warned {
		p.s.w.Waits("", "")
	}
}
