package intake

import (
	"context"
	"net/netip"

	"printq/http/access"
	"printq/node"
	"printq/queue/queuepb"
)

// This file lets a cancel of all of a printer's jobs reach the raw jobs that wait for disk space (R33). Those have no ids yet,
// and may be in the memory of any member.

// CancelUnstored returns the command that cancels the waiting raw jobs of a user, or of all users if user is empty. It returns nil if the caller
// may cancel only their own jobs, or if the user is not an address and so has no raw jobs.
func CancelUnstored(ctx context.Context, p *node.PrinterStatus, user string) *queuepb.Command {
	_, err := netip.ParseAddr(user)
	if user != "" && err != nil || !access.From(ctx).MayOperate(p.Name) {
		return nil
	}
	return &queuepb.Command{Body: &queuepb.Command_CancelUnstored{CancelUnstored: &queuepb.CancelUnstored{Printer: p.Name, User: user}}}
}

// LastCancel returns the index of the entry that last canceled a host's waiting jobs, or 0.
func LastCancel(p *node.PrinterStatus, host string) (index uint64) {
	for _, c := range p.UnstoredCancels {
		if c.User == "" || c.User == host {
			index = c.Index
		}
	}
	return index
}
