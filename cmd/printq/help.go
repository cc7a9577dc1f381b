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
			fmt.Fprint(c.OutOrStdout(), shortHelp(root, all, options))
		case all:
			fmt.Fprintf(c.OutOrStdout(), "%s\n\n%s\n%s\n", introduction, root.UsageString(), exitCodes)
		default:
			usual(c, args)
		}
	})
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
