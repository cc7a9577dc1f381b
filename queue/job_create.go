package queue

import (
	"cmp"

	"printq/queue/queuepb"
)

// byOpen sorts jobs by how long they have waited for their documents.
func byOpen(j *job) sortKey { return sortKey{number: moment(j.Open)} }

// incoming reports whether the job waits for its document.
func (j *job) incoming() bool { return j.Open != 0 }

// create creates a job whose document will arrive later (IPP's Create-Job). Until then the job is held with the reason job-incoming,
// and does not expire by its time to live.
func (t *transition) create(m *queuepb.CreateJob) (id uint64, repeated bool, err error) {
	j := &job{Job: Job{
		Printer: m.Printer, Key: m.Key, Name: m.Name, User: m.User, Copies: max(m.Copies, 1), Priority: cmp.Or(m.Priority, DefaultPriority),
		Hold: m.Hold, Ttl: m.Ttl, PageRanges: m.PageRanges, Options: m.Options, Warnings: m.Warnings, Created: true, Owner: t.origin.By,
		HoldUntil: holdUntil(m.Hold, m.HoldUntil),
	}}
	if len(m.PageRanges) > maxRanges {
		return 0, false, refuse("too-long", "page_ranges", maxRanges, len(m.PageRanges))
	}
	if err := j.checkTicket(Edition(t.version)); err != nil {
		return 0, false, err
	}
	if id, err := t.madeBefore(j); id != 0 || err != nil {
		return id, err == nil, err
	}
	p, err := t.acceptingPrinter(m.Printer, j.Owner)
	switch {
	case err != nil:
		return 0, false, err
	case len(t.incoming.list) >= maxOpen:
		return 0, false, refuse("too-many-open", len(t.incoming.list))
	}
	j.Ttl = cmp.Or(j.Ttl, p.Settings.GetTtl())
	if err := checkHoldUntil(j.HoldUntil, t.time, j.Ttl); err != nil {
		return 0, false, err
	}
	t.add(j, p)
	j.Sender = t.sender()
	t.awaitDocument(j)
	return j.Id, false, nil
}

func (t *transition) awaitDocument(j *job) {
	j.Open = max(t.time, 1)
	t.incoming.push(j)
	t.to(j, Held, reasonIncoming)
	t.begin("create", j.Printer, j.Id)
	t.str("state", j.state().String())
	t.str("reason", j.Reason)
	t.naming("name", j.Name)
	t.num("copies", uint64(j.Copies))
	t.num("priority", uint64(j.Priority))
	if j.Hold {
		t.flag("hold", true)
	}
	t.writeHoldUntil(j.HoldUntil)
	t.opt("ttl_ns", uint64(j.Ttl))
	t.str("page_ranges", j.PageRanges)
	t.options("options", j.Options)
	t.naming("key", j.Key)
	t.str("for", j.User)
	t.end()
}

// attach gives a created job its document. Attaching the same document again changes nothing. A different document is added to the job
// as a further document (R19).
func (t *transition) attach(m *queuepb.AttachDocument) (repeated bool, err error) {
	j := t.find(m.Job)
	switch {
	case j == nil:
		return false, refuse("no-job", m.Job)
	case !j.Created:
		return false, refuse("made-with-document", j.Id)
	case checkUnseenFor(m.UnseenFor) != nil:
		return false, checkUnseenFor(m.UnseenFor)
	case j.Bytes != 0:
		t.closing(j, func() { repeated, err = t.attachPart(j, m) })
		return repeated, err
	case m.Number > 1:
		return false, refuse("document-number", j.Id, 0, m.Number)
	case !j.incoming():
		return false, refuse("takes-no-document", j.Id, j.state(), j.Reason)
	}
	doc := &job{Job: Job{
		Sha256: m.Sha256, Bytes: m.Bytes, Format: m.Format, Pages: m.Pages, Units: max(m.Units, 1), Copies: j.Copies,
		Options: mergeOptions(j.Options, m.Options), Warnings: j.Warnings,
	}}
	if err := cmp.Or(doc.checkDocument(), checkOptions(doc.Options, Edition(t.version)), t.takeIn(doc, m.Intake)); err != nil {
		return false, err
	}
	if j.Document, err = t.document(m.Upload, m.Chunks, m.Bytes); err != nil {
		return false, err
	}
	j.More = !m.Last
	if j.More && m.Intake != nil {
		j.Asked = &queuepb.CreateJob{Copies: j.Copies, Options: j.Options, Warnings: j.Warnings}
	}
	t.openJoined(j)
	if m.Gather {
		t.gather(j)
	}
	t.setDocument(j, doc, m.UnseenFor)
	return false, nil
}

func (t *transition) setDocument(j, doc *job, unseenFor int64) {
	if j.State != 0 {
		j.printer.bytes += int64(doc.Bytes) - int64(j.Bytes)
	}
	j.Sha256 = doc.Sha256
	j.Bytes = doc.Bytes
	j.Format = doc.Format
	j.Pages = doc.Pages
	j.Units = doc.Units
	changed := !equalOptions(j.Options, doc.Options)
	copies := j.Copies
	j.Options = doc.Options
	j.Copies = doc.Copies
	j.Edition = doc.Edition
	j.Selects = doc.Selects
	j.Warnings = doc.Warnings
	j.Moot = doc.Moot
	j.Quantities = doc.Quantities
	j.Layered = doc.Layered
	j.CutsGroups = doc.CutsGroups
	j.LongestCommand = doc.LongestCommand
	j.BackgroundUse = doc.BackgroundUse
	j.MadeForDpi = doc.MadeForDpi
	j.Numbered = doc.Numbered
	j.DuplicateOf = t.awaitSeen(j, unseenFor)
	t.stopWaiting(j)
	t.enqueue(j)
	t.begin("attach", j.Printer, j.Id)
	t.str("state", j.state().String())
	t.str("reason", j.Reason)
	t.str("format", j.Format)
	t.num("bytes", j.Bytes)
	t.hex("sha256", j.Sha256)
	t.num("pages", uint64(j.Pages))
	t.num("units", uint64(j.Units))
	t.opt("duplicate_of", j.DuplicateOf)
	t.writeHoldUntil(j.HoldUntil)
	if changed {
		t.options("options", j.Options)
	}
	if copies != j.Copies {
		t.num("copies", uint64(j.Copies))
	}
	t.writeWarnings(j)
	t.end()
}

// stopWaiting ends a job's wait for its document.
func (t *transition) stopWaiting(j *job) {
	if j.incoming() {
		t.incoming.remove(j)
		j.Open = 0
	}
}

// closeJob records that a created job will get no more documents. A job that has no document is aborted. If its document was refused,
// the job keeps the cause of the refusal as its only warning.
func (t *transition) closeJob(m *queuepb.CloseJob) error {
	j := t.find(m.Job)
	switch {
	case j == nil:
		return refuse("no-job", m.Job)
	case j.incoming():
		if why := m.Cause.GetWhy(); m.Refused && why != "" && len(why) <= MaxText {
			j.Warnings = []*queuepb.Warning{{Code: reasonNoDocument, Message: why}} // replaces warnings about options
		}
		t.to(j, Aborted, reasonNoDocument)
	case j.More:
		t.closing(j, func() { t.closeParts(j) })
	default:
		return nil
	}
	t.begin("close", j.printer.Name, j.Id)
	t.str("state", j.state().String())
	t.str("reason", j.Reason)
	t.cause(m.Cause)
	t.end()
	return nil
}

// setHoldLater sets whether a job will be held after its document has arrived.
func (t *transition) setHoldLater(kind string, j *job, hold bool, c *queuepb.Cause) {
	if j.Hold != hold || j.HoldUntil != 0 {
		j.Hold, j.HoldUntil = hold, 0
		t.jobChanged(j)
		t.writeAction(kind, j, c)
	}
}

// extendWait restarts the timeout of a job that waits for its document, because a chunk of the document has arrived.
func (t *transition) extendWait(id uint64) {
	if j := t.jobs[id]; j != nil && j.incoming() && j.Open < t.time {
		t.incoming.remove(j)
		j.Open = t.time
		t.incoming.push(j)
		t.touch(j)
	}
}
