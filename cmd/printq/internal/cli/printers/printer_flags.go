package printers

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/ipp"
	"printq/printer"
	"printq/printer/printersetting"
)

// flagPatch returns the settings that the flags of printer set or printer edit name. In edit, an empty value resets a setting, and
// nothing may be given twice. In set, the last value wins.
func flagPatch(c *cobra.Command, edit bool) (patch api.PrinterPatch, err error) {
	patch = api.PrinterPatch{}
	for _, s := range printersetting.Table {
		if s.Kind == printersetting.State || !c.Flags().Changed(s.Flag) {
			continue
		}
		texts := c.Flags().Lookup(s.Flag).Value.(pflag.SliceValue).GetSlice()
		switch s.Kind {
		case printersetting.Defaults, printersetting.Offers:
			patch[s.Name], err = readOptions(s, texts, edit)
		case printersetting.Devices, printersetting.Networks:
			patch[s.Name], err = readList(s, texts, edit)
		default:
			if edit && len(texts) > 1 {
				return nil, cli.Usage("--%s is given %d times: give it once", s.Flag, len(texts))
			}
			patch[s.Name], err = asCell(s, texts[len(texts)-1:])
		}
		if err != nil {
			return nil, err
		}
	}
	return patch, nil
}

// readOptions reads each value of --default or --offer, and joins their options.
func readOptions(s *printersetting.Setting, texts []string, edit bool) (any, error) {
	if !edit && s.Kind == printersetting.Defaults && !strings.ContainsAny(strings.Join(texts, ""), " ;") {
		return oneByOne(s, texts) // all at once, because landscape=false depends on the options before it
	}
	all := map[string]any{}
	for _, text := range texts {
		value, err := readList(s, []string{text}, edit)
		if err != nil {
			return nil, err
		}
		if value == nil && len(texts) == 1 { // resets them all
			return nil, nil
		}
		for name, value := range optionsOf(value) {
			if _, twice := all[name]; twice && (edit || s.Kind == printersetting.Offers) {
				return nil, cli.Usage("--%s: %.64s is given twice", s.Flag, name)
			}
			all[name] = value
		}
	}
	return all, nil
}

// readList reads a list in the command's own notation: spaces separate in edit, and belong to a value in set. Some texts are valid
// in both and differ. So it takes the other notation only where the server would refuse the own, or where that misses an option.
func readList(s *printersetting.Setting, texts []string, edit bool) (any, error) {
	own, other := oneByOne, asCell
	if edit {
		own, other = asCell, oneByOne
	}
	value, err := own(s, texts)
	second, bad := other(s, texts)
	better := err != nil || !isValid(s, value) || len(optionsOf(second)) > len(optionsOf(value))
	resets := slices.Contains(texts, "") || slices.Contains(slices.Collect(maps.Values(optionsOf(second))), nil)
	if better && bad == nil && isValid(s, second) && !resets {
		return second, nil
	}
	return value, err
}

// optionsOf returns the options in the value of a patch, or nil if it has none.
func optionsOf(value any) map[string]any {
	options, _ := value.(map[string]any)
	return options
}

// asCell reads the values together, as the cell of a CSV file.
func asCell(s *printersetting.Setting, texts []string) (any, error) {
	value, err := s.Read(strings.Join(texts, "\n"))
	if err != nil {
		return nil, cli.Usage("--%s: %v", s.Flag, err)
	}
	return value, nil
}

// oneByOne reads each value as one device. It reads print options in the notation of printq submit, and a single value as one offer.
func oneByOne(s *printersetting.Setting, texts []string) (any, error) {
	switch s.Kind {
	case printersetting.Defaults:
		parsed, err := cli.ParseOptions(texts)
		options := map[string]any{}
		for name, value := range parsed {
			options[name] = printersetting.Unquote(value)
		}
		return options, err
	case printersetting.Offers:
		name, values, ok := strings.Cut(texts[0], "=")
		if !ok {
			return nil, cli.Usage("--%s must be NAME=VALUE,..., with each name once, got %q", s.Flag, texts[0])
		}
		return map[string]any{name: printersetting.Unquote(values)}, nil
	}
	trimmed := make([]string, len(texts))
	for i, text := range texts {
		trimmed[i] = strings.TrimSpace(text)
	}
	return trimmed, nil
}

// isValid reports whether a value passes the server's checks, as far as they are known here. It contacts no device.
func isValid(s *printersetting.Setting, value any) bool {
	var v api.PrinterSettings
	if !s.Apart {
		s.Put(&v, value)
	}
	_, err := printersetting.Parse(&v)
	for _, uri := range v.Devices {
		_, bad := printer.Open(uri)
		err = cmp.Or(err, bad)
	}
	for name, values := range v.Offers {
		err = cmp.Or(err, ipp.CheckOffer(name, values))
	}
	return err == nil
}
