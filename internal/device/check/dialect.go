package check

import (
	"io"
	"slices"
	"strings"
)

// A dialect is what the procedure needs to know of a printer language. Its queries are those of the driver, or the check would prove nothing.
type dialect struct {
	name string
	// sheet and paper are the person's words for what comes out and what is loaded.
	sheet, paper string
	// paperOut and openCover tell the person how to stop the printer.
	paperOut, openCover string

	// The queries; empty: there is none. greeting asks for the model, and for a receipt if that needs no paper. why is for a printer that ignores state.
	greeting, state, why, count string
	// uptime and bootID ask for the signs of a restart. Without uptime, SNMP is asked. A boot ID is a variable that vanishes with the power.
	uptime, bootID string
	createBootID   func(value string) string
	// farewell turns off the reports that jobs have asked for.
	farewell string
	// read passes on what the printer says until the connection ends.
	read func(io.Reader, func(report))
	// identity finds the texts with model and firmware in the first bytes from the printer.
	identity func(string) (model, firmware string)
	// job returns a whole job that changes no setting.
	job func(job) string

	// roll says that the printer has a feed button and no second side; repeats, that it may repeat a label after an error.
	roll, repeats bool
	// idleConfirms says that an idle printer stands in for a receipt. The driver believes it only together with the counter.
	idleConfirms bool
}

// A job is some numbered sheets.
type job struct {
	sheets []int
	// double asks for both sides of one sheet, or for a quantity of two.
	double bool
	// receipts says that the printer has given a receipt before, so it will not print the request.
	receipts   bool
	postScript bool
}

// A report is something that the printer has said. Zero fields were not said.
type report struct {
	state  string
	count  *uint64
	uptime *int64 // seconds
	bootID *bool  // whether a variable that is neither of these exists
	// receipt is the number of a sheet that is out, or 0 for the one in the greeting. pages is how many of the job are out.
	receipt *int
	pages   int
}

// sheetTitle stands on every sheet, above its number.
const sheetTitle = "printq check"

var dialects = map[string]*dialect{"pjl": &pjlDialect, "zpl": &zplDialect, "escpos": &escposDialect, "tspl": &tsplDialect}

// dialectFor returns the dialect for the first language that has one, or nil. Office printers are asked in PJL, whatever they print.
func dialectFor(speaks []string) *dialect {
	for _, name := range speaks {
		if slices.Contains([]string{"pcl", "ps", "pdf"}, name) {
			name = "pjl"
		}
		if d := dialects[name]; d != nil {
			return d
		}
	}
	return nil
}

// words fills in {sheet} and {paper}.
func (d *dialect) words(text string) string {
	return strings.NewReplacer("{sheet}", d.sheet, "{paper}", d.paper).Replace(text)
}

// stateOf returns the state for a printer-state-reasons keyword.
func stateOf(isStopped, isBusy bool, reason string) string {
	switch {
	case isStopped && (reason == coverOpen || reason == mediaEmpty):
		return reason
	case isStopped:
		return stopped
	case isBusy:
		return busy
	}
	return ready
}

// stateWords continue a sentence that begins with "The printer".
var stateWords = map[string]string{
	ready:        "says that it is ready",
	busy:         "says that it is busy",
	coverOpen:    "says that its cover is open",
	mediaEmpty:   "says that it is out of {paper}",
	stopped:      "says that it has stopped",
	silent:       "does not answer",
	disconnected: "has closed the connection",
}

const (
	rollOut       = "Open the printer, take out the {paper}, and close it again."
	openRollCover = "Open the cover, as if to change the {paper}, and leave it open."
)
