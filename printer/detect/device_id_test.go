package detect

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"printq/integration/outside"
	"printq/printer"
	"printq/printer/quirk"
	"printq/printer/uri"
)

var deviceIDs = map[string]string{
	"MFG:EPSON;CMD:ESC/POS;MDL:TM-T88VII;CLS:PRINTER;DES:EPSON TM-T88VII;":                                   "EPSON TM-T88VII [escpos]",
	"MANUFACTURER:Zebra Technologies ;COMMAND SET:ZPL;MODEL:ZTC ZD421-203dpi ZPL;CLASS:PRINTER;OPTIONS:XML;": "Zebra Technologies ZTC ZD421-203dpi ZPL [zpl]",
	"MFG:Hewlett-Packard;CMD:PJL,PML,PCLXL,URP,PCL,PDF,POSTSCRIPT;MDL:HP LaserJet 400 M401dw;":               "HP LaserJet 400 M401dw [pclxl pcl ps]",
	"MFG:Samsung;CMD:SPLC,PCL5E,PCL6,POSTSCRIPT,PDF;MDL:C1860 Series;MODE:FAX3":                              "Samsung C1860 Series [pclxl pcl ps]",
	"MFG:HP;MDL:Deskjet;CMD:MLC,PCL,PML,DW-PCL,DESKJET,DYN;":                                                 "HP Deskjet []",
	" mfg : Acme ; command set: PCL 6 Emulation, PostScript Level 3 Emulation, PJL; Model: Acme 5":           "Acme 5 [pclxl pcl ps]",
	"MFG:Xprinter;MDL:XP-370B;CMD:TSPL,ESC/POS;":                                                             "Xprinter XP-370B [tspl escpos]",
	"DES:CMD:ZPL;CMD;;:": " []",
}

func TestDeviceID(t *testing.T) {
	for text, wanted := range deviceIDs {
		id := parseDeviceID(text)
		want(t, text, fmt.Sprint(id.name(), " ", id.languages()), wanted)
	}
}

// Whatever a printer says, its name is one line, and its URIs are valid and lead to PJL only if it has said PJL.
func FuzzDeviceID(f *testing.F) {
	for text := range deviceIDs {
		f.Add(text)
	}
	f.Add("MFG:\xff\x1b\u202e;CMD:pjl,ps,zpl;MDL:" + strings.Repeat("é", 200))
	f.Fuzz(func(t *testing.T, text string) {
		s := survey{host: "printer.invalid", ports: Standard, raw: true, lpd: true, facts: facts{id: parseDeviceID(text), color: true}}
		if name := s.id.name(); len(name) > maxText || !utf8.ValidString(name) || strings.ContainsFunc(name, func(r rune) bool { return !unicode.IsGraphic(r) }) {
			t.Errorf("the name is %q", name)
		}
		for _, c := range s.conclude().Candidates {
			if _, err := printer.Open(c.Device); err != nil {
				t.Error(err)
			}
			has := func(part string) bool { return strings.Contains(c.Device, part) }
			safe := slices.ContainsFunc([]string{"lpd:", "pjl=off", "status=", "speaks=zpl", "speaks=epl", "speaks=tspl", "speaks=escpos"}, has)
			safe = safe || has("speaks=pclxl") && has("pjl=oneway") // which asks nothing
			if !safe && !slices.Contains(s.id.commands, "PJL") {
				t.Errorf("%s would ask in PJL", c.Device)
			}
		}
	})
}

// The database of escpos-printer-db has the resolutions and image formats of receipt printers.
func TestReceiptResolutions(t *testing.T) {
	var db struct {
		Profiles map[string]struct {
			Vendor   string
			Media    struct{ DPI any }
			Features struct{ BitImageColumn, BitImageRaster bool }
		}
	}
	data, err := os.ReadFile(outside.Path(t, "printers/escpos/capabilities.json"))
	if err != nil || json.Unmarshal(data, &db) != nil {
		t.Fatalf("read the database: %v", err)
	}
	compared := 0
	for model, p := range db.Profiles {
		device, _ := quirk.Apply("socket://h", p.Vendor+" "+model, "escpos")
		known, _ := quirk.Needs(p.Vendor+" "+model, "escpos")
		want(t, model+" in columns", uri.Has(device, "images"), p.Features.BitImageColumn && !p.Features.BitImageRaster)
		if listed, ok := p.Media.DPI.(float64); ok && known != nil { // other models get a guess
			want(t, model, uri.Get(device, "dpi"), fmt.Sprint(listed))
			compared++
		}
	}
	want(t, "enough models", compared >= 20, true)
}

func TestOfficePaper(t *testing.T) {
	for wanted, trays := range map[string][][]int64{
		"na_letter_8.5x11in": {{110000, 85000}, {215900, 279400}},
		"iso_a4_210x297mm":   {{297000, 210000}, {82677, 116929}},
		"":                   {{-2, -2}, {420000, 297000}},
	} {
		for _, tray := range trays {
			want(t, fmt.Sprint(tray), officePaper([][2]int64{{-1, -1}, {tray[0], tray[1]}}), wanted)
		}
	}
}
