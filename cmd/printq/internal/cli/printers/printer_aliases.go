package printers

import (
	"context"
	"slices"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/fleet"
	"printq/http/api"
	"printq/http/client"
	"printq/printer/printersetting"
)

// A change is a printer as a command has left it, with the names of the settings that the command has set.
type change struct {
	printer  *api.Printer
	settings []string
}

// changeOf returns the change that a step makes to a printer.
func changeOf(step *fleet.Step) change {
	now := *step.New
	now.Aliases = step.Old.Aliases // the printers of a plan have only their settings
	c := change{printer: &now}
	for _, s := range printersetting.Table {
		if s.Cell(step.Old) != s.Cell(step.New) {
			c.settings = append(c.settings, s.Name)
		}
	}
	return c
}

// warnAliases names the aliases that changes have not reached. The old name of a renamed printer is such an alias.
func warnAliases(ctx context.Context, a *cli.App, c *client.Client, changes ...change) {
	changes = slices.DeleteFunc(changes, func(x change) bool { return len(x.printer.Aliases) == 0 || len(x.settings) == 0 })
	var list api.Printers
	if len(changes) == 0 || c.Get(ctx, "/v1/printers", nil, &list) != nil {
		return
	}
	for _, x := range changes {
		a.NoteAliases(list.Printers, x.printer.Name, "warning: printer "+x.printer.Name+": the change does not reach clients that use %s: make it there, too", x.misses)
	}
}

// misses reports whether an alias keeps another value of a setting that was changed.
func (c change) misses(alias *api.Printer) bool {
	return slices.ContainsFunc(printersetting.Table, func(s *printersetting.Setting) bool {
		return slices.Contains(c.settings, s.Name) && s.Cell(alias) != s.Cell(c.printer) && !follows(alias, c.printer, s.Name)
	})
}

// follows reports whether an alias takes a setting from its printer, or has no use for it.
func follows(alias, p *api.Printer, setting string) bool {
	switch setting {
	case "devices", "alias_of", "pool", "paused", "default":
		return true
	case "max_copies":
		return alias.MaxCopies == 0
	case "enforce":
		return alias.Enforce == ""
	case "hold_for_release":
		return alias.HoldForRelease == ""
	case "offers":
		for option, values := range alias.Offers {
			if values != p.Offers[option] {
				return false
			}
		}
		return true
	}
	return false
}
