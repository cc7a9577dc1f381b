package cluster

import (
	"context"
	"fmt"
	nethttp "net/http"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"printq/http/api"
	"printq/http/notify"
	"printq/http/rest/call"
	"printq/http/rest/view"
	"printq/queue"
	"printq/queue/queuepb"
)

// A Notifier knows the targets of notifications. [notify.Notifier] describes the methods.
type Notifier interface {
	Targets() ([]*queue.Target, error)
	Prepare(s *queuepb.TargetSettings) error
	Test(ctx context.Context, s *queuepb.TargetSettings) error
}

// notifying lets next answer if the server has a Notifier.
func (h *Handler) notifying(next call.HandlerFunc) call.HandlerFunc {
	if h.notifier == nil {
		return func(*call.Response, *nethttp.Request) error {
			return fmt.Errorf("%w: this member sends no notifications", call.ErrNoRoute)
		}
	}
	return next
}

func (h *Handler) targets(w *call.Response, r *nethttp.Request) error {
	if err := h.Read(w, r, call.ParseQuery(r, "consistency")); err != nil {
		return err
	}
	targets, err := h.notifier.Targets()
	if err != nil {
		return err
	}
	list := api.Targets{Targets: []api.Target{}}
	for _, t := range targets {
		list.Targets = append(list.Targets, targetOf(t))
	}
	return w.JSON(nethttp.StatusOK, list)
}

// targetOf leaves out the URL and the secret.
func targetOf(t *queue.Target) api.Target {
	s := t.Settings
	shown := api.Target{
		Name: s.Name, Kind: "webhook", Address: s.Address, Printers: append([]string{}, s.Printers...), By: t.By, Made: view.TimeOf(t.Made),
		Cursor: t.Cursor, Failure: t.Failure, Mail: api.Mail{JobNames: s.JobNames},
	}
	if t.FailingSince != 0 {
		shown.FailingSince = view.TimeOf(t.FailingSince)
	}
	if s.Slack {
		shown.Format = "slack"
	}
	if m := s.Mail; m != nil {
		shown.Kind, shown.Cursor = "mail", 0
		shown.Open = len(t.Told)
		shown.Mail = api.Mail{From: m.From, To: m.To, Delay: time.Duration(m.Delay).String(), JobNames: m.JobNames, Supplies: m.Supplies, Link: m.Link}
	}
	return shown
}

// addTarget adds a target. A webhook's secret is only in this answer.
func (h *Handler) addTarget(w *call.Response, r *nethttp.Request) error {
	var body api.NewTarget
	cause, err := h.ReadCause(w, r, &body, &body.Cause)
	if err != nil {
		return err
	}
	settings, err := h.targetSettings(&body)
	if err != nil {
		return err
	}
	answer, err := h.ProposeAction(w, r, &queuepb.Command{Body: &queuepb.Command_AddTarget{AddTarget: &queuepb.AddTarget{Settings: settings, Cause: cause}}})
	if err != nil {
		return err
	}
	w.At = answer.Position
	added, err := h.targetNamed(body.Name)
	if err != nil {
		return fmt.Errorf("%w: %v", call.ErrNotShown, err)
	}
	shown := targetOf(added)
	if settings.Mail == nil && !settings.Slack {
		shown.Secret = notify.SecretText(settings.Secret)
	}
	return w.JSON(nethttp.StatusCreated, shown)
}

func (h *Handler) targetSettings(body *api.NewTarget) (*queuepb.TargetSettings, error) {
	if err := call.CheckText("name", body.Name); err != nil {
		return nil, err
	}
	settings := &queuepb.TargetSettings{Name: body.Name, Url: body.URL, Slack: body.Format == "slack"}
	if !settings.Slack && body.Format != "" && body.Format != "standard" {
		return nil, call.Invalid("format must be standard or slack, got %.40q", body.Format)
	}
	for _, name := range body.Printers {
		if err := call.CheckText("printers", name); err != nil {
			return nil, err
		}
		if strings.Contains(strings.TrimSuffix(name, "*"), "*") {
			return nil, call.Invalid("printers may have * only at the end, as in ward3-*, got %q", name)
		}
		settings.Printers = append(settings.Printers, h.PrinterNamed(name))
	}
	mail := &queuepb.MailSettings{From: body.From, To: body.To, JobNames: body.JobNames, Supplies: body.Supplies, Link: body.Link}
	if body.Delay != "" {
		delay, err := call.ParseDuration("delay", body.Delay, notify.MaxDelay)
		if err != nil {
			return nil, err
		}
		mail.Delay = int64(delay)
	}
	if proto.Size(mail) > 0 {
		settings.Mail = mail
	}
	if err := h.notifier.Prepare(settings); err != nil {
		return nil, call.Invalid("%v", err)
	}
	return settings, nil
}

func (h *Handler) targetNamed(name string) (*queue.Target, error) {
	targets, err := h.notifier.Targets()
	if err != nil {
		return nil, err
	}
	for _, t := range targets {
		if t.Settings.Name == name {
			return t, nil
		}
	}
	return nil, &queue.Refusal{Code: "no-target", Values: []string{name}}
}

func (h *Handler) removeTarget(w *call.Response, r *nethttp.Request) error {
	var body api.Cause
	cause, err := h.ReadCause(w, r, &body, &body)
	if err != nil {
		return err
	}
	m := &queuepb.RemoveTarget{Name: r.PathValue("target"), Cause: cause}
	if err := call.CheckText("the target's name", m.Name); err != nil {
		return err
	}
	answer, err := h.ProposeAction(w, r, &queuepb.Command{Body: &queuepb.Command_RemoveTarget{RemoveTarget: m}})
	if err != nil {
		return err
	}
	w.At = answer.Position
	w.WriteHeader(nethttp.StatusNoContent)
	return nil
}

// testTarget sends a test message from this member. A receiver's failure is the result of the test, not an error of the
// request, which clients would repeat at the next member.
func (h *Handler) testTarget(w *call.Response, r *nethttp.Request) error {
	if err := h.Read(w, r, call.ParseQuery(r)); err != nil {
		return err
	}
	t, err := h.targetNamed(r.PathValue("target"))
	if err != nil {
		return err
	}
	result := api.TargetTest{Member: h.ID, Delivered: true}
	if err := h.notifier.Test(r.Context(), t.Settings); err != nil {
		result.Delivered, result.Failure = false, err.Error()
	} else {
		h.resumeTarget(r.Context(), t.Settings.Name)
	}
	return w.JSON(nethttp.StatusOK, result)
}

// resumeTarget asks the leader to end its pause for a target. The test has succeeded even if that fails.
func (h *Handler) resumeTarget(ctx context.Context, name string) {
	cmd := &queuepb.Command{Body: &queuepb.Command_ResumeTarget{ResumeTarget: &queuepb.ResumeTarget{Name: name}}}
	if _, err := h.Propose(ctx, cmd, nil); err != nil {
		h.Logger.Warn("the leader was not told of a successful test, so the target may stay paused", "target", name, "error", err)
	}
}
