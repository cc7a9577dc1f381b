package ipp

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/OpenPrinting/goipp"
	"golang.org/x/text/encoding/charmap"

	"printq/printer/ticket"
)

// Clients are tested against cupsd, which takes much that RFC 8011 lets a server refuse. This file turns such a request into
// the one that was meant. TestAsLenientAsCUPS in integration/cups compares the two servers.

// repairText returns s as UTF-8. A text that was cut inside its last character loses that character, and one that shows no
// sign of being UTF-8 is read as Windows-1252, which includes Latin-1.
func repairText(s string) string {
	s = strings.TrimRight(s, "\x00") // of a string in C
	if utf8.ValidString(s) {
		return s
	}
	last := len(s) - 1
	for last > 0 && !utf8.RuneStart(s[last]) {
		last--
	}
	cut := !utf8.FullRuneInString(s[last:])
	isUTF8 := cut && last < len(s)-1 || strings.ContainsFunc(s, func(r rune) bool { return r >= utf8.RuneSelf && r != utf8.RuneError })
	if !isUTF8 {
		s, _ = charmap.Windows1252.NewDecoder().String(s) // every byte is a character
		return s
	}
	if cut {
		s = s[:last]
	}
	return strings.ToValidUTF8(s, "\uFFFD")
}

// rewrite returns a copy of attrs in which f has replaced every name and text, also inside collections. f is told how many
// bytes the standard allows there.
func rewrite(attrs goipp.Attributes, f func(s string, max int) string) goipp.Attributes {
	attrs = slices.Clone(attrs)
	for i, a := range attrs {
		a.Name, a.Values = f(a.Name, maxValue(goipp.TagKeyword)), slices.Clone(a.Values)
		for k, v := range a.Values {
			switch value := v.V.(type) {
			case goipp.String:
				a.Values[k].V = goipp.String(f(string(value), maxValue(v.T)))
			case goipp.TextWithLang:
				a.Values[k].V = goipp.TextWithLang{Lang: f(value.Lang, maxValue(goipp.TagLanguage)), Text: f(value.Text, maxValue(v.T))}
			case goipp.Collection:
				a.Values[k].V = goipp.Collection(rewrite(goipp.Attributes(value), f))
			}
		}
		attrs[i] = a
	}
	return attrs
}

// repaired returns the attributes of a group in UTF-8. Of several with one name it keeps the first (RFC 8011 §4.1.3).
// Values keep their length: half a list of pages would still be valid.
func repaired(attrs goipp.Attributes) goipp.Attributes {
	seen := make(map[string]bool, len(attrs))
	return slices.DeleteFunc(rewrite(attrs, func(s string, _ int) string { return repairText(s) }), func(a goipp.Attribute) bool {
		twice := seen[a.Name]
		seen[a.Name] = true
		return twice
	})
}

// convert returns a value as a T if its meaning is clear, whatever syntax it was sent with.
func convert[T goipp.Value](v goipp.Value) (value T, ok bool) {
	if value, ok = v.(T); ok {
		return value, true
	}
	var text string
	switch v := v.(type) {
	case goipp.TextWithLang:
		text = v.Text
	case goipp.Binary:
		text = repairText(string(v))
	case goipp.String:
		text = string(v)
	case goipp.Integer:
		value, ok = any(goipp.Boolean(v != 0)).(T)
		return value, ok
	default:
		return value, false
	}
	switch to := any(&value).(type) {
	case *goipp.String:
		*to, ok = goipp.String(text), true
	case *goipp.Binary:
		*to, ok = goipp.Binary(text), true
	case *goipp.Integer:
		n, err := strconv.ParseInt(text, 10, 32)
		*to, ok = goipp.Integer(n), err == nil
	case *goipp.Boolean:
		b, err := strconv.ParseBool(text)
		*to, ok = goipp.Boolean(b), err == nil
	}
	return value, ok
}

// regroup moves attributes to the group where they belong. cupsd looks for them in any group.
func (q *request) regroup() {
	switch {
	case q.op == goipp.OpSetJobAttributes: // its job group is what is to be set
		return
	case q.describesNewJob():
		move(&q.operation, &q.job, isTemplateAttribute)
	case q.op == goipp.OpCreatePrinterSubscriptions, q.op == goipp.OpCreateJobSubscriptions:
		if len(q.subscriptions) == 1 {
			move(&q.subscriptions[0], &q.operation, func(name string) bool { return name == "notify-job-id" })
		}
	}
	move(&q.job, &q.operation, isOperationAttribute)
}

// move takes attributes out of one group, and adds those to another that it does not have.
func move(from, to *goipp.Attributes, belongs func(name string) bool) {
	*from = slices.DeleteFunc(*from, func(a goipp.Attribute) bool {
		if belongs(a.Name) && find(*to, a.Name) == nil {
			to.Add(a)
		}
		return belongs(a.Name)
	})
}

func isTemplateAttribute(name string) bool {
	switch name {
	case "copies", "job-priority", holdUntil, holdUntilTime, "media-col":
		return true
	}
	return name != "document-charset" && ticket.Find(name) != nil
}

func isOperationAttribute(name string) bool {
	switch name {
	case "requesting-user-name", "job-name", "document-name", "document-format", "compression", "ipp-attribute-fidelity",
		"job-id", "last-document", "requested-attributes", "which-jobs", "my-jobs", "limit":
		return true
	}
	return false
}
