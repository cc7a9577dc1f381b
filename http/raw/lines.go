package raw

import (
	"bytes"
	"regexp"
	"slices"

	"printq/printer/document"
)

// EPL, TSPL and CPCL have one command on each line. Their labels end with a print command.

// printLine matches a print command. It may directly follow the data of a bitmap, or a tag of a Windows driver.
var printLine = regexp.MustCompile(`(?:^|[^ -~]|</xpml>)(?:P *\d[\d ,]*|(?i:PRINT)[\d ,]*)\r?\n`)

// maxPrintLine is how much of the end of a line is compared with printLine.
const maxPrintLine = 32

// takeLine returns p up to the end of its first line, and reports whether that line is a print command.
func (j *jobReader) takeLine(p []byte) (line []byte, prints bool) {
	line = p
	end := bytes.IndexByte(p, '\n')
	if end >= 0 {
		line = p[:end+1]
	}
	j.line = append(j.line, line[max(0, len(line)-maxPrintLine):]...)
	j.line = j.line[max(0, len(j.line)-maxPrintLine):]
	if end >= 0 {
		prints = bytes.ContainsAny(j.line, "Pp") && printLine.Match(j.line)
		j.line = j.line[:0]
	}
	return line, prints
}

// nextOfLines takes the rest of a line.
func (j *jobReader) nextOfLines() {
	line, prints := j.takeLine(arrived(j.r, maxLine))
	j.left, j.whole = int64(len(line)), prints
}

// detectLines sets the format if the document is in one of these languages, and reports whether it is.
func (j *jobReader) detectLines(next []byte) bool {
	j.format = document.LineLanguage(slices.Concat(j.head, next), j.known.formats)
	return j.format != ""
}
