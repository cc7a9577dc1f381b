package printers

import (
	"cmp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/ipp"
	"printq/internal/printersetting"
	"printq/printer"
)

// A reading turns all values of a flag that takes a list into the value of a patch.
type reading func(s *printersetting.Setting, texts []string) (any, error)

// flagPatch returns the settings that a command's flags name. Some lists, such as --offer 'media-source=Tray 1', are valid in
// both readings and differ. So each command has its own, and takes the other only where the server would refuse that.
func flagPatch(c *cobra.Command, own, other reading) (api.PrinterPatch, error) {
	patch := api.PrinterPatch{}
	for _, s := range printersetting.Table {
		if s.Kind == printersetting.State || !c.Flags().Changed(s.Flag) {
			continue
		}
		texts := c.Flags().Lookup(s.Flag).Value.(pflag.SliceValue).GetSlice()
		if s.Kind == printersetting.Text || s.Kind == printersetting.Keyword || s.Kind == printersetting.Duration {
			patch[s.Name], _ = s.Read(texts[len(texts)-1]) // only options can fail
			continue
		}
		value, err := own(s, texts)
		if second, bad := other(s, texts); (err != nil || !isValid(s, value)) && bad == nil && isValid(s, second) {
			value, err = second, nil
		}
		if patch[s.Name] = value; err != nil {
			return nil, err
		}
	}
	return patch, nil
}

// asCell reads the values together, as the cell of a CSV file: spaces separate, too.
func asCell(s *printersetting.Setting, texts []string) (any, error) {
	value, err := s.Read(strings.Join(texts, "\n"))
	if err != nil {
		return nil, cli.Usage("--%s: %v", s.Flag, err)
	}
	return value, nil
}

// oneByOne reads each value as one device or one offer, or as print options in the notation of printq submit.
func oneByOne(s *printersetting.Setting, texts []string) (any, error) {
	switch s.Kind {
	case printersetting.Defaults:
		return cli.ParseOptions(texts)
	case printersetting.Offers:
		offers := map[string]string{}
		for _, o := range texts {
			name, values, ok := strings.Cut(o, "=")
			if _, twice := offers[name]; !ok || twice {
				return nil, cli.Usage("--%s must be NAME=VALUE,..., with each name once, got %q", s.Flag, o)
			}
			offers[name] = values
		}
		return offers, nil
	}
	return texts, nil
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
