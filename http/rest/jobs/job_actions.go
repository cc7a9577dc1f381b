package jobs

import (
	"cmp"
	nethttp "net/http"
	"slices"
	"strconv"
	"strings"

	"printq/http/access"
	"printq/http/api"
	"printq/http/intake"
	"printq/http/rest/call"
	"printq/http/rest/view"
	"printq/queue/queuepb"
)

// A jobCommand returns the command that an action proposes for a job.
type jobCommand func(id uint64, cause *queuepb.Cause) (*queuepb.Command, error)

// act carries out an action and answers with the changed job. It decodes the request into body, a struct that
// contains cause.
func (h *Handler) act(w *call.Response, r *nethttp.Request, body any, cause *api.Cause, command jobCommand) error {
	id, cmd, err := h.readAction(w, r, body, cause, command)
	if err != nil {
		return err
	}
	answer, err := h.ProposeAction(w, r, cmd)
	if err != nil {
		return call.AboutJob(id, err)
	}
	job, err := h.JobAfter(answer)
	if err != nil {
		return NotShown(answer.Job, err)
	}
	w.At = answer.Position
	return w.JSON(nethttp.StatusOK, view.Visible(r, job))
}

// readAction returns the job that a request names, and the command for it.
func (h *Handler) readAction(w *call.Response, r *nethttp.Request, body any, cause *api.Cause, command jobCommand) (uint64, *queuepb.Command, error) {
	id, err := jobID(r)
	if err != nil {
		return 0, nil, err
	}
	c, err := h.ReadCause(w, r, body, cause)
	if err != nil {
		return 0, nil, err
	}
	access.From(r.Context()).For = c.For
	cmd, err := command(id, c)
	return id, cmd, err
}

func (h *Handler) cancel(w *call.Response, r *nethttp.Request) error {
	var body api.Cancel
	return h.act(w, r, &body, &body.Cause, func(id uint64, c *queuepb.Cause) (*queuepb.Command, error) {
		cmd := intake.Cancel(id, c)
		cmd.GetCancel().Force, cmd.GetCancel().Only = body.Force, body.Only
		return cmd, nil
	})
}

func (h *Handler) hold(w *call.Response, r *nethttp.Request) error {
	var body api.Stop
	return h.act(w, r, &body, &body.Cause, func(id uint64, c *queuepb.Cause) (*queuepb.Command, error) {
		cmd := intake.Hold(id, c)
		cmd.GetHold().Force = body.Force
		return cmd, nil
	})
}

func (h *Handler) setPriority(w *call.Response, r *nethttp.Request) error {
	var body api.Priority
	return h.act(w, r, &body, &body.Cause, func(id uint64, c *queuepb.Cause) (*queuepb.Command, error) {
		return &queuepb.Command{Body: &queuepb.Command_SetJob{SetJob: &queuepb.SetJob{Job: id, Priority: &body.Priority, Cause: c}}}, nil
	})
}

func (h *Handler) move(w *call.Response, r *nethttp.Request) error {
	var body api.Move
	return h.act(w, r, &body, &body.Cause, func(id uint64, c *queuepb.Cause) (*queuepb.Command, error) {
		move, err := h.moveOf(body, "printer", c)
		if err != nil {
			return nil, err
		}
		move.Job = id
		return &queuepb.Command{Body: &queuepb.Command_Move{Move: move}}, nil
	})
}

// moveOf returns a move without its job. field is the name of the request's field for the new printer.
func (h *Handler) moveOf(body api.Move, field string, c *queuepb.Cause) (*queuepb.Move, error) {
	if body.Printer == "" {
		return nil, call.Invalid(`the printer to move the job to is missing: {%q:"NAME"}`, field)
	}
	if body.Rest && body.StartOver {
		return nil, call.Invalid("rest and start_over exclude each other")
	}
	return &queuepb.Move{Printer: h.PrinterNamed(body.Printer), Force: body.Force, StartOver: body.StartOver, Rest: body.Rest, Ask: body.Ask, Cause: c},
		call.CheckText(field, body.Printer)
}

// ReprintCommand returns the command for a request to reprint a job.
func (h *Handler) ReprintCommand(w *call.Response, r *nethttp.Request) (*queuepb.Command, error) {
	var body api.Reprint
	key := r.Header.Get(api.HeaderKey)
	_, cmd, err := h.readAction(w, r, &body, &body.Cause, func(id uint64, c *queuepb.Cause) (*queuepb.Command, error) {
		m, err := h.reprintOf(body, key, c)
		if err != nil {
			return nil, err
		}
		m.Job = id
		return &queuepb.Command{Body: &queuepb.Command_Reprint{Reprint: m}}, call.CheckText("printer", body.Printer)
	})
	return cmd, err
}

// reprintOf returns the reprint that a request asks for, without its job.
func (h *Handler) reprintOf(b api.Reprint, key string, cause *queuepb.Cause) (*queuepb.Reprint, error) {
	parts := []bool{b.From > 1, b.FromLabel != 0, b.Labels != "", b.Pages != ""}
	if i := slices.Index(parts, true); slices.Contains(parts[i+1:], true) {
		return nil, call.Invalid("labels, pages, from and from_label exclude each other")
	}
	m := &queuepb.Reprint{From: b.From, FromLabel: b.FromLabel, Priority: b.Priority, Printer: h.PrinterNamed(b.Printer), Key: key, Cause: cause}
	return m, cmp.Or(readRange("labels", b.Labels, &m.FromLabel, &m.LastLabel), readRange("pages", b.Pages, &m.FromPage, &m.LastPage))
}

// readRange reads a range such as "17", "17-19" or "8-", unless text is empty. It leaves last unchanged if the range is open.
func readRange(field, text string, first, last *uint32) error {
	if text == "" {
		return nil
	}
	low, high, isRange := strings.Cut(text, "-")
	from, errFrom := strconv.ParseUint(low, 10, 31)
	to, errTo := strconv.ParseUint(cmp.Or(high, low), 10, 31)
	if errFrom != nil || errTo != nil || from == 0 || to < from {
		return call.Invalid("%s must be a number or a range from 1 on, such as 17, 17-19 or 8-, got %.40q", field, text)
	}
	*first = uint32(from)
	if !isRange || high != "" {
		*last = uint32(to)
	}
	return nil
}

func (h *Handler) resolve(w *call.Response, r *nethttp.Request) error {
	var body api.Resolve
	return h.act(w, r, &body, &body.Cause, func(id uint64, c *queuepb.Cause) (*queuepb.Command, error) {
		resolve := &queuepb.Resolve{Job: id, Doubt: body.Doubt, Cause: c}
		answers := 0
		if body.CameOut != nil {
			resolve.Answer, resolve.Partial = &queuepb.Resolve_CameOut{CameOut: *body.CameOut}, body.Partial
			answers++
		}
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
			return nil, call.Invalid(`say what was printed, in one way: {"came_out":N}, {"printed":N}, {"reprint_from":N} or {"done":true}`)
		}
		if body.Partial != "" && (body.CameOut == nil || body.Partial != "reprint" && body.Partial != "skip") {
			return nil, call.Invalid("partial must be reprint or skip, and needs came_out")
		}
		return &queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: resolve}}, nil
	})
}

func (h *Handler) stepAside(w *call.Response, r *nethttp.Request) error {
	var body api.StepAside
	return h.act(w, r, &body, &body.Cause, func(id uint64, c *queuepb.Cause) (*queuepb.Command, error) {
		return &queuepb.Command{Body: &queuepb.Command_StepAside{StepAside: &queuepb.StepAside{Job: id, Doubt: body.Doubt, Cause: c}}}, nil
	})
}

// release lets a held job print; with at, at the printer where its owner stands.
func (h *Handler) release(w *call.Response, r *nethttp.Request) error {
	var body api.Release
	return h.act(w, r, &body, &body.Cause, func(id uint64, c *queuepb.Cause) (*queuepb.Command, error) {
		cmd := intake.Release(id, c)
		cmd.GetRelease().At, cmd.GetRelease().StartOver = h.PrinterNamed(body.At), body.StartOver
		return cmd, call.CheckText("at", body.At)
	})
}
