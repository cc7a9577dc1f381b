package cli

import (
	"fmt"
	"strings"

	"printq/http/api"
	"printq/queue"
)

// Selects reports whether a name or pattern that somebody has typed means a printer.
func Selects(typed, printer string) bool {
	return queue.Matches(typed, printer) || strings.EqualFold(typed, printer)
}

// NoteAliases names the aliases that a command has missed, since it was given only the name or pattern of their printer.
// The note is a format with one %s, for "the alias a" or "the aliases a and b". A nil missed means all of them.
func (a *App) NoteAliases(printers []api.Printer, typed, note string, missed func(alias *api.Printer) bool) {
	var names []string
	for i := range printers {
		if p := &printers[i]; p.AliasOf != "" && Selects(typed, p.AliasOf) && !Selects(typed, p.Name) && (missed == nil || missed(p)) {
			names = append(names, p.Name)
		}
	}
	if len(names) == 0 {
		return
	}
	what := "the alias "
	if len(names) > 1 {
		what = "the aliases "
	}
	fmt.Fprintln(a.Stderr, "printq: "+Printable(fmt.Sprintf(note, what+FirstNames(names, 10))))
}
