package fleet

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"printq/http/api"
	"printq/printer/printersetting"
)

// Exclude completes a patch that sets only one of devices and alias_of: a printer has one or the other.
func Exclude(patch api.PrinterPatch) {
	switch devices, alias := patch["devices"] != nil, patch[aliasColumn] != nil; {
	case devices && !alias:
		patch[aliasColumn] = nil
	case alias && !devices:
		patch["devices"] = nil
	}
}

// change returns what makes a printer agree with a row. The printer is old; nil if it does not exist.
func (r *Row) change(old *api.Printer) (api.PrinterChange, error) {
	change := api.PrinterChange{Name: r.Name, Patch: api.PrinterPatch{}}
	for _, s := range printersetting.Table {
		if text, given := r.Cells[s.Column]; given {
			if err := apply(s, &change, text, cmp.Or(old, newPrinter())); err != nil {
				return change, fmt.Errorf("%s: %w", s.Column, err)
			}
		}
	}
	Exclude(change.Patch)
	return change, nil
}

// matches reports whether each cell is what an export of the printer would have.
func (r *Row) matches(p *api.Printer) bool {
	return !slices.ContainsFunc(printersetting.Table, func(s *printersetting.Setting) bool {
		text, given := r.Cells[s.Column]
		return given && !s.IsCell(text, p)
	})
}

// newPrinter returns a printer with nothing set.
func newPrinter() *api.Printer { return &api.Printer{Accepting: true} }

// apply adds a cell to a change. A cell has all options of its column, so the others are removed.
func apply(s *printersetting.Setting, change *api.PrinterChange, text string, old *api.Printer) (err error) {
	if s.Kind == printersetting.State {
		return act(s, change, text, old)
	}
	if change.Patch[s.Name], err = s.Read(text); err != nil {
		return err
	}
	if options, ok := change.Patch[s.Name].(map[string]any); ok {
		for _, option := range s.Texts(old) {
			if name, _, _ := strings.Cut(option, "="); options[name] == nil {
				options[name] = nil
			}
		}
	}
	return nil
}

func act(s *printersetting.Setting, change *api.PrinterChange, text string, old *api.Printer) error {
	on, action := isYes(text), s.Off
	switch {
	case text == "":
		return nil
	case on:
		action = s.On
	case !slices.Contains([]string{"no", "n", "false", "0", "off"}, strings.ToLower(text)):
		return fmt.Errorf("want yes or no, got %.64q", text)
	}
	if action != "" && on != isYes(s.Cell(old)) {
		change.Actions = append(change.Actions, action)
	}
	return nil
}

func isYes(text string) bool {
	return slices.Contains([]string{"yes", "y", "true", "1", "on", "x"}, strings.ToLower(text))
}
