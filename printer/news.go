package printer

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"printq/internal/texts"
	"printq/printer/device"
	"printq/queue"
)

const (
	// levelStep is how many percentage points a supply's level must differ from the log before it is recorded again.
	levelStep = 5
	// A device may record newsBurst changes in a row, and then one in every newsEvery polling intervals.
	newsBurst, newsEvery = 6, 10
)

// A newsFilter decides which poll results are worth an entry in the log. It compares them with the log itself, so a new leader does
// not record the same condition again.
type newsFilter struct {
	suspected *queue.Condition // the last result, if a second poll must confirm it before it is recorded
	paidUntil time.Time        // the rate limit: each recorded change, except a recovery, advances it by newsEvery intervals
}

// isNews reports whether to record what a poll has found. A recovery is exempt from the rate limit, and does not count against it.
// Each recovery follows a recorded stop, so recoveries at most double the number of entries.
func (f *newsFilter) isNews(now time.Time, interval time.Duration, logged, found *queue.Condition) bool {
	confirmed := f.suspected != nil && sameState(f.suspected, found)
	f.suspected = nil
	same := logged != nil && sameState(logged, found)
	cost := newsEvery * interval
	recovers := queue.Blocked(logged) && !queue.Blocked(found)
	switch {
	case same && slices.EqualFunc(logged.Supplies, found.Supplies, sameSupply):
		return false
	case !recovers && f.paidUntil.Sub(now) > (newsBurst-1)*cost: // the device changes too often
		return false
	case !same && !confirmed && (knowsLess(logged, found) || !recovers && hasNewReason(logged, found)): // a packet may be lost, or a cover open for a moment
		f.suspected = found
		return false
	}
	if !recovers {
		f.paidUntil = now.Add(max(f.paidUntil.Sub(now), 0) + cost)
	}
	return true
}

func sameState(a, b *queue.Condition) bool {
	return a.Source == b.Source && slices.Equal(a.Reasons, b.Reasons)
}

func sameSupply(a, b *queue.Supply) bool {
	mark := func(level int32) [3]bool { return [...]bool{level < 0, level == 0, level <= queue.LowSupply} }
	near := max(a.Level-b.Level, b.Level-a.Level) < levelStep
	// A level may waver around a threshold, so crossing one is news only if the level falls.
	return a.Name == b.Name && near && (mark(a.Level) == mark(b.Level) || a.Level >= 0 && a.Level < b.Level)
}

func hasNewReason(logged, found *queue.Condition) bool {
	return slices.ContainsFunc(found.Reasons, func(reason string) bool { return !slices.Contains(logged.GetReasons(), reason) })
}

// knowsLess reports whether the poll could only connect to a device whose recorded condition came from a status query.
func knowsLess(logged, found *queue.Condition) bool {
	return logged != nil && logged.Source != found.Source && found.Source == device.ByConnect
}

// offline returns the condition of a device that does not answer. It keeps the supplies of the recorded condition.
func offline(logged *queue.Condition, err error) *queue.Condition {
	return &queue.Condition{
		Source: cmp.Or(logged.GetSource(), device.ByConnect), Supplies: logged.GetSupplies(),
		Reasons: []string{queue.Offline}, Detail: plain(err.Error()),
	}
}

// tidy cleans up and shortens a device's answer for the log and for display. Reasons that stop the device come first.
func tidy(c *queue.Condition) *queue.Condition {
	out := &queue.Condition{Source: c.Source, Detail: plain(c.Detail)}
	for _, blocking := range []bool{true, false} {
		for _, reason := range c.Reasons {
			if queue.Blocking(reason) == blocking && reason == plain(reason) && !slices.Contains(out.Reasons, reason) && len(out.Reasons) < queue.MaxReasons {
				out.Reasons = append(out.Reasons, reason)
			}
		}
	}
	if out.Detail == "" && len(out.Reasons) > 0 {
		out.Detail = plain("the printer reports " + strings.TrimSuffix(out.Reasons[0], "-warning"))
	}
	for _, s := range c.Supplies[:min(len(c.Supplies), queue.MaxSupplies)] {
		kind := plain(s.Type)
		out.Supplies = append(out.Supplies, &queue.Supply{Name: cmp.Or(plain(s.Name), kind, "supply"), Type: kind, Color: plain(s.Color), Level: s.Level})
	}
	return out
}

// plain returns a device's text as one short line of UTF-8.
func plain(s string) string { return texts.ClipLine(s, queue.MaxConditionText) }
