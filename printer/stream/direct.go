package stream

import (
	"context"
	"io"
	"slices"
	"time"

	"printq/printer/codec/dialect"
)

// This file is for a caller that holds the device and talks to the printer itself.

// Dial opens a connection for reading and writing, whatever the URI says. The caller closes it.
func (d *Device) Dial(ctx context.Context) (io.ReadWriteCloser, error) {
	d.p.Disturbed.Store(true)
	return d.p.Direct(ctx)
}

// Languages returns the printer's languages as Open has found them, with the names of the option speaks. The list includes "pjl" if
// the printer answers PJL.
func (d *Device) Languages() []string {
	if d.p.AnswersPJL {
		return append(slices.Clone(d.p.Speaks), "pjl")
	}
	return slices.Clone(d.p.Speaks)
}

// Uptime returns for how long the printer has been on according to SNMP; 0 if that is unknown.
func (d *Device) Uptime(ctx context.Context) time.Duration { return d.p.Agent.Uptime(ctx) }

// QLStatus returns the status of a Brother QL according to SNMP, or nil.
func (d *Device) QLStatus(ctx context.Context) []byte {
	return d.p.Agent.Octets(ctx, "", dialect.QL.StateOID)
}
