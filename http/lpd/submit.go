package lpd

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"printq/http/access"
	"printq/http/intake"
	"printq/http/tcpserver"
	"printq/http/wire"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// maxRounds is how many times the same job may be sent on purpose and still have an idempotency key.
const maxRounds = 1000

// receiptWait is how long a job that looks like a retry waits for another member to record that the first was acknowledged.
const receiptWait = time.Second

// A committed job is in the log.
type committed struct {
	identity
	first  uint64   // the job of its first file
	unseen []uint64 // the jobs that hold identical ones until a receipt names them
}

// submit submits one job for each file of a complete LPD job. If only some of them are committed and the client sends
// the job again, these are not repeated.
func (n *session) submit(ctx context.Context, j *job) (*committed, error) {
	id := identify(n.Host(), n.printer, j)
	r := n.sent.next(id, n.options.RepeatWindow)
	n.gaps.AwaitQueuedClose(ctx)
	r.firstTry, r.index = j.firstTry, n.options.Node.Applied().Index
	c := &committed{identity: id}
	var refused error // one unreadable file keeps all from printing
	for _, p := range j.control.prints {
		refused = cmp.Or(refused, j.files[p.file].Refused)
	}
	for i, p := range j.control.prints {
		of := tcpserver.Job{Printer: n.printer, Name: j.control.title(p, n.Host()), User: cmp.Or(j.control.user, n.Host()), Copies: p.copies}
		of.Request = j.control.requestFor(p)
		of.Request.Refused = refused
		a, err := n.submitFile(ctx, of, j.files[p.file], &r, func(round int) string { return id.key(n.Host(), i, round) })
		if err != nil {
			n.endStreak()
			return nil, n.refuseData(err, i > 0 || errors.Is(err, node.ErrUnknown) || errors.Is(err, errMaybeRetried))
		}
		c.first = cmp.Or(c.first, a.Job)
		if r.index != 0 {
			c.unseen = append(c.unseen, a.Job)
		}
		n.options.Logger.Debug("submitted a job over lpd", "printer", n.printer, "host", n.Host(), "job", a.Job, "repeated", a.Repeated)
	}
	n.sent.note(id, r.number, false, n.options.RepeatWindow)
	n.refused.noteResult(n.Host(), n.printer, nil)
	return c, nil
}

// A round counts how many times a client has sent the same job on purpose.
type round struct {
	number int
	fixed  bool // the number is certain, because a file of the job has been submitted
	// When the client began to send the job this time.
	firstTry time.Time
	index    uint64 // the last applied entry at that time, for Submit.UnlessAfter
}

// submitFile submits a file, and finds the round of the job unless it is fixed already. If the job of a round is older
// than the repeat window or its client has the acknowledgement, this is a later round. Otherwise it is a repeat.
func (n *session) submitFile(ctx context.Context, of tcpserver.Job, doc *tcpserver.Document, r *round, key func(int) string) (node.Answer, error) {
	guarded := n.guardRetries(r)
	for ; ; r.number++ {
		of.Key = key(r.number)
		if r.number >= maxRounds {
			of.Key = ""
		}
		of.Request.Excuse = func(refusal error) error { return n.ifUsed(ctx, of.Key, refusal) }
		a, err := tcpserver.Submit(ctx, guarded, of, doc, n.options.CommitTimeout)
		if err == nil && a.Repeated && !r.fixed && !n.mayBeRetried(ctx, a.Job, r.firstTry) {
			if n.outlasted.Load() { // a client that closed only its sending side may have retried elsewhere
				return a, errMaybeRetried
			}
			continue
		}
		r.fixed = r.fixed || err == nil
		return a, err
	}
}

// ifUsed excuses the refusal of a file whose key has made a job.
func (n *session) ifUsed(ctx context.Context, key string, refusal error) error {
	ctx, cancel := context.WithTimeout(ctx, n.options.CommitTimeout)
	defer cancel()
	if _, err := n.options.Node.Barrier(ctx); err != nil {
		return err
	}
	return intake.IfUsed(n.options.Node, access.From(ctx).Name, key, refusal)
}

// mayBeRetried reports whether the job was submitted within the repeat window before a try, and its client may lack the acknowledgement.
// If the client has left, the job may also be the retry of this try.
func (n *session) mayBeRetried(ctx context.Context, id uint64, try time.Time) bool {
	j, err := n.options.Node.Job(id)
	if err != nil || try.Sub(time.Unix(0, j.GetSubmitted().GetTime())) >= n.options.RepeatWindow {
		return false
	}
	if n.departure().MayRetry() && time.Unix(0, j.GetSubmitted().GetTime()).Sub(try) > wire.PromptClose {
		return true
	}
	return !recordsReceipt(j) || !intake.AwaitJob(ctx, n.options.Node.Job, id, receiptWait, (*node.JobStatus).GetAcknowledged)
}

// recordsReceipt reports whether the job's edition lets the log know that the client of a job has its acknowledgement.
func recordsReceipt(j *node.JobStatus) bool { return j.Edition >= queue.PiecesEdition }

// recordReceipt tells the other members that the client of a job has its acknowledgement, or does not wait for it.
func (n *session) recordReceipt(ctx context.Context, id uint64, m *queuepb.Seen) {
	if m.Submitted == 0 && m.Jobs == nil {
		return
	}
	if j, err := n.options.Node.Job(id); err != nil || !recordsReceipt(j) {
		return
	}
	kept, cancel := context.WithTimeout(context.WithoutCancel(ctx), n.options.CommitTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(receiptWait, cancel) })() // an orderly stop leaves no job in question
	if _, err := n.options.Node.Propose(kept, &queuepb.Command{Body: &queuepb.Command_Seen{Seen: m}}, nil); err != nil {
		n.options.Logger.Debug("cannot record that an acknowledgement was received", "job", id, "error", err)
	}
}

// An identity is equal for jobs with the same sender, control file and documents.
type identity [sha256.Size]byte

func identify(host, printer string, j *job) (id identity) {
	h := sha256.New()
	c := j.control
	fmt.Fprintf(h, "%q %q %q %q %q %q", host, printer, c.name, c.host, c.job, c.user)
	for _, p := range c.prints {
		fmt.Fprintf(h, " %q %q %d %x", p.file, p.source, p.copies, j.files[p.file].SHA256)
	}
	return identity(h.Sum(nil))
}

// keysOf begins the idempotency keys of all jobs that a host sends.
func keysOf(host string) string { return access.LPDKeyPrefix + host + "/" }

// key returns the idempotency key of one file of a job that host sends.
func (id identity) key(host string, file, round int) string {
	return fmt.Sprintf("%s%s/%d/%d", keysOf(host), hex.EncodeToString(id[:]), file, round)
}
