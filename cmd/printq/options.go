package main

import (
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strings"

	"printq/http/api"
	"printq/internal/ticket"
)

// parseOptions parses the values of --option or --default.
func parseOptions(values []string) (ticket.Options, error) {
	options := ticket.Options{}
	for _, list := range values {
		for _, option := range splitOptions(list) {
			name, value, _ := strings.Cut(option, "=")
			switch err := options.Set(name, value); {
			case errors.Is(err, ticket.ErrUnknown):
				return nil, usage("unknown print option %q: see printq submit --help", name)
			case err != nil && value == "":
				return nil, usage("%s needs a value: %s", name, ticket.Find(name).Takes)
			case err != nil:
				return nil, usage("%v", err)
			}
		}
	}
	return options, nil
}

// splitOptions splits a list at the commas that another option follows: pages=1,3,landscape has two options.
func splitOptions(list string) (options []string) {
	r := csv.NewReader(strings.NewReader(list))
	r.LazyQuotes = true
	parts, _ := r.Read() // with lazy quotes, only an empty list fails
	for i, part := range parts {
		if i > 0 && !strings.Contains(part, "=") && ticket.Find(part) == nil {
			options[len(options)-1] += "," + part
		} else {
			options = append(options, part)
		}
	}
	return options
}

// optionHelp describes all options.
func optionHelp() string {
	var help strings.Builder
	var flags []string
	w := newTabWriter(&help)
	for _, o := range ticket.Table {
		fmt.Fprintf(w, "  %s\t%s: %s\n", o.Name, o.Help, o.Takes)
		flags = append(flags, o.Flags()...)
	}
	_ = w.Flush() // to memory
	return help.String() + "\nThese need no value: " + strings.Join(flags, ", ") + "."
}

// warn prints those warnings about a subject that are not known yet.
func (a *app) warn(subject string, warnings []api.Warning, known ...api.Warning) {
	for _, w := range warnings {
		if !slices.Contains(known, w) {
			fmt.Fprintln(a.stderr, printable("printq: warning: "+subject+": "+w.Message))
		}
	}
}
