package ticket

import (
	"github.com/OpenPrinting/goipp"

	"printq/queue"
)

// The names of the options. Most are IPP Job Template attributes (RFC 8011 §5.2, PWG 5100.2, 5100.7 and 5100.13, and the
// IPP Label Printing Extensions).
const (
	Account         = "job-account-id"
	Booklet         = "imposition-template"
	CarriageControl = "carriage-control"
	CashDrawer      = "cash-drawer"
	Charset         = "charset"
	Collate         = "multiple-document-handling"
	ColorMode       = "print-color-mode"
	Columns         = "columns"
	ContentOptimize = "print-content-optimize"
	CPI             = "cpi"
	Crop            = "crop"
	Cut             = "cut"
	Darkness        = "print-darkness"
	Finishings      = "finishings"
	JobSheets       = "job-sheets"
	LPI             = "lpi"
	Media           = "media"
	MediaSource     = "media-source"
	MediaType       = "media-type"
	NumberUp        = "number-up"
	NumberUpLayout  = "presentation-direction-number-up"
	Orientation     = "orientation-requested"
	OutputBin       = "output-bin"
	PageDelivery    = "page-delivery"
	PageRanges      = "page-ranges"
	PageSet         = "page-set"
	Position        = "position"
	Quality         = "print-quality"
	Raw             = "raw"
	RenderingIntent = "print-rendering-intent"
	Resolution      = "printer-resolution"
	Scaling         = "print-scaling"
	Sides           = "sides"
	Speed           = "print-speed"
	TextOnly        = "text-only"
)

// The values of Collate, with the meaning that CUPS gives them. To RFC 8011, they differ only for jobs of several documents.
const (
	Collated   = "separate-documents-collated-copies"
	Uncollated = "separate-documents-uncollated-copies"
)

// Table has all options, in the order of the manual.
var Table = []Option{
	{
		Name: PageRanges, Syntax: goipp.TagRange, Several: true, Stage: Selecting, Essential: true, Aliases: words("pages page-range"),
		Help: "the pages to print, in the document's order", Takes: "pages such as 1-3,7 or 5-", parse: pageRanges,
	},
	{
		Name: PageSet, Syntax: goipp.TagKeyword, Stage: Selecting, Edition: 2, Neutral: words("all"),
		Help: "which sides to print, for manual duplex", Takes: "all, odd or even", Values: words("all odd even"),
	},
	{
		Name: PageDelivery, Syntax: goipp.TagKeyword, Stage: Ordering, Edition: 2, Neutral: words("same-order"), Aliases: words("outputorder"),
		Help: "whether the last page prints first", Takes: "same-order (normal) or reverse-order (reverse)", Values: words("same-order reverse-order"),
		spellings: spellings{
			"same-order":    "normal same-order-face-down same-order-face-up system-specified",
			"reverse-order": "reverse reverse-order-face-down reverse-order-face-up",
		},
		flags: spellings{"reverse-order": "reverse"},
	},
	{
		Name: Collate, Syntax: goipp.TagKeyword, Stage: Ordering, Edition: 2, Neutral: words(Collated), Aliases: words("sheet-collate"),
		Help: "uncollated prints all copies of a sheet before the next", Takes: "collated or uncollated", Values: []string{Collated, Uncollated},
		spellings: spellings{Collated: "collated on yes true 1", Uncollated: "uncollated off no false 0"},
		flags:     spellings{Collated: "collate"},
	},
	{
		Name: Sides, Syntax: goipp.TagKeyword, Stage: Printing, Neutral: words("one-sided"), Aliases: words("duplex"),
		Help: "one or both sides of the paper", Takes: "one-sided, two-sided-long-edge or two-sided-short-edge",
		Values: words("one-sided two-sided-long-edge two-sided-short-edge"),
		spellings: spellings{
			"one-sided":            "simplex single single-sided none off no false",
			"two-sided-long-edge":  "two-sided double-sided duplex both long long-edge DuplexNoTumble on yes true",
			"two-sided-short-edge": "short short-edge tumble DuplexTumble",
		},
		flags: spellings{"two-sided-long-edge": "duplex two-sided"},
	},
	{
		Name: Media, Syntax: goipp.TagKeyword, Stage: Printing, Aliases: words("PageSize PageRegion paper paper-size"),
		Help:  "the paper size; auto uses each page's own size",
		Takes: "a size such as A4, Letter, 4x6in or 100x50mm, a roll's width such as 58mm, or auto", parse: media,
	},
	{
		Name: MediaSource, Syntax: goipp.TagKeyword, Stage: Printing, Neutral: words("auto"), Aliases: words("InputSlot tray"),
		Help: "the paper tray", Takes: "a tray such as tray-2, main, manual or by-pass-tray", parse: tray,
		Values:    words("auto main manual by-pass-tray envelope tray-1 tray-2 tray-3 tray-4"),
		spellings: spellings{"auto": "default AutoSelect", "manual": "ManualFeed", "by-pass-tray": "bypass multipurpose MPTray MP"},
	},
	{
		Name: MediaType, Syntax: goipp.TagKeyword, Stage: Printing, Neutral: words("auto stationery"),
		Help: "the kind of paper", Takes: "a kind such as plain, letterhead, labels or cardstock", parse: keyword,
		Values: words("stationery stationery-letterhead stationery-preprinted stationery-recycled cardstock labels transparency envelope"),
		spellings: spellings{
			"stationery": "plain", "stationery-letterhead": "letterhead", "stationery-preprinted": "preprinted", "stationery-recycled": "recycled",
		},
	},
	{
		Name: Orientation, Syntax: goipp.TagEnum, Stage: Arranging, Neutral: words("7"), Aliases: words("orientation"),
		Help:  "the page orientation; none rotates pages to fit",
		Takes: "3 (portrait), 4 (landscape), 5 (reverse-landscape), 6 (reverse-portrait) or 7 (none)", Values: words("7 3 4 5 6"),
		spellings: spellings{"3": "portrait", "4": "landscape", "5": "reverse-landscape", "6": "reverse-portrait upside-down", "7": "none auto"},
		flags:     spellings{"3": "portrait", "4": "landscape"},
	},
	{
		Name: NumberUp, Syntax: goipp.TagInteger, Stage: Arranging, Neutral: words("1"), Aliases: words("n-up pages-per-sheet"),
		Help: "pages on each side", Takes: "1 to 16", Values: words("1 2 4 6 9 16"), parse: integer(1, queue.MaxNumberUp),
	},
	{
		Name: NumberUpLayout, Syntax: goipp.TagKeyword, Stage: Arranging, Edition: 2, Neutral: words("toright-tobottom"), Aliases: words("number-up-layout"),
		Help:   "the order of the pages on a side; tblr fills columns",
		Takes:  "lrtb, lrbt, rltb, rlbt, tblr, tbrl, btlr, btrl or IPP's keywords",
		Values: words("toright-tobottom toright-totop toleft-tobottom toleft-totop tobottom-toright tobottom-toleft totop-toright totop-toleft"),
		spellings: spellings{
			"toright-tobottom": "lrtb", "toright-totop": "lrbt", "toleft-tobottom": "rltb", "toleft-totop": "rlbt",
			"tobottom-toright": "tblr", "tobottom-toleft": "tbrl", "totop-toright": "btlr", "totop-toleft": "btrl",
		},
	},
	{
		Name: Booklet, Syntax: goipp.TagKeyword, Stage: Arranging, Edition: 2, Neutral: words("none"),
		Help: "booklet arranges the pages for folding", Takes: "none or booklet", Values: words("none booklet"),
		spellings: spellings{"none": "off no false", "booklet": "signature on yes true"}, flags: spellings{"booklet": "booklet"},
	},
	{
		Name: Scaling, Syntax: goipp.TagKeyword, Stage: Arranging, Neutral: words("auto"), Aliases: words("scaling scale"),
		Help: "how pages are scaled to the paper", Takes: "auto, auto-fit, fill, fit or none", Values: words("auto auto-fit fill fit none"),
		spellings: spellings{"none": "off no actual actual-size 100 100%", "auto-fit": "shrink shrink-to-fit", "fit": "fit-to-page"},
		flags:     spellings{"fit": "fit-to-page fitplot", "fill": "fill"},
	},
	{
		Name: Position, Syntax: goipp.TagKeyword, Stage: Arranging, Edition: 1, Neutral: words("center"),
		Help: "the page's position on the paper; top-left also disables rotation", Takes: "center or top-left", Values: words("center top-left"),
		spellings: spellings{"center": "centre"},
	},
	{
		Name: Crop, Syntax: goipp.TagKeyword, Stage: Arranging, Edition: 1, Neutral: words("auto none"),
		Help:  "what a page loses to fit: auto crops only on labels, ink removes blank space, and label prints only shipping labels",
		Takes: "auto, none, ink or label", Values: words("auto none ink label"), later: map[string]uint32{"label": 7},
		spellings: spellings{"none": "off no false", "ink": "content on yes true"}, flags: spellings{"ink": "crop"},
	},
	{
		Name: Charset, Syntax: goipp.TagKeyword, Stage: Typesetting, Edition: 1, Aliases: words("document-charset encoding codepage"),
		Help: "the character set of a text document", Takes: "a character set such as utf-8, windows-1250 or cp850", parse: characterSet,
	},
	{
		Name: CPI, Syntax: goipp.TagKeyword, Stage: Typesetting, Edition: 1,
		Help: "characters per inch in a text document", Takes: "1 to 40", parse: decimal(1, 40),
	},
	{
		Name: LPI, Syntax: goipp.TagKeyword, Stage: Typesetting, Edition: 1,
		Help: "lines per inch in a text document", Takes: "1 to 24", parse: decimal(1, 24),
	},
	{
		Name: Columns, Syntax: goipp.TagInteger, Stage: Typesetting, Edition: 1,
		Help: "characters per line in a text document", Takes: "10 to 400", parse: integer(10, 400),
	},
	{
		Name: CarriageControl, Syntax: goipp.TagKeyword, Stage: Typesetting, Edition: 1, Neutral: words("none"),
		Help: "asa reads the first character of each line as a paper feed", Takes: "none or asa", Values: words("none asa"),
		spellings: spellings{"asa": "ansi fortran"},
	},
	{
		Name: Darkness, Syntax: goipp.TagInteger, Stage: Printing, Edition: 1, Neutral: words("0"), Aliases: words("darkness"),
		Help: "how much darker than usual a label prints, in percent", Takes: "-100 to 100", parse: integer(-100, 100),
	},
	{
		Name: Speed, Syntax: goipp.TagInteger, Stage: Printing, Edition: 1, Neutral: words("0"), Aliases: words("speed"),
		Help: "how fast a label prints", Takes: "a speed such as 4ips or 100mm/s", parse: speed, spellings: spellings{"0": "auto"},
	},
	{
		Name: ColorMode, Syntax: goipp.TagKeyword, Stage: Printing, Neutral: words("auto"), Aliases: words("ColorModel color colour output-mode RENDERMODE"),
		Help: "color or black and white", Takes: "auto, color or monochrome", Values: words("auto color monochrome"), parse: keyword,
		spellings: spellings{"color": "colour RGB CMYK on yes true", "monochrome": "mono gray grey grayscale greyscale black bw off no false"},
	},
	{
		Name: Quality, Syntax: goipp.TagEnum, Stage: Printing, Essential: true, Neutral: words("4"), Aliases: words("quality cupsPrintQuality"),
		Help: "the print quality", Takes: "3 (draft), 4 (normal) or 5 (high)", Values: words("4 3 5"),
		spellings: spellings{"3": "draft", "4": "normal", "5": "high best"},
	},
	{
		Name: Resolution, Syntax: goipp.TagResolution, Stage: Printing, Essential: true, Aliases: words("resolution"),
		Help: "the resolution", Takes: "a resolution such as 600dpi", parse: resolution,
	},
	{
		Name: Finishings, Syntax: goipp.TagEnum, Several: true, Stage: Printing, Essential: true, Neutral: words("3"), Aliases: words("FINISH"),
		Help: "staples, holes, folds and cuts", Takes: "none, staple, punch, fold, trim or IPP's numbers", parse: integer(3, 1<<31-1),
		spellings: spellings{"3": "none", "4": "staple", "5": "punch", "10": "fold", "11": "trim", "20": "staple-top-left", "60": "trim-after-pages", "62": "trim-after-copies"},
	},
	{ // the aliases of this option and the next are those of Epson's CUPS driver
		Name: Cut, Syntax: goipp.TagKeyword, Stage: Printing, Edition: 6, Neutral: words("copy"), Aliases: words("TmxPaperCut"),
		Help: "cut a receipt after each copy, after each page, or not at all", Takes: "copy, page or none", Values: words("copy page none"),
		spellings: spellings{"copy": "CutPerJob on yes true", "page": "CutPerPage", "none": "NoCut off no false"},
	},
	{
		Name: CashDrawer, Syntax: goipp.TagKeyword, Stage: Printing, Edition: 6, Neutral: words("none"), Aliases: words("TmxBuzzerAndDrawer"),
		Help: "the cash drawer that opens before a receipt", Takes: "none, 1 or 2", Values: words("none 1 2"),
		spellings: spellings{"none": "NotUsed off no false 0", "1": "OpenDrawer1", "2": "OpenDrawer2"},
	},
	{
		Name: OutputBin, Syntax: goipp.TagKeyword, Stage: Printing, Essential: true, Neutral: words("face-down auto"), Aliases: words("OUTBIN"),
		Help: "the output bin", Takes: "one of the printer's bins", parse: keyword,
	},
	{
		Name: JobSheets, Syntax: goipp.TagKeyword, Several: true, Stage: Printing, Essential: true, Neutral: words("none"),
		Help: "banner sheets", Takes: "none or standard", parse: keyword,
	},
	{
		Name: ContentOptimize, Syntax: goipp.TagKeyword, Stage: Printing, Essential: true, Neutral: words("auto"),
		Help: "what the printer optimizes for", Takes: "auto, text, graphic or photo", parse: keyword,
	},
	{
		Name: RenderingIntent, Syntax: goipp.TagKeyword, Stage: Printing, Essential: true, Neutral: words("auto"),
		Help: "how the printer maps colors", Takes: "auto, perceptual, relative, saturation or absolute", parse: keyword,
	},
	{
		Name: Account, Syntax: goipp.TagName, Stage: Receiving, Edition: 3, Aliases: words("account-id"),
		Help: "the account that usage reports charge the job to", Takes: "a text such as finance", parse: keyword,
	},
	{
		Name: Raw, Syntax: goipp.TagKeyword, Stage: Receiving, Edition: 1, Neutral: words("false"),
		Help: "send the bytes to the printer unchanged", Takes: "true or false",
		spellings: spellings{"true": "yes on 1", "false": "no off 0"}, flags: spellings{"true": "raw"},
	},
	{
		Name: TextOnly, Syntax: goipp.TagKeyword, Stage: Receiving, Edition: 7, Neutral: words("false"),
		Help: "print the document as text, and execute none of its commands", Takes: "true or false",
		spellings: spellings{"true": "yes on 1", "false": "no off 0"}, flags: spellings{"true": TextOnly},
	},
}
