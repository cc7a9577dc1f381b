package document

import (
	"bytes"
	"cmp"
	"io"
	"math"
	"strconv"

	"printq/internal/texts"
)

// A lineSyntax describes a label language with one command on each line. The patterns match from the beginning of a line.
type lineSyntax struct {
	command texts.Regexp // a line that may be a command
	sure    texts.Regexp // a line that is hardly anything else
	ends    string       // the characters that end a line
	// data is a command up to its binary data, whose size is the product of the groups.
	data texts.Regexp
	// print is a print command. Its groups are its numbers together, the sets, and the copies of each.
	print texts.Regexp
	clear texts.Regexp // empties the image buffer
	// plain commands draw or set something, and do no harm if they are repeated without printing.
	plain        texts.Regexp
	serial, rfid texts.Regexp
	// opaque commands make the number of labels unknown: programs, forms, and data of unknown size.
	opaque texts.Regexp
	flash  texts.Regexp // stores or deletes something in flash memory
	erase  texts.Regexp // may remove other programs' files from RAM; nil: none does
	// After a store command, the printer saves all lines up to endStore.
	store    texts.Regexp
	endStore string
}

// From Zebra's EPL2 Programmer's Manual. Counters exist only in forms.
var eplLines = &lineSyntax{
	command: texts.LazyRegexp(`^(?:;|EPL2$|[A-Za-z^?@]{1,3}(?:$|[\d,+"-]\S*$)|[VC]\d+,\d)`),
	sure:    texts.LazyRegexp(`^(?:[AB] ?\d+, ?\d+, ?[0-7], ?\w+, ?\d+, ?\d+,.*["VCT]|b\d+,\d+,[ADMPQ],|(?:GW|L[OEWS]|X)\d+,\d+,\d+,\d|GG\d+,\d+,"|(?:F[KRS]|G[KM])"[^"]+"\d*$)`),
	ends:    "\n",
	store:   texts.LazyRegexp(`^FS *"`), endStore: "FE",
	data:   texts.LazyRegexp(`^(?:GW ?\d+, ?\d+, ?(\d{1,9}), ?(\d{1,9})[^\d\r]|GW ?\d+, ?\d+, ?(\d{1,9}), ?(\d{1,9})\r\n|GM"[^"]*",?(\d{1,9})\r?\n)$`),
	print:  texts.LazyRegexp(`^P *((\d{1,9})(?: *, *(\d{1,9}))?)\s*$`),
	clear:  texts.LazyRegexp(`^N\s*$`),
	plain:  texts.LazyRegexp(`^(?:[ABbDfIiJLOoQqRrSXZ;]|G[GK]|U[NS])`),
	serial: texts.LazyRegexp(`^C\d+,`),
	rfid:   texts.LazyRegexp(`^RF`),
	opaque: texts.LazyRegexp(`^(?:P|F[RS]|ES|G[MW]|\?)`),
	flash:  texts.LazyRegexp(`^(?:[EF][KS]|G[KM]) *"`),
}

// From TSC's TSPL/TSPL2 Programming Manual. A counter is named @0 to @55.
var tsplLines = &lineSyntax{
	command: texts.LazyRegexp(`(?i)^(?:(?:SIZE|GAP|BLINE|OFFSET|SPEED|DENSITY|DIRECTION|REFERENCE|SHIFT|COUNTRY|(?:BACK|LIMIT)?FEED|SOUND|PRINT) +[\d.-]|` +
		`(?:SET|CODEPAGE|REM|KILL) |(?:CLS|HOME|CUT|FORMFEED)$|\x1b!|;)`),
	sure: texts.LazyRegexp(`(?i)^(?:(?:TEXT|BARCODE|PUTBMP|PUTPCX) +[\d.]+ *, *[\d.]+ *, *"|QRCODE +\d+ *, *\d+ *, *[LMQH] *,|` +
		`(?:BITMAP|BLOCK|DMATRIX|PDF417) +(?:\d+ *, *){4}|DOWNLOAD +(?:[FE] *, *)?"[^"]+\.\w+"|(?:GAP|BLINE) +[\d.]+ *(?:mm|dot)? *, *[\d.]+ *(?:mm|dot)?$)`),
	ends:  "\r\n",
	store: texts.LazyRegexp(`(?i)^DOWNLOAD +(?:\w *, *)?"[^"]*\.BAS"\s*$`), endStore: "EOP",
	data:  texts.LazyRegexp(`(?i)^(?:BITMAP +\d+ *, *\d+ *, *(\d{1,9}) *, *(\d{1,9}) *, *[0-2] *,|DOWNLOAD +(?:\w *, *)?"[^"]*" *, *(\d{1,9}) *,)$`),
	print: texts.LazyRegexp(`(?i)^PRINT +((\d{1,9})(?: *, *(\d{1,9}))?)\s*$`),
	clear: texts.LazyRegexp(`(?i)^CLS\s*$`),
	plain: texts.LazyRegexp(`(?i)^(?:SIZE|GAP|BLINE|OFFSET|SPEED|DENSITY|DIRECTION|REFERENCE|SHIFT|COUNTRY|CODEPAGE|LIMITFEED|SET|SOUND|REM|KILL|` +
		`BAR|BARCODE|BOX|CIRCLE|ELLIPSE|DIAGONAL|ERASE|REVERSE|TEXT|BLOCK|PUTBMP|PUTPCX|QRCODE|DMATRIX|PDF417|MPDF417|MAXICODE|AZTEC|CODABLOCK|RSS|TLC39|EOJ|END)\b`),
	serial: texts.LazyRegexp(`^(?:[^"]|"[^"]*")*@\d`),
	rfid:   texts.LazyRegexp(`(?i)^RFID`),
	opaque: texts.LazyRegexp(`(?i)^(?:PRINT|BITMAP|DOWNLOAD|RUN|FOR|WHILE|DO|IF|GOTO|GOSUB|SELFTEST)\b`),
	flash:  texts.LazyRegexp(`(?i)^(?:(?:DOWNLOAD|KILL) +[EF] *,|MOVE\s*$)`),
	erase:  texts.LazyRegexp(`(?i)^(?:KILL +(?:"\*(?:\.\*)?"|[A-Z]\w*\$)|MOVE\s*$|INITIALPRINTER|.*\x1b![CQR])`),
}

var anyPrint = texts.LazyRegexp(`^(?:P *\d[\d ,]*\s*$|(?i:PRINT)\b)`)

// tsplSize is TSPL's SIZE. Its groups are the length and its unit.
var tsplSize = texts.LazyRegexp(`(?i)^SIZE +[^,]+, *([\d.]{1,9}) *(mm|dot|)\s*$`)

// perInch has the units of SIZE. A dot is that of the finest printers.
var perInch = map[string]float64{"": 1, "mm": 25.4, "dot": 600}

// linePrefix is what may precede a command: blanks, and the markup of Seagull's Windows drivers.
var linePrefix = texts.LazyRegexp(`^(?:[\s\x00]|<xpml>.*?</xpml>)*`)

const (
	// maxLine is how much of a line is looked at, and maxDataCommand how far into it binary data may begin.
	maxLine        = 2048
	maxDataCommand = 64
	// maxSets is the most label sets that EPL's P command takes. The rest of a larger quantity may not fit into one command.
	maxSets = 65535
)

// A lineCounter counts the labels of a document in EPL or TSPL.
type lineCounter struct {
	*lineSyntax
	line     []byte
	from, at int64 // where the line begins, and the bytes read
	skip     int64
	longest  int64 // the largest binary data

	length, inches float64 // of one label, and of all; 0: not known

	labels   int64
	prints   int
	unknown  bool
	obstacle string
	numbered bool // a line defines or uses a counter
	storing  bool
	anyPrint bool // there was a print command of EPL, TSPL or CPCL
	stale    bool // the image buffer was not cleared since the last print command

	// printed is called for each print command, with the place of the command and that of its numbers. It may be nil.
	printed func(labels int64, command, numbers Section)
	// observe, if not nil, receives each line before the line is counted. Binary data is left out.
	observe func(line []byte)
}

// lineSyntaxes has the label languages with one command on each line.
var lineSyntaxes = map[string]*lineSyntax{EPL: eplLines, TSPL: tsplLines}

// HasLabelLines reports whether a format is a label language with one command on each line.
func HasLabelLines(format string) bool { return lineSyntaxes[format] != nil || format == cpcl }

// LineLanguage returns such a language if a document begins in it, and otherwise "". speaks lists the device's formats.
func LineLanguage(head []byte, speaks []string) string {
	if format := newDetector(Hints{Speaks: speaks}).labelLanguage(head); HasLabelLines(format) {
		return format
	}
	return ""
}

func newLineCounter(format string) *lineCounter {
	return &lineCounter{lineSyntax: cmp.Or(lineSyntaxes[format], tsplLines)}
}

func (c *lineCounter) write(p []byte) {
	for len(p) > 0 {
		if n := min(c.skip, int64(len(p))); n > 0 {
			c.skip -= n
			c.at += n
			c.from = c.at
			p = p[n:]
			continue
		}
		b := p[0]
		c.at, p = c.at+1, p[1:]
		if len(c.line) < maxLine {
			c.line = append(c.line, b)
		}
		if !c.beginsData() && (b == c.ends[0] || b == '\n') {
			c.endLine()
		}
	}
}

func (c *lineCounter) Write(p []byte) (int, error) {
	c.write(p)
	return len(p), nil
}

// beginsData skips binary data if it follows the line so far.
func (c *lineCounter) beginsData() bool {
	n := len(c.line)
	if n < 2 || n > maxDataCommand || '0' <= c.line[n-1] && c.line[n-1] <= '9' {
		return false
	}
	if name := string([]byte{upper(c.line[0]), upper(c.line[1])}); name != "GW" && name != "GM" && name != "BI" && name != "DO" {
		return false // this only saves time
	}
	m := c.data().FindSubmatch(c.line)
	if m != nil {
		if c.observe != nil {
			c.observe(c.line)
		}
		c.skip = product(m[1:])
		c.line = c.line[:0]
		c.from = c.at
		c.longest = max(c.longest, c.skip)
	}
	return m != nil
}

// product multiplies the numbers that are not empty.
func product(numbers [][]byte) int64 {
	p := int64(1)
	for _, text := range numbers {
		if n, err := strconv.ParseInt(string(text), 10, 64); err == nil {
			p *= n
		}
	}
	return p
}

func (c *lineCounter) endLine() {
	prefix := len(linePrefix().Find(c.line))
	line, from := c.line[prefix:], c.from+int64(prefix)
	c.line, c.from = c.line[:0], c.at
	if c.observe != nil {
		c.observe(line)
	}
	c.storing = c.store().Match(line) || c.storing && !bytes.EqualFold(bytes.TrimSpace(line), []byte(c.endStore))
	c.anyPrint = c.anyPrint || anyPrint().Match(line)
	if m := tsplSize().FindSubmatch(line); m != nil {
		length, _ := strconv.ParseFloat(string(m[1]), 64) // 0 if it is no number
		c.length = length / perInch[string(bytes.ToLower(m[2]))]
	}
	switch m := c.print().FindSubmatch(line); {
	case len(line) == 0:
	case m != nil:
		numbers := Section{from + int64(bytes.Index(line, m[1])), int64(len(m[1]))}
		c.count(product(m[2:]), Section{from, numbers.Off + numbers.Len - from}, numbers)
	case c.clear().Match(line):
		c.stale = false
	case c.opaque().Match(line):
		c.unknown = true
	case c.serial().Match(line):
		c.obstacle = serialNumbers
		c.numbered = true
	case c.rfid().Match(line):
		c.obstacle = rfid
	case !c.plain().Match(line):
		c.obstacle = cmp.Or(c.obstacle, oneDocument)
	}
}

func (c *lineCounter) count(labels int64, command, numbers Section) {
	// Without a clear command, a label depends on whether printing has emptied the buffer.
	if c.prints++; c.stale || labels > maxSets || c.prints > MaxUnits {
		c.obstacle = cmp.Or(c.obstacle, oneDocument)
	}
	if c.printed != nil {
		c.printed(labels, command, numbers)
	}
	c.labels += labels
	c.inches = c.inches + c.length*float64(labels)
	c.stale = true
	c.unknown = c.unknown || labels == 0 || c.labels > math.MaxInt32
}

// close returns what ends an open command, form or program, and takes it as read.
func (c *lineCounter) close() []byte {
	end := make([]byte, min(c.skip, maxPadding))
	if line := c.line[len(linePrefix().Find(c.line)):]; c.skip > 0 || len(line) > 0 && line[0] > ' ' {
		end = append(end, "\r\n"...)
	}
	c.endLine()
	if c.storing {
		end = append(end, c.endStore+"\r\n"...)
	}
	c.skip, c.storing = 0, false
	return end
}

// pages is 0, as in all editions: no page counter is compared with these labels.
func (c *lineCounter) pages() int { return 0 }

// run ends the document, and returns its labels. It has no pieces if their number is not known.
func (c *lineCounter) run() Run {
	c.endLine()
	if c.unknown || c.skip > 0 {
		return Run{}
	}
	var r runs
	r.add(int(c.labels), c.obstacle)
	return r.last
}

// omit returns the edits that leave out the first labels of a document and those after last, or nil if it has too few.
func (c *lineCounter) omit(document io.Reader, omitted, last int) (edits []edit, err error) {
	c.printed = func(labels int64, command, numbers Section) {
		switch left := min(c.labels+labels, int64(last)) - max(c.labels, int64(omitted)); {
		case left <= 0:
			edits = append(edits, edit{Section: command})
		case left < labels:
			edits = append(edits, edit{numbers, strconv.FormatInt(left, 10)})
		}
	}
	if _, err := io.Copy(c, document); err != nil || int(c.run().Pieces) <= omitted {
		return nil, err
	}
	return edits, nil
}
