package charset

import (
	"strings"
	"testing"
)

func TestLookup(t *testing.T) {
	for want, names := range map[string]string{
		"ibm850":       "cp850,IBM-850,850,PC850,OEM 850,csPC850Multilingual",
		"ibm737":       "cp737,737",
		"ibm857":       "CP857,ibm857",
		"ibm00858":     "cp858",
		"ibm037":       "EBCDIC,cp037,37,CCSID 37,ebcdic-cp-us",
		"ibm01140":     "cp1140",
		"windows-874":  "cp874,tis-620",
		"windows-1250": "CP-1250,win1250,x-cp1250",
		"iso-8859-1":   "latin1,Latin-1,l1",
		"iso-8859-2":   "latin2,ISO_8859-2:1987,iso8859-2",
		"utf-8":        `utf8,"UTF-8",cp65001`,
		"utf-16le":     "UTF16LE",
		"shift_jis":    "Shift-JIS,sjis,MS932,Windows-31J,cp932",
		"euc-kr":       "ks_c_5601-1987",
		"gbk":          "gb2312,cp936",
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

func TestCodePagesWithoutIndex(t *testing.T) {
	for name, want := range map[string]string{"ibm737": "a Αω\u00a0", "ibm857": "a ÇÓ\u00a0"} {
		if got, err := Decoder(name).String("a \x80\xe0\xff"); got != want || err != nil {
			t.Errorf("%s gives %q, %v, want %q", name, got, err, want)
		}
	}
}

// The log has these names.
func TestStoredNamesResolve(t *testing.T) {
	const stored = `us-ascii utf-8 utf-16 utf-16le utf-16be utf-32 utf-32le utf-32be ibm037 ibm1047 ibm01140 ibm437 ibm850 ibm852 ibm855 ibm00858
		ibm860 ibm862 ibm863 ibm865 ibm866 iso-8859-1 iso-8859-2 iso-8859-3 iso-8859-4 iso-8859-5 iso-8859-6 iso-8859-7 iso-8859-8 iso-8859-9
		iso-8859-10 iso-8859-13 iso-8859-14 iso-8859-15 iso-8859-16 koi8-r koi8-u macintosh windows-874 windows-1250 windows-1251 windows-1252
		windows-1253 windows-1254 windows-1255 windows-1256 windows-1257 windows-1258 shift_jis euc-jp iso-2022-jp euc-kr gbk gb18030 big5`
	for name := range strings.FieldsSeq(stored) {
		if got, e, _ := Lookup(name); got != name || e == nil {
			t.Errorf("Lookup(%q) = %q, %v", name, got, e)
		}
	}
}
