package detect

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"printq/internal/texts"
	"printq/printer/codec/dialect"
	"printq/printer/language"
	"printq/printer/quirk"
)

// Limits of what a printer says: a text in bytes, and the languages of a device ID.
const maxText, maxCommands = 127, 40

// A deviceID is an IEEE 1284 device ID, such as MFG:EPSON;CMD:ESC/POS;MDL:TM-T20II;.
type deviceID struct {
	maker, model string
	commands     []string // in upper case, with only letters and digits
}

// parseDeviceID reads short and long keys in any case. It ignores the rest, such as the serial number.
func parseDeviceID(text string) (id deviceID) {
	for field := range strings.SplitSeq(text, ";") {
		key, value, _ := strings.Cut(field, ":")
		switch keyword(key) {
		case "MFG", "MFR", "MANUFACTURER":
			id.maker = cmp.Or(id.maker, clean(value, maxText))
		case "MDL", "MODEL":
			id.model = cmp.Or(id.model, clean(value, maxText))
		case "CMD", "COMMANDSET":
			for command := range strings.SplitSeq(value, ",") {
				if command = keyword(command); command != "" && len(id.commands) < maxCommands && !id.lists(command) {
					id.commands = append(id.commands, command)
				}
			}
		}
	}
	return id
}

func keyword(text string) string {
	text = texts.Remove(text, func(r rune) bool { return r > unicode.MaxASCII || !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	return texts.Clip(strings.ToUpper(text), 32)
}

// clean returns a printer's text as one line of at most limit bytes, without characters that control a terminal or reorder text.
func clean(text string, limit int) string {
	text = texts.Replace(text, ' ', func(r rune) bool { return !unicode.IsGraphic(r) })
	return strings.TrimSpace(texts.Clip(strings.Join(strings.Fields(text), " "), limit))
}

// name returns the maker and model, unless the model begins with the maker.
func (id deviceID) name() string {
	maker := strings.Replace(keyword(id.maker), "HEWLETTPACKARD", "HP", 1)
	if id.model == "" || strings.HasPrefix(keyword(id.model), maker) {
		return id.model
	}
	return clean(id.maker+" "+id.model, maxText)
}

func (id deviceID) lists(commands ...string) bool {
	return slices.ContainsFunc(id.commands, func(c string) bool { return slices.Contains(commands, c) })
}

func (id deviceID) isZebraWithZPL() bool {
	return dialect.ZPL.SafeFor(id.maker, id.model) && slices.Contains(id.languages(), "zpl")
}

// languages returns those that printq can write for the printer, the best first.
func (id deviceID) languages() []string {
	languages := language.Listed(id.commands)
	if languages == nil && id.lists("STAR") {
		return quirk.Languages(id.name(), dialect.Star.Name)
	}
	// Inkjets list PCL for PCL 3, which is another language.
	if id.lists("PCL3", "PCL3GUI", "DWPCL", "DESKJET") && !id.lists("PCL5", "PCL5E", "PCL5C", "PCLXL") {
		languages = slices.DeleteFunc(languages, func(l string) bool { return l == "pcl" })
	}
	return languages
}
