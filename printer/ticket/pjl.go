package ticket

import (
	"slices"
	"strconv"
	"strings"

	"printq/internal/texts"
	"printq/printer/document"
)

// pjlRemarks are the variables of a PJL header that describe the job, or tune the printer's own interpreter.
var pjlRemarks = texts.LazyRegexp(`^(JOB|USER|HOST|STRINGCODESET$|RESOLUTION$|BITSPERPIXEL$|RET$|PAGEPROTECT$|TIMEOUT$)`)

// FromPJL returns what the settings of a PJL header ask for a document in that format (HP, PJL Technical Reference, chapter 6).
// A warning names the settings that are not options, without their values: one may be a PIN.
func FromPJL(settings []document.Setting, format string) (o Options, copies int, warnings []Warning) {
	o, copies = Options{}, 1
	var shortEdge bool
	var unknown []string
	for _, s := range settings {
		switch n, err := strconv.Atoi(s.Value); {
		case pjlRemarks().MatchString(s.Name), s.Name == "ORIENTATION" && format != document.Text: // pages have their own
		case (s.Name == "QTY" || s.Name == "COPIES") && err == nil:
			copies = max(copies, n)
		case s.Name == "BINDING":
			shortEdge = s.Value == "SHORTEDGE"
		case s.Name == "MANUALFEED" && s.Value == "ON":
			o[MediaSource] = "manual"
		case !PrecedesDocument(s.Name) && o.Set(s.Name, strings.ToLower(s.Value)) == nil:
		case !slices.Contains([]string{"OFF", "NO", "NONE"}, s.Value) && !slices.Contains(unknown, s.Name):
			unknown = append(unknown, s.Name)
		}
	}
	if shortEdge && o.Asks(Sides) {
		o[Sides] = "two-sided-short-edge"
	}
	if unknown != nil {
		warnings = []Warning{{Code: Ignored, Message: "these settings of the PJL header are ignored: " + strings.Join(unknown, ", ")}}
	}
	return o, copies, warnings
}
