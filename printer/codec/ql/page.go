package ql

// A Page is one label of a driver's document. Its rows are the Len bytes at offset Off.
type Page struct {
	Off, Len int64
	// Number counts from 1 in the driver's job, and Last marks the end of that job. A document may have several jobs.
	Number int
	Last   bool
	modes
}

// modes holds the commands that stay in effect until a reset. A command that was not sent is empty.
type modes struct {
	info, various, cutEvery, expanded, margin, compression string
	transfer, density, rowDensity, media                   string // only some drivers send these
}

// named returns the field for a command, or nil.
func (m *modes) named(name string) *string {
	switch name {
	case "\x1biz":
		return &m.info
	case "\x1biM":
		return &m.various
	case "\x1biA":
		return &m.cutEvery
	case "\x1biK":
		return &m.expanded
	case "\x1bid":
		return &m.margin
	case "M":
		return &m.compression
	case "\x1biR":
		return &m.transfer
	case "\x1biD":
		return &m.density
	case RowDensity:
		return &m.rowDensity
	case "\x1biUw":
		return &m.media
	}
	return nil
}

// Around returns the commands before and after the rows of a page that make it a job of its own. They need no reset before them.
func (p Printer) Around(page Page) (before, after []byte) {
	before = []byte(p.model().setup + page.transfer + page.media + page.density)
	if page.info != "" {
		before = append(before, page.info...)
		before[len(before)-2] = 0 // the first page
	}
	if p.hasCutter() || page.various+page.expanded != "" {
		before = append(before, page.cutting()...)
	}
	before = append(before, page.margin+page.rowDensity+page.compression...)
	if page.compression == "" && p.model().compresses {
		before = append(before, uncompressed...)
	}
	return before, []byte{printLast}
}

// cutting returns the commands that cut after the page only if the driver's job would.
func (p Page) cutting() []byte {
	various := argument(p.various, 0)
	every := argument(p.cutEvery, 1)
	expanded := argument(p.expanded, cutAtEnd)
	if every > 1 && p.Number%int(every) != 0 {
		various &^= autoCut
	}
	switch {
	case p.Last:
	case various&autoCut != 0 && every > 0: // the ptouch driver sends 0 for "off"
		expanded |= cutAtEnd
	default:
		expanded &^= cutAtEnd
	}
	return cutCommands(various, min(every, 1), expanded)
}

// argument returns the last byte of a command, or the printer's default if the command is empty.
func argument(command string, initial byte) byte {
	if command == "" {
		return initial
	}
	return command[len(command)-1]
}
