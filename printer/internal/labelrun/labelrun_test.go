package labelrun

import (
	"bytes"
	"cmp"
	"flag"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"printq/internal/decision/decisiontest"
	"printq/printer/codec/zpl"
)

var write = flag.Bool("write", false, "rewrite the table in docs/internals/what-came-out.md")

func TestTable(t *testing.T) {
	var f facts
	inputs := decisiontest.Combinations(&f, decisiontest.Flags(&f.harmful, &f.controls, &f.obscure, &f.changes, &f.downloads, &f.jumps, &f.extraFormat, &f.hasSettings))
	decisiontest.Check(t, table, inputs, func(v verdict, _ facts) verdict { return v })
	results := [...]string{joins: "sent ahead", joinsSame: "sent ahead if the run began with the same settings", printsAlone: "prints alone"}
	decisiontest.Page(t, "../../../docs/internals/what-came-out.md", "labelrun", *write, table, func(v verdict) string { return results[v] })
}

func reader(doc string) *io.SectionReader {
	return io.NewSectionReader(strings.NewReader(doc), 0, int64(len(doc)))
}

const (
	label   = "^XA^FDa^FS^XZ"
	header  = "^XA~TA000^PW400~SD15^JUS^XZ\r\n"
	store   = "~DGR:CUPS.GRF,6,2,\nJF:8,"
	draw    = "^XA\n^POI\n^FO0,0^XGR:CUPS.GRF,1,1^FS\n^XZ\n"
	remove  = "^XA\n^IDR:CUPS.GRF^FS\n^XZ\n"
	logo    = "~DGR:SSGFX000.GRF,1,1,FF\n"
	seagull = "^XA\n^SZ2^JMA\n^MCY^PMN\n^XZ\n<xpml></page></xpml><xpml><page quantity='1' pitch='25.0 mm'></xpml>"
	inline  = "^XA\n^POI\n^FO0,0^GFA,6,6,2,JF:8,^FS\n^XZ\n"
)

func TestSettings(t *testing.T) {
	for _, c := range [][2]string{
		{"^XA^BXN,6,200,,,,~\r\n^FD~101~d029^FS^XZ", ""},
		{"\x10CT~~CD,~CC^~CT~\r\n" + label, "CC^ CD, CT~"},
		{"CT~~CD,~CC^~CT~" + label, "CC^ CD, CT~"},
		{label + "~SD15" + label + label + "~SD20" + label, "|SD15|SD15|SD20"},
		{header + label + label, "alone|SD15 TA000"},
		{"~SD15" + label + label + remove, "SD15|alone"},
		{"~SD15~SD20" + label, Alone},
		{"~SD15" + label + "~SD20", Alone},
		{label + "~JA" + label, "alone|alone"},
		{"^XA^FD~\r\nja^FS^XZ", Alone},
		{"\x10JA" + label, Alone},
		{"~CT+" + label, Alone},
		{"^XA^JUR^FDa^FS^XZ", Alone},
		{"^XA^GFB,5,5,1,~SD15^FS^XZ", Alone},
		{label + "\r\n! U1 setvar \"a\" \"b\"\r\n", Alone},
		{store + draw + remove, Alone},
		{logo + label + label + remove, "|"},
		{"~JSN" + logo + label + label, "JSN|JSN"},
		{header + logo + label + label, "alone|SD15 TA000"},
		{label + logo + label, "alone|alone"},
		{logo + label + label + "~EG", "alone|alone"},
		{logo + "! U1 do" + label + label, "alone|alone"},
		{"~DYE:A,B,T,1,,\x02" + label + label, "alone|alone"},
		{"^XA^FX" + strings.Repeat("a", maxCommand) + "^XZ" + label, Alone},
	} {
		labels, err := Scan(reader(c[0]), 9)
		var got []string
		for i := range labels.Len() {
			got = append(got, labels.Settings(i+1, false, false))
		}
		if err != nil || len(got) == 0 || strings.Join(got, "|") != c[1] {
			t.Errorf("%.80q: got %q and %v, want %q", c[0], got, err, c[1])
		}
	}
}

func TestOverwrites(t *testing.T) {
	for doc, want := range map[string]bool{
		store + draw + draw:             false,
		header + label + header + label: false,
		store + draw + store + draw:     true,
		store + draw + remove:           true, // it could delete the bitmap of the next copy
		label + "~SD20" + label:         true,
	} {
		if labels, err := Scan(reader(doc), 9); err != nil || labels.Overwrites != want {
			t.Errorf("%q: got %v and %v", doc, labels.Overwrites, err)
		}
	}
}

// rewrites are documents with their results. An empty result means no change.
var rewrites = [][2]string{
	{header + label + label, "^XA~TA000^PW400~SD15^JUS^FDa^FS^XZ" + label},
	{store + draw + remove + store + draw + remove, inline + inline},
	{"~HQES\n~HS\n" + store + draw + remove, inline},
	{"~HQES\n~SD15\n" + store + draw + remove + "~HQES\n", "~SD15\n" + inline},
	{
		"~DGR:CUPS.GRF,108000,9000,,8,::::::::::" + draw + remove,
		"^XA\n^POI\n^FO0,0^GFA,99000,99000,9000,,8,:::::::::^FS^MUd^FO0,11^GFA,9000,9000,9000,8,^FS\n^XZ\n",
	},
	{seagull + label, "^XA\n^SZ2^JMA\n^MCY^PMN\n^FDa^FS^XZ"},
	{seagull + logo + logo + label + label + remove, logo + logo + "^XA\n^SZ2^JMA\n^MCY^PMN\n^FDa^FS^XZ" + label + remove},
	{logo + header + label, logo + "^XA~TA000^PW400~SD15^JUS^FDa^FS^XZ"},
	{seagull + "text" + label},
	{seagull + label + logo + label},
	{seagull + "~DYE:A,B,T,1,,a" + label},
	{seagull + "^XA^MCN^FDa^FS^XZ"},
	{strings.Replace(seagull, "SZ2", "SZ1", 1) + label},
	{logo + label},
	{label},
	{header},
	{"~HQES"},
	{"~HS"},
	{header + "^XA~HS^FDa^FS^XZ"},
	{header + "^XA^DFR:A.ZPL^FDa^FS^XZ" + label},
	{header + "^XA^FDa^FS^PQ2^XZ"},
	{header + label + "~JA"},
	{header + label + "^XA^FDb"},
	{"^XA~SD15^PH^XZ" + label},
	{store + draw},
	{store + draw + draw + remove},
	{store + store + draw + remove},
	{store + "," + draw + remove},
	{strings.TrimSuffix(store, "8,") + draw + remove},
	{strings.Replace(store, "JF", "KF", 1) + draw + remove},
	{store + strings.Replace(draw, "1,1", "2,2", 1) + remove},
	{strings.ReplaceAll(store+draw+remove, "CUPS", "LOGO"), inline},
	{ // BarTender
		seagull + "~DGR:SSGFX000.GRF,1,1,:Z64:eJz7DwABAAEA:1234\r\n<xpml></page></xpml>^XA^FO9,9^XGR:SSGFX000.GRF,1,1^FS^FDa^FS^XZ^XA^IDR:SSGFX000.GRF^XZ<xpml><end/></xpml>",
		"^XA\n^SZ2^JMA\n^MCY^PMN\n^FO9,9^GFA,1,1,1,:Z64:eJz7DwABAAEA:1234^FS^FDa^FS^XZ",
	},
	{ // ZebraDesigner 2
		header + "~DG000.GRF,00002,001,\r\nf\r\n0\r\n:\r\n~DG001.GRF,1,1,0F^XA^FT0,9^XG001.GRF,1,1^FS^FT9,9^XG000.GRF,1,1^FS^XZ^XA^ID000.GRF^FS^XZ^XA^ID001.GRF^FS^XZ",
		"^XA~TA000^PW400~SD15^JUS^FT0,9^GFA,1,1,1,0F^FS^FT9,9^GFA,2,2,1,f\r\n0\r\n:^FS^XZ",
	},
	{"~DGA,1,1,FF^XA^XGR:A.GRF^FS^XZ^XA^IDA.GRF^XZ", "^XA^GFA,1,1,1,FF^FS^XZ"},
	// These graphics stay stored, but the header is merged.
	{header + store + draw, store + "^XA~TA000^PW400~SD15^JUS" + draw[4:]},
	{header + store + draw + draw + remove, store + "^XA~TA000^PW400~SD15^JUS" + draw[4:] + draw + remove},
	{logo + store + draw + remove},
	{store + draw + remove + store + draw},
	{store + draw + remove + draw},
	{store + remove + draw},
	{strings.ReplaceAll(store+draw+remove, "R:", "E:")},
	{store + draw + "^XA^IDR:*.GRF^XZ"},
	{store + draw + "^XA^IDR:CUPS.GRF^FS^IDR:OTHER.GRF^XZ"},
	{store + draw + "^XA^IDR:CUPS.GRF^FS^FDa^FS^XZ"},
	{store + draw + "^XA^IDR:CUPS.GRF^PW400^XZ"},
	{store + draw + "^XA^TOR:CUPS.GRF,E:KEPT.GRF^XZ" + remove},
	{store + draw + "^XA^IMR:CUPS.GRF^FS^XZ" + remove},
	{store + draw + "^XA^xgr:cups.grf^FS^XZ" + remove},
	{store + draw + "^XA^XFR:A.ZPL^FS^XZ" + remove},
	{"~DGR:CUPS.GRF,1,1,:Z64:eJz7DwAB" + draw + remove},
	{"~DGR:CUPS.GRF,108000,9000,,8,::::::::::" + strings.Replace(draw, "FO0,0", "FO0,9", 1) + remove},
}

func TestRewrite(t *testing.T) {
	for _, c := range rewrites {
		got, err := Rewrite(reader(c[0]), true)
		if err != nil || (got == nil) != (c[1] == "") {
			t.Errorf("%q: rewritten is %v, error %v", c[0], got != nil, err)
		} else if err := iotest.TestReader(cmp.Or(got, reader("")), []byte(c[1])); err != nil {
			t.Errorf("%q: %v", c[0], err)
		}
	}
}

func TestWideGraphicIsNotInflated(t *testing.T) {
	const width, rows = 9999, 1000
	doc := fmt.Sprintf("~DGR:CUPS.GRF,%d,%d,", width*rows, width) + strings.Repeat("A5", width) + strings.Repeat(":", rows-1) + draw + remove
	if got, err := Rewrite(reader(doc), true); err != nil || got != nil {
		t.Errorf("%d bytes became %d: %v", len(doc), got.Size(), err)
	}
}

func TestLargeZ64IsCutIntoBands(t *testing.T) {
	packed := func(data []byte) string {
		var text strings.Builder
		zpl.EncodeZ64(&text, func(w io.Writer) { _, _ = w.Write(data) })
		return text.String()
	}
	dots := bytes.Repeat([]byte("1234567"), 1218*102/7)
	job := func(data string) string { return "~DGR:CUPS.GRF,124236,102," + data + draw + remove }
	data := packed(dots)
	bands := "^XA\n^POI\n^FO0,0^GFA,99960,99960,102," + packed(dots[:99960]) + "^FS^MUd^FO0,980^GFA,24276,24276,102," + packed(dots[99960:]) + "^FS\n^XZ\n"
	for name, c := range map[string][2]string{
		"whole":          {job(data), bands},
		"line breaks":    {job(data[:20] + "\r\n" + data[20:]), bands},
		"short":          {job(packed(dots[1:]))},
		"long":           {job(packed(append(dots, 0)))},
		"wrong checksum": {job(data[:len(data)-4] + "0000")},
		"too large":      {"~DGR:CUPS.GRF,33555000,1000," + packed(make([]byte, 33555000)) + draw + remove},
	} {
		got, err := Rewrite(reader(c[0]), true)
		if err := cmp.Or(err, iotest.TestReader(cmp.Or(got, reader("")), []byte(c[1]))); err != nil {
			t.Errorf("%s: %.200v", name, err)
		}
	}
}

func TestHeaderThatClearsABackgroundStays(t *testing.T) {
	if got, err := Rewrite(reader(seagull+label), false); got != nil || err != nil {
		t.Errorf("rewritten is %v, error %v", got != nil, err)
	}
}

// The log has counted the units of the original document.
func FuzzRewriteKeepsUnits(f *testing.F) {
	for _, c := range rewrites {
		f.Add(c[0])
	}
	f.Fuzz(func(t *testing.T, doc string) {
		before, _ := Scan(reader(doc), len(doc))
		if rewritten, _ := Rewrite(reader(doc), true); rewritten != nil {
			if after, err := Scan(rewritten, len(doc)); err != nil || after.Len() != before.Len() {
				t.Errorf("%d units became %d: %v", before.Len(), after.Len(), err)
			}
		}
	})
}
