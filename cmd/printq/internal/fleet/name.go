package fleet

import (
	"cmp"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"printq/internal/texts"
	"printq/queue"
)

var (
	notInName = texts.LazyRegexp(`-*[^A-Za-z0-9._-][^A-Za-z0-9._]*`)
	// plainLetters spells the Latin letters that are not another one with an accent.
	plainLetters = strings.NewReplacer("ß", "ss", "æ", "ae", "Æ", "Ae", "œ", "oe", "Œ", "Oe", "ø", "o", "Ø", "O", "ł", "l", "Ł", "L",
		"đ", "d", "Đ", "D", "ð", "d", "Ð", "D", "þ", "th", "Þ", "Th", "ı", "i")
)

// ValidName returns a name that a printer may have: the given one, or else one without accents, and with hyphens for spaces and
// signs. It is empty if letters would be lost, or nothing is left.
func ValidName(name string) string {
	plain := texts.Remove(plainLetters.Replace(norm.NFKD.String(name)), func(r rune) bool { return unicode.Is(unicode.Mn, r) })
	if strings.ContainsFunc(plain, func(r rune) bool { return r > unicode.MaxASCII && unicode.IsLetter(r) }) {
		return ""
	}
	valid := strings.TrimLeft(notInName().ReplaceAllString(plain, "-"), ".-")
	if valid = valid[:min(len(valid), queue.MaxPrinterName)]; valid == name {
		return name
	}
	return strings.TrimRight(valid, "-")
}

// FixNames replaces the names that a printer cannot have, also where other rows refer to them.
func (l *List) FixNames() {
	for _, r := range l.taken() {
		l.fixName(r, "")
		if base := r.Cells[aliasColumn]; base != "" {
			r.Cells[aliasColumn] = cmp.Or(ValidName(base), base)
		}
		for i, member := range r.members {
			r.members[i] = cmp.Or(ValidName(member), member)
		}
	}
}

// fixName gives a row a valid name, if its own or else the other one can be made into that.
func (l *List) fixName(r *Row, other string) {
	name := cmp.Or(ValidName(r.Name), ValidName(other), r.Name)
	if name == r.Name {
		return
	}
	if info, given := r.Cells[infoColumn]; given && info == "" && len(r.Name) <= queue.MaxPrinterName {
		r.Cells[infoColumn] = r.Name // so that people still find it
	}
	r.Name = name
	l.warn(r.Place, "the name was changed, because a name has only A-Z a-z 0-9 . _ -")
}
