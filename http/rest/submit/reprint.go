package submit

import (
	nethttp "net/http"

	"printq/http/rest/call"
	"printq/http/rest/jobs"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// reprint answers with the new job that it makes.
func (h *Handler) reprint(w *call.Response, r *nethttp.Request) error {
	cmd, err := h.jobs.ReprintCommand(w, r)
	if err != nil {
		return err
	}
	respond := func(answer node.Answer, err error) error {
		if err != nil {
			return call.AboutJob(cmd.GetReprint().Job, err)
		}
		return h.jobs.Submitted(w, r, answer, jobs.Wait{})
	}
	if !hasNoKey(cmd) {
		return respond(h.ProposeAction(w, r, cmd))
	}
	if err := h.CheckVersion(r.Context(), queue.VersionOf(cmd)); err != nil {
		return err
	}
	return h.commit(w, r, []*queuepb.Command{cmd}, [][]byte{nil}, func(answers []node.Answer, errs []error) error {
		return respond(answers[0], call.WithOutcome(errs[0]))
	})
}
