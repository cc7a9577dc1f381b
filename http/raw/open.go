package raw

import (
	"context"
	"errors"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// Some senders keep their connection open, and expect each label or receipt to print at once. Others only pause within a document.
// The server cannot tell them apart, so it commits what is complete as one document of a job that may get more (rule R19).

const (
	// silence is how long a document waits for its next label or receipt.
	silence = time.Second
	// patience is how long it waits in total, so that the labels of a sender that never pauses for long print, too.
	patience = 5 * time.Second
	// batchPause is how long a device then stays free for the sender's next document.
	batchPause = 3 * time.Second
)

// A batch is the job to which a connection's next document belongs.
type batch struct {
	// propose commits a command. It does not check the sender's rights, which are those for the Submit that a document replaces.
	propose func(*queuepb.Command, []byte) (node.Answer, error)
	lapse   *time.Timer // calls close; nil: the connection has had no batch

	mu        sync.Mutex // guards the rest against lapse
	job       uint64     // 0: none
	documents uint32
	origin    *queuepb.Command // says who the sender is
}

func (s *Server) newBatch(ctx context.Context) *batch {
	return &batch{propose: func(cmd *queuepb.Command, payload []byte) (node.Answer, error) {
		ctx, cancel := context.WithTimeout(ctx, s.options.CommitTimeout)
		defer cancel()
		return s.options.Node.Propose(ctx, cmd, payload)
	}}
}

// errNoBatch means that a document was not committed, and should be submitted as a job of its own.
var errNoBatch = errors.New("the document is not part of a batch")

// add commits the document of a Submit command as part of the batch. If there is none and more may follow, it begins one.
func (b *batch) add(submit *queuepb.Command, payload []byte, more bool, jobs jobFinder) (node.Answer, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	m := submit.GetSubmit()
	if j, err := jobs.Job(b.job); err != nil || !j.More { // for example, an operator has canceled it
		if !more {
			return node.Answer{}, errNoBatch
		}
		b.origin = proto.CloneOf(submit)
		create := proto.CloneOf(submit)
		create.Body = &queuepb.Command_CreateJob{CreateJob: &queuepb.CreateJob{
			Printer: m.Printer, Name: m.Name, User: m.User, Copies: m.Copies, Priority: m.Priority,
			Hold: m.Hold, HoldUntil: m.HoldUntil, Ttl: m.Ttl, Options: m.Options,
		}}
		a, err := b.propose(create, nil)
		if err != nil {
			return node.Answer{}, errNoBatch
		}
		b.job, b.documents = a.Job, 0
	}
	last := !more || b.documents == queue.MaxParts
	attach := proto.CloneOf(submit)
	attach.Body = &queuepb.Command_AttachDocument{AttachDocument: &queuepb.AttachDocument{
		Job: b.job, Number: b.documents + 1, Last: last, Upload: m.Upload, Chunks: m.Chunks, Bytes: m.Bytes, Sha256: m.Sha256,
		Format: m.Format, Pages: m.Pages, Units: m.Units, Intake: m.Intake,
	}}
	a, err := b.propose(attach, payload)
	if errors.As(err, new(*queue.Refusal)) {
		return a, errNoBatch
	} else if err != nil {
		return a, err
	}
	if j, err := jobs.Job(b.job); err == nil && len(j.Parts) > 0 {
		a.Job = j.Parts[len(j.Parts)-1]
	}
	b.documents++
	if last {
		b.job = 0
	}
	if b.lapse == nil {
		b.lapse = time.AfterFunc(batchPause, b.close)
	}
	b.extend()
	return a, nil
}

// extend restarts the wait for the next document.
func (b *batch) extend() {
	if b.lapse != nil {
		b.lapse.Reset(batchPause)
	}
}

func (b *batch) isOpen() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.job != 0
}

// close frees the device for other senders. If the command fails, the queue frees the device after queue.PartWait.
func (b *batch) close() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.job != 0 {
		b.origin.Body = &queuepb.Command_CloseJob{CloseJob: &queuepb.CloseJob{Job: b.job}}
		_, _ = b.propose(b.origin, nil)
		b.job = 0
	}
}
