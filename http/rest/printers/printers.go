package printers

import (
	"cmp"
	"errors"
	"fmt"
	nethttp "net/http"

	"printq/http/api"
	"printq/http/rest/call"
	"printq/http/rest/view"
	"printq/queue"
	"printq/queue/queuepb"
)

func (h *Handler) printers(w *call.Response, r *nethttp.Request) error {
	if err := h.Read(w, r, call.ParseQuery(r, "consistency")); err != nil {
		return err
	}
	printers, err := h.node.Printers()
	if err != nil {
		return err
	}
	list := api.Printers{Printers: make([]api.Printer, len(printers))}
	for i := range printers {
		list.Printers[i] = view.PrinterOf(&printers[i])
	}
	return w.JSON(nethttp.StatusOK, list)
}

func (h *Handler) printer(w *call.Response, r *nethttp.Request) error {
	if err := h.Read(w, r, call.ParseQuery(r, "consistency")); err != nil {
		return err
	}
	return h.showPrinter(w, r)
}

// showPrinter answers with the printer that the path names.
func (h *Handler) showPrinter(w *call.Response, r *nethttp.Request, warnings ...api.Warning) error {
	p, err := h.node.Printer(r.PathValue("printer"))
	if err != nil {
		return err
	}
	shown := view.PrinterOf(p)
	shown.Warnings = append(warnings, settingWarnings(&p.Settings)...)
	shown.Warnings = append(shown.Warnings, redirectWarnings(p)...)
	shown.Warnings = append(shown.Warnings, releaseWarnings(p)...)
	shown.Warnings = append(shown.Warnings, languageWarnings(p)...)
	if h.choices != nil {
		shown.Choices = h.choices(p)
	}
	w.Header().Set("ETag", shown.ETag)
	w.Header().Set("Cache-Control", "no-store") // the state changes while the ETag stays
	return w.JSON(nethttp.StatusOK, shown)
}

// A printerCommand returns the command that an action proposes for a printer.
type printerCommand func(name string, cause *queuepb.Cause) (*queuepb.Command, error)

// actPrinter carries out an action and answers with the changed printer. It decodes the request into body, a struct that
// contains cause.
func (h *Handler) actPrinter(w *call.Response, r *nethttp.Request, body any, cause *api.Cause, command printerCommand) error {
	if err := h.proposeForPrinter(w, r, body, cause, command); err != nil {
		return err
	}
	return h.showPrinter(w, r)
}

func (h *Handler) proposeForPrinter(w *call.Response, r *nethttp.Request, body any, cause *api.Cause, command printerCommand) error {
	name := r.PathValue("printer")
	if err := call.CheckText("the printer's name", name); err != nil {
		return err
	}
	c, err := h.ReadCause(w, r, body, cause)
	if err != nil {
		return err
	}
	cmd, err := command(name, c)
	if err != nil {
		return err
	}
	answer, err := h.ProposeAction(w, r, cmd)
	w.At = answer.Position
	return err
}

// setPrinter creates a printer or replaces its settings.
func (h *Handler) setPrinter(w *call.Response, r *nethttp.Request) error {
	var warnings []api.Warning
	if other := h.PrinterNamed(r.PathValue("printer")); other != r.PathValue("printer") {
		warnings = []api.Warning{{Code: "name-alike", Message: "this is a new printer: " + other + ", whose name differs only in case, is unchanged"}}
	}
	name := r.PathValue("printer")
	if err := call.CheckText("the printer's name", name); err != nil {
		return err
	}
	var body api.PrinterSettings
	cause, err := h.ReadCause(w, r, &body, &body.Cause)
	if err != nil {
		return err
	}
	asked, badCondition := conditionOf(r)
	for merges := 1; ; merges++ {
		if asked != nil || merges > 1 { // otherwise, the command's own condition detects that this member is behind
			if _, err := h.Barrier(r.Context()); err != nil {
				return err
			}
		}
		merged, condition := h.keepRelease(name, body, asked)
		settings, badSettings := h.settingsOf(&merged)
		if err := cmp.Or(h.checkNewAddresses(r.Context(), name, devicesOf(&body)), badSettings, badCondition); err != nil {
			return err
		}
		m := &queuepb.SetPrinter{Name: name, Settings: settings, Cause: cause, Condition: condition}
		answer, err := h.ProposeAction(w, r, &queuepb.Command{Body: &queuepb.Command_SetPrinter{SetPrinter: m}})
		if errors.Is(err, queue.ErrCondition) && condition != asked && merges < maxMerges {
			continue
		}
		w.At = answer.Position
		if err != nil {
			return err
		}
		return h.showPrinter(w, r, warnings...)
	}
}

func (h *Handler) removePrinter(w *call.Response, r *nethttp.Request) error {
	var body api.Cause
	err := h.proposeForPrinter(w, r, &body, &body, func(name string, c *queuepb.Cause) (*queuepb.Command, error) {
		condition, err := conditionOf(r)
		return &queuepb.Command{Body: &queuepb.Command_RemovePrinter{
			RemovePrinter: &queuepb.RemovePrinter{Name: name, Cause: c, Condition: condition},
		}}, err
	})
	if err == nil {
		w.WriteHeader(nethttp.StatusNoContent)
	} else if name := h.PrinterNamed(r.PathValue("printer")); errors.Is(err, queue.ErrNoPrinter) && name != r.PathValue("printer") {
		return fmt.Errorf("%w; to remove %s, spell its name exactly", err, name)
	}
	return err
}

// printerAction returns the handler of an action that needs only the printer.
func (h *Handler) printerAction(command func(name string, cause *queuepb.Cause) *queuepb.Command) call.HandlerFunc {
	return func(w *call.Response, r *nethttp.Request) error {
		var body api.Cause
		return h.actPrinter(w, r, &body, &body, func(name string, c *queuepb.Cause) (*queuepb.Command, error) { return command(name, c), nil })
	}
}

func (h *Handler) resumePrinter(w *call.Response, r *nethttp.Request) error {
	var body api.Resume
	return h.actPrinter(w, r, &body, &body.Cause, func(name string, c *queuepb.Cause) (*queuepb.Command, error) {
		return &queuepb.Command{Body: &queuepb.Command_ResumePrinter{
			ResumePrinter: &queuepb.ResumePrinter{Name: name, Restarted: body.Restarted, Cause: c},
		}}, nil
	})
}

// maxDescription is the longest text that IPP allows for printer-info and printer-location (RFC 8011 §5.4.6, §5.4.5).
const maxDescription = 127

// describePrinter changes the texts that the request contains, and leaves the others as they are.
func (h *Handler) describePrinter(w *call.Response, r *nethttp.Request) error {
	var body api.Description
	return h.actPrinter(w, r, &body, &body.Cause, func(name string, c *queuepb.Cause) (*queuepb.Command, error) {
		return &queuepb.Command{Body: &queuepb.Command_DescribePrinter{
			DescribePrinter: &queuepb.DescribePrinter{Printer: name, Info: body.Info, Location: body.Location, Message: body.OperatorMessage, Cause: c},
		}}, cmp.Or(checkDescription(body.Info, body.Location), checkDescribing("operator_message", body.OperatorMessage))
	})
}

// checkDescription checks those of a printer's texts that are not nil.
func checkDescription(info, location *string) error {
	return cmp.Or(checkDescribing("info", info), checkDescribing("location", location))
}

func checkDescribing(field string, text *string) error {
	switch {
	case text == nil:
		return nil
	case len(*text) > maxDescription:
		return call.Invalid("%s may have at most %d bytes, got %d", field, maxDescription, len(*text))
	}
	return call.CheckText(field, *text)
}
