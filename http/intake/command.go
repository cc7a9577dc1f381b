package intake

import (
	"bytes"
	"slices"

	"printq/printer/ticket"
	"printq/queue"
	"printq/queue/queuepb"
)

// Submit returns the command for the job. The caller adds its name, user, key and place in the queue.
func (j *Job) Submit() *queuepb.Submit {
	d := j.document
	// An idempotency key covers what the sender asked for. LPD's keys are made from the request itself.
	var asked ticket.Options
	if j.request.Strict {
		asked = j.request.Options
	}
	copies := max(j.request.Copies, 1)
	return &queuepb.Submit{
		Printer: j.printer.Name, Upload: d.Upload, Chunks: d.Chunks, Bytes: uint64(d.Bytes), Sha256: bytes.Clone(d.SHA256[:]),
		Format: d.Original, Pages: j.Pages, Units: j.Units, Copies: copies, Priority: queue.DefaultPriority,
		Options: asked.List(), Intake: j.intake(asked, copies),
	}
}

// Attach returns the command that gives the document to a created job.
func (j *Job) Attach(created *queue.Job) *queuepb.AttachDocument {
	d, has := j.document, ticket.Of(created.Options)
	delete(has, ticket.PageRanges) // further documents do not inherit it
	return &queuepb.AttachDocument{
		Job: created.Id, Upload: d.Upload, Chunks: d.Chunks, Bytes: uint64(d.Bytes), Sha256: bytes.Clone(d.SHA256[:]),
		Format: d.Original, Pages: j.Pages, Units: j.Units, Intake: j.intake(has, created.Copies),
	}
}

// intake returns how the job differs from one with these options and copies.
func (j *Job) intake(options ticket.Options, copies uint32) *queuepb.Intake {
	m := &queuepb.Intake{Edition: j.printer.Edition, Options: j.changes(options), Warnings: ticket.Record(j.Warnings), Selects: j.Selects}
	m.Moot = j.moot()
	m.Quantities = j.quantities()
	m.Layered = j.document.Layered
	m.CutsGroups = j.document.CutsGroups
	m.LongestCommand = j.document.LongestCommand
	m.MadeForDpi = j.madeForDPI()
	m.Numbered = j.document.Numbered
	if b := j.document.Background; b.Keeps || b.Clears || b.Tolerates {
		m.BackgroundUse = &queuepb.BackgroundUse{Keeps: b.Keeps, Clears: b.Clears, Tolerates: b.Tolerates}
	}
	if j.Format != j.document.Original {
		m.Format = j.Format
	}
	if j.Copies != copies {
		m.Copies = j.Copies
	}
	return m
}

// quantities returns the labels or receipts of the job's units.
func (j *Job) quantities() (list []*queuepb.Quantity) {
	for _, r := range j.document.Runs {
		if j.Selects && r.Obstacle != "" { // each unit is one label, and any of them may be this one
			return []*queuepb.Quantity{{Units: j.Units, Pieces: 1, Obstacle: r.Obstacle}}
		}
		list = append(list, &queuepb.Quantity{Units: r.Units, Pieces: r.Pieces, Obstacle: r.Obstacle})
	}
	return list
}

// moot returns the sender's options that the job has lost without a warning, such as a default that a dialog has sent back.
func (j *Job) moot() []*queuepb.Option {
	if len(j.request.Options) == 0 { // most jobs
		return nil
	}
	return slices.DeleteFunc(j.request.Options.List(), func(o *queuepb.Option) bool {
		return j.Options[o.Name] != "" || slices.ContainsFunc(j.Warnings, func(w ticket.Warning) bool { return w.Option == o.Name })
	})
}

func (j *Job) changes(from ticket.Options) []*queuepb.Option {
	changes := ticket.Options{}
	for _, options := range []ticket.Options{from, j.Options} {
		for name := range options {
			if from[name] != j.Options[name] {
				changes[name] = j.Options[name]
			}
		}
	}
	return changes.List()
}
