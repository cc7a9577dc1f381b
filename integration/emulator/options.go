package emulator

import (
	"io"
	"time"
)

// A PJL says how well a model knows PJL.
type PJL int

// Models of PJL.
const (
	// PJLFull carries out commands and answers them.
	PJLFull PJL = iota
	// PJLMute carries out commands and never sends anything.
	PJLMute
	// PJLSkipped ignores commands.
	PJLSkipped
	// PJLPrinted does not know PJL, and prints commands as text.
	PJLPrinted
)

// Options describe a printer for raw TCP. The zero value is a laser printer that knows PJL and prints at once.
type Options struct {
	// PageTime is the time that a sheet takes.
	PageTime time.Duration
	// Mechanics add a paper path, a time to start, and status that lags.
	Mechanics Mechanics
	// Buffer is the size of the input buffer in bytes. The default is 64 KiB.
	Buffer int
	// SocketBuffer is the size of the receive buffer of the connections that Start accepts. The default is that of the
	// operating system, which may be megabytes. Real printers have a few KiB. It works on Unix only.
	SocketBuffer int
	// OtherPages is the number of pages in a document that is printed as a whole. The default is 1.
	OtherPages int
	// Pages returns the pages of such a document. The default is the whole document, OtherPages times.
	Pages func(document []byte) [][]byte
	// Sums keeps only the SHA-256 of each page, for large documents.
	Sums bool
	// Duplex prints two pages on each sheet. Both are counted, even if the second one is blank.
	Duplex bool
	// Received gets a copy of all data that enters the input buffer. The printer waits for it.
	Received io.Writer
	// RefusesSecond resets a second connection. Otherwise it waits until the pages of the first one have come out.
	RefusesSecond bool
	// ServesTwo serves two connections at once, so that their pages can mix.
	ServesTwo bool
	// Thermal makes a label or receipt printer that reads ahead of what it prints.
	Thermal Thermal
	// DeviceID is the IEEE 1284 device ID, for [JetDirect.StartSNMP].
	DeviceID string

	// PJL says how well the printer knows PJL.
	PJL PJL
	// ID is the answer to INFO ID. The default is EMULATOR.
	ID string
	// Languages are those that the printer knows and lists, such as PCLXL. Documents in others are printed as text. Without
	// any the printer knows all, but not INFO CONFIG. A printer that does not know PJL has only the first: PCL or ESCPOS.
	Languages []string
	// Configuration is the answer to INFO CONFIG. The default has only the languages.
	Configuration []string
	// NoPageCount says that the printer does not know INFO PAGECOUNT.
	NoPageCount bool
	// NoPageStatus and NoStatus say that the printer does not know USTATUS PAGE, or any USTATUS.
	NoPageStatus, NoStatus bool
	// NoResult says that the printer ignores SET JOBID=ON, and NoCanceled that it does not report CANCELED.
	NoResult, NoCanceled bool
	// Copying says whether the printer makes the copies that a PJL job asks for, and how it reports them.
	Copying Copying
	// CounterLag is the time until the page counter shows a page that has come out.
	CounterLag time.Duration
	// SavesEvery saves the page counter only at multiples of this, as older LaserJets do at 10. The rest is lost with the power.
	SavesEvery int
	// CountsSheets adds one to the page counter for a duplex sheet.
	CountsSheets bool
	// SkipsBlank neither prints nor counts pages that have only white space.
	SkipsBlank bool
	// SaysSkipped also reports the status of pages that are skipped in the non-printing mode.
	SaysSkipped bool
	// SaysUnknown answers unknown commands with "?". Otherwise they are ignored. Every model answers INFO and INQUIRE
	// this way.
	SaysUnknown bool
	// BareCount answers INFO PAGECOUNT with a number only, as some models do, instead of PAGECOUNT=number.
	BareCount bool
	// HostStatus makes a label printer, which answers the ~HS command of ZPL between labels and does not know PJL.
	HostStatus bool
	// SilentWhenStopped ignores ~HS without labels or with an open head, as Zebra's guide says.
	SilentWhenStopped bool
	// NoErrorStatus says that the label printer does not know ~HQES.
	NoErrorStatus bool
	// PrintMode is that field of the answer to ~HS. The default is 2, tear-off.
	PrintMode string

	// Delay is added to everything that the printer sends.
	Delay time.Duration
	// Noise is sent at the start of each connection, like an old answer to another host.
	Noise string
	// Dribbles sends one byte at a time.
	Dribbles bool
	// ClosesAtFIN closes the connection as soon as the host has closed its sending side. Otherwise the printer closes
	// it when everything is printed. It prints in both cases. With a paper path, ClosesAtFIN lets the printer serve the next
	// connection while sheets are under way. Their reports are lost.
	ClosesAtFIN bool
	// HalfCloses closes the sending side of the printer at the start of each connection.
	HalfCloses bool
}
