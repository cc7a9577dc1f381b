package notify

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"printq/internal/wait"
	"printq/node"
	"printq/node/audit"
	"printq/queue"
)

const (
	// readLines is how many lines a worker reads at a time.
	readLines = 256
	// rest is how long a worker that has caught up lets lines gather, so that a busy log does not wake it for each entry.
	rest = 20 * time.Millisecond
)

// postEvents follows the job log from the cursor. It posts an event only when the one before was accepted.
func (w *worker) postEvents(ctx context.Context) {
	hook := w.newWebhook(w.target.Settings)
	defer hook.close()
	for w.Node.WaitLines(ctx, w.cursor+1) == nil {
		steps, err := w.nextSteps()
		if err != nil && !w.retry(ctx, func() error { steps, err = w.nextSteps(); return err }) {
			return
		}
		for _, s := range steps {
			if s.event != nil && !w.retry(ctx, func() error { return hook.post(ctx, s.event) }) {
				return
			}
			w.mu.Lock()
			w.cursor, w.told = s.seq, s.told
			w.mu.Unlock()
		}
		if len(steps) < readLines && wait.Sleep(ctx, rest) != nil {
			return
		}
	}
}

// A step moves the cursor to seq, once its event is delivered, if it has one.
type step struct {
	seq   uint64
	event *event
	told  audit.Stops // as of seq. It is recorded with the cursor, so that a new leader derives the same events
}

func (w *worker) nextSteps() (steps []step, err error) {
	lines, err := w.Node.Lines(w.cursor+1, readLines)
	if errors.Is(err, node.ErrTrimmed) {
		if lines, err = w.Node.Lines(w.Node.OldestLine(), readLines); err == nil && len(lines) > 0 {
			steps, err = w.lose(lines[0])
		}
	}
	slack := w.target.Settings.Slack
	if slack && len(lines) == readLines && isAboutSite(lines[readLines-1]) { // so that one message tells of all sites
		lines, err = w.Node.Lines(lines[0].Seq, readLines+queue.MaxSites)
	}
	if err != nil {
		return nil, fmt.Errorf("read the log: %w", err)
	}
	told := audit.Stops(w.told)
	for i, l := range lines {
		if !slack && l.Printer != "" {
			after, e, err := printerEventOf(l, told, w.target.Settings)
			if err != nil {
				return nil, err
			}
			if e != nil { // the cursor stays before the line, which may have a second event
				steps = append(steps, step{l.Seq - 1, e, told})
			}
			told = after
		}
		e, err := eventOf(l, w.target.Settings)
		if err == nil && e != nil && e.Data.Job != 0 {
			err = w.describeJob(e, l, lines[i+1:])
		}
		if err != nil {
			return nil, err
		}
		steps = append(steps, step{l.Seq, e, told})
	}
	if slack {
		return mergeSites(steps), nil
	}
	return steps, nil
}

// describeJob adds a completed job's output to its event, and the job's name and key if the target asks for them.
func (w *worker) describeJob(e *event, l queue.Line, following []queue.Line) (err error) {
	names, usage := w.target.Settings.JobNames, new(line)
	if e.Type == "job.completed" || names && e.Data.State != "held" {
		if usage, err = w.lastUsage(l, following); err != nil {
			return err
		}
	}
	if e.Type == "job.completed" {
		e.Data.Output = usage.Output
	}
	if !names {
		return nil
	}
	e.Data.Name, e.Data.Key = usage.Name, usage.Key
	if usage.Key == "" { // the job has not ended, or the log leaves out names
		job, err := w.Node.Job(l.Job)
		if err == nil {
			e.Data.Name, e.Data.Key = job.Name, job.Key
		} else if !errors.Is(err, queue.ErrNoJob) {
			return err
		}
	}
	return nil
}

// lastUsage returns a job's last usage line, or an empty line if there is none. It closely follows the line that has ended the job,
// and so is usually among the following lines, which the caller has read already.
func (w *worker) lastUsage(ended queue.Line, following []queue.Line) (_ *line, err error) {
	isLastUsage := func(l queue.Line) bool { return l.Job == ended.Job && bytes.Contains(l.JSON, []byte(`,"ended":"`)) }
	i := slices.IndexFunc(following, isLastUsage)
	if i < 0 {
		if following, err = w.Node.Lines(ended.Seq, readLines); err != nil {
			return nil, fmt.Errorf("read the log: %w", err)
		}
		i = slices.IndexFunc(following, isLastUsage)
	}
	if i < 0 { // early cluster versions write no usage lines
		return new(line), nil
	}
	return parse(following[i])
}

// lose returns the step over the lines that were deleted.
func (w *worker) lose(oldest queue.Line) ([]step, error) {
	w.Logger.Warn("log lines were deleted before a webhook had their events", "target", w.target.Settings.Name, "after", w.cursor, "before", oldest.Seq)
	e, err := lostEvent(w.cursor, oldest)
	return []step{{oldest.Seq - 1, e, w.told}}, err
}
