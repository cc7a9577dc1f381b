package printersetting

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"printq/internal/texts"
	"printq/printer/ticket"
)

// Read returns the text of a cell as the value of an api.PrinterPatch. Empty text is nil, which resets the setting, and so is
// an option without a value, as in sides=. The server checks the values.
func (s *Setting) Read(text string) (any, error) {
	switch {
	case text == "":
		return nil, nil
	case s.Kind == Keyword:
		return strings.ToLower(text), nil
	case s.Kind == Number:
		n, err := strconv.ParseUint(strings.TrimSpace(text), 10, 32)
		if err != nil {
			return nil, s.badNumber(text)
		}
		return uint32(n), nil
	case s.Kind == Devices:
		return SplitDevices(text), nil
	case s.Kind == Networks:
		return strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || r == ',' || r == ';' }), nil
	case s.Kind == Defaults, s.Kind == Offers:
		return s.readOptions(s.splitOptions(text))
	}
	return text, nil
}

func (s *Setting) splitOptions(text string) []string {
	if s.Kind == Offers {
		return ticket.OffersList.Split(text)
	}
	return ticket.DefaultsList.Split(text)
}

// Unquote returns the value of an option without the double quotes around it, if it has them.
func Unquote(value string) string {
	if plain, err := strconv.Unquote(value); err == nil && value[0] == '"' {
		return plain
	}
	return value
}

// quote puts the value of NAME=VALUE in double quotes if it would otherwise be read differently.
func (s *Setting) quote(option string) string {
	if slices.Equal(s.splitOptions(option), []string{option}) && !strings.Contains(option, `"`) {
		return option
	}
	name, value, _ := strings.Cut(option, "=")
	return name + "=" + strconv.Quote(value)
}

// nextDevice matches the gap before a further URI. Spaces and commas also occur inside of URIs.
var nextDevice = regexp.MustCompile(`[\s,;]+([A-Za-z]+:/|(?i:file:(?:COM\d|[A-Z]:|\\)))`)

// SplitDevices returns the URIs in a cell.
func SplitDevices(text string) []string {
	return strings.FieldsFunc(nextDevice.ReplaceAllString(strings.TrimSpace(text), "\n$1"), func(r rune) bool { return r == '\n' })
}

func (s *Setting) readOptions(list []string) (map[string]any, error) {
	options := map[string]any{}
	for _, option := range list {
		name, value, isPair := strings.Cut(option, "=")
		switch _, twice := options[name]; {
		case !isPair && (s.Kind != Defaults || ticket.Find(name) == nil):
			return nil, fmt.Errorf("want NAME=VALUE, got %.64q", option)
		case twice:
			return nil, fmt.Errorf("%.64s is given twice", name)
		case isPair && value == "":
			options[name] = nil
		default:
			options[name] = Unquote(value)
		}
	}
	return options, nil
}

// Put writes the value of a patch into the body of a PUT.
func (s *Setting) Put(request, value any) {
	if options, ok := value.(map[string]any); ok {
		set := map[string]string{}
		for name, value := range options {
			if value != nil {
				set[name] = value.(string)
			}
		}
		s.set(request, set)
	} else if value != nil {
		s.set(request, value)
	}
}

// Texts returns a printer's setting for people to read: one text, or one for each element of a list.
func (s *Setting) Texts(printer any) []string {
	switch value := get[any](s, printer).(type) {
	case bool:
		return []string{map[bool]string{true: "yes", false: "no"}[value]}
	case uint32:
		if value == 0 {
			return nil
		}
		return []string{fmt.Sprint(value)}
	case []string:
		return value
	case map[string]string:
		return Pairs(value)
	}
	switch text := get[string](s, printer); {
	case s.Kind == Duration && text == "0s":
		return nil
	case s.None != 0 && text == s.None.String():
		return []string{"none"}
	default:
		return []string{text}
	}
}

// Pairs returns options as NAME=VALUE, sorted by name.
func Pairs(options map[string]string) (pairs []string) {
	for _, name := range slices.Sorted(maps.Keys(options)) {
		pairs = append(pairs, name+"="+options[name])
	}
	return pairs
}

// password matches one in a URI. Servers refuse such URIs, so this is only a second line of defense.
var password = regexp.MustCompile(`(//[^/:@\[]*):.*@`)

// Cell returns a printer's setting as [Setting.Read] takes it. It is empty for the default.
func (s *Setting) Cell(printer any) string {
	texts := slices.Clone(s.Texts(printer))
	for i, text := range texts {
		switch {
		case s.Kind == Keyword && text == s.Values[0], s.Kind == State && s.Off == "" && text == "no":
			return ""
		case s.Kind == Duration:
			return s.durationCell(text, printer)
		case s.Kind == Devices:
			texts[i] = password.ReplaceAllString(text, "$1@")
		case s.Kind == Defaults, s.Kind == Offers:
			texts[i] = s.quote(text)
		}
	}
	return strings.Join(texts, " ")
}

// IsCell reports whether an export of a printer has this text. Those of older releases have no quotes around options.
func (s *Setting) IsCell(text string, printer any) bool {
	return text == s.Cell(printer) || (s.Kind == Defaults || s.Kind == Offers) && text == strings.Join(s.Texts(printer), " ")
}

// durationCell writes 2h0m0s as 2h, and the usual time as nothing.
func (s *Setting) durationCell(text string, printer any) string {
	usual := s.Usual
	if s.AtLeast != "" {
		other, _ := texts.Duration(get[string](Find(s.AtLeast), printer))
		usual = max(usual, other)
	}
	if text == usual.String() {
		return ""
	}
	for _, zero := range []string{"m0s", "h0m"} {
		if before, ok := strings.CutSuffix(text, zero); ok {
			text = before + zero[:1]
		}
	}
	return text
}
