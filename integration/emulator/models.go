package emulator

import "strings"

// Printers that behave as their manuals say.
var (
	// LaserJet4 is an HP LaserJet 4 with a JetDirect card. The answers are those in the PJL manual, whose examples are from this
	// model. It is older than PCL XL, and than INFO PAGECOUNT.
	LaserJet4 = Options{
		ID: "LASERJET 4", Languages: []string{"PCL"}, NoPageCount: true, NoResult: true, NoCanceled: true,
		Configuration: strings.Split("IN TRAYS [2 ENUMERATED]\n\tINTRAY1 MP\n\tINTRAY2 PC\nOUT TRAYS [1 ENUMERATED]\n\tNORMAL FACEDOWN\n"+
			"LANGUAGES [1 ENUMERATED]\n\tPCL\nUSTATUS [4 ENUMERATED]\n\tDEVICE\n\tJOB\n\tPAGE\n\tTIMED\nMEMORY=2097152", "\n"),
	}

	// BrotherHLL5100DN is a Brother laser printer with PCL 6 and BR-Script. Brother's Technical Reference Guide has such answers:
	// EMULATED instead of ENUMERATED, and numbers that do not match the lists.
	BrotherHLL5100DN = Options{
		ID: "Brother HL-L5100DN series", Languages: []string{"PCL", "PCLXL", "POSTSCRIPT", "IBM", "EPSON"},
		Configuration: strings.Split("IN TRAYS [1 ENUMERATED]\n\tINTRAY1 PC\n\tINTRAY2 LC\nOUT TRAYS [2 ENUMERATED]\n\tNORMAL FACEDOWN\n"+
			"LANGUAGES [4 EMULATED]\n\tPCL\n\tPOSTSCRIPT\n\tIBM\n\tEPSON\n\tPCLXL\nUSTATUS [4 ENUMERATED]\n\tDEVICE\n\tJOB\n\tPAGE\n\tTIMED\n"+
			"MEMORY=268435456\nDISPLAY LINES=1\nDISPLAY CHARACTER SIZE=16", "\n"),
	}

	// BrotherHLL2350DW is one of the Brother printers that know only raster: Brother's own, and Apple's. Its IEEE 1284 device ID
	// has CMD:PJL,HBP,URF.
	BrotherHLL2350DW = Options{ID: "Brother HL-L2350DW series", Languages: []string{"HBP", "URF"}}

	// ZebraZD420 is a label printer (Zebra, ZPL II Programming Guide). It ignores PJL.
	ZebraZD420 = Options{HostStatus: true, SilentWhenStopped: true}

	// EpsonTMT20 is a receipt printer with Ethernet (Epson, ESC/POS Command Reference). It prints PJL as text.
	EpsonTMT20 = Options{PJL: PJLPrinted, Languages: []string{"ESCPOS"}}
)
