package stream

import (
	"fmt"
	"time"

	"printq/printer/pjl"
	"printq/queue"
)

// timedOut is the printer-state-reasons keyword for a printer that takes no data and gives no reason.
const timedOut = "timed-out"

// reportWaiting tells the caller what the printer waits for, if that has changed.
func (p *progress) reportWaiting() {
	reason, detail := p.waitingFor()
	if reason == timedOut && p.s.losesPackets() {
		detail = packetsLost
	}
	warningIsOver := reason == "" && p.s.d.warned // it may be from an earlier window
	unchanged := reason == p.reason && (detail == p.detail || reason == timedOut)
	if unchanged && !warningIsOver || p.s.w.Waits == nil {
		return
	}
	p.reason, p.detail = reason, detail
	p.s.d.warned = reason != "" && !queue.Blocking(reason)
	p.s.w.Waits(reason, detail)
}

// packetsLost is the detail for a connection that loses packets.
const packetsLost = "data does not reach the printer: if it is on and plugged in, the network drops packets, as with an MTU mismatch. " +
	"Try printq leader transfer, which sends them from another member"

// waitingFor returns what the printer waits for, as a printer-state-reasons keyword and a sentence. Both are empty if
// it waits for nothing.
func (p *progress) waitingFor() (reason, detail string) {
	s := p.s
	if status := s.d.status; s.answers && status.Stopped() {
		return status.Reason(), describe(status)
	}
	if s.monitor != nil {
		if reason, detail = s.monitor.waitingFor(); queue.Blocking(reason) {
			return reason, detail
		}
	}
	if p.inactive() < stallTime {
		return p.warning()
	}
	if c, ok := s.conn.(interface {
		StopReason() (reason, detail string)
	}); ok {
		if reason, detail = c.StopReason(); reason != "" {
			return reason, detail
		}
	}
	switch {
	case s.blocked || p.inFlight > 0:
		return timedOut, fmt.Sprintf("the printer has taken no data for at least %v", p.inactive().Round(time.Second))
	case p.echo != "" && time.Since(p.polled) > stallTime:
		return timedOut, fmt.Sprintf("the printer has not answered for at least %v", time.Since(p.polled).Round(time.Second))
	}
	return p.warning()
}

// warning returns what the printer needs soon, although it still prints.
func (p *progress) warning() (reason, detail string) {
	if p.s.monitor != nil {
		return p.s.monitor.waitingFor()
	}
	if w := p.s.d.warning; p.s.answers && w.Code != 0 {
		return w.Reason(), describe(w)
	}
	return "", ""
}

func describe(status pjl.Status) string { return fmt.Sprintf("the printer reports %v", status) }

// end withdraws the reason that was reported, because Send no longer waits. A warning stays until the printer reports
// something else.
func (p *progress) end() {
	if p.reason != "" && !p.s.d.warned {
		p.s.w.Waits("", "")
	}
}
