package access

import (
	"context"
	"errors"
	"net/netip"

	"printq/queue"
)

// Sent reports whether the caller is taken for the sender of a job without an owner: it has the same address, claims the same
// user, and may still print there. That proves little, so it never gives access to the document.
//
// All loopback addresses are one, on whichever member: localhost has two, and every local user can choose any.
func (c *Caller) Sent(j *queue.Job) bool {
	from, known := netip.AddrFromSlice(j.GetSender().GetAddress())
	same := known && !c.forwarded && (from == c.Addr || from.IsLoopback() && c.local)
	return same && c.For == j.User && c.has(queue.RoleSubmit, j.Printer)
}

// allowSent checks a command that needs the right Sent, and reports whether the caller has it only as the job's sender.
func (g *Gate) allowSent(ctx context.Context, c *Caller, o subject) (asSender bool, err error) {
	err = g.allowSubject(ctx, c, Own, o)
	if !errors.Is(err, ErrSignIn) && !errors.Is(err, ErrDenied) || o.forced || o.printer != "" || o.job == 0 {
		return false, err
	}
	return true, g.allowSubject(ctx, c, Sent, o)
}

// allowSender checks the right Sent for a job. An anonymous client is asked to sign in, since it may be an operator's.
func (g *Gate) allowSender(ctx context.Context, c *Caller, j *queue.Job) error {
	switch {
	case c.Sent(j):
		return nil
	case c.Name != "":
		return g.allowJob(ctx, c, Own, j, "")
	}
	err := c.denied(queue.RoleOperate, j.Printer)
	return refuse(errors.Unwrap(err), "job %d is not known as one that %.32q sent from this address, so %v", j.Id, c.For, err)
}
