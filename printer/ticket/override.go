package ticket

import (
	"bytes"
	"fmt"

	"printq/internal/texts"
	"printq/printer/document"
	"printq/printer/language"
	"printq/queue"
)

// ownCommands are those by which a document in a printer's language sets an option itself.
var ownCommands = []struct {
	format, option string
	command        texts.Regexp
}{
	{document.ZPL, Darkness, texts.LazyRegexp(`\^MD`)},
	{document.ZPL, Speed, texts.LazyRegexp(`\^PR`)},
	{document.EPL, Darkness, texts.LazyRegexp(`(?m)^D\d`)},
	{document.EPL, Speed, texts.LazyRegexp(`(?m)^S\d`)},
	{document.TSPL, Darkness, texts.LazyRegexp(`(?m)^DENSITY `)},
	{document.TSPL, Speed, texts.LazyRegexp(`(?m)^SPEED `)},
	{document.PCL, Sides, texts.LazyRegexp(`\x1b&l(\d*[a-z])*\d+[sS]|SET DUPLEX`)},
	{document.PCL, Media, texts.LazyRegexp(`\x1b&l(\d*[a-z])*\d+[aA]|SET PAPER`)},
	{document.PCL, MediaSource, texts.LazyRegexp(`\x1b&l(\d*[a-z])*[1-9]\d*[hH]|SET MEDIASOURCE`)},
	{document.PostScript, Sides, texts.LazyRegexp(`/Duplex\s+(true|false)|true pdfSetup\b|SET DUPLEX`)},
	{document.PostScript, Media, texts.LazyRegexp(`/PageSize\s*\[|SET PAPER`)},
	{document.PostScript, MediaSource, texts.LazyRegexp(`/MediaPosition\s+\d|SET MEDIASOURCE`)},
	// An attribute's number follows the byte F8, which is not UTF-8: SimplexPageMode, DuplexPageMode, MediaSize, MediaSource.
	{document.PCLXL, Sides, texts.LazyRegexp(`[\x00\x01]\x{fffd}[\x34\x35]`)},
	{document.PCLXL, Media, texts.LazyRegexp(`\x{fffd}\x25`)},
	{document.PCLXL, MediaSource, texts.LazyRegexp(`[\x01-\x1f]\x{fffd}\x26`)},
}

// Overrides warns of the options that a document which begins with head sets itself. Its commands come after printq's.
func Overrides(options Options, format string, head []byte) (warnings []Warning) {
	if format == document.PostScript && options[Sides] != "" { // pdftops always writes this, and runs it with true pdfSetup
		head = bytes.Replace(head, []byte("{ /Duplex true def } if"), nil, 1)
	}
	for _, own := range ownCommands {
		if own.format == format && options[own.option] != "" && own.command().Match(head) {
			message := Find(own.option).Say(options[own.option]) + " may have no effect: the document has its own command for that"
			warnings = append(warnings, Warning{Option: own.option, Code: Overridden, Message: message})
		}
	}
	return warnings
}

const (
	// several is a number above 1.
	several = `0*(?:[2-9]|[1-9]\d)`
	// severalLabels is the rest of a print command in EPL or TSPL: the number of labels, and that of the copies of each.
	severalLabels = `(?:` + several + `\d*(?: *, *\d+)?|\d+ *, *` + several + `\d*) *(?:[\r\n]|$)`
)

var (
	pjlCopies = texts.LazyRegexp(`@PJL +SET +(?:COPIES|QTY) *= *` + several)
	// ownCopies are the commands by which a document asks for copies. In PCL XL it is the attribute PageCopies.
	ownCopies = map[string]texts.Regexp{
		document.PostScript: texts.LazyRegexp(`(?:NumCopies|#copies)\s+` + several),
		document.PCL:        texts.LazyRegexp(`\x1b&l(?:\d*[a-z])*` + several + `\d*[xX]`),
		document.PCLXL:      texts.LazyRegexp(`\x{fffd}[\x02-\x7f]\x00\x{fffd}\x31`),
		document.ZPL:        texts.LazyRegexp(`\^[Pp][Qq] *` + several),
		document.EPL:        texts.LazyRegexp(`[\r\n] *PA? *` + severalLabels),
		document.TSPL:       texts.LazyRegexp(`[\r\n] *(?i:PRINT) +` + severalLabels),
	}
)

// MultipliedCopies warns if a job has several copies of a document which begins with head, and asks for several itself.
// Drivers that do both give nine copies for three.
func MultipliedCopies(copies uint32, format string, head []byte) []Warning {
	own := ownCopies[format]
	if copies < 2 || format == document.Text || !pjlCopies().Match(head) && (own == nil || !own().Match(head)) {
		return nil
	}
	message := fmt.Sprintf("more than %d copies may come out: the document has its own command for several", copies)
	return []Warning{{Option: "copies", Code: Overridden, Message: message}}
}

// RepeatedSerials holds a job whose copies would all have the same serial numbers.
func RepeatedSerials(copies uint32, found document.Found) []Warning {
	if copies < 2 || !found.Numbered {
		return nil
	}
	return []Warning{{Option: "copies", Code: queue.MisprintSerials, Message: queue.Failure(queue.MisprintSerials)}}
}

// PulseInText is the code of the warning that also tells the driver to remove all pulses from the job's document.
const PulseInText = Flaw + "pulse-in-text"

// Flaws warns of what was found wrong with a document when it was received.
func Flaws(found document.Found) []Warning {
	warnings := flaws(found)
	if found.PulseInText {
		warnings = append(warnings, Warning{Code: PulseInText, Message: "the document is declared as text, so its command for the cash drawer " +
			"is left out: to open the drawer, begin the document with a command, such as ESC @, or declare the printer's language"})
	}
	if found.CommandInText {
		warnings = append(warnings, Warning{Code: Flaw + "command-in-text", Message: "the document begins with text, so a command in it that " +
			"could open the cash drawer or change the printer is left out: to send all commands, begin the document with one, such as ESC @"})
	}
	if found.LabelInText {
		warnings = append(warnings, Warning{Code: Flaw + "command-in-text", Message: "the document begins with text, so the ZPL in it prints " +
			"as letters: to print labels, begin the document with ^XA, or declare it as ZPL"})
	}
	if found.PreambleSkipped {
		warnings = append(warnings, Warning{Code: Flaw + "preamble", Message: "the job ticket or commands that a driver has put before the " +
			"document are left out, since they would print as text: set job options instead, or send it with raw=true to a device with pjl=off"})
	}
	return warnings
}

func flaws(found document.Found) []Warning {
	switch {
	case found.Markup:
		return []Warning{{Code: Flaw + "markup", Message: "the document is HTML or XML, and its tags print as text: " +
			"save it as a PDF, or declare it as text/plain to drop this warning"}}
	case found.RawQL:
		return []Warning{{Code: Flaw + "brother-raster", Message: "the document is in Brother's raster language, and printq cannot see whether its labels print: " +
			"if the printer is a Brother QL on USB or socket://, add status=ql to its device URI"}}
	case found.Portfolio:
		return []Warning{{Code: queue.MisprintCover, Message: "only the cover of this PDF portfolio prints: send each of its files as a job"}}
	case found.Unfinished && found.Format == document.ZPL:
		return []Warning{{Code: Flaw + "unfinished", Message: "the last label may not print: end each ^XA with ^XZ, and send all the data of each image"}}
	case found.Unfinished && found.Format == document.PostScript:
		return []Warning{{Code: Flaw + "unfinished", Message: "this EPS figure may not print, since it has no showpage: save it as a PDF"}}
	case found.Unfinished && language.Of(found.Format).Paper == language.Receipts:
		return []Warning{{Code: Flaw + "unfinished", Message: "the receipt ends inside an image: send all the data of each image"}}
	case found.Unfinished:
		return []Warning{{Code: Flaw + "unfinished", Message: "the last label may not print: end its print command with a line feed, and complete each image and form"}}
	}
	return nil
}

// Unconfirmed warns of a document that is sent to a device which is not known to read it.
func Unconfirmed(found document.Found) []Warning {
	if found.Unconfirmed == "" {
		return nil
	}
	return []Warning{{Option: Raw, Code: Content + "language-unconfirmed", Message: fmt.Sprintf(
		"the document is %s, and is sent unchanged although the printer may not read it: if it prints, set %s=true to drop this warning",
		found.Unconfirmed, Raw)}}
}
