package queue

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"slices"

	"printq/queue/queuepb"
)

// An action is a command on a job or a printer that honors the idempotency key in Command.key (R12). Without the key, a late retry
// could print something: it could resolve a second doubt, or undo a later hold or pause.
type action struct {
	kind    string
	job     uint64
	printer string
	// arguments are the values that distinguish two requests of the same kind. The command's Cause and the ID of the doubt that it
	// names are not among them.
	arguments []any
}

// actionOf returns the action that describes a command. If the command is not an action, it returns the zero value.
func actionOf(c *queuepb.Command) action {
	switch b := c.Body.(type) {
	case *queuepb.Command_Resolve:
		m := b.Resolve
		if _, counts := m.Answer.(*queuepb.Resolve_CameOut); counts {
			return action{kind: "resolve", job: m.Job, arguments: []any{m.GetCameOut(), m.Partial}}
		}
		return action{kind: "resolve", job: m.Job, arguments: []any{m.GetPrinted(), m.GetReprintFrom(), m.GetDone()}}
	case *queuepb.Command_StepAside:
		return action{kind: "step-aside", job: b.StepAside.Job}
	case *queuepb.Command_Cancel:
		if b.Cancel.Only {
			return action{kind: "cancel-only", job: b.Cancel.Job}
		}
		return action{kind: "cancel", job: b.Cancel.Job}
	case *queuepb.Command_Hold:
		return action{kind: "hold", job: b.Hold.Job}
	case *queuepb.Command_Release:
		if b.Release.At != "" {
			return action{kind: "release", job: b.Release.Job, arguments: []any{b.Release.At}}
		}
		return action{kind: "release", job: b.Release.Job}
	case *queuepb.Command_Move:
		if b.Move.StartOver || b.Move.Rest {
			return action{kind: "move", job: b.Move.Job, arguments: []any{b.Move.Printer, b.Move.Force, b.Move.StartOver}}
		}
		return action{kind: "move", job: b.Move.Job, arguments: []any{b.Move.Printer, b.Move.Force}}
	case *queuepb.Command_SetJob: // only a change of priority comes with a key
		return action{kind: "priority", job: b.SetJob.Job, arguments: []any{b.SetJob.GetPriority()}}
	case *queuepb.Command_PausePrinter:
		return action{kind: "pause", printer: b.PausePrinter.Name}
	case *queuepb.Command_ResumePrinter:
		if m := b.ResumePrinter; m.Restarted != 0 {
			return action{kind: "resume", printer: m.Name, arguments: []any{m.Restarted}}
		}
		return action{kind: "resume", printer: b.ResumePrinter.Name}
	case *queuepb.Command_RedirectPrinter:
		return action{kind: "redirect", printer: b.RedirectPrinter.Name, arguments: []any{b.RedirectPrinter.To}}
	case *queuepb.Command_AdoptPrinter:
		return action{kind: "adopt", printer: b.AdoptPrinter.Name}
	}
	return action{}
}

// executeOnce executes a command, unless the command is an action that was already executed under the same idempotency key. A refused
// action does not use up its key.
func (t *transition) executeOnce(c *queuepb.Command) (job uint64, repeated bool, err error) {
	if c.Key == "" {
		return t.executeRequest(c)
	}
	a := actionOf(c)
	subject, receipts := t.receiptsOf(a)
	if subject == nil {
		return t.executeRequest(c)
	}
	receipt := &queuepb.Receipt{Key: shortHash(a.kind, c.By, c.Key), Fingerprint: shortHash(a.arguments...)}
	if i := slices.IndexFunc(*receipts, func(r *queuepb.Receipt) bool { return bytes.Equal(r.Key, receipt.Key) }); i >= 0 {
		if !bytes.Equal((*receipts)[i].Fingerprint, receipt.Fingerprint) {
			return a.job, false, refuse("action-key-reused", c.Key, a.kind)
		}
		return a.job, true, nil
	}
	if job, repeated, err = t.executeInTime(c); err == nil {
		if a.job != 0 { // find the job again: if it is an ended document (R19), the action may have changed another copy of its record
			j := t.find(a.job)
			t.jobs[j.Id] = j
			subject = j
			receipts = &j.Receipts
		}
		*receipts = append((*receipts)[max(0, len(*receipts)+1-maxReceipts):], receipt)
		t.touch(subject)
	}
	return job, repeated, err
}

// receiptsOf returns the job or printer that an action applies to, and the receipts of its earlier actions. Both are nil if the job or
// printer does not exist.
func (t *transition) receiptsOf(a action) (kept, *[]*queuepb.Receipt) {
	if p := t.printers[a.printer]; p != nil {
		return p, &p.Receipts
	}
	if j := t.find(a.job); j != nil {
		return j, &j.Receipts
	}
	return nil, nil
}

// shortHash returns a 128-bit hash of a list of values.
func shortHash(values ...any) []byte {
	sum := sha256.Sum256(fmt.Appendf(nil, "%x", canonical(values)))
	return sum[:16]
}
