package snmp

import (
	"bytes"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/gosnmp/gosnmp"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

// The names of supplies are in the character set of the printer's current localization (RFC 3805).
const (
	prtGeneralCurrentLocalization = ".1.3.6.1.2.1.43.5.1.1.2"
	prtLocalizationCharacterSet   = ".1.3.6.1.2.1.43.7.1.1.4"
)

// Character sets by their number at IANA. In the wide ones, ASCII takes several bytes, too.
var (
	narrow = map[int]encoding.Encoding{
		5: charmap.ISO8859_2, 8: charmap.ISO8859_5, 10: charmap.ISO8859_7, 12: charmap.ISO8859_9, 111: charmap.ISO8859_15,
		2250: charmap.Windows1250, 2251: charmap.Windows1251, 2253: charmap.Windows1253, 2254: charmap.Windows1254,
		17: japanese.ShiftJIS, 2024: japanese.ShiftJIS, 18: japanese.EUCJP, 38: korean.EUCKR, 2026: traditionalchinese.Big5,
		113: simplifiedchinese.GBK, 114: simplifiedchinese.GB18030, 2025: simplifiedchinese.GBK,
		106: unicode.UTF8,
	}
	wide = map[int]encoding.Encoding{
		1000: utf16BE, 1013: utf16BE, 1015: utf16BE, 1014: unicode.UTF16(unicode.LittleEndian, unicode.UseBOM),
		1001: utf32BE, 1017: utf32BE, 1018: utf32BE, 1019: utf32.UTF32(utf32.LittleEndian, utf32.UseBOM),
	}
	utf16BE = unicode.UTF16(unicode.BigEndian, unicode.UseBOM)
	utf32BE = utf32.UTF32(utf32.BigEndian, utf32.UseBOM)
)

// hpRoman8 is the number of HP's character set, and roman8 has its characters from 0xA0 on.
const (
	hpRoman8 = 2004
	roman8   = " ÀÂÈÊËÎÏ´ˋˆ¨˜ÙÛ₤¯Ýý°ÇçÑñ¡¿¤£¥§ƒ¢âêôûáéóúàèòùäëöüÅîØÆåíøæÄìÖÜÉïßÔÁÃãÐðÍÌÓÒÕõŠšÚŸÿÞþ·µ¶¾—¼½ªº«■»± "
)

// readCharset returns the number of the printer's character set, or 0 if it names none.
func readCharset(c *gosnmp.GoSNMP, printer string) (int, error) {
	localization, err := get[int](c, prtGeneralCurrentLocalization+printer)
	if localization <= 0 {
		return 0, err
	}
	return get[int](c, fmt.Sprintf("%s%s.%d", prtLocalizationCharacterSet, printer, localization))
}

// isUTF8 reports whether a name can be read without asking for the character set.
func isUTF8(name []byte) bool {
	name = bytes.TrimRight(name, "\x00")
	return utf8.Valid(name) && !bytes.ContainsFunc(name, func(r rune) bool { return r < ' ' })
}

// decode returns a name up to its first NUL. One that is valid UTF-8 is hardly anything else, whatever the printer says. For
// an unknown character set, and for ISO 8859-1, it uses Windows-1252.
func decode(name []byte, charset int) string {
	from := wide[charset]
	if from == nil {
		switch name, _, _ = bytes.Cut(name, []byte{0}); {
		case utf8.Valid(name):
			return string(name)
		case charset == hpRoman8:
			return decodeRoman8(name)
		case narrow[charset] != nil:
			from = narrow[charset]
		default:
			from = charmap.Windows1252
		}
	}
	decoded, _ := from.NewDecoder().Bytes(name) // cannot fail: it replaces what is invalid
	text, _, _ := strings.Cut(string(decoded), "\x00")
	return strings.TrimRight(text, string(utf8.RuneError)) // a terminator of one byte, or a character that was cut off
}

func decodeRoman8(name []byte) string {
	upper, text := []rune(roman8), make([]rune, len(name))
	for i, b := range name {
		text[i] = rune(b)
		if b >= 0xa0 {
			text[i] = upper[b-0xa0]
		}
	}
	return string(text)
}
