package fleet

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"printq/http/api"
	"printq/internal/ticket"
)

// Put writes the text of a cell or a flag into a patch. Empty text resets the setting. An option without a value, as in
// sides=, is removed, and options that the text does not name stay.
func (c *Column) Put(patch api.PrinterPatch, text string) (err error) {
	var value any
	switch {
	case text == "":
	case c.Kind == Keyword:
		value = strings.ToLower(text)
	case c.Kind == Devices:
		value = splitDevices(text)
	case c.Kind == Words:
		value = strings.FieldsFunc(text, isSeparator)
	case c.Kind == Options:
		value, err = c.parseOptions(text)
	default:
		value = text
	}
	patch[cmp.Or(c.Field, c.Name)] = value
	return err
}

// Exclude completes a patch that sets only one of devices and alias_of: a printer has one or the other.
func Exclude(patch api.PrinterPatch) {
	switch devices, alias := patch["devices"] != nil, patch[aliasColumn] != nil; {
	case devices && !alias:
		patch[aliasColumn] = nil
	case alias && !devices:
		patch["devices"] = nil
	}
}

func isSeparator(r rune) bool { return unicode.IsSpace(r) || r == ',' || r == ';' }

// nextDevice matches the gap before a further URI. Spaces and commas also occur inside of URIs.
var nextDevice = regexp.MustCompile(`[\s,;]+([A-Za-z]+:/)`)

func splitDevices(text string) []string {
	return strings.FieldsFunc(nextDevice.ReplaceAllString(text, "\n$1"), func(r rune) bool { return r == '\n' })
}

// parseOptions parses "media=A4,Tray2 landscape". An option with an empty value becomes nil.
func (c *Column) parseOptions(text string) (map[string]any, error) {
	options, notation := map[string]any{}, ticket.OffersList
	if c.Name == defaultsColumn {
		notation = ticket.DefaultsList
	}
	for _, option := range notation.Split(text) {
		name, value, isPair := strings.Cut(option, "=")
		switch _, twice := options[name]; {
		case !isPair && (c.Name != defaultsColumn || ticket.Find(name) == nil):
			return nil, fmt.Errorf("want NAME=VALUE, got %.64q", option)
		case twice:
			return nil, fmt.Errorf("%.64s is given twice", name)
		case isPair && value == "":
			options[name] = nil
		default:
			options[name] = value
		}
	}
	return options, nil
}

// change returns what makes a printer agree with a row. The printer is old; nil if it does not exist.
func (r *Row) change(old *api.Printer) (api.PrinterChange, error) {
	change := api.PrinterChange{Name: r.Name, Patch: api.PrinterPatch{}}
	for _, c := range Columns {
		text, given := r.Cells[c.Name]
		if !given {
			continue
		}
		if err := c.apply(&change, text, cmp.Or(old, newPrinter())); err != nil {
			return change, fmt.Errorf("%s: %w", c.Name, err)
		}
	}
	Exclude(change.Patch)
	return change, nil
}

// matches reports whether each cell is what an export of the printer would have.
func (r *Row) matches(p *api.Printer) bool {
	return !slices.ContainsFunc(Columns, func(c Column) bool {
		text, given := r.Cells[c.Name]
		return given && text != c.Cell(p)
	})
}

// newPrinter returns a printer with nothing set.
func newPrinter() *api.Printer {
	return &api.Printer{Accepting: true, InDoubt: "wait", Pool: "balanced", Durability: "majority"}
}

// apply adds a cell to a change. A cell has all options of its column, so the others are removed.
func (c *Column) apply(change *api.PrinterChange, text string, old *api.Printer) error {
	if c.Kind == State {
		return c.act(change, text, old)
	}
	if c.Name == plainColumn && text+c.Cell(old) == "" { // every export has the column, and older clusters refuse the setting
		return nil
	}
	if err := c.Put(change.Patch, text); err != nil {
		return err
	}
	if options, ok := change.Patch[c.Name].(map[string]any); ok {
		for name := range map[string]map[string]string{defaultsColumn: old.Defaults, "offers": old.Offers}[c.Name] {
			if _, named := options[name]; !named {
				options[name] = nil
			}
		}
	}
	return nil
}

func (c *Column) act(change *api.PrinterChange, text string, old *api.Printer) error {
	on, action := isYes(text), c.Off
	switch {
	case text == "":
		return nil
	case on:
		action = c.On
	case !slices.Contains([]string{"no", "n", "false", "0", "off"}, strings.ToLower(text)):
		return fmt.Errorf("want yes or no, got %.64q", text)
	}
	if action != "" && on != isYes(c.Cell(old)) {
		change.Actions = append(change.Actions, action)
	}
	return nil
}

func isYes(text string) bool {
	return slices.Contains([]string{"yes", "y", "true", "1", "on", "x"}, strings.ToLower(text))
}
