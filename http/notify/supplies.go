package notify

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	"printq/printer/device"
	"printq/queue"
	"printq/queue/queuepb"
)

const (
	// maxSupplies is how many low supplies a target remembers. The rest of its room is for problems that stop printing.
	maxSupplies = queue.MaxTold / 2
	// maxSuppliesListed is how many of them a letter lists.
	maxSuppliesListed = 200
	// unsureTime is how long, in delays, a supply without a level must go without a warning before it counts as refilled: a day by
	// default. Such warnings come and go, as when somebody shakes a cartridge.
	unsureTime = 2880
)

// A supplyWatch turns low supplies into problems. One that was told remains a problem until it is known to be refilled.
type supplyWatch struct {
	// unsure has, for told supplies without a level, the time since which their device has not warned of them.
	unsure map[string]time.Time
}

func supplyKey(device uint64, s *queue.Supply) string {
	return fmt.Sprintf("%s/%d/%.6x", kindSupply, device, sha256.Sum256([]byte(s.Name)))
}

// add adds the supplies of the printers that a target covers to its problems.
func (w *supplyWatch) add(problems map[string]problem, s *queuepb.TargetSettings, devices []queue.DeviceCondition, l *ledger, now time.Time) {
	room, byKeyPrefix := maxSupplies, map[string]*queue.DeviceCondition{}
	for key := range l.told {
		if kindOf(key) == kindSupply {
			room--
		}
	}
	for i, d := range devices {
		if !queue.Covers(s, d.Printer) {
			continue
		}
		byKeyPrefix[fmt.Sprintf("%s/%d/", kindSupply, d.Device)] = &devices[i]
		for _, low := range device.LowSupplies(d.Condition) {
			key := supplyKey(d.Device, low)
			if !l.told[key] {
				if room--; room < 0 {
					continue
				}
			}
			problems[key] = supplyProblem(&d, low)
		}
	}
	unsure := map[string]time.Time{}
	for key := range l.told {
		d := byKeyPrefix[key[:strings.LastIndex(key, "/")+1]]
		if _, low := problems[key]; low || d == nil {
			continue
		}
		switch level := levelOf(d, key); {
		case level > device.NearlyLow:
			continue
		case level < 0 && tellsState(d.Condition):
			if unsure[key] = cmp.Or(w.unsure[key], now); now.Sub(unsure[key]) >= unsureTime*l.delay {
				continue
			}
		}
		problems[key] = problem{} // it was told, so it needs no words
	}
	w.unsure = unsure
}

// levelOf returns the level of the supply with a key. It is negative if the device does not report one.
func levelOf(d *queue.DeviceCondition, key string) int32 {
	if i := slices.IndexFunc(d.GetSupplies(), func(s *queue.Supply) bool { return supplyKey(d.Device, s) == key }); i >= 0 {
		return d.Supplies[i].Level
	}
	return -1
}

// tellsState reports whether the absence of a warning means anything.
func tellsState(c *queue.Condition) bool {
	return c != nil && c.Source != device.ByConnect && !slices.Contains(c.Reasons, queue.Offline)
}

func supplyProblem(d *queue.DeviceCondition, s *queue.Supply) problem {
	p := problem{title: "printer " + d.Printer + " is low on supplies", heading: described(d.Printer, d.Info, d.Location), details: plain(s.Name, 100)}
	if d.Info != "" {
		p.heading += ", printer " + d.Printer
	}
	if s.Level >= 0 {
		p.details += fmt.Sprintf(": %d %% left", s.Level)
	}
	return p
}

// writeSupplies lists low supplies by printer, and returns the words for them in a subject.
func writeSupplies(body *strings.Builder, problems map[string]problem, keys []string, link string) (count string) {
	var low []problem
	for _, key := range keys {
		low = append(low, problems[key])
	}
	slices.SortFunc(low, func(a, b problem) int {
		return cmp.Or(cmp.Compare(a.title, b.title), cmp.Compare(a.details, b.details))
	})
	body.WriteString("Low supplies:\n")
	printers := 0
	for i, p := range low {
		first := i == 0 || p.title != low[i-1].title
		if first {
			printers++
		}
		if i >= maxSuppliesListed {
			continue
		}
		if first {
			fmt.Fprintf(body, "  %s\n", p.heading)
		}
		fmt.Fprintf(body, "    %s\n", p.details)
	}
	if len(low) > maxSuppliesListed {
		fmt.Fprintf(body, "  and %d more\n", len(low)-maxSuppliesListed)
	}
	fmt.Fprintf(body, "  Each is mailed once. To see all that are low, run printq printers --low-supplies, or open\n  %s\n\n", link)
	if printers == 1 {
		return "1 printer low on supplies"
	}
	return fmt.Sprintf("%d printers low on supplies", printers)
}
