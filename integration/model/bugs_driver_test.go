package model

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"printq/queue"
	"printq/queue/queuepb"
)

// shown returns what a driver sees of its device. A driver with a bug sees what the log does not say yet.
func (m *model) shown(l *driver, d queue.Drive) queue.Drive {
	if m.bug == adoptsFirst && d.Recall != nil {
		d.Adopt = true
	}
	if d.Work == nil || !d.Resumed {
		return d
	}
	w := *d.Work
	switch m.bug {
	case noIntent:
		w.Intended = w.Units * w.Copies
	case intentLate: // sends units first, and announces them afterwards
		if !l.used {
			w.Intended = w.Units * w.Copies
		}
	case intentHasty: // treats a proposed intent as committed
		for _, c := range l.pending {
			if i := c.GetIntent(); i != nil && i.Attempt == w.Attempt {
				w.Intended = int(i.Units)
			}
		}
	case planHasty: // prints the document whole while it proposes to divide it
		for _, c := range l.pending {
			w.CanPlan = w.CanPlan && c.GetPlan() == nil
		}
	case documentEarly:
		if w.Remote == "" {
			w.Remote = l.remoteID
		}
	}
	d.Work = &w
	return d
}

// tell tells a driver about an entry.
func (m *model) tell(l *driver, d queue.Drive) {
	l.shown = d
	l.core.Change(m.shown(l, d))
}

// adds adds decisions that the core never makes, to see whether the state machine ignores them.
func (l *driver) adds(list []*queuepb.Command) {
	for _, c := range list {
		switch b := c.Body.(type) {
		case *queuepb.Command_Intent:
			l.pending = append(slices.Clip(l.pending), yield(b.Intent))
		case *queuepb.Command_Remote:
			other := proto.CloneOf(c)
			other.GetRemote().Id += "0"
			l.pending = append(slices.Clip(l.pending), other)
		}
	}
}

// yield returns a decision that gives back the attempt of an intent.
func yield(i *queuepb.Intent) *queuepb.Command {
	return &queuepb.Command{Term: i.Token.Term, Body: &queuepb.Command_Yield{Yield: &queuepb.Yield{Device: i.Device, Token: i.Token, Attempt: i.Attempt}}}
}
