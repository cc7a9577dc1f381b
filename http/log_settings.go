package http

import (
	nethttp "net/http"

	"printq/http/api"
	"printq/queue"
	"printq/queue/queuepb"
)

// setLog changes how long log lines are kept, and whether they name jobs.
func (s *Server) setLog(w *response, r *nethttp.Request) error {
	var body api.LogChange
	cause, err := s.readCause(w, r, &body, &body.Cause)
	if err != nil {
		return err
	}
	m := &queuepb.SetLog{JobNames: body.JobNames, Cause: cause}
	if body.Keep != "" {
		keep, err := parseDuration("keep", body.Keep, queue.MaxLogKeep)
		if err != nil {
			return err
		}
		m.Keep = int64(keep)
	}
	if body.Lines != nil {
		if m.Lines = *body.Lines; m.Lines == 0 { // the command would take it for no change
			return invalid("lines must be %d to %d, got 0", queue.MinLogLines, queue.MaxLogLines)
		}
	}
	answer, err := s.proposeAction(w, r, &queuepb.Command{Body: &queuepb.Command_SetLog{SetLog: m}})
	if err != nil {
		return err
	}
	w.at = answer.Position
	return w.json(nethttp.StatusOK, s.describeCluster())
}
