package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"printq/http/api"
	"printq/printer/ticket"
)

// ParseOptions parses the values of --option or --default.
func ParseOptions(values []string) (ticket.Options, error) {
	options := ticket.Options{}
	for _, list := range values {
		for _, option := range ticket.FlagList.Split(list) {
			name, value, _ := strings.Cut(option, "=")
			switch err := options.Set(name, value); {
			case errors.Is(err, ticket.ErrUnknown):
				return nil, Usage("unknown print option %q: see printq help options", name)
			case err != nil && value == "":
				return nil, Usage("%s needs a value: %s", name, ticket.Find(name).Takes)
			case err != nil:
				return nil, Usage("%v", err)
			}
		}
	}
	return options, nil
}

// OptionHelp describes all options.
func OptionHelp() string {
	var help strings.Builder
	var flags []string
	w := NewTabWriter(&help)
	for _, o := range ticket.Table {
		fmt.Fprintf(w, "  %s\t%s: %s\n", o.Name, o.Help, o.Takes)
		flags = append(flags, o.Flags()...)
	}
	_ = w.Flush() // to memory
	return help.String() + "\nThese need no value: " + strings.Join(flags, ", ") + "."
}

// Warn prints those warnings about a subject that are not known yet.
func (a *App) Warn(subject string, warnings []api.Warning, known ...api.Warning) {
	for _, w := range warnings {
		if !slices.Contains(known, w) {
			fmt.Fprintln(a.Stderr, Printable("printq: warning: "+subject+": "+w.Message))
		}
	}
}
