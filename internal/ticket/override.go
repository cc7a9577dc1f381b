package ticket

import (
	"regexp"

	"printq/printer/document"
)

// ownCommands are those by which a document in a printer's language sets an option itself.
var ownCommands = []struct {
	format, option string
	command        *regexp.Regexp
}{
	{document.ZPL, Darkness, regexp.MustCompile(`\^MD`)},
	{document.ZPL, Speed, regexp.MustCompile(`\^PR`)},
	{document.EPL, Darkness, regexp.MustCompile(`(?m)^D\d`)},
	{document.EPL, Speed, regexp.MustCompile(`(?m)^S\d`)},
	{document.TSPL, Darkness, regexp.MustCompile(`(?m)^DENSITY `)},
	{document.TSPL, Speed, regexp.MustCompile(`(?m)^SPEED `)},
	{document.PCL, Sides, regexp.MustCompile(`\x1b&l(\d*[a-z])*\d+[sS]|SET DUPLEX`)},
	{document.PCL, Media, regexp.MustCompile(`\x1b&l(\d*[a-z])*\d+[aA]|SET PAPER`)},
	{document.PCL, MediaSource, regexp.MustCompile(`\x1b&l(\d*[a-z])*[1-9]\d*[hH]|SET MEDIASOURCE`)},
	{document.PostScript, Sides, regexp.MustCompile(`/Duplex\s+(true|false)|SET DUPLEX`)},
	{document.PostScript, Media, regexp.MustCompile(`/PageSize\s*\[|SET PAPER`)},
	{document.PostScript, MediaSource, regexp.MustCompile(`/MediaPosition\s+\d|SET MEDIASOURCE`)},
	// An attribute's number follows the byte F8, which is not UTF-8: SimplexPageMode, DuplexPageMode, MediaSize, MediaSource.
	{document.PCLXL, Sides, regexp.MustCompile(`[\x00\x01]\x{fffd}[\x34\x35]`)},
	{document.PCLXL, Media, regexp.MustCompile(`\x{fffd}\x25`)},
	{document.PCLXL, MediaSource, regexp.MustCompile(`[\x01-\x1f]\x{fffd}\x26`)},
}

// Overrides warns of the options that a document which begins with head sets itself. Its commands come after printq's.
func Overrides(options Options, format string, head []byte) (warnings []Warning) {
	for _, own := range ownCommands {
		if own.format == format && options[own.option] != "" && own.command.Match(head) {
			message := Find(own.option).Say(options[own.option]) + " may have no effect: the document has its own command for that"
			warnings = append(warnings, Warning{Option: own.option, Code: Overridden, Message: message})
		}
	}
	return warnings
}
