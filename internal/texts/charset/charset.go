// Package charset resolves the names of character sets. It guesses nothing.
package charset

import (
	"bytes"
	"cmp"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
	"golang.org/x/text/runes"
	"golang.org/x/text/transform"
)

// unindexed are not in the indexes of golang.org/x/text. Their names are stored in the log, like all canonical names.
var unindexed = map[string]encoding.Encoding{
	"ibm737":   upperHalf("ΑΒΓΔΕΖΗΘΙΚΛΜΝΞΟΠΡΣΤΥΦΧΨΩαβγδεζηθικλμνξοπρσςτυφχψ░▒▓│┤╡╢╖╕╣║╗╝╜╛┐└┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀ωάέήϊίόύϋώΆΈΉΊΌΎΏ±≥≤ΪΫ÷≈°∙·√ⁿ²■\u00a0"),
	"ibm857":   upperHalf("ÇüéâäàåçêëèïîıÄÅÉæÆôöòûùİÖÜø£ØŞşáíóúñÑĞğ¿®¬½¼¡«»░▒▓│┤ÁÂÀ©╣║╗╝¢¥┐└┴┬├─┼ãÃ╚╔╩╦╠═╬¤ºªÊËÈ\ufffdÍÎÏ┘┌█▄¦Ì▀ÓßÔÒõÕµ\ufffd×ÚÛÙìÿ¯´\u00ad±\ufffd¾¶§÷¸°¨·¹³²■\u00a0"),
	"utf-32":   utf32.UTF32(utf32.LittleEndian, utf32.UseBOM),
	"utf-32le": utf32.UTF32(utf32.LittleEndian, utf32.IgnoreBOM),
	"utf-32be": utf32.UTF32(utf32.BigEndian, utf32.IgnoreBOM),
}

// upperHalf is a code page that extends ASCII by these 128 characters. It can only be decoded.
type upperHalf string

func (upperHalf) NewEncoder() *encoding.Encoder { return encoding.Replacement.NewEncoder() }

func (u upperHalf) NewDecoder() *encoding.Decoder {
	letters := []rune(u)
	return &encoding.Decoder{Transformer: transform.Chain(charmap.ISO8859_1.NewDecoder(), runes.Map(func(r rune) rune {
		if r < utf8.RuneSelf {
			return r
		}
		return letters[r-utf8.RuneSelf]
	}))}
}

// aliases has the common names and the numbers of code pages that no index lists.
var aliases = map[string]string{
	"ascii": "us-ascii", "utf-8-sig": "utf-8", "utf-8-bom": "utf-8", "utf8mb4": "utf-8", "65001": "utf-8", "1208": "utf-8",
	"utf16": "utf-16", "utf16le": "utf-16le", "utf16be": "utf-16be", "1200": "utf-16le", "1201": "utf-16be", "utf32": "utf-32",
	"latin-1": "latin1", "latin-2": "latin2", "ebcdic": "ibm037", "932": "shift_jis", "936": "gbk", "949": "euc-kr", "950": "big5",
}

var codePage = regexp.MustCompile(`^(?:ccsid|cp|dos|ibm|oem|pc|windows|win)?[-_ ]?0*(\d+)$`)

// Lookup returns the charset with a name that IANA or WHATWG lists, or the number of a code page, such as "CP850" or "850".
// The canonical name is the one that IANA prefers, in lower case, and resolves to itself.
func Lookup(name string) (canonical string, e encoding.Encoding, ok bool) {
	name = strings.ToLower(strings.Trim(name, ` "'`))
	names := []string{cmp.Or(aliases[name], name)}
	if m := codePage.FindStringSubmatch(name); m != nil {
		names = []string{aliases[m[1]], "windows-" + m[1], "cp" + m[1], "ibm" + m[1], "ibm0" + m[1], "ibm00" + m[1]}
	}
	for _, name := range names {
		if e := unindexed[name]; e != nil {
			return name, e, true
		}
	}
	for _, index := range []func(string) (encoding.Encoding, error){ianaindex.MIME.Encoding, htmlindex.Get} {
		for _, name := range names {
			e, _ := index(name)
			if canonical, err := ianaindex.MIME.Name(e); e != nil && err == nil {
				return strings.ToLower(canonical), e, true
			}
		}
	}
	return "", nil, false
}

// Decoder returns the decoder for a canonical name. For any other name, it decodes UTF-8.
func Decoder(name string) *encoding.Decoder {
	if name == "iso-8859-1" {
		name = "windows-1252" // a superset, which is often sent under this name
	}
	_, e, _ := Lookup(name)
	return cmp.Or(e, unicode.UTF8).NewDecoder()
}

// HeadLen is how many bytes [Of] needs.
const HeadLen = 4

// Of returns the charset of a text that begins with head: that of its byte order mark, or else the declared one, or else UTF-8.
// declared is a canonical name, or empty.
func Of(head []byte, declared string) string {
	for _, m := range [...]struct{ mark, name string }{
		{"\xef\xbb\xbf", "utf-8"},
		{"\xff\xfe\x00\x00", "utf-32le"},
		{"\x00\x00\xfe\xff", "utf-32be"},
		{"\xff\xfe", "utf-16le"},
		{"\xfe\xff", "utf-16be"},
	} {
		if bytes.HasPrefix(head, []byte(m.mark)) {
			return m.name
		}
	}
	if declared == "utf-16" { // only Windows writes it without a mark
		return "utf-16le"
	}
	return cmp.Or(declared, "utf-8")
}

// ExtendsASCII reports whether the control characters and commands of ASCII mean the same in a charset.
func ExtendsASCII(name string) bool {
	return !strings.HasPrefix(name, "utf-16") && !strings.HasPrefix(name, "utf-32") &&
		name != "ibm037" && name != "ibm1047" && name != "ibm01140" && name != "iso-2022-jp"
}
