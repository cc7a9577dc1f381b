package document

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"slices"
	"strings"
	"unicode/utf8"

	"printq/internal/texts"
	"printq/printer/codec/ql"
	"printq/printer/language"
)

// cpcl is the language of Zebra's mobile printers. It is recognized only so that it is not printed as text.
const cpcl = "application/vnd.zebra-cpcl"

// languages names the formats that only a printer can interpret.
var languages = func() map[string]string {
	titles := map[string]string{cpcl: "CPCL"}
	for _, l := range language.Table {
		titles[l.Format] = l.Title
	}
	delete(titles, PDF)
	return titles
}()

// nameOf returns what people call a format.
func nameOf(format string) string {
	switch format {
	case PDF, JPEG, PNG, GIF, TIFF:
		_, subtype, _ := strings.Cut(format, "/")
		return strings.ToUpper(subtype)
	case OctetStream:
		return "in no format that printq knows"
	}
	return cmp.Or(languages[format], format)
}

// A detector finds the format of a document of edition 1 or later. The zero value goes by the bytes alone.
type detector struct {
	edition  uint32
	declared string   // Text for all kinds of plain text; "": none
	formats  []string // that the device reads; nil: not known
	anyBytes bool     // the device can also be sent what is in none of these formats
	raw      bool
	framed   bool
	allText  bool // the document is a text, whatever commands it contains
	wide     bool // text has several bytes for each character, so any byte may occur in it
}

var wideCharset = texts.LazyRegexp(`(?i)^(?:utf|ucs)[-_]?(?:16|32|2|4)`)

func newDetector(h Hints) detector {
	d := detector{
		edition: h.Edition, framed: h.Framed,
		declared: declaredFormat(h.Declared), wide: h.Charset != "" && wideCharset().MatchString(h.Charset),
		raw: h.Raw || strings.HasPrefix(strings.ToLower(h.Declared), "application/vnd.cups-raw"),
	}
	if strings.HasPrefix(d.declared, "text/") && !Foreign(d.declared) && d.declared != "text/rtf" || d.declared == "application/csv" {
		d.declared = Text
	}
	if h.TextOnly {
		d.raw = false
		if !unwraps(d.declared) {
			d.declared = Text
		}
	}
	for _, format := range h.Speaks {
		if format = Canonical(format); format != OctetStream {
			d.formats = append(d.formats, format)
		} else {
			d.anyBytes = true
		}
	}
	return d
}

func (d detector) speaks(format string) bool   { return slices.Contains(d.formats, format) }
func (d detector) maySpeak(format string) bool { return d.formats == nil || d.speaks(format) }

// senses reports whether the device is an IPP printer or server, which detects formats itself. Only those list images.
func (d detector) senses() bool {
	return slices.ContainsFunc(d.formats, func(f string) bool { return languages[f] == "" && f != PDF && f != Text })
}

// format returns the format of the job whose document begins with head. If nobody knows whether the device reads it, that is
// OctetStream, and unconfirmed names what it looks like.
func (d detector) format(head []byte, pjl header) (format, unconfirmed string, err error) {
	if d.allText {
		return Text, "", d.checkText(head)
	}
	wrapped := pjl.language != "" || pjl.exits
	content := d.sniff(head[pjl.size:])
	if wrapped {
		content = entered(pjl.language, content)
	} else if pjl.size > 0 && pjl.size == len(head) {
		content = Text
	}
	format = d.weigh(content)
	switch {
	case d.raw && languages[format] != "" && d.maySpeak(format) && pjl.preamble == nil: // no language must be entered before one
		return format, "", nil
	case d.raw && d.edition >= 2 && !d.anyBytes && unwraps(format) && d.speaks(format) && pjl.size == 0: // it would refuse OctetStream
		return format, "", nil
	case d.raw:
		return OctetStream, "", nil
	case pjl.size > maxHeader, len(pjl.settings) > maxSettings && unwraps(format):
		return "", "", unreadable("its PJL header has more than %d bytes or %d settings; %s", maxHeader, maxSettings, rawRemedy)
	case d.skipsPreamble(format, pjl) && ticketWaits().Match(pjl.preamble):
		return "", "", unreadable("its job ticket asks for a PIN or a later time, which the printer would not get; %s, for a device with pjl=off", rawRemedy)
	case wrapped && format == OctetStream && (d.speaks(PCL) || d.speaks(PostScript)): // it may be the maker's own language
		return format, "", nil
	case format == ESCPOS && !d.speaks(format) && d.senses(): // it has no media type that the device could list
		return OctetStream, "", nil
	case len(head) == 0:
		return format, "", nil
	case format == Text && d.edition >= textEdition && d.declared != Text && headerlessPDF().Match(head[:min(len(head), SniffLen)]):
		return "", "", unreadable("it is a PDF without its header; save it as a PDF again, or declare it as text/plain to print its source")
	case content == Text:
		if err := checkEncoding(head); err != nil {
			return "", "", err
		}
	}
	if format == OctetStream && d.declared == Text && d.edition >= textEdition && !d.senses() && bytes.Contains(head, []byte("\n\x00")) {
		return "", "", unreadable("it is declared as text, but is not UTF-8; set the option charset, such as charset=utf-16le")
	}
	if d.mayRead(format, head) {
		return OctetStream, nameOf(format), nil
	}
	return format, "", d.check(format)
}

func (d detector) skipsPreamble(format string, pjl header) bool {
	return pjl.preamble != nil && !d.raw && dropsPreamble(format, d.framed)
}

// labelLanguages are those of which many label printers read several: Zebra's also take EPL or CPCL, and other makers emulate ZPL.
var labelLanguages = append(slices.DeleteFunc(language.Formats(language.Labels), func(f string) bool { return f == language.QL }), cpcl)

// archives are how compressed files begin: gzip, xz, Zstandard, 7z and RAR.
var archives = []string{"\x1f\x8b\x08", "\xfd7zXZ\x00", "\x28\xb5\x2f\xfd", "7z\xbc\xaf\x27\x1c", "Rar!\x1a\x07"}

// mayRead reports whether a device whose languages are known may read a document that is in none of them.
func (d detector) mayRead(format string, head []byte) bool {
	switch {
	case !d.anyBytes || d.maySpeak(format) || d.senses():
		return false
	case format == OctetStream:
		return !slices.ContainsFunc(archives, func(magic string) bool { return hasPrefix(head, magic) })
	}
	return slices.Contains(labelLanguages, format) && slices.ContainsFunc(labelLanguages, d.speaks)
}

// entered returns the format of what follows a PJL header, which enters the given language, or none.
func entered(language, content string) string {
	named := map[string]string{"POSTSCRIPT": PostScript, "PDF": PDF, "PCLXL": PCLXL}[language]
	switch {
	case unwraps(content), content == PCLXL, language == "" && languages[content] != "":
		return content
	case named == "" && (language == "" || strings.HasPrefix(language, "PCL")):
		return PCL
	}
	return cmp.Or(named, OctetStream)
}

// weigh decides between what the sender declared and what the content looks like.
func (d detector) weigh(content string) string {
	known := content != Text && content != OctetStream
	switch {
	case d.declared == "", unwraps(content) && (unwraps(d.declared) || languages[d.declared] != ""):
		return content
	case d.declared == Text: // the default of many HTTP clients
		if content == "text/html" || content == OctetStream && d.formats == nil {
			return Text
		}
		return content
	case d.declared == "application/vnd.ms-excel" && content == Text: // what browsers on Windows call CSV
		return Text
	case !known, languages[d.declared] != "", !unwraps(d.declared) && (d.speaks(d.declared) || Foreign(content)):
		return d.declared
	}
	return content
}

const rawRemedy = "to send it unchanged, set the option raw"

// check returns an error if the device surely does not read a format, and printq cannot render it.
func (d detector) check(format string) error {
	if format == Text || unwraps(format) || d.maySpeak(format) || format == OctetStream && d.senses() {
		return nil
	}
	var names []string
	for _, f := range d.formats {
		if languages[f] != "" {
			names = append(names, languages[f])
		}
	}
	remedy := "; " + rawRemedy
	if isReceipt(format) && d.speaksStar() { // with raw, it would print garbage, or nothing
		remedy = "; in the application, change the printer type to " + strings.Join(names, " or ")
	}
	if format == language.StarPRNT && d.speaksStar() {
		remedy += "; if the printer has Line Mode (TSP650, TSP700II or FVP10, but not TSP100), set speaks=star,starprnt in its device URI"
	}
	return unreadable("it is %s; send %s, an image or text%s", nameOf(format), strings.Join(append(names, "PDF"), ", "), remedy)
}

// postScriptBeginning and pdfMention tell these formats from a text that begins with the same characters.
var (
	postScriptBeginning = texts.LazyRegexp(`^%!(?: ?PS|[ \t]*[\r\n%/])`)
	pdfMention          = texts.LazyRegexp(`^%PDF-\S*(?: +\pL+){2}`)
)

// sniff returns the format that head looks like. It has no PJL header.
func (d detector) sniff(head []byte) string {
	start := head[:min(len(head), SniffLen)]
	signed := cmp.Or(sniffMagic(start), sniffForeign(start))
	if d.speaks(language.QL) && ql.Begins(head) { // elsewhere, it may be for a P-touch
		return language.QL
	}
	if d.edition >= 2 && isXL(start) {
		return PCLXL
	}
	if d.edition >= 2 && (hasPrefix(start, "II+\x00\x08\x00") || hasPrefix(start, "MM\x00+\x00\x08")) { // BigTIFF
		return TIFF
	}
	if signed == PCLXL || signed == "application/rtf" || signed != "" && signed != "text/html" && !isText(start) {
		return signed
	}
	rest := bytes.TrimLeft(bytes.TrimPrefix(head, []byte(utf8Mark)), pjlPadding)
	switch {
	case hasPrefix(rest, "%!") && (postScriptBeginning().Match(rest) || d.declared != Text && d.maySpeak(PostScript) && isText(start)):
		return PostScript
	case hasPrefix(rest, "%PDF-") && !pdfMention().Match(rest):
		return PDF
	case pdfStart(head) >= 0 && d.declared == Text && d.distrusts(head) && isLinePrinterText(head) && utf8.Valid(head): // a text quotes it
		return Text
	case pdfStart(head) >= 0 && (len(head) >= window || bytes.Contains(head, []byte("%%EOF")) || !isText(head)):
		return PDF
	case signed == "text/html" && (d.edition < 2 || markupOf(head) == webPage):
		return signed
	case isUTF16(start):
		return d.text(head)
	}
	if format := d.labelLanguage(rest); format != "" {
		return format
	}
	if d.wide {
		return Text
	}
	switch format := d.escapeLanguage(head); {
	case format == "" && isLinePrinterText(head), d.quotesCommand(format, head):
		return d.text(head)
	case format != "":
		return format
	}
	return OctetStream
}

// text returns the format of a document that consists of characters.
func (d detector) text(head []byte) string {
	if d.edition >= 2 && markupOf(head) == webPage {
		return "text/html"
	}
	return Text
}

const utf8Mark = "\xef\xbb\xbf"

// isLinePrinterText reports whether head is text in any code page, perhaps with padding and the controls of a dot matrix printer.
// Of the bytes of compressed data, one in twenty is another control character.
func isLinePrinterText(head []byte) bool {
	var padding, odd, solid int
	for i := skipPrintable(head, 0); i < len(head); i = skipPrintable(head, i+1) {
		switch b := head[i]; {
		case b == 0xff: // a letter in some code pages, and much of any bitmap
			solid++
		case b >= ' ':
		case b == 0:
			padding++
		case b == esc: // a command and its parameter
			i += 2
		case b < '\a', b == dle, b > 0x15 && b != 0x18 && b != 0x1a: // 0x15 ends a line in EBCDIC
			odd++
		}
	}
	n := len(head) - padding
	return n > 0 && odd <= (n+40)/50 && solid <= n/3
}

// base64Text is base64 as an API returns it: bare, quoted, or as a data URL.
var base64Text = texts.LazyRegexp(`^\s*(?:b?["'])?(?:data:[\w/.+;=-]*base64,)?([\w+/-]{16}[\w+/\\\r\n-]*)=*["']?\s*$`)

var base64Variants = strings.NewReplacer("-", "+", "_", "/", `\/`, "/", `\r`, "", `\n`, "")

// checkEncoding returns an error if a text is a document in another format that its sender has not decoded.
func checkEncoding(head []byte) error {
	head = bytes.TrimPrefix(head[:min(len(head), 512)], []byte(utf8Mark))
	if MarkedUTF16(head) {
		head = bytes.ReplaceAll(head[2:], []byte{0}, nil)
		if format := (detector{}).labelLanguage(head); format != "" {
			return unreadable("it is %s in UTF-16; save it as UTF-8", nameOf(format))
		}
	}
	// The base64 of a document has capitals and no spaces. That is much faster to check than the expression.
	if bytes.IndexByte(bytes.TrimSpace(head), ' ') >= 0 || !slices.ContainsFunc(head, func(b byte) bool { return 'A' <= b && b <= 'Z' }) {
		return nil
	}
	match := base64Text().FindSubmatch(head)
	if match == nil {
		return nil
	}
	decoded, _ := base64.RawStdEncoding.DecodeString(base64Variants.Replace(string(match[1]))) // head may end anywhere
	pjl := parseHeader(decoded)
	format := detector{}.sniff(decoded[pjl.size:])
	if pjl.size > 0 {
		format = entered(pjl.language, format)
	}
	// A serial number may decode to a few bytes that look like a command.
	byChance := pjl.size == 0 && (format == PCL && !pclSequence().Match(decoded) || format == ESCPOS && !escposCommand().Match(decoded))
	if format == Text || format == OctetStream || byChance {
		return nil
	}
	return unreadable("it is %s encoded as base64; decode it before sending it", nameOf(format))
}
