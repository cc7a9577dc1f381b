package cluster

import (
	nethttp "net/http"

	"printq/http/api"
	"printq/http/rest/call"
	"printq/queue"
	"printq/queue/queuepb"
)

// setLog changes how long log lines are kept, and whether they name jobs.
func (h *Handler) setLog(w *call.Response, r *nethttp.Request) error {
	var body api.LogChange
	cause, err := h.ReadCause(w, r, &body, &body.Cause)
	if err != nil {
		return err
	}
	m := &queuepb.SetLog{JobNames: body.JobNames, Cause: cause}
	if body.Keep != "" {
		keep, err := call.ParseDuration("keep", body.Keep, queue.MaxLogKeep)
		if err != nil {
			return err
		}
		m.Keep = int64(keep)
	}
	if body.Lines != nil {
		if m.Lines = *body.Lines; m.Lines == 0 { // the command would take it for no change
			return call.Invalid("lines must be %d to %d, got 0", queue.MinLogLines, queue.MaxLogLines)
		}
	}
	answer, err := h.ProposeAction(w, r, &queuepb.Command{Body: &queuepb.Command_SetLog{SetLog: m}})
	if err != nil {
		return err
	}
	w.At = answer.Position
	return w.JSON(nethttp.StatusOK, h.describeCluster())
}
