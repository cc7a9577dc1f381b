package sim

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"printq/node"
	"printq/printer/document"
	"printq/queue"
	"printq/queue/queuepb"
)

// clients are the people and programs that print, and what they were promised.
type clients struct {
	w           *World
	submissions []*submission            // one for each Submit step
	jobs        map[uint64]*submission   // by job id, once a client was told the id
	byDocument  map[[32]byte]*submission // by SHA-256
	pages       map[uint64][][]byte
	nextCall    uint64
	// settingsVersion counts the changes to printers' settings.
	settingsVersion int64
	tailedSeq       uint64 // the last line that a tail has read
	invitations     int
	bundles         []*bundle
	waves           []*waveRequest
	pools           [][]int       // the devices that each of p0, p1 and p2 is meant to have
	limits          map[int]limit // and the limits
}

// A submission is one document that a client submits, and retries until the answer is certain.
type submission struct {
	intake  *queuepb.Intake
	options []*queuepb.Option

	key           string
	printer       string
	owner         string
	doc           []byte
	pages         [][]byte
	counted       bool // a PDF: its pages are found when it is printed
	copies        uint32
	ttl           time.Duration
	submittedAt   time.Duration // when it was first submitted
	priority      uint32
	hold          bool
	heldFor       time.Duration // with hold; 0: until it is released
	chunks        int           // 0: the document is sent inline
	upload        []byte
	missingChunks []uint32 // not acknowledged yet
	tries         int
	job           uint64 // set once acknowledged
	loggedJob     uint64 // set once it is in the log
	sha256        string
	noKey         bool
	uncertain     bool   // an earlier answer left the outcome open
	term          uint64 // when it was first submitted
}

func (c *clients) init(w *World) {
	c.w, c.jobs, c.byDocument, c.pages = w, map[uint64]*submission{}, map[[32]byte]*submission{}, map[uint64][][]byte{}
	c.limits = map[int]limit{}
	for i := range w.plan.Printers {
		c.pools = append(c.pools, []int{i})
	}
	if w.plan.Pool {
		c.pools[0] = append(c.pools[0], w.plan.Printers)
	}
}

// submit starts a submission, as a step of the plan describes it.
func (c *clients) submit(s Step) {
	sub := c.newSubmission(fmt.Sprint(len(c.submissions)), s)
	if p := &c.w.plan; p.Ownerless && !p.FollowMe && len(c.submissions)%2 == 0 {
		sub.owner = ""
	}
	if c.w.plan.Quantities && !c.w.oneIn(6) {
		c.makeLabels(sub)
	}
	c.submissions = append(c.submissions, sub)
	c.byDocument[sha256.Sum256(sub.doc)] = sub
	c.send(sub)
}

// newSubmission makes a document. n is part of its key and its text, and must be new.
func (c *clients) newSubmission(n string, s Step) *submission {
	sub := &submission{
		key: fmt.Sprint("key-", n), printer: c.printer(s.A), copies: uint32(1 + s.B/4%2),
		noKey: c.w.mutant.NoKey, priority: []uint32{50, 50, 50, 80, 20}[s.C%5], hold: s.C%17 == 3, term: c.w.committed.state.Term(),
	}
	for page := range 1 + s.B%4 {
		sub.pages = append(sub.pages, []byte(fmt.Sprintf("job %s page %d %s\n", n, page+1, strings.Repeat("x", s.C%300))))
	}
	sub.doc = bytes.Join(sub.pages, []byte("\f"))
	for i := range sub.pages[:len(sub.pages)-1] {
		sub.pages[i] = append(sub.pages[i], '\f')
	}
	if s.C%4 == 0 {
		sub.chunks, sub.upload = 2+s.C%3, fmt.Append(nil, "upload-", n)
	}
	sub.sha256 = fmt.Sprintf("%x", sha256.Sum256(sub.doc))
	if s.C%11 == 5 {
		sub.ttl = 3*time.Second + time.Duration(s.B%10_000)*time.Millisecond
	} else if c.w.plan.drivers {
		sub.ttl = time.Duration(16+s.C%20) * time.Second
	}
	if s.B/8%2 == 0 && sub.ttl == 0 {
		sub.hold, sub.heldFor = sub.hold || s.C%7 == 1, time.Duration(1+s.B%2500)*time.Millisecond
	}
	sub.counted = s.B%3 == 0
	if c.w.plan.mixed || c.w.plan.Sheets || c.w.plan.Lasers || c.w.plan.Receipts || c.w.plan.Misprints { // a job without an edition gets no warnings
		sub.intake = &queuepb.Intake{Edition: queue.Edition(queue.Version)}
	}
	if c.w.plan.tills {
		sub.intake = withDrawer()
	}
	if c.w.plan.Staplers && s.C%7 != 0 {
		sub.intake = stapled(s)
	}
	if c.w.plan.Renames && s.B/16%3 == 0 {
		sub.options = []*queuepb.Option{{Name: colorMode, Value: "color"}}
	}
	sub.submittedAt = c.w.now
	if p := &c.w.plan; p.FollowMe || p.Secure != "" { // a queue without devices takes no anonymous job
		sub.owner = "alice"
	}
	return sub
}

// unanswered describes a submission that has no certain answer yet, or returns "".
func (c *clients) unanswered() string {
	for _, sub := range c.submissions {
		if sub.job == 0 {
			return fmt.Sprintf("%s has no answer", sub.key)
		}
	}
	for _, b := range c.bundles {
		if !b.over {
			return fmt.Sprintf("%s has no answer", b.documents[b.attached].key)
		}
	}
	for _, req := range c.waves {
		if !req.settled {
			return fmt.Sprintf("%s has no answer", req.cmd.GetTogether().Id)
		}
	}
	return ""
}

// send submits the document, or submits it again.
func (c *clients) send(sub *submission) {
	m := c.w.anyMember()
	if m == nil {
		c.retry(sub)
		return
	}
	sub.tries++
	if sub.chunks == 0 {
		c.sendSubmit(m, sub, sub.doc)
		return
	}
	c.upload(m, sub)
}

// sendSubmit sends the submit command itself.
func (c *clients) sendSubmit(m *member, sub *submission, payload []byte) {
	o := c.w.histories.begin(sub.key, opInput{verb: doSubmit})
	m.propose(sub.command(), payload, func(a node.Answer, err error) {
		c.w.histories.end(o, a.Job, c.w.mutant.clientError(err))
		c.w.flood.checkAnswer(m, sub, err)
		c.answered(sub, a, err)
	})
}

// upload sends the chunks that are not known to be committed, and then the submit command that refers to them.
func (c *clients) upload(m *member, sub *submission) {
	if sub.missingChunks == nil {
		sub.missingChunks = make([]uint32, 0, sub.chunks)
		for i := range sub.chunks {
			sub.missingChunks = append(sub.missingChunks, uint32(i))
		}
	}
	if len(sub.missingChunks) == 0 {
		c.sendSubmit(m, sub, nil)
		return
	}
	n := sub.missingChunks[0]
	chunk := &queuepb.Chunk{Upload: sub.upload, N: n}
	if c.w.flood != nil || c.w.defect.Reserve {
		chunk.Printer = sub.printer
	}
	m.propose(&queuepb.Command{Body: &queuepb.Command_Chunk{Chunk: chunk}}, sub.chunk(n),
		func(_ node.Answer, err error) {
			if err != nil {
				c.retry(sub)
				return
			}
			sub.missingChunks = sub.missingChunks[1:]
			c.upload(m, sub)
		})
}

func (sub *submission) chunk(n uint32) []byte {
	size := (len(sub.doc) + sub.chunks - 1) / sub.chunks
	from := min(int(n)*size, len(sub.doc)-1)
	return sub.doc[from:min(from+size, len(sub.doc))]
}

func (sub *submission) command() *queuepb.Command {
	sum, key := sha256.Sum256(sub.doc), sub.key
	if sub.noKey && sub.tries > 1 {
		key = fmt.Sprint(key, "-", sub.tries)
	}
	format, units := document.Text, uint32(len(sub.pages))
	pages := units
	if all := sub.formats(); all != nil {
		format, pages = document.ZPL, uint32(all[units-1].to)
	}
	if sub.counted {
		format, units = document.PDF, 1
	}
	return &queuepb.Command{By: sub.owner, Body: &queuepb.Command_Submit{Submit: &queuepb.Submit{
		Printer: sub.printer, Key: key, Bytes: uint64(len(sub.doc)), Sha256: sum[:], Format: format,
		Pages: pages, Units: units, Copies: sub.copies, Priority: sub.priority, Hold: sub.hold, Ttl: int64(sub.ttl),
		Chunks: uint32(sub.chunks), Upload: sub.upload, HoldUntil: sub.holdUntil(), Intake: sub.intake, Options: sub.options,
	}}}
}

func (c *clients) retry(sub *submission) {
	c.w.after(c.w.between(50*time.Millisecond, 800*time.Millisecond), func() { c.send(sub) })
}

func (c *clients) answered(sub *submission, a node.Answer, err error) {
	w := c.w
	switch {
	case err == nil:
		c.acknowledged(sub, a)
	case retryable(err):
		if errors.Is(err, node.ErrUnknown) || errors.Is(err, errDied) {
			sub.uncertain = true
		}
		c.retry(sub)
	default:
		w.violated(2, "submit of %s is refused: %v", sub.key, err)
	}
}

// retryable reports whether a client that submits a document tries again after the error.
func retryable(err error) bool {
	return slices.ContainsFunc([]error{
		queue.ErrNoPrinter, node.ErrNoQuorum, node.ErrFull, node.ErrDiskFull, node.ErrUnknown, errDied, node.ErrStopping, queue.ErrVoid,
		queue.ErrBusy,
	}, func(known error) bool { return errors.Is(err, known) })
}

// acknowledged checks that a document stays the same job, however often it is acknowledged (invariant 2).
func (c *clients) acknowledged(sub *submission, a node.Answer) {
	w := c.w
	w.trace.mix(12, a.Job, a.Index)
	w.trace.logf(w.now, "client: %s is job %d", sub.key, a.Job)
	if sub.job != 0 && sub.job != a.Job {
		w.violated(2, "%s was acknowledged as job %d and as %d", sub.key, sub.job, a.Job)
	}
	if other := c.jobs[a.Job]; other != nil && other != sub {
		w.violated(2, "job %d was acknowledged for %s and for %s", a.Job, other.key, sub.key)
	}
	if sub.uncertain && sub.term != a.Term {
		w.counts.add("race: submit retried over a leader change")
	}
	if sub.job != a.Job {
		o := c.w.histories.begin(jobName(a.Job), opInput{verb: doSubmit, hold: sub.hold})
		o.call = sub.submittedAt
		c.w.histories.end(o, a.Job, nil)
	}
	sub.job = a.Job
	c.jobs[a.Job] = sub
	if w.oneIn(8) && sub.tries < 20 { // as a client does that did not receive the answer
		w.counts.add("one key acknowledged twice")
		c.retry(sub)
	}
}

// logged checks that each document becomes only one job in the log (invariant 2).
func (c *clients) logged(job uint64, sum string) {
	for _, sub := range c.submissions {
		if sub.sha256 == sum {
			c.became(sub, job)
		}
	}
}

func (c *clients) became(sub *submission, job uint64) {
	if sub.loggedJob != 0 {
		c.w.violated(2, "%s has become job %d and job %d", sub.key, sub.loggedJob, job)
	}
	sub.loggedJob = job
	c.pages[job] = sub.pages
}

// submissionOf returns the submission that created the job, or nil for a reprint.
func (c *clients) submissionOf(j *queue.Job) *submission {
	if j == nil || j.Of != 0 || j.Bytes == 0 {
		return nil
	}
	return c.byDocument[[32]byte(j.Sha256)]
}

// submissionOfJob returns the submission that became this job in the log, or nil for a reprint.
func (c *clients) submissionOfJob(job uint64) *submission {
	for _, sub := range c.submissions {
		if sub.loggedJob == job {
			return sub
		}
	}
	return nil
}

// waitingDocuments returns the beginnings of the documents whose jobs have not ended.
func (c *clients) waitingDocuments() (docs [][]byte) {
	for j := range c.w.committed.state.LiveJobs(0) {
		if pages := c.pages[j.Id]; len(pages) > 0 {
			docs = append(docs, pages[0][:min(12, len(pages[0]))])
		}
	}
	return docs
}

// page returns what a page of a job should look like, or nil if that is not known.
func (c *clients) page(job uint64, page int) []byte {
	pages := c.pages[job]
	if j, err := c.w.committed.state.Job(job, nil); err == nil && j != nil && j.Units == 1 && len(pages) > 1 { // they were not counted
		pages = [][]byte{bytes.Join(pages, nil)}
	}
	if page >= 1 && page <= len(pages) {
		return pages[page-1]
	}
	return nil
}
