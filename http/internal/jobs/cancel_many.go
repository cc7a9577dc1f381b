package jobs

import (
	"cmp"
	"context"
	nethttp "net/http"

	"printq/http/access"
	"printq/http/api"
	"printq/http/command"
	"printq/http/internal/call"
	"printq/http/internal/unstored"
	"printq/http/internal/view"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// maxCancels is how many jobs one request may cancel.
const maxCancels = 1000

// cancelMany cancels jobs of a printer, and answers with a result for each. They are the commands of single cancels, with the same
// rights, keys and log lines, but share entries.
func (h *Handler) cancelMany(w *call.Response, r *nethttp.Request) error {
	var body struct {
		Printer  string   `json:"printer"`
		Jobs     []uint64 `json:"jobs"`
		Unstored *struct {
			User string `json:"user"`
		} `json:"unstored"`
		api.Stop
	}
	cause, err := h.ReadCause(w, r, &body, &body.Cause)
	if err != nil {
		return err
	}
	if body.Printer == "" || len(body.Jobs) == 0 && body.Unstored == nil || len(body.Jobs) > maxCancels {
		return call.Invalid(`name a printer and 1 to %d of its jobs: {"printer":"NAME","jobs":[1,2]}`, maxCancels)
	}
	caller, key := access.From(r.Context()), r.Header.Get(api.HeaderKey)
	caller.For = cause.For
	cancelOf := func(id uint64) *queuepb.Command {
		cmd := command.Cancel(id, cause)
		cmd.GetCancel().Force = body.Force
		return cmd
	}
	if err := cmp.Or(call.CheckKey(key), call.CheckText("printer", body.Printer)); err != nil {
		return err
	}
	if w.At, err = h.Barrier(r.Context()); err != nil {
		return err
	}
	results, printer := make([]api.BatchItem, len(body.Jobs)), h.PrinterNamed(body.Printer)
	if body.Unstored != nil { // first, because the other cancels free the space that these jobs wait for
		if err := h.cancelUnstored(r.Context(), printer, body.Unstored.User); err != nil {
			return err
		}
	}
	var commands []*queuepb.Command
	var places []int
	for i, id := range body.Jobs {
		if err := h.checkStillAt(caller, id, printer); err != nil {
			results[i] = failedCancel(id, err)
			continue
		}
		cmd := cancelOf(id)
		cmd.Key = key
		commands, places = append(commands, cmd), append(places, i)
	}
	ctx, cancel := call.WithTimeout(r.Context(), h.CommitTimeout)
	defer cancel()
	answers, errs := h.node.ProposeAll(ctx, commands, make([][]byte, len(commands)))
	for n, i := range places {
		results[i] = h.cancelResult(r, body.Jobs[i], answers[n], errs[n])
		if answers[n].Index > w.At.Index {
			w.At = answers[n].Position
		}
	}
	return w.JSON(nethttp.StatusOK, results)
}

func (h *Handler) cancelUnstored(ctx context.Context, printer, user string) error {
	p, err := h.node.Printer(printer)
	if err != nil {
		return err
	}
	if cmd := unstored.Cancel(ctx, p, user); cmd != nil {
		_, err = h.Propose(ctx, cmd, nil)
	}
	return err
}

// checkStillAt refuses a job that has left a printer. Callers learn nothing here of jobs that they do not see: the guard refuses those.
func (h *Handler) checkStillAt(c *access.Caller, id uint64, printer string) error {
	j, err := h.node.Job(id)
	if err != nil || !c.Sees(j.Job) {
		return nil
	}
	if state := queue.JobState(j.State); j.Printer != printer || state.Ended() && state != queue.Canceled { // a repeat finds it canceled
		return call.Impossible("job %d has ended, or is not at %s", id, printer)
	}
	return nil
}

func (h *Handler) cancelResult(r *nethttp.Request, id uint64, answer node.Answer, err error) api.BatchItem {
	if err != nil {
		return failedCancel(id, call.WithOutcome(err))
	}
	job, err := h.JobAfter(answer)
	if err != nil {
		return failedCancel(id, NotShown(id, err))
	}
	return api.BatchItem{Status: nethttp.StatusOK, Job: new(view.Visible(r, job))}
}

func failedCancel(id uint64, err error) api.BatchItem {
	p := call.ProblemOf(call.AboutJob(id, err), true)
	return api.BatchItem{Status: p.Status, Problem: &p}
}
