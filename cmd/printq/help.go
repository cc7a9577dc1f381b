package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
)

// setHelp makes printq --help fit one screen, and adds the topics that have the rest.
func setHelp(root *cobra.Command) {
	usual := root.HelpFunc()
	all := &cobra.Command{Use: "all", Short: "all commands, the global flags and the exit codes"}
	options := &cobra.Command{
		Use: "options", Short: "the print options, such as media and sides",
		Long: "Set print options with -O, as in printq submit report.pdf -p office -O media=Letter -O landscape:\n\n" + cli.OptionHelp(),
	}
	root.AddCommand(all, options)
	root.SetHelpFunc(func(c *cobra.Command, args []string) {
		switch c {
		case root:
			if words := c.Flags().Args(); len(words) > 0 { // as in printq cancel --help
				fmt.Fprintf(c.ErrOrStderr(), "%v\n\n", unknownCommand(c, words[0]))
			}
			fmt.Fprint(c.OutOrStdout(), shortHelp(root, all, options))
		case all:
			root.InitDefaultHelpFlag()
			fmt.Fprintf(c.OutOrStdout(), "%s\n\n%s\n%s\n", introduction, root.UsageString(), exitCodes)
		default:
			usual(c, args)
		}
	})
	root.InitDefaultHelpCmd()
	help, _, _ := root.Find([]string{"help"})
	help.Args = func(_ *cobra.Command, words []string) error {
		if c, rest, _ := root.Find(words); len(rest) > 0 && c.HasSubCommands() {
			return unknownCommand(c, rest[0])
		}
		return nil
	}
}

func shortHelp(root *cobra.Command, topics ...*cobra.Command) string {
	var help strings.Builder
	help.WriteString("printq is a print server that keeps printing when a server fails.\n\nUsage:\n  printq COMMAND [--help]\n")
	for _, group := range [][]string{
		{cli.EveryDay, "status", "submit", "jobs", "job", "printers", "printer"},
		{"To get started:", "demo", "setup", "token", "login"},
	} {
		fmt.Fprintf(&help, "\n%s\n", group[0])
		for _, name := range group[1:] {
			c, _, _ := root.Find([]string{name})
			fmt.Fprintf(&help, "  %-10s %s\n", name, c.Short)
		}
	}
	help.WriteString("\nMore help:\n")
	for _, topic := range topics {
		fmt.Fprintf(&help, "  printq help %-8s %s\n", topic.Name(), topic.Short)
	}
	return help.String()
}

// unknownCommand returns the usage error for a word that is no command of c. It names the commands that the user may mean.
func unknownCommand(c *cobra.Command, typed string) error {
	var meant []string
	for _, sub := range c.Commands() {
		isTyped := func(below *cobra.Command) bool { return below.Name() == typed || below.HasAlias(typed) }
		if sub.GroupID == cli.EveryDay && slices.ContainsFunc(sub.Commands(), isTyped) { // printq cancel for printq job cancel
			meant = append(meant, sub.CommandPath()+" "+typed)
		}
	}
	for _, sub := range c.Commands() {
		if slices.Contains(sub.SuggestFor, typed) {
			meant = append(meant, sub.CommandPath())
		}
	}
	if meant == nil {
		c.SuggestionsMinimumDistance = 2
		for _, name := range c.SuggestionsFor(typed) {
			meant = append(meant, c.CommandPath()+" "+name)
		}
	}
	advice := "see " + c.CommandPath() + " --help"
	if meant != nil {
		advice = "use " + strings.Join(meant, " or ") + ", or " + advice
	}
	return cli.Usage("%s has no command %q: %s", c.CommandPath(), typed, advice)
}

// catchPlurals makes printq jobs cancel and printq printers add name the command that is meant.
func catchPlurals(root *cobra.Command) {
	for _, name := range []string{"job", "printer"} {
		list, _, _ := root.Find([]string{name + "s"})
		check := list.Args
		list.Args = func(c *cobra.Command, args []string) error {
			if meant, _, _ := root.Find(slices.Concat([]string{name}, args)); meant.Parent() != root {
				return cli.Usage("%s has no command %q: use %s", c.CommandPath(), args[0], meant.CommandPath())
			} else if check == nil {
				return nil
			}
			return check(c, args)
		}
	}
}
