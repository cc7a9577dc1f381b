package manual

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/config"
)

// Commands returns the reference in Markdown: a table of summaries for each group of commands. The flags are in the help.
func Commands(root *cobra.Command) string {
	var sections []string
	for _, group := range append(slices.Clone(root.Groups()), &cobra.Group{Title: "Other"}) {
		var out strings.Builder
		fmt.Fprintf(&out, "## %s\n\n| command | what it does |\n|---|---|\n", strings.TrimSuffix(group.Title, ":"))
		for _, top := range subcommands(root) {
			for _, c := range commands(top) {
				if top.GroupID == group.ID {
					fmt.Fprintf(&out, "| %s | %s |\n", code(c.CommandPath()), cell(c.Short))
				}
			}
		}
		sections = append(sections, out.String())
	}
	return strings.Join(sections, "\n")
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
