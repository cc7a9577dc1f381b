package manual

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/config"
)

// Commands returns the reference in Markdown: for each group of commands a table of summaries, and then the flags. A flag
// that several commands have in the same words is described once.
func Commands(root *cobra.Command) string {
	var out strings.Builder
	shared := sharedOptions(root)
	out.WriteString("## Global flags\n" + flagTable(options(root)))
	for _, group := range append(slices.Clone(root.Groups()), &cobra.Group{Title: "Other"}) {
		var list []*cobra.Command
		for _, top := range subcommands(root) {
			if top.GroupID == group.ID {
				list = append(list, commands(top)...)
			}
		}
		fmt.Fprintf(&out, "\n## %s\n\n| command | what it does | [shared flags](#shared-flags) |\n|---|---|---|\n", strings.TrimSuffix(group.Title, ":"))
		var tables strings.Builder
		for _, c := range list {
			var own []option
			var names []string
			for _, o := range options(c) {
				if slices.Contains(shared, o) {
					names = append(names, code("--"+o.name))
				} else {
					own = append(own, o)
				}
			}
			fmt.Fprintf(&out, "| %s | %s | %s |\n", code(synopsis(c)), cell(c.Short), strings.Join(names, " "))
			if c.LocalFlags().Lookup(config.Flag) != nil {
				fmt.Fprintf(&tables, "\nThe flags of `%s` are in [Configuration](configuration.md#%s).\n", c.CommandPath(), pageName(c))
			} else if len(own) > 0 {
				fmt.Fprintf(&tables, "\n### %s\n%s", c.CommandPath(), flagTable(own))
			}
		}
		out.WriteString(tables.String())
	}
	return out.String() + "\n## Shared flags\n" + flagTable(shared)
}

// sharedOptions returns the options that at least three commands have.
func sharedOptions(root *cobra.Command) (shared []option) {
	count := map[option]int{}
	for _, c := range commands(root) {
		for _, o := range options(c) {
			if count[o]++; count[o] == 3 {
				shared = append(shared, o)
			}
		}
	}
	slices.SortStableFunc(shared, func(a, b option) int { return strings.Compare(a.name, b.name) })
	return shared
}

func flagTable(list []option) string {
	var out strings.Builder
	out.WriteString("\n| flag | meaning |\n|---|---|\n")
	for _, o := range list {
		fmt.Fprintf(&out, "| %s | %s |\n", code(o.form), cell(o.usage))
	}
	return out.String()
}

// Settings returns a Markdown section for each command, with the keys of its configuration file.
func Settings(list ...*cobra.Command) string {
	var sections []string
	for _, c := range list {
		var out strings.Builder
		fmt.Fprintf(&out, "## %s\n\n| key | type | value | meaning |\n|---|---|---|---|\n", c.CommandPath())
		for _, f := range config.Settings(c.LocalFlags()) {
			o := optionOf(f)
			fmt.Fprintf(&out, "| %s | %s | %s | %s |\n", code(f.Name), config.TypeOf(f), cell(o.value), cell(o.usage))
		}
		sections = append(sections, out.String())
	}
	return strings.Join(sections, "\n")
}

func code(text string) string { return "`" + strings.ReplaceAll(text, "|", `\|`) + "`" }

// cell escapes text for a table.
func cell(text string) string {
	return strings.NewReplacer("|", `\|`, "*", `\*`, "<", `\<`, "`", "\\`", `\`, `\\`, "\n", " ").Replace(text)
}
