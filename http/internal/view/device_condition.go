package view

import (
	"strings"
	"time"

	"printq/http/api"
	"printq/printer/device"
	"printq/queue"
)

func deviceConditionOf(c *queue.Condition) *api.Condition {
	if c == nil {
		return nil
	}
	condition := &api.Condition{Source: c.Source, Reasons: c.Reasons, Since: time.Unix(0, c.Since).UTC()}
	for _, s := range c.Supplies {
		supply := api.Supply{Name: s.Name, Type: s.Type, Color: s.Color}
		if s.Level >= 0 {
			supply.Level = new(s.Level)
		}
		condition.Supplies = append(condition.Supplies, supply)
	}
	return condition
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
