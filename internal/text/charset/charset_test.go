package charset

import (
	"strings"
	"testing"
)

func TestLookup(t *testing.T) {
	for want, names := range map[string]string{
		"ibm850":       "cp850,IBM-850,850,PC850,OEM 850,code page 850,csPC850Multilingual",
		"ibm00858":     "cp858",
		"ibm037":       "EBCDIC 037,cp037,37,CCSID 37,ebcdic-cp-us",
		"windows-1250": "CP-1250,win1250,x-cp1250",
		"iso-8859-1":   "latin1,Latin-1,ISO8859_1,8859-1,l1",
		"iso-8859-2":   "latin2,ISO_8859-2:1987",
		"utf-8":        `utf8,"UTF-8",cp65001`,
		"utf-16le":     "UTF16LE,utf_16_le",
		"shift_jis":    "Shift-JIS,sjis,MS932,Windows-31J",
		"euc-kr":       "ks_c_5601-1987",
		"us-ascii":     "ascii,ANSI_X3.4-1968",
		"":             ",cp,0,ansi,utf-7,cp500,iso-2022-kr,x-user-defined",
	} {
		for name := range strings.SplitSeq(names, ",") {
			if got, _, ok := Lookup(name); got != want || ok != (want != "") {
				t.Errorf("Lookup(%q) = %q, %v, want %q", name, got, ok, want)
			}
		}
	}
}

func TestEverySpellingResolves(t *testing.T) {
	for line := range strings.Lines(charsets) {
		names := strings.Fields(line)
		for _, name := range names {
			if got, e, _ := Lookup(name); got != names[0] || e == nil {
				t.Errorf("Lookup(%q) = %q, %v, want %q", name, got, e, names[0])
			}
		}
	}
}
