package access

import "slices"

// enterRoute checks the right at the other printers that a change of a route concerns. Otherwise somebody could divert jobs
// to their own desk, or print on a device that is not theirs.
func (g *Gate) enterRoute(c *Caller, right Right, o subject) error {
	var others []string
	switch {
	case o.redirectTo != "": // the printer's aliases follow it
		others = append([]string{o.redirectTo}, c.rules.Aliases(o.printer)...)
	case o.aliasOf != "" && !slices.Contains(c.rules.Aliases(o.aliasOf), o.printer):
		others = []string{o.aliasOf}
	}
	for _, printer := range others {
		if err := g.Enter(c, right, printer); err != nil {
			return err
		}
	}
	return nil
}

// MayOperate reports whether the caller has the right Operate at a printer.
func (c *Caller) MayOperate(printer string) bool { return c.mayHave(Operate, printer) }
