package ticket

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/OpenPrinting/goipp"
)

// Attribute returns comma-separated values of an option as an IPP attribute. It has no values if the option is unknown or a
// value does not have its syntax.
func Attribute(name, values string) goipp.Attribute {
	a, o := goipp.Attribute{Name: name}, Find(name)
	if o == nil {
		return a
	}
	texts := strings.Split(values, ",")
	if o.Syntax == goipp.TagName { // a name may have commas
		texts = []string{values}
	}
	for _, text := range texts {
		value := ippValue(o.Syntax, strings.TrimSpace(text))
		if value == nil {
			return goipp.Attribute{Name: name}
		}
		a.Values.Add(o.Syntax, value)
	}
	return a
}

func ippValue(syntax goipp.Tag, text string) goipp.Value {
	switch syntax {
	case goipp.TagEnum, goipp.TagInteger:
		if n, err := strconv.ParseInt(text, 10, 32); err == nil {
			return goipp.Integer(n)
		}
	case goipp.TagRange:
		if r, ok := parseRange(text); ok {
			return goipp.Range{Lower: r.First, Upper: r.Last}
		}
	case goipp.TagResolution:
		if m := resolutionPattern().FindStringSubmatch(text); m != nil {
			return goipp.Resolution{Xres: int(number(m[1])), Yres: int(number(cmp.Or(m[2], m[1]))), Units: goipp.UnitsDpi}
		}
	default:
		if keyword(text) != "" && len(text) <= maxValue {
			return goipp.String(text)
		}
	}
	return nil
}

// Typed returns the values of an IPP attribute as a person would type them, for [Options.Set].
func Typed(values goipp.Values) string {
	var texts []string
	for _, value := range values {
		text := value.V.String()
		switch v := value.V.(type) {
		case goipp.Resolution:
			if v.Xres == v.Yres {
				text = fmt.Sprint(v.Xres) + v.Units.String()
			}
		case goipp.TextWithLang:
			text = v.Text
		}
		texts = append(texts, text)
	}
	return strings.Join(texts, ",")
}
