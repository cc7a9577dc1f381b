package check

import (
	"slices"
	"strings"
	"unicode"

	"printq/internal/texts"
	"printq/printer/uri"
)

// Printers put serial numbers and addresses beside their model. So a record takes only words that look like part of a model's name,
// and none after the first that does not.
var (
	// modelWord has up to three parts, each with one short number at most: LaserJet, M404dn, ZT410-203dpi, TM-T88V.
	modelWord = texts.LazyRegexp(`^([A-Za-z]{1,12}\+?|[A-Za-z]{0,6}[0-9]{1,5}[A-Za-z]{0,4}\+?)(-([A-Za-z]{1,12}|[A-Za-z]{0,3}[0-9]{1,4}[A-Za-z]{0,4})){0,2}$`)
	// version has two or three numbers, which no address has: V75.19.15Z, 30.12.
	version = texts.LazyRegexp(`^(?i:ver\.?|v)?([0-9]{1,3}(\.[0-9]{1,3}){1,2}[A-Za-z]{0,3})$`)
	// hexAddress is a MAC or IPv6 address, and all that follows.
	hexAddress = texts.LazyRegexp(`(?s)(^|\s)[0-9A-Fa-f]{1,4}:.*`)
	// label announces something that is not the model.
	label = texts.LazyRegexp(`(?i)^(sn|s-n|ser|serial|serialno|serialnumber|no|nr|id|ip|ipv[46]|mac|host|hostname|name|at|on|in|of|for|by|user|owner|asset|location)(-|[0-9]|$)`)
)

const maxModelWords = 6

// modelOf returns the model from what the printer at a URI calls itself.
func modelOf(id, u string) string {
	host, _ := uri.HostOf(u)
	host, _, _ = strings.Cut(host, ".")
	id = hexAddress().ReplaceAllString(id, "")
	if end := strings.IndexAny(id, ":;,(["); end >= 0 {
		id = id[:end]
	}
	var words []string
	for word := range strings.FieldsSeq(id) {
		if len(words) == maxModelWords || !modelWord().MatchString(word) || label().MatchString(word) || strings.EqualFold(word, host) {
			break
		}
		// The model's number is the last that may pass: another one could be a short serial number.
		if strings.ContainsFunc(word, unicode.IsDigit) && slices.ContainsFunc(words, func(w string) bool { return strings.ContainsAny(w, "0123456789") }) {
			break
		}
		words = append(words, word)
	}
	return strings.Join(words, " ")
}

// firmwareOf returns the first version number in a text.
func firmwareOf(text string) string {
	for _, word := range strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(":;,", r) }) {
		if m := version().FindStringSubmatch(word); m != nil {
			return m[1]
		}
	}
	return ""
}
