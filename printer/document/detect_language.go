package document

import (
	"bytes"
	"cmp"
	"strings"

	"printq/internal/texts"
)

// The languages of label and receipt printers have no signature, so they are recognized by their grammar. Less evidence is
// needed for a language that the device speaks.

const (
	dle, esc, fs, gs, rs = 0x10, 0x1b, 0x1c, 0x1d, 0x1e

	pclReset, ansiSequence = "\x1bE", "\x1b["
)

var (
	// zplLead is what programs put before ZPL: control characters, tags, comments, a quote, or the mark for passing through a driver.
	zplLead = texts.LazyRegexp(`^(?:[\x00-\x20"']|\$\{|<[^<>^]*>|(?:[#;]|//|/\*|--)[^\n^]*\n)*`)
	// zplCommands is a beginning that a sentence about a command does not have.
	zplCommands = texts.LazyRegexp(`^(?:CT~~C|! U1? +(?:[sg]etvar|do) +"|\{\}\{"|~C[CDT][[:punct:]\x10\x1e\x1f]|(?i:~D[BEGSTUY][\w:. -]+,)|` +
		`(?:[~^][A-Z]{2}[A-Z\d,-]*\s*)+~DG[\w:.]+,\d+,\d+,|` + // a driver's settings before its bitmap
		`(?:(?i:\^FX)[^^]*|[~^][A-Za-z]{2}[^\s^~]*\s*)*(?:(?i:\^XA)(?:[^\s^~]*\s*|\s*[\n;/][^^]*)[~^][A-Za-z]|\^XA\s*$)|` +
		`(?:~(?:[HJPRW][A-Z]|SD|TA|EG|KB)[A-Z\d,.-]{0,4}\s*)+$)`)
	// textAfterZPL matches words after the last label that are no comment.
	textAfterZPL = texts.LazyRegexp(`(?i:\^XZ)\s*\pL[^^~]*$`)
	zplLabelLine = texts.LazyRegexp(`\n\^XA\s*[~^][A-Z]`)

	cpclBeginning = texts.LazyRegexp(`^! +\d+ +\d+ +\d+ +\d+ +\d+\s`)
	// otherLabels begins a label in Printronix's IGP, Datamax's DPL, SATO's SBPL or Intermec's IPL.
	otherLabels = texts.LazyRegexp(`^(?:(?:[~^][A-Z]+\S*\s+)*[~^](?:CREATE|EXECUTE);\w|(?:[\x01\x02]\w+\s*)*\x02L\s*[A-Z\d]\d|\x02?\x1bA\s*\x1b|<STX><ESC>)`)
)

// xpmlTags surround the commands of Seagull's drivers, in every language.
var xpmlTags = texts.LazyRegexp(`<xpml>.*?</xpml>`)

// labelLanguage returns the label language in which head is written, or "".
func (d detector) labelLanguage(head []byte) string {
	if hasPrefix(head, "<xpml>") {
		head = xpmlTags().ReplaceAll(head, nil)
	}
	// Every submit comes here, and regular expressions are slow: the cheap tests keep most texts from them.
	mayBeZPL := indexAny(head, "^~!{") >= 0
	if mayBeZPL && beginsAsZPL(head) && !d.quotesLabel(head) {
		return ZPL
	}
	if d.hasOtherPrefixes(head) { // it stays one unit: where its labels end depends on the settings of the printer
		return OctetStream
	}
	if hasPrefix(head, "!") && cpclBeginning().Match(head) {
		return cpcl
	}
	if indexAny(head[:min(len(head), 1)], "~^\x01\x02\x1b<") == 0 && otherLabels().Match(head) {
		return OctetStream
	}
	for _, format := range labelLanguages {
		if l := lineSyntaxes[format]; l != nil && l.matches(head, d.speaks(format)) {
			return format
		}
	}
	if !mayBeZPL || !d.speaks(ZPL) || d.distrusts(head) {
		return ""
	}
	// A printer skips a title before its labels. A text that quotes a label is mostly something else, or goes on after it.
	if at := zplLabelLine().FindIndex(head); at != nil && at[0] < min(len(head)/4, SniffLen) &&
		(len(head) >= window || bytes.HasSuffix(bytes.TrimSpace(head), []byte("^XZ"))) {
		return ZPL
	}
	return ""
}

// quotesLabel reports whether the ZPL after what looks like a comment is part of a text, such as the note in an order that begins with "#12".
func (d detector) quotesLabel(head []byte) bool {
	if !d.distrusts(head) || indexAny(head[:1], "#;/-") < 0 {
		return false
	}
	return d.declared == Text || hasPrefix(head, "---") || len(head) < window && textAfterZPL().Match(head)
}

func beginsAsZPL(head []byte) bool { return zplCommands().Match(head[len(zplLead().Find(head)):]) }

// hasOtherPrefixes reports whether head is ZPL for a printer that is set to other command prefixes. Hosts whose character set
// lacks ^ and ~ mostly use RS and DLE. A visible prefix counts only if the device speaks ZPL.
func (d detector) hasOtherPrefixes(head []byte) bool {
	start := head[:min(len(head), 4<<10)]
	at := bytes.Index(start, []byte("XA"))
	if at < 1 {
		return false
	}
	prefix := start[at-1]
	if prefix != rs && (prefix != '^' || start[0] != dle) && (!d.speaks(ZPL) || !otherPrefix(prefix)) ||
		len(head) < window && !bytes.Contains(head, []byte{prefix, 'X', 'Z'}) {
		return false
	}
	usual := bytes.ReplaceAll(start, []byte{prefix}, []byte("^"))
	return beginsAsZPL(bytes.ReplaceAll(usual, []byte{dle}, []byte("~")))
}

func otherPrefix(b byte) bool {
	return strings.IndexByte("!#$%&*+-/:;<=>?@[\\]_`{|}", b) >= 0
}

// indexAny is bytes.IndexAny for a few bytes, for which it is ten times as fast.
func indexAny(b []byte, few string) int {
	first := -1
	for _, c := range []byte(few) {
		if i := bytes.IndexByte(b, c); i >= 0 {
			first, b = i, b[:i]
		}
	}
	return first
}

// matches reports whether head has only commands up to one that is unmistakable. If the device speaks the language, every
// second one may be unknown, and it is enough that a label is cleared and then printed.
func (l *lineSyntax) matches(head []byte, spoken bool) bool {
	if !spoken && indexAny(head, `,"`) < 0 { // each unmistakable command has one of them
		return false
	}
	known, cleared := 0, false
	for rest := head[:min(len(head), 4<<10)]; len(rest) > 0; {
		line := rest[:cmp.Or(indexAny(rest, "\r\n")+1, len(rest))]
		rest = rest[len(line):]
		switch line = bytes.TrimSpace(line); {
		case len(line) == 0:
		case indexAny(line, `,"`) >= 0 && l.sure().Match(line):
			return true
		case l.command().Match(line):
			if cleared && spoken && printCommand().Match(line) {
				return true
			}
			known, cleared = known+1, cleared || string(line) == "N" || string(line) == "CLS"
		case !spoken || known == 0:
			return false
		default:
			known--
		}
	}
	return false
}

var (
	printCommand = texts.LazyRegexp(`^P(?:RINT +)?\d+(?:, *\d+)?$`)
	// pclSequence is a parameterized escape sequence. Those of ESC/P and ESC/POS have binary parameters instead of digits.
	pclSequence = texts.LazyRegexp(`^(?:\x1b[E9]\s*)*\x1b(?:[&*][a-z][-+]?[\d.]*|[()]s?[\d.]+|%-?\d+)[A-Za-z]`)
	// escposCommand is any command, and escposOnly one that ESC/P does not have: a cut, an image, a barcode, a character size,
	// bold with a parameter, or a pulse for the drawer.
	escposCommand = texts.LazyRegexp(`^(?:\x1b[ -Z\\a-{]|\x1d[!$(*/:BHILPVW\\abfhkrvw]|\x1d8L|\x1c[!&(.CSWpq-]|\x10[\x04\x05\x14])`)
	escposOnly    = texts.LazyRegexp(`\x1d(?:V[\x00\x0101AB]|v0|\([kL]|8L|k[\x00-\x06A-I]|![\x00\x01\x10\x11])|\x1bE[\x00\x01]|\x1b[im]\s*$|\x1bp[\x00\x0101](?s:..)$`)
)

// escapeLanguage returns the language of the first control sequence in head, or "" if there is none or it may be part of a text.
func (d detector) escapeLanguage(head []byte) string {
	at := indexAny(head, string([]byte{dle, esc, fs, gs}))
	if at < 0 {
		return d.starLanguage(head)
	}
	before, commands := bytes.Trim(head[:at], "\x00"), head[at:]
	switch star := d.starLanguage(head); {
	case len(before) > 0 && !isLinePrinterText(before):
		return ""
	case star != "":
		return star
	case pclSequence().Match(commands):
		return PCL
	case escposCommand().Match(commands) && (d.speaks(ESCPOS) || d.speaksStar() || escposOnly().Match(commands)):
		return ESCPOS
	case hasPrefix(head, pclReset) && d.maySpeak(PCL) && !bytes.Contains(head, []byte("\x1bF")): // in ESC/P, bold on and off
		return PCL
	case commands[0] == esc && d.formats == nil: // the sender knows more about the printer than printq does
		return OctetStream
	}
	return ""
}
