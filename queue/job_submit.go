package queue

import (
	"cmp"
	"crypto/sha256"
	"math"

	"printq/queue/queuepb"
)

// submit creates a job. Its document is either in the command or was uploaded before.
func (t *transition) submit(m *queuepb.Submit) (id uint64, repeated bool, err error) {
	j := &job{Job: Job{
		Printer: m.Printer, Key: m.Key, Name: m.Name, User: m.User, Format: m.Format, Sha256: m.Sha256, Bytes: m.Bytes, Pages: m.Pages,
		Units: max(m.Units, 1), Copies: max(m.Copies, 1), Priority: cmp.Or(m.Priority, DefaultPriority), Hold: m.Hold, Ttl: m.Ttl, Options: m.Options,
		Owner: t.origin.By, HoldUntil: holdUntil(m.Hold, m.HoldUntil),
	}}
	if err := cmp.Or(j.checkDocument(), j.checkTicket(Edition(t.version)), checkUnseenFor(m.UnseenFor)); err != nil {
		return 0, false, err
	}
	if id, err := t.madeBefore(j); id != 0 || err != nil {
		return id, err == nil, err
	}
	if err := t.takeIn(j, m.Intake); err != nil {
		return 0, false, err
	}
	p, err := t.acceptingPrinter(m.Printer, j.Owner)
	if err != nil {
		return 0, false, err
	}
	j.Ttl = cmp.Or(j.Ttl, p.Settings.GetTtl())
	if err := checkHoldUntil(j.HoldUntil, t.time, j.Ttl); err != nil {
		return 0, false, err
	}
	retry, identical := t.earlierRetry(j, m)
	if retry != 0 && (m.UnlessAfter != 0 || !identical) {
		return retry, true, nil
	}
	if j.Document, err = t.document(m.Upload, m.Chunks, m.Bytes); err != nil {
		return 0, false, err
	}
	t.add(j, p)
	j.Sender = t.sender()
	j.DuplicateOf = retry
	if retry == 0 {
		t.awaitDelivery(j, m.UnseenFor, m.Streak)
	}
	t.enqueue(j)
	t.writeSubmit("submit", j, j.User, "")
	return j.Id, false, nil
}

// checkDocument validates the fields that describe the job's document.
func (j *job) checkDocument() error {
	switch {
	case len(j.Sha256) != sha256.Size:
		return refuse("sha256", sha256.Size, len(j.Sha256))
	case j.Bytes == 0:
		return refuse("document-empty")
	case uint64(j.Units)*uint64(j.Copies) > math.MaxInt32:
		return refuse("units", math.MaxInt32, j.Units, j.Copies)
	case len(j.Format) > MaxText:
		return refuse("too-long", "format", MaxText, len(j.Format))
	}
	return nil
}

// checkTicket validates the fields that say how to print the job, such as copies, priority and options.
func (j *job) checkTicket(edition uint32) error {
	switch {
	case j.Copies > MaxCopies:
		return refuse("copies", MaxCopies, j.Copies)
	case j.Priority > 100:
		return refuse("priority", j.Priority)
	case j.Ttl < 0:
		return refuse("negative", "ttl")
	case len(j.Name) > MaxText:
		return refuse("too-long", "name", MaxText, len(j.Name))
	case len(j.User) > MaxText:
		return refuse("too-long", "user", MaxText, len(j.User))
	case len(j.Key) > MaxKey:
		return refuse("too-long", "key", MaxKey, len(j.Key))
	}
	return cmp.Or(checkOptions(j.Options, edition), checkWarnings(j.Warnings))
}

// acceptingPrinter returns the named printer, or an error if that printer does not exist or does not accept a new job from owner.
func (t *transition) acceptingPrinter(name, owner string) (*printer, error) {
	p := t.printers[name]
	switch {
	case p == nil:
		return nil, refuse("no-printer", name)
	case p.Rejecting:
		return nil, refuse("not-accepting", name)
	}
	return p, p.checkOwner(owner)
}

// add gives a new job its id and adds it to a printer.
func (t *transition) add(j *job, p *printer) {
	j.Id = t.nextJob
	j.Printer = p.Name
	j.printer = p
	t.nextJob++
	j.Printed, j.OwnerName = j.Start, t.people.nameOf(j.Owner)
	j.Submitted = &queuepb.Position{Index: t.entry.Index, Term: t.entry.Term, Time: t.time}
	t.markForRelease(j)
	t.admit(j)
}

// enqueue makes a job with a document pending, or holds it.
func (t *transition) enqueue(j *job) {
	if j.Ttl > 0 {
		t.deadlines.push(j)
	}
	t.awaitRelease(j)
	hold := t.holds(j.Hold, j.HoldUntil)
	j.Hold = false
	t.pendOrHold(j, hold)
}

// pendOrHold makes a new job pending or held. hold is true if the sender has asked for a hold.
func (t *transition) pendOrHold(j *job, hold bool) {
	switch {
	case j.DuplicateOf != 0:
		t.to(j, Held, reasonDuplicate)
	case hold:
		t.to(j, Held, reasonHold)
	case j.printer.HoldNew:
		t.to(j, Held, reasonHeldNew)
	default:
		t.to(j, Pending, "")
	}
}

func (t *transition) writeSubmit(kind string, j *job, claimed, why string) {
	t.begin(kind, j.Printer, j.Id)
	t.str("state", j.state().String())
	t.str("reason", j.Reason)
	t.naming("name", j.Name)
	t.str("format", j.Format)
	t.num("bytes", j.Bytes)
	t.hex("sha256", j.Sha256)
	t.num("pages", uint64(j.Pages))
	t.num("units", uint64(j.Units))
	t.num("copies", uint64(j.Copies))
	t.num("priority", uint64(j.Priority))
	t.writeHoldUntil(j.HoldUntil)
	t.opt("ttl_ns", uint64(j.Ttl))
	t.naming("key", j.Key)
	t.options("options", j.Options)
	t.writeWarnings(j)
	t.opt("duplicate_of", j.DuplicateOf)
	t.opt("part_of", j.PartOf)
	if j.Of != 0 {
		t.num("of", j.Of)
		if old := t.find(j.Of); t.version >= paperVersion && old != nil && old.Printer != j.Printer {
			t.str("of_printer", old.Printer)
		}
		if j.AsOperator {
			t.flag("as_operator", true)
		}
		t.num("from_page", uint64(j.Start)+1)
		if j.pieces().runs != nil {
			t.opt("left_out", uint64(j.LeftOut))
		}
	}
	t.str("for", claimed)
	t.str("why", why)
	t.end()
}
