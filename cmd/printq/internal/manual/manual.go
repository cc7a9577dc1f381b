// Package manual turns the help texts of commands into man pages and reference pages.
package manual

import (
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// commands returns c and all commands below it that the help lists.
func commands(c *cobra.Command) []*cobra.Command {
	list := []*cobra.Command{c}
	for _, sub := range subcommands(c) {
		list = append(list, commands(sub)...)
	}
	return list
}

func subcommands(c *cobra.Command) (list []*cobra.Command) {
	for _, sub := range c.Commands() {
		if sub.IsAvailableCommand() {
			list = append(list, sub)
		}
	}
	return list
}

// synopsis returns how a command is called.
func synopsis(c *cobra.Command) string {
	if c.HasAvailableSubCommands() && c.Use == c.Name() {
		return c.CommandPath() + " COMMAND"
	}
	return strings.TrimSuffix(c.UseLine(), " [flags]")
}

// An option is a flag as the help shows it.
type option struct {
	name  string
	form  string // such as "-o, --output FORMAT"
	value string // such as "FORMAT"; empty: the flag takes none
	usage string // with the default
}

// options returns the flags of a command, without those that it inherits.
func options(c *cobra.Command) (list []option) {
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden && f.Name != "help" {
			list = append(list, optionOf(f))
		}
	})
	return list
}

func optionOf(f *pflag.Flag) option {
	o := option{name: f.Name, form: "--" + f.Name}
	o.value, o.usage = pflag.UnquoteUsage(f)
	if f.Shorthand != "" {
		o.form = "-" + f.Shorthand + ", " + o.form
	}
	switch {
	case o.value == "":
	case f.NoOptDefVal != "":
		o.form += "[=" + o.value + "]"
	default:
		o.form += " " + o.value
	}
	switch f.DefValue {
	case "", "0", "0s", "false", "[]":
	default:
		o.usage += " (default " + f.DefValue + ")"
	}
	return o
}

// A block is a paragraph, or indented lines that are to keep their layout.
type block struct {
	lines    []string
	verbatim bool
}

// blocks splits a help text.
func blocks(text string) (list []block) {
	open := false
	for line := range strings.SplitSeq(text, "\n") {
		if strings.TrimSpace(line) == "" {
			open = false
			continue
		}
		verbatim := line[0] == ' ' || line[0] == '\t'
		if !open || list[len(list)-1].verbatim != verbatim {
			list, open = append(list, block{verbatim: verbatim}), true
		}
		last := &list[len(list)-1]
		last.lines = append(last.lines, strings.TrimPrefix(line, "  "))
	}
	return list
}
