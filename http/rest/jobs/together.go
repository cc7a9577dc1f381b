package jobs

import (
	"bufio"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	nethttp "net/http"
	"reflect"
	"slices"

	"google.golang.org/protobuf/proto"

	"printq/http/access"
	"printq/http/api"
	"printq/http/intake"
	"printq/http/rest/call"
	"printq/http/rest/view"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// A result is what an action on many jobs has done with one of them.
type result struct {
	job  uint64
	made uint64 // by a reprint
	err  error
}

// actOnMany returns the handler of POST /v1/jobs:ACTION.
func (h *Handler) actOnMany(action string) func(*call.Response, *nethttp.Request) error {
	return func(w *call.Response, r *nethttp.Request) error {
		var body api.Action
		cause, err := h.ReadCause(w, r, &body, &body.Cause)
		if err != nil {
			return err
		}
		access.From(r.Context()).For = cause.For
		cmd, err := h.togetherOf(r, action, body, cause)
		if err != nil {
			return err
		}
		if w.At, err = h.Barrier(r.Context()); err != nil {
			return err
		}
		ids, err := h.jobsOf(r.Context(), body, cmd.GetTogether())
		if err != nil {
			return err
		}
		most := queue.MaxTogether
		if action == "cancel" && body.Under == "" && body.All {
			most = floodPart
		}
		results, err := h.applyInParts(r.Context(), w, cmd, ids, most)
		if err != nil {
			return err
		}
		h.writeResults(w, r, body.Jobs, results)
		return nil
	}
}

// togetherOf returns the command for a request, without its jobs.
func (h *Handler) togetherOf(r *nethttp.Request, action string, b api.Action, cause *queuepb.Cause) (*queuepb.Command, error) {
	key := r.Header.Get(api.HeaderKey)
	id, _ := json.Marshal([]any{access.From(r.Context()).Name, cmp.Or(key, rand.Text()), action, b}) // it has only plain values
	sum := sha256.Sum256(id)
	m := &queuepb.Together{Id: sum[:16], Printer: h.PrinterNamed(b.Printer), Selected: len(b.Jobs) == 0}
	rest := api.Action{Selector: b.Selector, Cause: b.Cause} // becomes b if the action knows all of its fields
	switch action {
	case "cancel":
		m.Action = &queuepb.Together_Cancel{Cancel: &queuepb.Cancel{Force: b.Force, Only: b.Only, Cause: cause}}
		rest.Force, rest.Only, rest.Unstored = b.Force, b.Only, b.Unstored
	case "hold":
		m.Action, rest.Force = &queuepb.Together_Hold{Hold: &queuepb.Hold{Force: b.Force, Cause: cause}}, b.Force
	case "release":
		m.Action = &queuepb.Together_Release{Release: &queuepb.Release{At: h.PrinterNamed(b.At), StartOver: b.StartOver, Cause: cause}}
		rest.At, rest.StartOver = b.At, b.StartOver
	case "move":
		move, err := h.moveOf(api.Move{Printer: b.To, Force: b.Force, Rest: b.Rest, StartOver: b.StartOver, Ask: b.Ask}, "to", cause)
		if err != nil {
			return nil, err
		}
		m.Action = &queuepb.Together_Move{Move: move}
		rest.To, rest.Force, rest.Rest, rest.StartOver, rest.Ask = b.To, b.Force, b.Rest, b.StartOver, b.Ask
	case "reprint":
		reprint, err := h.reprintOf(api.Reprint{Printer: b.To, Priority: b.Priority, Labels: b.Labels, Pages: b.Pages}, key, cause)
		if err != nil {
			return nil, err
		}
		m.Action = &queuepb.Together_Reprint{Reprint: reprint}
		rest.To, rest.Priority, rest.Labels, rest.Pages = b.To, b.Priority, b.Labels, b.Pages
	}
	if !reflect.DeepEqual(rest, b) {
		return nil, call.Invalid("the request has a field that belongs to another action than %s", action)
	}
	return &queuepb.Command{Key: key, Body: &queuepb.Command_Together{Together: m}},
		cmp.Or(call.CheckKey(key), call.CheckText("printer", b.Printer), call.CheckText("to", b.To), call.CheckText("at", b.At))
}

// jobsOf returns the jobs that a request names or describes. It first cancels the unstored jobs, if the request asks for that, because the
// other cancels free the space that those jobs wait for.
func (h *Handler) jobsOf(ctx context.Context, b api.Action, m *queuepb.Together) ([]uint64, error) {
	onlyUnstored := b.Unstored != nil && len(b.Jobs) == 0 && !b.All && b.Under == ""
	if err := checkSelector(b.Selector); err != nil && !onlyUnstored {
		return nil, err
	}
	if m.GetReprint() != nil && b.All && b.Starting == "" {
		return nil, call.Invalid("all would reprint every job that the printer still keeps: add starting, or select the jobs with under")
	}
	if to := cmp.Or(m.GetMove().GetPrinter(), m.GetReprint().GetPrinter()); to != "" {
		if _, err := h.node.Printer(to); err != nil {
			return nil, err
		}
	}
	if m.Selected && m.Printer != "" || b.Unstored != nil {
		p, err := h.node.Printer(m.Printer)
		if err != nil {
			return nil, err
		}
		if err := h.cancelUnstored(ctx, p, b.Unstored); err != nil {
			return nil, err
		}
	}
	if !m.Selected || onlyUnstored {
		return b.Jobs, nil
	}
	return h.candidates(ctx, b.Selector, m)
}

func (h *Handler) cancelUnstored(ctx context.Context, p *node.PrinterStatus, whose *api.Unstored) (err error) {
	if whose == nil {
		return nil
	}
	if cmd := intake.CancelUnstored(ctx, p, whose.User); cmd != nil {
		_, err = h.Propose(ctx, cmd, nil)
	}
	return err
}

// floodPart is how many jobs one entry cancels if all jobs of a printer are meant. That is the remedy for low memory, and applying an
// entry takes memory for each of its jobs.
const floodPart = 1000

// applyInParts applies an action to jobs that are in their order. Each entry takes up to most of them. Printing continues between two
// entries, and must not reach the jobs of a later one. So a cancel or hold begins with the last jobs, and a move pauses the old printer.
func (h *Handler) applyInParts(ctx context.Context, w *call.Response, cmd *queuepb.Command, ids []uint64, most int) (results []result, err error) {
	m := cmd.GetTogether()
	backward := m.GetCancel() != nil || m.GetHold() != nil
	if len(ids) > queue.MaxTogether && m.GetMove() != nil && m.Printer == "" {
		return nil, call.Invalid("a move of more than %d jobs needs printer, so that they keep their order", queue.MaxTogether)
	}
	ctx = context.WithoutCancel(ctx) // a client that leaves must not leave a printer paused
	for n, more, paused := 0, true, false; more; n++ {
		part := proto.CloneOf(cmd)
		p, size := part.GetTogether(), min(len(ids), most)
		p.Id, p.Jobs, p.More = fmt.Appendf(p.Id, "%d", n), ids[:size], size < len(ids)
		p.Resume = paused && !p.More
		if backward {
			p.Jobs = ids[len(ids)-size:]
		}
		tried := p.Jobs
		done, r, err := h.applyPart(ctx, w, part)
		if err != nil {
			return nil, err
		}
		seen := map[uint64]bool{}
		for _, x := range done {
			seen[x.job] = true
		}
		if !r.Repeated { // a repeated entry may have had other jobs than this one
			for _, id := range tried {
				seen[id] = true
			}
		}
		ids = slices.DeleteFunc(slices.Clone(ids), func(id uint64) bool { return seen[id] })
		more = r.Results.GetMore() || !r.Repeated && len(ids) > 0
		paused = paused || r.Results.GetPaused()
		if backward {
			done, results = results, done
		}
		results = append(results, done...)
	}
	return results, nil
}

// applyPart proposes one Together.
func (h *Handler) applyPart(ctx context.Context, w *call.Response, cmd *queuepb.Command) (results []result, _ node.Answer, _ error) {
	ctx, cancel := call.WithTimeout(ctx, h.CommitTimeout)
	defer cancel()
	if err := h.CheckVersion(ctx, queue.VersionOf(queue.CommandFor(cmd, 0))); err != nil {
		return nil, node.Answer{}, err
	}
	if h.CheckVersion(ctx, queue.VersionOf(cmd)) != nil {
		return h.applyEach(ctx, cmd), node.Answer{}, nil
	}
	answer, denied, err := h.node.ProposeTogether(ctx, cmd)
	if err == nil && answer.Results == nil { // the answer came with a snapshot, which has the results, too
		answer, _, err = h.node.ProposeTogether(ctx, proto.CloneOf(cmd))
	}
	if err != nil {
		return nil, answer, call.WithOutcome(err)
	}
	w.At = answer.Position
	if answer.Repeated {
		w.Header().Set(api.HeaderRepeated, "true")
	}
	refused := map[uint64]error{}
	for _, r := range answer.Results.GetRefused() {
		refused[r.Job] = &queue.Refusal{Code: r.Code, Values: r.Values}
	}
	for i, id := range answer.Results.GetJobs() {
		results = append(results, result{job: id, err: refused[id]})
		if made := answer.Results.Made; made != nil {
			results[i].made = made[i]
		}
		delete(denied, id)
	}
	for _, id := range slices.Sorted(maps.Keys(denied)) {
		results = append(results, result{job: id, err: denied[id]})
	}
	return results, answer, nil
}

// applyEach stands in for a Together until a rolling upgrade has raised the cluster version. The jobs may then change in several entries.
func (h *Handler) applyEach(ctx context.Context, cmd *queuepb.Command) []result {
	m := cmd.GetTogether()
	results := make([]result, len(m.Jobs))
	var cmds []*queuepb.Command
	var proposed []*result
	for i, id := range m.Jobs {
		results[i].job = id
		if j, err := h.node.Job(id); err == nil && access.From(ctx).Sees(j.Job) { // the guard refuses the other jobs
			results[i].err = queue.Excluded(m, j.Job, queue.JobState(j.State) == queue.Processing)
		}
		if results[i].err == nil {
			cmds, proposed = append(cmds, queue.CommandFor(cmd, id)), append(proposed, &results[i])
		}
	}
	answers, errs := h.node.ProposeAll(ctx, cmds, make([][]byte, len(cmds)))
	for i, r := range proposed {
		r.made, r.err = answers[i].Job, call.WithOutcome(errs[i])
	}
	return results
}

// writeResults writes the response. It follows the order of the named jobs, if there are any. A long one leaves out the jobs' descriptions.
// Only one job is encoded at a time, because canceling a flood has to work on a member that is low on memory.
func (h *Handler) writeResults(w *call.Response, r *nethttp.Request, named []uint64, results []result) {
	if len(named) > 0 {
		byJob := map[uint64]result{}
		for _, x := range results {
			byJob[x.job] = x
		}
		results = nil
		for _, id := range named {
			results = append(results, byJob[id])
		}
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	out := bufio.NewWriterSize(w, 32<<10)
	defer out.Flush()
	out.WriteByte('[')
	for i, x := range results {
		if i > 0 {
			out.WriteByte(',')
		}
		item, _ := json.Marshal(h.itemOf(r, x, len(results) <= queue.MaxTogether)) // it has only plain values
		if _, err := out.Write(item); err != nil {
			return // the client has left
		}
	}
	out.WriteString("]\n")
}

func (h *Handler) itemOf(r *nethttp.Request, x result, withJob bool) api.BatchItem {
	item := api.BatchItem{ID: x.job, Status: nethttp.StatusOK}
	if x.err == nil && withJob {
		job, err := h.node.Job(cmp.Or(x.made, x.job))
		if err == nil {
			item.Job = new(view.Visible(r, job))
		} else {
			x.err = NotShown(x.job, err)
		}
	}
	if x.err != nil {
		p := call.ProblemOf(call.AboutJob(x.job, x.err), true)
		item.Status, item.Problem = p.Status, &p
	}
	return item
}
