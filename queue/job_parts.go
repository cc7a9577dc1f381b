package queue

import (
	"bytes"
	"cmp"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

// findDocument reports whether m repeats a document that the created job j already has. It returns an error if m's document number
// fits neither such a repeat nor the job's next document.
//
// An identical document on a new connection is a further document if it closes the job, or if the response to the first has reached the
// client's host. Otherwise it is taken for a retry, because the two requests are the same.
func (t *transition) findDocument(j *job, m *queuepb.AttachDocument) (repeated bool, err error) {
	have := 1 + len(j.Parts)
	switch {
	case int(m.Number) == have+1:
		return false, nil
	case int(m.Number) > have+1:
		return false, refuse("document-number", j.Id, have, m.Number)
	// This cannot be a retry, because the original request would have closed the job.
	case m.Number == 0 && m.Last && j.More && t.version >= paperVersion:
		return false, nil
	case j.has(m) && m.Number <= 1:
		return true, nil
	}
	for i, id := range j.Parts {
		if part := t.find(id); part != nil && part.has(m) && (m.Number == 0 || int(m.Number) == i+2) {
			return true, nil
		}
	}
	if m.Number != 0 {
		return false, refuse("another-document", j.Id, m.Number)
	}
	return false, nil
}

// has reports whether m has the same size and hash as the job's document.
func (j *job) has(m *queuepb.AttachDocument) bool {
	return j.Bytes == m.Bytes && bytes.Equal(j.Sha256, m.Sha256)
}

// attachPart adds a further document to a created job. Each document becomes a job of its own, because printing, holding, moving and
// recovery all work on jobs. Job.Parts and Job.PartOf link the first document with the others.
func (t *transition) attachPart(j *job, m *queuepb.AttachDocument) (repeated bool, err error) {
	repeated, err = t.findDocument(j, m)
	switch {
	case err != nil:
		return false, err
	case repeated:
		t.discardUpload(m.Upload)
		if m.Last && j.More {
			t.closeParts(j)
		}
		return true, nil
	case !j.More:
		return false, refuse("no-further-document", j.Id)
	case j.Joined == nil && (j.state() == Canceled || j.state() == Aborted):
		return false, refuse("job-ended", j.Id, j.state(), stamp(j.Ended))
	case len(j.Parts) >= MaxParts:
		return false, refuse("too-many-documents", j.Id, 1+len(j.Parts))
	case t.printers[NextPrinter(&j.Job)] == nil:
		return false, refuse("no-printer", NextPrinter(&j.Job))
	}
	return false, t.addPart(j, m)
}

// NextPrinter returns the printer that the next document of a created job goes to.
func NextPrinter(record *Job) string {
	return cmp.Or(record.Joined.GetComing().GetPrinter(), record.Printer)
}

// addPart creates the job for a further document of j.
func (t *transition) addPart(j *job, m *queuepb.AttachDocument) error {
	part := &job{Job: Job{
		Name: j.Name, User: j.User, Owner: j.Owner, Copies: j.Copies,
		Sha256: m.Sha256, Bytes: m.Bytes, Format: m.Format, Pages: m.Pages, Units: max(m.Units, 1), PartOf: j.Id,
		HoldForRelease: j.HoldForRelease, Sender: proto.CloneOf(j.Sender),
		// page-ranges is not inherited from j, because that option is decided for each document separately.
		Options: mergeOptions(j.Options, append([]*queuepb.Option{{Name: optionPageRanges}}, m.Options...)),
	}}
	err := cmp.Or(part.checkDocument(), checkOptions(part.Options, Edition(t.version)), t.takeIn(part, m.Intake))
	if err != nil {
		return err
	}
	if part.Document, err = t.document(m.Upload, m.Chunks, m.Bytes); err != nil {
		return err
	}
	if j.Joined != nil {
		t.joinPart(part, j)
	} else { // the job is from before outageVersion
		part.Priority = j.Priority
		part.Ttl = j.Ttl
		part.Hold = j.state() == Held && j.Reason != reasonHeldNew
		t.add(part, t.printers[j.Printer])
		t.enqueue(part)
	}
	t.writeSubmit("part", part, part.User, "")
	j.Parts = append(j.Parts, part.Id)
	if m.Last {
		t.closeParts(j)
	}
	t.rewriteEnded(j)
	return nil
}

// closeParts records that no further document follows.
func (t *transition) closeParts(j *job) {
	if j.Joined != nil {
		t.stopAwaiting(j)
		j.Joined.Coming = nil
	}
	j.More = false
	t.rewriteEnded(j)
}
