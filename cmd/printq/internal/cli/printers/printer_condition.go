package printers

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/printer/language"
)

// conditionFacts prints what polling has found at a device.
func conditionFacts(w io.Writer, c *api.Condition) {
	if c == nil {
		return
	}
	how := map[string]string{"ipp": "by IPP", "zpl": "by ~HS", "star": "by Star's status query", "snmp": "by SNMP", "connect": "by connecting only"}[c.Source]
	if title := language.Named(c.Source).Title; how == "" && title != "" {
		how = "in " + title
	}
	fine := "no problem"
	if c.Source == "connect" {
		fine = "switched on"
	}
	cli.Fact(w, "polled", fmt.Sprintf("%s: %s", cmp.Or(how, c.Source), cmp.Or(strings.Join(c.Reasons, ", "), fine)))
	for _, s := range c.Supplies {
		level := "level not known"
		if s.Level != nil {
			level = fmt.Sprintf("%d %%", *s.Level)
		}
		cli.Fact(w, "supply", s.Name+": "+level)
	}
}
