package quirk

const (
	printerDB = "receipt-print-hq/escpos-printer-db"
	starSDK   = "The table of models in the samples of Star's StarPRNT SDK. Confirmation is assumed from Star's command specifications"
	pdfToPS   = "OpenPrinting/libppd, `ppd/pdftops.c`"
	gSeries   = "L-Tron, `l-tron.com/zebra-2844-vs-zebra-gc420-meet-the-new-boss-same-as-the-old-boss`"
)

var (
	postScript = []string{"ps"}
	zebra      = []string{"zpl", "epl"}
	receipts   = []string{"escpos"}
)

// table has all quirks. A model gets the options of every row that fits. If two rows have the same option, the first one wins.
var table = []row{
	{
		models: "Brother", speaks: postScript, handling: "all printers get run lengths instead",
		fact:   "`CCITTFaxDecode` fails, above all on short data",
		source: "Ghostscript, `NoT3CCITT` in `devices/vector/gdevpdfx.h`",
	},
	{
		models: "Brother, HP LaserJet", speaks: postScript, handling: "all printers get level 2",
		fact:   "Some fail on level 3, although they claim it",
		source: pdfToPS,
	},
	{
		models: "Kyocera, Utax", speaks: postScript, handling: "no printer gets `bind`",
		fact:   "`bind` can stop the interpreter",
		source: pdfToPS,
	},
	{
		models: "Brother", speaks: postScript, handling: "`jpeg=on` is not the default, and is not proposed. Images are still compressed with run lengths and LZW",
		fact:   "With Ghostscript, CUPS leaves 1-bit and color images uncompressed, because of a fault in their interpreter. Its hybrid mode uses Poppler for them, without that exception",
		source: pdfToPS,
	},
	{
		models: "Canon, HP, Konica Minolta, Kyocera, Lexmark, Ricoh, Sharp, Xerox", speaks: []string{"ps", "pdf"}, options: []string{"jpeg=on"},
		match:  named(`\b(Canon|HP|Hewlett-Packard|Minolta|Kyocera|Lexmark|Ricoh|Sharp|Xerox)\b`),
		fact:   "`DCTDecode` is part of level 2. Ghostscript uses it, and CUPS makes no exception for these makers",
		source: "Ghostscript, `devices/vector/gdevpsdi.c`; " + pdfToPS,
	},
	{
		models: "all", speaks: []string{"pclxl"}, handling: "`jpeg=on` and `streams=on` are not proposed",
		fact:   "JPEG and `RemoveStream` need class 2.0. Ghostscript sends JPEG only on request, and no streams",
		source: "Ghostscript, `base/gdevpxen.h`, `base/gdevpxop.h` and `devices/vector/gdevpx.c`",
	},
	{
		models: "all", speaks: []string{"pclxl"}, options: []string{"pjl=oneway"},
		handling: "unless the printer may answer PJL. Rendered pages get these commands even with `pjl=off`",
		fact:     "Ghostscript precedes every job with PJL's `SET RESOLUTION` and `ENTER LANGUAGE`",
		source:   "Ghostscript, `devices/gdevpxut.c`",
	},

	{
		models: "Zebra", speaks: zebra, handling: "`dpi=` is taken from the name of any label or receipt printer",
		fact:   "Models that are made with several heads have the resolution in their name, as in `ZD621-300dpi`",
		source: "LPrint, `lprint-zpl.h`",
	},
	{
		models: "Zebra GX430", match: named(`(Zebra|ZDesigner).*\bGX430`), speaks: zebra, options: []string{"dpi=300"},
		fact:   "300 dpi",
		source: gSeries,
	},
	{
		models: "Zebra GK420, GX420", match: named(`(Zebra|ZDesigner).*\bG[KX]420`), speaks: zebra, options: []string{"dpi=203"},
		fact:   "203 dpi",
		source: gSeries + "; LPrint, `lprint-zpl.h`",
	},
	{
		models: "Zebra", speaks: zebra, handling: "detection leaves out `media=` if the width is that of a usual head of 4 inches or more",
		fact:   "The print width is a setting. By default it is that of the head, whatever labels are loaded",
		source: "Zebra, EPL2 Programmer's Manual 980009-001 F, page 1-13",
	},

	{
		models: "Epson TM-U", match: named(`Epson.*\bTM-U\d`), speaks: receipts, options: []string{"images=columns", "dpi=80", "media=63.5mm"}, firm: true,
		note:   "It is an impact printer with 200 dots a line: plain ASCII text has 40 columns, other text has 16 to 21, and small print in a PDF is not legible.",
		fact:   "Impact printers lack `GS v 0`. They take `ESC *` with 8 by 200 dots",
		source: printerDB + " for the TM-U220; Epson, TM-U230 Specification, sheet 88",
	},
	{
		models: "Wincor Nixdorf TH230", match: named(`\bTH230`), speaks: receipts, options: []string{"images=columns", "dpi=203"},
		fact:   "It lacks `GS v 0`, and has 203 dpi",
		source: printerDB,
	},
	{
		models: "Epson TM-T81", match: named(`Epson.*\bTM-T81\b`), speaks: receipts, options: []string{"dpi=180"}, firm: true,
		fact:   "180 dpi",
		source: "Epson, TM-T81 Specification, 1.1",
	},
	{
		models: "Epson TM-T88", match: named(`Epson.*\bTM-T88`), speaks: receipts, options: []string{"dpi=180"},
		fact:   "180 dpi",
		source: printerDB,
	},
	{
		models: "Epson TM-T20II, TM-P80", match: named(`Epson.*\bTM-(T20II|P80)\b`), speaks: receipts, options: []string{"dpi=203"},
		note:     "If it is set to 42 columns, write media=68mm, or the right edge of rendered receipts is cut off.",
		handling: "and the advice to write `media=68mm` in that mode, which printq does not detect",
		fact:     "203 dpi and 576 dots, but only 546 dots in the mode with 42 columns",
		source:   printerDB,
	},
	{
		models: "Epson TM-T20, TM-T82, TM-L90, TM-P80, TM-m30", match: named(`Epson.*\bTM-(T20|T82|L90|P80|m30)`), speaks: receipts, options: []string{"dpi=203"},
		fact:   "203 dpi",
		source: printerDB + ". It is assumed for the TM-T82",
	},
	{
		models: "Epson TM-m10", match: named(`Epson.*\bTM-m10`), speaks: receipts, options: []string{"dpi=203", "media=58mm"},
		fact:   "203 dpi on a narrow roll",
		source: "cognitivegears/ha-escpos-thermal-printer, `CHANGELOG.md`",
	},
	{
		models: "Bixolon SRP-S300, Citizen CT-S651, Rongta RP326 and RP332", match: named(`\b(SRP-S300|CT-S651|RP326|RP332)`),
		speaks: receipts, options: []string{"dpi=203"},
		fact:   "203 dpi",
		source: printerDB,
	},
	{
		models: "POS-58, POS-5890, Netum NT-5890K, Zjiang ZJ-5870", match: named(`\b(POS-?58(90)?|NT-5890K|ZJ-5870)\b`),
		speaks: receipts, options: []string{"dpi=203", "media=58mm"},
		fact:   "203 dpi and 384 dots",
		source: printerDB,
	},
	{
		models: "Seiko RP-F10", match: named(`\bRP-F10`), speaks: receipts, options: []string{"dpi=203"},
		fact:   "203 dpi",
		source: printerDB,
	},
	{
		models: "all others", speaks: receipts, options: []string{"dpi=180"},
		note:   "Its resolution is not known, so dpi=180 is assumed, which cuts nothing off: if it has 203 dpi, write dpi=203 for the full width. An impact printer, such as a TM-U220, prints junk without images=columns&dpi=80&media=63.5mm.",
		fact:   "A roll of 80 mm has 512 dots at 180 dpi, or 576 at 203 dpi. The TM-T70 and TM-T70II are made with either. 512 dots fit both",
		source: printerDB,
	},
	{
		models: "Epson TM-T20, T70, T81 to T83, T88IV and later, T90, T100, L90, L100, m10, m30, m50",
		match:  named(`Epson.*\bTM-(T20|T70|T8[123]|T88(IV|V)|T90|T100|L90|L100|m[135]0)`), speaks: receipts, confirms: true,
		handling: "detection gives other TM models `confirm=off`. The command is tried before a job is sent",
		fact:     "`GS ( H` right after print data is answered when that is printed. The TM-T88III, L60II, J2000, J2100, U210, U220, U230 and U300 lack it",
		source: "Epson, ESC/POS Application Programming Guide 10.01, pages 425 and 428, for the TM-T90, the TM-L90 and those that lack it; TM-T81 Specification, sheet 81. " +
			"It is assumed for the others: Epson's online page on `GS ( H` names them, but in a model selector that also has the TM-U220",
	},
	{
		models: "Star mC-Print2, mPOP", match: named(`\bStar\b.*\b(MCP2\d|mC-Print2|POP10|mPOP)`), speaks: []string{"starprnt"}, confirms: true,
		options: []string{"dpi=203", "media=58mm"}, fact: "StarPRNT with 384 dots", source: starSDK,
	},
	{
		models: "Star mC-Print3, TSP100IV", match: named(`\bStar\b.*\b(MCP3\d|mC-Print3|TSP1\d\d ?IV)`), speaks: []string{"starprnt"}, confirms: true,
		options: []string{"dpi=203"}, fact: "StarPRNT with 576 dots", source: starSDK,
	},
	{
		models: "Star TSP100 to TSP100III", match: named(`\bStar\b.*\bTSP1\d\d(\D|$)`), speaks: []string{"star"}, confirms: true,
		options: []string{"dpi=203"}, fact: "Only raster mode, with 576 dots", source: starSDK,
	},
	{
		models: "Star TSP650, TSP700II, FVP10", match: named(`\bStar\b.*\b(TSP65\d|TSP7\d\d ?II|FVP10)`), speaks: []string{"star", "starprnt"}, confirms: true,
		options: []string{"dpi=203"}, fact: "Line Mode, which has raster mode and text, with 576 dots", source: starSDK,
	},
}

// headWidths are ranges in millimeters around the usual heads of 4, 5, 6 and 8 inches. A head's width varies with its resolution.
// Narrower heads are left out: without media=, pages are rendered up to 4 inches wide, and would be cut off there.
var headWidths = [][2]float64{{103, 109}, {127.5, 130.5}, {167, 171}, {213, 220}}
