package sim

import (
	"errors"
	"time"

	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// configure creates the printers. Where devices stay with their printers, it then tries to configure a second one for a
// device that is taken.
func (c *clients) configure() {
	for i, name := range c.w.plan.printerNames() {
		c.w.retryUntil(func(m *member, done func(bool)) {
			m.propose(c.settings(i, name), nil, func(_ node.Answer, err error) {
				done(err == nil)
				if i == 0 && err == nil && !c.w.plan.Outages {
					c.w.after(time.Second, c.configureDuplicate)
				}
			})
		})
	}
}

// holdForRelease is short, so that some jobs are not collected in time.
const holdForRelease = 30 * time.Second

// settings returns the command that sets the printer with that position and name.
func (c *clients) settings(i int, name string) *queuepb.Command {
	p := &c.w.plan
	cmd := setPrinter(name, p.InDoubt)
	s := cmd.GetSetPrinter().Settings
	switch {
	case i < p.Printers:
		s.Devices, s.Pool = c.devices(i), p.Pooling
		c.limits[i].applyTo(s)
	case name == aliasName:
		s.AliasOf = c.current(0)
	}
	if p.FloodAt != 0 && i == 0 { // only the shortage may drop these documents
		s.Keep = int64(time.Hour)
	}
	if name == followMe || name == p.Secure {
		s.HoldForRelease = int64(holdForRelease)
	}
	if p.Renames {
		c.followRename(i, cmd.GetSetPrinter())
	}
	return cmd
}

// configureDuplicate tries to create a printer for a device that already has one.
func (c *clients) configureDuplicate() {
	c.w.retryUntil(func(m *member, done func(bool)) {
		m.propose(setPrinter("second", "", c.w.trays[0].uri), nil, func(_ node.Answer, err error) {
			if err == nil {
				c.w.violated(0, "two printers share one device")
			}
			if errors.Is(err, queue.ErrState) {
				c.w.counts.add("race: second printer on one device refused")
			}
			done(errors.Is(err, queue.ErrState))
		})
	})
}

// keepDocuments is short, so that documents are deleted and their segments reclaimed within a run.
const keepDocuments = 6 * time.Second

// changeSettings gives a printer the devices that it is meant to have, and changes a setting that affects nothing but reads of it.
func (c *clients) changeSettings(i int) {
	cmd := c.settings(i, printerName(i))
	c.settingsVersion++
	cmd.GetSetPrinter().Settings.Retention = int64(24*time.Hour) + c.settingsVersion
	c.w.counts.add("client: " + SetPrinter.String())
	c.command(cmd)
}

func (c *clients) devices(i int) (uris []string) {
	for _, t := range c.pools[i] {
		uris = append(uris, c.w.trays[t].uri)
	}
	return uris
}

func setPrinter(name, inDoubt string, devices ...string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_SetPrinter{SetPrinter: &queuepb.SetPrinter{
		Name: name, Settings: &queuepb.PrinterSettings{
			Devices: devices, InDoubt: inDoubt, Keep: int64(keepDocuments),
		},
	}}}
}
