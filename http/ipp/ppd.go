package ipp

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/OpenPrinting/goipp"

	"printq/internal/texts"
	"printq/node"
	"printq/printer/document"
	"printq/printer/ticket"
	"printq/queue"
)

// PPD returns a printer's PostScript Printer Description (Adobe, version 4.3), for programs that learn sizes and trays only
// from one. They send a choice back under its name there, so each is a spelling that package ticket knows. The file has no
// free text from people or devices: only numbers, and keywords that match ppdKeyword.
func PPD(p *node.PrinterStatus) []byte {
	c, w := capabilitiesOf(p), new(ppdWriter)
	w.header(c)
	w.sizes(c.media)
	for _, o := range ppdOptions {
		if t := c.find(o.name); t != nil {
			w.option(o, t)
		}
	}
	return w.Bytes()
}

// A ppdOption is a job option in a PPD.
type ppdOption struct {
	name, keyword, label string
	// choices are the customary ones for its values. The others are made from the values.
	choices map[string]ppdChoice
}

// A ppdChoice has the PostScript code that selects it, if printers agree on one.
type ppdChoice struct{ keyword, label, code string }

var ppdOptions = []ppdOption{
	{ticket.MediaSource, "InputSlot", "Media Source", nil},
	{ticket.MediaType, "MediaType", "Media Type", nil},
	{ticket.Sides, "Duplex", "Two-Sided Printing", map[string]ppdChoice{
		"one-sided":            {"None", "Off", "<</Duplex false>>setpagedevice"},
		"two-sided-long-edge":  {"DuplexNoTumble", "Long Edge", "<</Duplex true/Tumble false>>setpagedevice"},
		"two-sided-short-edge": {"DuplexTumble", "Short Edge", "<</Duplex true/Tumble true>>setpagedevice"},
	}},
	{ticket.ColorMode, "ColorModel", "Color Mode", map[string]ppdChoice{"color": {"RGB", "Color", ""}, "monochrome": {"Gray", "Grayscale", ""}}},
	{ticket.Quality, "cupsPrintQuality", "Print Quality", nil},
	{ticket.Resolution, "Resolution", "Resolution", nil},
	{ticket.OutputBin, "OutputBin", "Output Bin", nil},
	{ticket.Finishings, "Finishings", "Finishing", nil},
}

// ppdKeyword matches what can be the name of a choice.
var ppdKeyword = texts.LazyRegexp(`^[A-Za-z0-9][A-Za-z0-9._-]{0,39}$`)

// choice returns the choice for a value. ok is false if a PPD cannot name it.
func (o ppdOption) choice(v goipp.Values) (c ppdChoice, ok bool) {
	option, typed := ticket.Find(o.name), ticket.Typed(v)
	value, err := option.Normalize(typed)
	if c, ok := o.choices[value]; ok {
		return c, true
	}
	if option.Syntax == goipp.TagEnum {
		_, typed, _ = strings.Cut(option.Say(value), "=")
	}
	_, numberErr := strconv.Atoi(typed)
	reserved := strings.EqualFold(strings.Split(typed, ".")[0], "custom") // by CUPS, for values that people type
	if err != nil || !ppdKeyword().MatchString(typed) || reserved || option.Syntax == goipp.TagEnum && numberErr == nil {
		return c, false
	}
	words := strings.FieldsFunc(typed, func(r rune) bool { return r == '-' })
	for i, word := range words {
		words[i] = strings.ToUpper(word[:1]) + word[1:]
	}
	c = ppdChoice{keyword: strings.Join(words, ""), label: strings.Join(words, " ")}
	if same, _ := option.Normalize(c.keyword); same != value {
		c.keyword = typed
	}
	return c, true
}

type ppdWriter struct{ bytes.Buffer }

func (w *ppdWriter) line(format string, args ...any) { fmt.Fprintf(w, "*"+format+"\n", args...) }

const ppdHeader = `*PPD-Adobe: "4.3"
*FormatVersion: "4.3"
*FileVersion: "1.0"
*LanguageVersion: English
*LanguageEncoding: ISOLatin1
*PCFileName: "PRINTQ.PPD"
*Manufacturer: "printq"
*Product: "(printq)"
*ModelName: "printq"
*ShortNickName: "printq"
*NickName: "printq"
*PSVersion: "(3010.000) 0"
*LanguageLevel: "3"
`

func (w *ppdWriter) header(c *capabilities) {
	w.WriteString(ppdHeader)
	if c.color {
		w.line("ColorDevice: True\n*DefaultColorSpace: RGB")
	} else {
		w.line("ColorDevice: False\n*DefaultColorSpace: Gray")
	}
	w.line("cupsMaxCopies: %d", queue.MaxCopies)
	if slices.Contains(c.formats, document.PDF) {
		w.line(`cupsFilter2: "application/vnd.cups-pdf application/pdf 10 -"`)
	}
}

// option writes an option if there is something to choose, and the resolution always. It leaves out one whose default has no
// name, because clients would send another value unasked.
func (w *ppdWriter) option(o ppdOption, t *templateAttribute) {
	var choices []ppdChoice
	usual, ok := o.choice(t.defaults.Values)
	for i := range t.supported.Values {
		if c, ok := o.choice(t.supported.Values[i : i+1]); ok {
			choices = addChoice(choices, c)
		}
	}
	if ok && slices.Contains(choices, usual) && (len(choices) > 1 || o.name == ticket.Resolution) {
		w.pickOne(o.keyword, o.label, usual, choices)
	}
}

// addChoice adds a choice unless there is one of that name, in any case.
func addChoice(choices []ppdChoice, c ppdChoice) []ppdChoice {
	if slices.ContainsFunc(choices, func(other ppdChoice) bool { return strings.EqualFold(other.keyword, c.keyword) }) {
		return choices
	}
	return append(choices, c)
}

func (w *ppdWriter) pickOne(keyword, label string, usual ppdChoice, choices []ppdChoice) {
	w.line("OpenUI *%s/%s: PickOne", keyword, label)
	w.line("OrderDependency: 10 AnySetup *%s", keyword)
	w.line("Default%s: %s", keyword, usual.keyword)
	for _, c := range choices {
		w.line(`%s %s/%s: "%s"`, keyword, c.keyword, c.label, c.code)
	}
	w.line("CloseUI: *%s", keyword)
}

func (w *ppdWriter) sizes(m media) {
	var choices []ppdChoice
	var areas ppdWriter
	for _, s := range m.sizes {
		name, before := ticket.PageSize(s.name), len(choices)
		if choices = addChoice(choices, ppdChoice{name, name, "<</PageSize[" + points(s.x, s.y) + "]>>setpagedevice"}); len(choices) == before {
			continue
		}
		left := m.margins[0]
		bottom := m.margins[1]
		right := s.x - m.margins[2]
		top := s.y - m.margins[3]
		if left >= right || bottom >= top { // the margins are those of larger paper
			left = 0
			bottom = 0
			right = s.x
			top = s.y
		}
		areas.line(`ImageableArea %s: "%s"`, name, points(left, bottom, right, top))
		areas.line(`PaperDimension %s: "%s"`, name, points(s.x, s.y))
	}
	w.pickOne("PageSize", "Media Size", choices[0], choices)
	w.pickOne("PageRegion", "Media Size", choices[0], choices)
	w.line("DefaultImageableArea: %s\n*DefaultPaperDimension: %[1]s", choices[0].keyword)
	w.Write(areas.Bytes())
	if least, most, ok := m.customLimits(); ok {
		w.line(`HWMargins: "%s"`, points(m.margins[:]...))
		w.line(`CustomPageSize True: "pop pop pop 2 array astore 1 dict dup /PageSize 4 -1 roll put setpagedevice"`)
		w.line("ParamCustomPageSize Width: 1 points %s", points(least.x, most.x))
		w.line("ParamCustomPageSize Height: 2 points %s", points(least.y, most.y))
		w.line("ParamCustomPageSize WidthOffset: 3 points 0 0")
		w.line("ParamCustomPageSize HeightOffset: 4 points 0 0")
		w.line("ParamCustomPageSize Orientation: 5 int 0 0")
	}
}

// points converts hundredths of a millimetre, and separates them by spaces.
func points(lengths ...int) string {
	var texts []string
	for _, n := range lengths {
		texts = append(texts, strings.TrimSuffix(fmt.Sprintf("%.2f", float64(n)*72/2540), ".00"))
	}
	return strings.Join(texts, " ")
}
