package language

// The media types of the languages.
const (
	PCL        = "application/vnd.hp-pcl"
	PCLXL      = "application/vnd.hp-pclxl"
	PostScript = "application/postscript"
	PDF        = "application/pdf"
	ZPL        = "application/vnd.zebra-zpl"     // the name that LPrint and PAPPL use
	EPL        = "application/vnd.eltron-epl"    // LPrint's name
	TSPL       = "application/vnd.tsc-tspl"      // LPrint's name
	ESCPOS     = "application/vnd.escpos"        // no standard name
	Star       = "application/vnd.star.raster"   // the name in Star's CloudPRNT
	StarPRNT   = "application/vnd.star.starprnt" // likewise
	QL         = "application/vnd.brother-ql"    // no standard name
)

const (
	sixthInch   = 423
	quarterInch = 635 // PCL 5 cuts off what is left or right of its logical page
	labelRoll   = 10400
	paperRoll   = 7200 // what a receipt printer prints on a roll of 80 mm
)

// Table has all languages, in the order in which people see them.
var Table = []Language{
	{
		Keyword: "pcl", Title: "PCL", Hint: "most office printers", Format: PCL, Extension: "pcl", Typed: []string{"pcl5", "pcl5c", "pcl5e"},
		Rank: 2, Commands: []string{"PCL", "PCL5", "PCL5E", "PCL5C", "PCL5EMULATION", "PCL6EMULATION", "PCLEMULATION"},
		Paper: Sheets, DPI: 300, Margin: quarterInch, Dialect: "pjl", AlsoReads: []string{"text/plain"},
	},
	{
		Keyword: "pclxl", Title: "PCL XL", Hint: "also called PCL 6", Format: PCLXL, Extension: "pxl", Typed: []string{"pcl6", "pxl"},
		Rank: 1, Commands: []string{"PCLXL", "PXL", "PCL6", "PCL6EMULATION", "PCLXLEMULATION"},
		Paper: Sheets, DPI: 600, Margin: sixthInch, Dialect: "pjl", AlsoReads: []string{PCL, "text/plain"},
	},
	{
		Keyword: "ps", Title: "PostScript", Format: PostScript, Extension: "ps", Typed: []string{"postscript", "postscript3", "ps3"},
		Rank: 3, Commands: []string{
			"POSTSCRIPT", "POSTSCRIPT2", "POSTSCRIPT3", "PS", "PS2", "PS3", "BRSCRIPT", "BRSCRIPT3", "KPDL", "POSTSCRIPTEMULATION",
			"POSTSCRIPTLEVEL2EMULATION", "POSTSCRIPTLEVEL3EMULATION",
		},
		Paper: Sheets, DPI: 600, Margin: sixthInch, Dialect: "pjl",
	},
	{ // It has no Commands, so it has to be asked for: many printers read PDF slowly, or only simple documents.
		Keyword: "pdf", Title: "PDF", Format: PDF, Extension: "pdf", RenderedAs: PostScript,
		Paper: Sheets, DPI: 600, Margin: sixthInch, Dialect: "pjl", AlsoReads: []string{PostScript, PCL, PCLXL, "text/plain"},
	},
	{
		Keyword: "zpl", Title: "ZPL", Hint: "Zebra label printers", Format: ZPL, Extension: "zpl", Typed: []string{"zpl2", "zplii"},
		Rank: 5, Commands: []string{"ZPL", "ZPL2", "ZPLII"},
		Paper: Labels, DPI: 203, Width: labelRoll, Dialect: "zpl",
	},
	{
		Keyword: "epl", Title: "EPL", Hint: "older Zebra and Eltron label printers", Format: EPL, Extension: "epl", Typed: []string{"epl2"},
		Rank: 6, Commands: []string{"EPL", "EPL2"},
		Paper: Labels, DPI: 203, Width: labelRoll, Clear: "N",
	},
	{
		Keyword: "tspl", Title: "TSPL", Hint: "TSC label printers", Format: TSPL, Extension: "tspl", Typed: []string{"tspl2"},
		Rank: 4, Commands: []string{"TSPL", "TSPL2"}, // before the languages that such printers emulate
		Paper: Labels, DPI: 203, Width: labelRoll, Dialect: "tspl", Clear: "CLS",
	},
	{
		Keyword: "escpos", Title: "ESC/POS", Hint: "receipt printers", Format: ESCPOS, Extension: "escpos",
		Rank: 7, Commands: []string{"ESCPOS"},
		Paper: Receipts, DPI: 203, Width: paperRoll, Dialect: "escpos",
	},
	{ // Device IDs list STAR for both of these, so detection goes by the model.
		Keyword: "star", Title: "Star raster", Hint: "Star TSP100 to TSP100III, TSP650 and TSP700", Format: Star, Extension: "star", Typed: []string{"starraster"},
		Paper: Receipts, DPI: 203, Width: paperRoll, Dialect: "star",
	},
	{
		Keyword: "starprnt", Title: "StarPRNT", Hint: "Star mC-Print, mPOP and TSP100IV", Format: StarPRNT, Extension: "starprnt",
		Paper: Receipts, DPI: 203, Width: paperRoll, Dialect: "star",
	},
	{ // It has no Commands, because a P-touch lists the same one.
		Keyword: "ql", Title: "Brother QL", Hint: "Brother label printers", Format: QL, Extension: "ql", Typed: []string{"brotherql"},
		Paper: Labels, DPI: 300, Width: 6200, Dialect: "ql",
	},
}

// Kinds are offered to people in this order. A new kind goes last, so that the numbers in the menu stay the same.
var Kinds = []Kind{
	{Name: "office", Language: "pcl", Title: "Office printer (PCL)", Words: "an office printer (PCL)"},
	{Name: "zebra", Language: "zpl", Asked: true, Extra: []string{"count=on", "rewrite=on"}, Title: "Zebra label printer (ZPL)", Words: "a Zebra label printer (ZPL)"},
	{Name: "tspl", Language: "tspl", Title: "Other label printer, with TSPL", Words: "another label printer, with TSPL, such as a TSC"},
	{Name: "zpl", Language: "zpl", Quiet: "poll", Title: "Other label printer, with ZPL", Words: "another label printer, with ZPL"},
	{Name: "epl", Language: "epl", Title: "Older label printer (EPL)", Words: "an older Zebra or Eltron label printer (EPL)"},
	{Name: "receipt", Language: "escpos", Title: "Receipt printer (ESC/POS), other than Epson TM", Words: "a receipt printer (ESC/POS), other than an Epson TM"},
	{Name: "star", Language: "star", Asked: true, Title: "Star TSP100 to TSP100III, TSP650 or TSP700", Words: "a Star TSP100 to TSP100III, TSP650 or TSP700"},
	{Name: "starprnt", Language: "starprnt", Asked: true, Title: "Star mC-Print, mPOP or TSP100IV", Words: "a Star mC-Print, mPOP or TSP100IV"},
	{Name: "ql", Language: "ql", Asked: true, Title: "Brother QL label printer", Words: "a Brother QL label printer"},
	{Name: "epson", Language: "escpos", Asked: true, Title: "Epson TM receipt printer", Words: "an Epson TM receipt printer"},
}
