// Package ql describes Brother's QL label printers: their models, their rolls and their raster language
// (Brother, Raster Command Reference). A QL drops a label that was made for another roll, so everything here starts from the roll.
package ql

import (
	"fmt"
	"slices"
	"strings"
)

// DPI is the resolution of all models.
const DPI = 300

type model struct {
	name       string
	code       string // at offset 3 of the status
	minRows    int    // of a label on tape
	wide       bool   // the head has 1296 dots instead of 720
	setup      string // the commands that begin each label
	compresses bool   // it knows the command M
}

const (
	rasterMode = "\x1bia\x01"
	notify     = "\x1bi!\x00" // report each phase without being asked
)

// models begins with the one that is assumed. The QL-550 reports the code of the QL-500, which has no cutter.
var models = []model{
	{"QL-720NW", "47", 150, false, rasterMode, true},
	{"QL-500", "0O", 295, false, "", false},
	{"QL-550", "0O", 295, false, "", false},
	{"QL-560", "41", 295, false, "", false},
	{"QL-570", "42", 150, false, "", false},
	{"QL-580N", "43", 150, false, rasterMode, true},
	{"QL-600", "4G", 150, false, rasterMode, false},
	{"QL-650TD", "0Q", 295, false, rasterMode, true},
	{"QL-700", "45", 150, false, "", false},
	{"QL-710W", "46", 150, false, rasterMode, true},
	{"QL-800", "48", 150, false, rasterMode + notify, false},
	{"QL-810W", "49", 150, false, rasterMode + notify, true},
	{"QL-820NWB", "4A", 150, false, rasterMode + notify, true},
	{"QL-1050", "0P", 295, true, rasterMode, true},
	{"QL-1060N", "44", 295, true, rasterMode, true},
	{"QL-1100", "4C", 301, true, rasterMode + notify, true},
	{"QL-1110NWB", "4D", 301, true, rasterMode + notify, true},
	{"QL-1115NWB", "4E", 301, true, rasterMode + notify, true},
}

// ParseModel returns the name of a model that was typed in any case, with or without "QL-".
func ParseModel(typed string) (string, error) {
	var names []string
	for _, m := range models {
		if m.name == "QL-"+strings.Trim(strings.TrimPrefix(strings.ToUpper(strings.TrimSpace(typed)), "QL"), "- ") {
			return m.name, nil
		}
		names = append(names, m.name)
	}
	return "", fmt.Errorf("must be one of %s", strings.Join(names, ", "))
}

// ModelOf returns the name of the model that reports a code, or "".
func ModelOf(code string) string {
	if i := slices.IndexFunc(models, func(m model) bool { return m.code == code }); i >= 0 {
		return models[i].name
	}
	return ""
}

// A Printer is a model with a roll. Zero fields are unknown.
type Printer struct {
	Model string
	Roll  Roll
}

const printerFormat = "%s %dx%d red=%t"

// String returns the form that is stored in the log.
func (p Printer) String() string {
	return fmt.Sprintf(printerFormat, p.model().name, p.Roll.Width, p.Roll.Length, p.Roll.Red)
}

// Parse reverses String.
func Parse(text string) (p Printer) {
	_, _ = fmt.Sscanf(text, printerFormat, &p.Model, &p.Roll.Width, &p.Roll.Length, &p.Roll.Red) // the rest stays unknown
	return p
}

// OrUsualRoll assumes 62 mm tape unless the printer has a known roll that fits its model.
func (p Printer) OrUsualRoll() Printer {
	if !p.takes(p.Roll.size()) {
		p.Roll = Roll{Width: 62}
	}
	return p
}

func (p Printer) model() model {
	return models[max(0, slices.IndexFunc(models, func(m model) bool { return m.name == p.Model }))]
}

// head returns the bytes of a row, and by how many dots all rolls are shifted.
func (p Printer) head() (row, shift int) {
	if p.model().wide {
		return 162, 44
	}
	return 90, 0
}

func (p Printer) hasCutter() bool { return p.Model != "QL-500" }

func (p Printer) takes(s size) bool { return s.width > 0 && (s.width <= 62 || p.model().wide) }
