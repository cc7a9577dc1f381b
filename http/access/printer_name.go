package access

// PrinterNamed returns the name of the printer that a client means, which it may have typed in another case.
func (g *Gate) PrinterNamed(name string) string { return g.node.Access().PrinterNamed(name) }
