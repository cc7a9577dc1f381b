// Package dialect describes how printers are questioned. The driver, polling, detection and the printer check all follow Table.
//
// A dialect that only reports the printer's state needs one file like tspl.go, and its row. One that confirms or counts also needs
// a package below printer/stream/internal, which weighs that evidence.
package dialect

import (
	"bytes"
	"io"
	"regexp"
	"slices"
	"strings"
)

// Table has all dialects, in the order in which people see them.
var Table = []*Dialect{PJL, ZPL, TSPL, ESCPOS, Star, QL}

// A Dialect is one way to question a printer.
type Dialect struct {
	// Name is the keyword in check records. Except for PJL, it is also the value of the URI option status, and a language's keyword.
	Name string
	// Printers helps a person to choose it.
	Printers string
	Paper
	// Maker is a part of the maker's name in upper case, and Series begins the model's. Such printers are known not to print the queries.
	Maker, Series string

	// AskState is answered with a State. Query is its name in messages.
	AskState, Query string
	// Read passes on what the printer says, until reading fails or say returns false.
	Read func(from io.Reader, say func(Report) bool) error
	// Job returns a whole test job that changes no setting.
	Job func(Job) string

	// The other fields are optional.

	// StateOID is the SNMP object that has the answer to AskState, for printers whose network port is silent.
	StateOID string
	// Greeting asks for the model, and for a receipt if that needs no paper. AskWhy is for a printer that ignores AskState.
	Greeting, AskWhy, AskCount string
	// AskTally reads a receipt printer's count of cuts or confirmations. Unlike AskCount, it is sent only to printers that are known
	// to have it, and only a failover depends on it.
	AskTally string
	// Identity finds the texts with model and firmware in the answer to Greeting.
	Identity func(said string) (model, firmware string)
	// Survey has all that detection sends.
	Survey func(to io.Writer, from io.Reader) Facts
	// AskUptime and AskBootID ask for the signs of a restart; without them, SNMP is asked. A boot ID vanishes with the power.
	AskUptime, AskBootID string
	CreateBootID         func(value string) string
	// Marker detects a restart of the printer on a connection that stays open meanwhile.
	Marker *Marker
	// Cancel makes the printer drop what it has not printed. Farewell turns off the reports that jobs have asked for.
	Cancel, Farewell string
	// Pause stops the printer until somebody resumes it. Every dialect with Cancel needs it.
	Pause string
	// RealTime matches documents that print nothing, and that a printer obeys even while it has stopped.
	RealTime *regexp.Regexp

	// Confirming has the URI options with which the driver takes the printer's word for what is out; nil: it only reports its state.
	// Watching has those with which it does not. An empty value removes an option.
	Confirming, Watching map[string]string
	// IdleConfirms says that an idle printer stands in for a receipt. The driver believes it only together with the counter.
	IdleConfirms bool
	// Copies and Drawer say that Job follows Job.Copies and Job.Pulse.
	Copies, Drawer bool
	// NoFonts says that Job always needs Job.Rendered.
	NoFonts bool
}

// A Marker is something that a printer keeps in its RAM, and so loses with the power. Its commands print nothing.
type Marker struct {
	// Set creates the marker. Ask is answered with Report.Marked once the printer has processed all earlier data.
	Set, Ask string
	// Unstore deletes a copy that a document has moved to flash memory, where it would survive a restart.
	Unstore string
}

// MaxRealTime is the size of the largest document that is matched against Dialect.RealTime, in bytes.
const MaxRealTime = 16

// ReadShort returns all of a document of at most MaxRealTime bytes, or else nil.
func ReadShort(document io.Reader, size int64) []byte {
	if data, _ := io.ReadAll(io.LimitReader(document, MaxRealTime)); int64(len(data)) == size {
		return data
	}
	return nil
}

// Named returns the dialect of that name, or nil.
func Named(name string) *Dialect {
	if i := slices.Index(Names(), name); i >= 0 {
		return Table[i]
	}
	return nil
}

// Names returns those of all dialects.
func Names() (names []string) {
	for _, d := range Table {
		names = append(names, d.Name)
	}
	return names
}

// StateIn returns the first state in what a printer has said, or nil.
func (d *Dialect) StateIn(said []byte) (state *State) {
	_ = d.Read(bytes.NewReader(said), func(r Report) bool { // it fails at the end
		state = r.State
		return state == nil
	})
	return state
}

// SafeFor reports whether a model may be asked without its owner's consent. A nil Dialect is safe for none.
func (d *Dialect) SafeFor(maker, model string) bool {
	return d != nil && d.Maker != "" && strings.Contains(strings.ToUpper(maker), d.Maker) && strings.HasPrefix(model, d.Series)
}

// Paper is what a printer prints on.
type Paper struct {
	// Sheet and Stock are the words for what comes out and what is loaded.
	Sheet, Stock string
	// Roll says that the printer has a feed button and no second side; Repeats, that it may repeat a label after an error.
	Roll, Repeats bool
}

var (
	sheets   = Paper{Sheet: "sheet", Stock: "paper"}
	labels   = Paper{Sheet: "label", Stock: "labels", Roll: true, Repeats: true}
	receipts = Paper{Sheet: "receipt", Stock: "paper", Roll: true}
)

// Words fills in {sheet} and {paper}.
func (p Paper) Words(text string) string {
	return strings.NewReplacer("{sheet}", p.Sheet, "{paper}", p.Stock).Replace(text)
}

// A Job is some numbered sheets.
type Job struct {
	Sheets []int
	// Double asks for both sides of one sheet. Copies has the printer make two copies of a sheet, which Sheets lists twice.
	Double, Copies bool
	// Separate makes a job of each sheet. Receipts are then long, so that the paper can run out inside one.
	Separate bool
	// Pulse ends each receipt with the command that opens a cash drawer.
	Pulse bool
	// Rendered replaces the text of each sheet, by its number, with a whole document of the media type Format.
	Rendered map[int]string
	Format   string
	// Receipts says that the printer has given a receipt before, so it will not print the request.
	Receipts   bool
	PostScript bool
	// Variables sets a volatile variable before and after each ZPL label, as count=on does.
	Variables bool
}

// sheetTitle stands on every sheet, above its number.
const sheetTitle = "printq check"
