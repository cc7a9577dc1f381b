package http

import (
	nethttp "net/http"

	"printq/http/access"
	"printq/http/api"
	"printq/http/command"
	"printq/http/internal/call"
	"printq/http/internal/view"
	"printq/node"
	"printq/queue/queuepb"
)

// A jobCommand returns the command that an action proposes for a job.
type jobCommand func(id uint64, cause *queuepb.Cause) (*queuepb.Command, error)

// act carries out an action and answers with the changed job. It decodes the request into body, a struct that
// contains cause.
func (s *Server) act(w *call.Response, r *nethttp.Request, body any, cause *api.Cause, command jobCommand) error {
	answer, err := s.proposeForJob(w, r, body, cause, command)
	if err != nil {
		return err
	}
	job, err := s.jobAfter(answer)
	if err != nil {
		return notShown(answer.Job, err)
	}
	w.At = answer.Position
	return w.JSON(nethttp.StatusOK, view.Visible(r, job))
}

func (s *Server) proposeForJob(w *call.Response, r *nethttp.Request, body any, cause *api.Cause, command jobCommand) (node.Answer, error) {
	id, err := jobID(r)
	if err != nil {
		return node.Answer{}, err
	}
	c, err := s.member.ReadCause(w, r, body, cause)
	if err != nil {
		return node.Answer{}, err
	}
	access.From(r.Context()).For = c.For
	cmd, err := command(id, c)
	if err != nil {
		return node.Answer{}, err
	}
	answer, err := s.member.ProposeAction(w, r, cmd)
	if err != nil {
		return node.Answer{}, call.AboutJob(id, err)
	}
	return answer, nil
}

func (s *Server) cancel(w *call.Response, r *nethttp.Request) error {
	var body api.Cancel
	return s.act(w, r, &body, &body.Cause, func(id uint64, c *queuepb.Cause) (*queuepb.Command, error) {
		cmd := command.Cancel(id, c)
		cmd.GetCancel().Force, cmd.GetCancel().Only = body.Force, body.Only
		return cmd, nil
	})
}

func (s *Server) hold(w *call.Response, r *nethttp.Request) error {
	var body api.Stop
	return s.act(w, r, &body, &body.Cause, func(id uint64, c *queuepb.Cause) (*queuepb.Command, error) {
		cmd := command.Hold(id, c)
		cmd.GetHold().Force = body.Force
		return cmd, nil
	})
}

func (s *Server) setPriority(w *call.Response, r *nethttp.Request) error {
	var body api.Priority
	return s.act(w, r, &body, &body.Cause, func(id uint64, c *queuepb.Cause) (*queuepb.Command, error) {
		return &queuepb.Command{Body: &queuepb.Command_SetJob{SetJob: &queuepb.SetJob{Job: id, Priority: &body.Priority, Cause: c}}}, nil
	})
}

func (s *Server) move(w *call.Response, r *nethttp.Request) error {
	var body api.Move
	return s.act(w, r, &body, &body.Cause, func(id uint64, c *queuepb.Cause) (*queuepb.Command, error) {
		if body.Printer == "" {
			return nil, call.Invalid(`the printer to move the job to is missing: {"printer":"NAME"}`)
		}
		return &queuepb.Command{Body: &queuepb.Command_Move{
			Move: &queuepb.Move{Job: id, Printer: s.member.PrinterNamed(body.Printer), Force: body.Force, Cause: c},
		}}, call.CheckText("printer", body.Printer)
	})
}

// reprint answers with the new job that it makes.
func (s *Server) reprint(w *call.Response, r *nethttp.Request) error {
	var body api.Reprint
	key := r.Header.Get(api.HeaderKey)
	answer, err := s.proposeForJob(w, r, &body, &body.Cause, func(id uint64, c *queuepb.Cause) (*queuepb.Command, error) {
		return &queuepb.Command{Body: &queuepb.Command_Reprint{
			Reprint: &queuepb.Reprint{Job: id, From: body.From, Printer: s.member.PrinterNamed(body.Printer), Key: key, Cause: c},
		}}, call.CheckText("printer", body.Printer)
	})
	if err != nil {
		return err
	}
	return s.submitted(w, r, answer, jobWait{})
}

func (s *Server) resolve(w *call.Response, r *nethttp.Request) error {
	var body api.Resolve
	return s.act(w, r, &body, &body.Cause, func(id uint64, c *queuepb.Cause) (*queuepb.Command, error) {
		resolve := &queuepb.Resolve{Job: id, Doubt: body.Doubt, Cause: c}
		answers := 0
		if body.Printed != nil {
			resolve.Answer = &queuepb.Resolve_Printed{Printed: *body.Printed}
			answers++
		}
		if body.ReprintFrom != nil {
			resolve.Answer = &queuepb.Resolve_ReprintFrom{ReprintFrom: *body.ReprintFrom}
			answers++
		}
		if body.Done {
			resolve.Answer = &queuepb.Resolve_Done{Done: true}
			answers++
		}
		if answers != 1 {
			return nil, call.Invalid(`say what was printed, in one of three ways: {"printed":N}, {"reprint_from":N} or {"done":true}`)
		}
		return &queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: resolve}}, nil
	})
}

func (s *Server) stepAside(w *call.Response, r *nethttp.Request) error {
	var body api.StepAside
	return s.act(w, r, &body, &body.Cause, func(id uint64, c *queuepb.Cause) (*queuepb.Command, error) {
		return &queuepb.Command{Body: &queuepb.Command_StepAside{StepAside: &queuepb.StepAside{Job: id, Doubt: body.Doubt, Cause: c}}}, nil
	})
}

// release lets a held job print; with at, at the printer where its owner stands.
func (s *Server) release(w *call.Response, r *nethttp.Request) error {
	var body api.Release
	return s.act(w, r, &body, &body.Cause, func(id uint64, c *queuepb.Cause) (*queuepb.Command, error) {
		cmd := command.Release(id, c)
		cmd.GetRelease().At = s.member.PrinterNamed(body.At)
		return cmd, call.CheckText("at", body.At)
	})
}
