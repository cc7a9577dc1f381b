package view

import (
	"strings"
	"time"

	"printq/http/api"
	"printq/node"
	"printq/printer/device"
	"printq/queue"
)

func deviceConditionOf(c *queue.Condition) *api.Condition {
	if c == nil {
		return nil
	}
	condition := &api.Condition{Source: c.Source, Reasons: c.Reasons, Since: time.Unix(0, c.Since).UTC()}
	for _, s := range c.Supplies {
		condition.Supplies = append(condition.Supplies, supplyOf(s))
	}
	return condition
}

func supplyOf(s *queue.Supply) api.Supply {
	shown := api.Supply{Name: s.Name, Type: s.Type, Color: s.Color}
	if s.Level >= 0 {
		shown.Level = new(s.Level)
	}
	return shown
}

// LowSupplies returns those of a printer's own devices.
func LowSupplies(p *node.PrinterStatus) (low []api.LowSupply) {
	for _, d := range p.OwnDevices() {
		for _, s := range device.LowSupplies(d.Condition) {
			low = append(low, api.LowSupply{Supply: supplyOf(s), Device: d.Id})
		}
	}
	return low
}

// Checked returns api.WatchedPrinter.Checked. A tray has no state other than that it could be opened.
func Checked(devices []*queue.Device) (most string) {
	for _, d := range devices {
		switch source := d.Condition.GetSource(); {
		case queue.Blocking(d.Reason):
		case source == device.ByConnect:
			most = "connection"
		case source != "", d.Known && strings.HasPrefix(strings.ToLower(d.Uri), "tray:"):
			return "state"
		}
	}
	return most
}
