package ipp

import (
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/OpenPrinting/goipp"

	"printq/internal/texts"
)

// These and the functions that follow make attributes, one for each syntax (RFC 8011 §5.1).
var (
	keywords   = stringSyntax(goipp.TagKeyword)
	textValues = stringSyntax(goipp.TagText)
	names      = stringSyntax(goipp.TagName)
	uris       = stringSyntax(goipp.TagURI)
	uriSchemes = stringSyntax(goipp.TagURIScheme)
	mimeTypes  = stringSyntax(goipp.TagMimeType)
	charsets   = stringSyntax(goipp.TagCharset)
	languages  = stringSyntax(goipp.TagLanguage)
	integers   = integerSyntax(goipp.TagInteger)
	enums      = integerSyntax(goipp.TagEnum)

	octetStrings = syntaxOf(goipp.TagString, func(v string) goipp.Value { return goipp.Binary(v) })
	collections  = syntaxOf(goipp.TagBeginCollection, func(v goipp.Collection) goipp.Value { return v })
	dpi          = syntaxOf(goipp.TagResolution, func(v int) goipp.Value { return goipp.Resolution{Xres: v, Yres: v, Units: goipp.UnitsDpi} })
)

func syntaxOf[T any](tag goipp.Tag, encode func(T) goipp.Value) func(name string, values ...T) goipp.Attribute {
	return func(name string, values ...T) goipp.Attribute {
		a := goipp.Attribute{Name: name}
		for _, v := range values {
			a.Values.Add(tag, encode(v))
		}
		return a
	}
}

func stringSyntax(tag goipp.Tag) func(name string, values ...string) goipp.Attribute {
	return syntaxOf(tag, func(v string) goipp.Value { return goipp.String(texts.Clip(v, maxValue(tag))) })
}

func integerSyntax(tag goipp.Tag) func(name string, values ...int) goipp.Attribute {
	return syntaxOf(tag, func(v int) goipp.Value { return goipp.Integer(min(v, 1<<31-1)) })
}

func boolean(name string, value bool) goipp.Attribute {
	return goipp.MakeAttr(name, goipp.TagBoolean, goipp.Boolean(value))
}

func rangeOfInteger(name string, low, high int) goipp.Attribute {
	return goipp.MakeAttr(name, goipp.TagRange, goipp.Range{Lower: low, Upper: high})
}

func dateTime(name string, t time.Time) goipp.Attribute {
	return goipp.MakeAttr(name, goipp.TagDateTime, goipp.Time{Time: t.UTC()})
}

// outOfBand returns an attribute with an out-of-band value, such as goipp.TagNoValue or goipp.TagUnknown.
func outOfBand(name string, tag goipp.Tag) goipp.Attribute {
	return goipp.MakeAttr(name, tag, goipp.Void{})
}

// find returns the attribute of that name, or nil.
func find(attrs goipp.Attributes, name string) *goipp.Attribute {
	if i := slices.IndexFunc(attrs, func(a goipp.Attribute) bool { return a.Name == name }); i >= 0 {
		return &attrs[i]
	}
	return nil
}

// valueOf returns the first value of an attribute that should have one. given is false if it is absent, or has no value.
func valueOf[T goipp.Value](attrs goipp.Attributes, name string, syntax goipp.Tag) (value T, given bool, err error) {
	a := find(attrs, name)
	if a == nil || a.Values[0].T == goipp.TagNoValue || a.Values[0].T == goipp.TagUnknown {
		return value, false, nil
	}
	value, ok := convert[T](a.Values[0].V)
	if !ok {
		return value, true, badRequest("%s must have one value, of syntax %s", name, syntax)
	}
	return value, true, nil
}

// valuesOf returns the values of an attribute, or nil if it is absent.
func valuesOf[T goipp.Value](attrs goipp.Attributes, name string, syntax goipp.Tag) (values []T, err error) {
	a := find(attrs, name)
	if a == nil {
		return nil, nil
	}
	for _, v := range a.Values {
		value, ok := convert[T](v.V)
		if !ok {
			return nil, badRequest("the values of %s must be of syntax %s", name, syntax)
		}
		values = append(values, value)
	}
	return values, nil
}

// textOf returns the value of a name or text attribute, printable and no longer than its syntax allows. It is empty if the
// attribute is absent.
func textOf(attrs goipp.Attributes, name string) (string, error) {
	text, given, err := valueOf[goipp.String](attrs, name, goipp.TagText)
	if !given || err != nil {
		return "", err
	}
	return texts.Clip(printable(string(text)), min(maxValue(find(attrs, name).Values[0].T), maxValue(goipp.TagText))), nil
}

// printable replaces control characters by spaces and invalid UTF-8 by U+FFFD.
func printable(s string) string {
	return texts.Replace(strings.ToValidUTF8(s, "\uFFFD"), ' ', unicode.IsControl)
}

// toKeyword spells s as a keyword (RFC 8011 §5.1.4). It is empty if s has no letter to begin with.
func toKeyword(s string) string {
	s = strings.Map(func(r rune) rune {
		switch {
		case 'A' <= r && r <= 'Z':
			return r + 'a' - 'A'
		case 'a' <= r && r <= 'z', '0' <= r && r <= '9', r == '-', r == '_', r == '.':
			return r
		}
		return '-'
	}, texts.Clip(s, 255))
	return strings.TrimLeft(s, "-_.0123456789")
}

// An attributeGroup holds attributes of an object that requested-attributes can name together (RFC 8011 §4.2.5.1), such as
// job-template. "all" leaves out a group without a name.
type attributeGroup struct {
	name  string
	attrs []goipp.Attribute
}

// requested holds the names of attributes and groups that a client asks for.
type requested map[string]bool

// allButCollections stands for "all" in a request of IPP/1.x. Collections came later, and some of its clients cannot parse
// them, so they get collections only by asking for more than "all", as from cupsd.
const allButCollections = "all but collections"

// requestedAttributes reads requested-attributes. Names that do not exist are ignored, as RFC 8011 demands.
func (q *request) requestedAttributes(defaults ...string) (requested, error) {
	if _, given, err := valueOf[goipp.String](q.operation, "requested-attributes", goipp.TagKeyword); !given && err == nil {
		return q.requestedOf(defaults), nil
	}
	values, err := valuesOf[goipp.String](q.operation, "requested-attributes", goipp.TagKeyword)
	names := make([]string, len(values))
	for i, v := range values {
		names[i] = string(v)
	}
	return q.requestedOf(names), err
}

func (q *request) requestedOf(names []string) requested {
	if q.version.Major() == 1 && slices.Equal(names, []string{"all"}) {
		return requested{allButCollections: true}
	}
	r := requested{}
	for _, name := range names {
		r[name] = true
	}
	return r
}

// whole reports whether the client asks for a group as a whole.
func (r requested) whole(group string) bool { return r["all"] || r[allButCollections] || r[group] }

func (r requested) anyWithPrefix(prefix string) bool {
	for name := range r {
		if strings.HasPrefix(name, prefix) {
			return true
		}
	}
	return false
}

// onlyAmong reports whether each requested name is that of one of the attributes, or one of the other names.
func (r requested) onlyAmong(attrs []goipp.Attribute, others []string) bool {
	for name := range r {
		if find(attrs, name) == nil && !slices.Contains(others, name) {
			return false
		}
	}
	return true
}

// of returns those attributes of an object that were requested.
func (r requested) of(groups ...attributeGroup) goipp.Attributes {
	attrs := goipp.Attributes{}
	for _, g := range groups {
		whole, simple := g.name != "" && (r["all"] || r[g.name]), g.name != "" && r[allButCollections]
		for _, a := range g.attrs {
			if whole || r[a.Name] || simple && !isCollection(a) {
				attrs.Add(a)
			}
		}
	}
	return attrs
}

func isCollection(a goipp.Attribute) bool {
	return len(a.Values) > 0 && a.Values[0].T == goipp.TagBeginCollection
}
