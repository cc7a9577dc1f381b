package setting

import (
	"printq/printer/codec/pjl"
	"printq/printer/ticket"
)

// variables are PJL's environment variables, with the values that they get for those of a job option (HP, PJL Technical
// Reference, chapter 6). COPIES is never set: each copy is sent.
var variables = []struct {
	name, option string
	values       map[string]string
}{
	{"DUPLEX", ticket.Sides, map[string]string{"one-sided": "OFF", "two-sided-long-edge": "ON", "two-sided-short-edge": "ON"}},
	{"BINDING", ticket.Sides, map[string]string{"two-sided-long-edge": "LONGEDGE", "two-sided-short-edge": "SHORTEDGE"}},
	{"PAPER", ticket.Media, map[string]string{
		"iso_a3_297x420mm": "A3", "iso_a4_210x297mm": "A4", "iso_a5_148x210mm": "A5",
		"na_letter_8.5x11in": "LETTER", "na_legal_8.5x14in": "LEGAL", "na_executive_7.25x10.5in": "EXECUTIVE", "na_ledger_11x17in": "LEDGER",
		"jis_b4_257x364mm": "JISB4", "jis_b5_182x257mm": "JISB5",
		"na_number-10_4.125x9.5in": "COM10", "na_monarch_3.875x7.5in": "MONARCH", "iso_c5_162x229mm": "C5", "iso_dl_110x220mm": "DL",
	}},
	{"MEDIASOURCE", ticket.MediaSource, map[string]string{
		"by-pass-tray": "TRAY1", "tray-1": "TRAY1", "main": "TRAY2", "tray-2": "TRAY2", "tray-3": "TRAY3", "tray-4": "TRAY4",
	}},
	{"MANUALFEED", ticket.MediaSource, map[string]string{"manual": "ON"}},
	{"ORIENTATION", ticket.Orientation, map[string]string{"3": "PORTRAIT", "4": "LANDSCAPE"}},
	{"RENDERMODE", ticket.ColorMode, map[string]string{"monochrome": "GRAYSCALE", "color": "COLOR"}},
}

// PJL appends a SET command for each option that has one.
func PJL(c pjl.Commands, options map[string]string) pjl.Commands {
	for _, v := range variables {
		c = c.Set(v.name, v.values[options[v.option]])
	}
	return c
}
