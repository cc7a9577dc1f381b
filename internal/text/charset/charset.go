// Package charset resolves the names of character sets, and finds out which one a text is in.
//
// The result decides where the pages of a text break, so it must be the same on every member. A change to [Sniff] or [Detect]
// needs a new edition of the layout (see text.Paper).
package charset

import (
	"regexp"
	"strings"
	"sync"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
	"golang.org/x/text/encoding/unicode/utf32"
)

// charsets has a line for each supported charset: its canonical name, and then its other spellings, as fold returns them.
// Numbers are the code pages of IBM and Windows. Canonical names are stored in the log, so none may go.
const charsets = `us-ascii ascii 367 20127
utf-8 utf8bom utf8sig utf8mb4 1208 65001
utf-16 ucs2 unicode
utf-16le ucs2le 1200
utf-16be ucs2be 1201
utf-32 ucs4
utf-32le 12000
utf-32be 12001
ibm037 ebcdic
ibm1047
ibm01140
ibm437
ibm850
ibm852
ibm855
ibm00858
ibm860
ibm862
ibm863
ibm865
ibm866
iso-8859-1 latin1 819 28591
iso-8859-2 latin2 28592
iso-8859-3 latin3 28593
iso-8859-4 latin4 28594
iso-8859-5 28595
iso-8859-6 28596
iso-8859-7 28597
iso-8859-8 88598i 28598
iso-8859-9 latin5 28599
iso-8859-10 latin6
iso-8859-13 latin7 28603
iso-8859-14 latin8
iso-8859-15 latin9 28605
iso-8859-16 latin10
koi8-r 20866
koi8-u 21866
macintosh macroman 10000
windows-874 tis620
windows-1250
windows-1251
windows-1252
windows-1253
windows-1254
windows-1255
windows-1256
windows-1257
windows-1258
shift_jis sjis 932
euc-jp 20932 51932
iso-2022-jp 50220
euc-kr uhc 949 51949
gbk gb2312 euccn 936
gb18030 54936
big5 950`

// Lookup returns the charset with a name such as "windows-1250", "CP850", "850" or "latin2". Case and punctuation do not
// matter. The canonical name is the one that IANA prefers, in lower case, and resolves to itself.
func Lookup(name string) (canonical string, e encoding.Encoding, ok bool) {
	if canonical, ok = spellings()[fold(name)]; !ok {
		if canonical, ok = spellings()[fold(registered(name))]; !ok {
			return "", nil, false
		}
	}
	switch canonical {
	case "utf-32":
		e = utf32.UTF32(utf32.BigEndian, utf32.UseBOM)
	case "utf-32be":
		e = utf32.UTF32(utf32.BigEndian, utf32.IgnoreBOM)
	case "utf-32le":
		e = utf32.UTF32(utf32.LittleEndian, utf32.IgnoreBOM)
	default:
		e, _ = ianaindex.MIME.Encoding(canonical)
	}
	return canonical, e, true
}

// spellings maps folded names to canonical ones.
var spellings = sync.OnceValue(func() map[string]string {
	m := map[string]string{}
	for line := range strings.Lines(charsets) {
		names := strings.Fields(line)
		for _, name := range names {
			m[fold(name)] = names[0]
		}
	}
	return m
})

var (
	punctuation = regexp.MustCompile(`[-_\s"']`)
	vendor      = regexp.MustCompile(`^(?:ccsid|codepage|cp|dos|ebcdic|ibm|iso|ms|oem|pc|windows|win|x)*0*(\d)`)
)

// fold drops case, punctuation and what stands before the number of a code page.
func fold(name string) string {
	return vendor.ReplaceAllString(punctuation.ReplaceAllString(strings.ToLower(name), ""), "$1")
}

// registered resolves an alias that IANA or WHATWG lists. It returns "" for any other name.
func registered(alias string) string {
	e, _ := ianaindex.MIME.Encoding(alias)
	if e == nil {
		e, _ = htmlindex.Get(alias)
	}
	name, _ := ianaindex.MIME.Name(e)
	return name
}
