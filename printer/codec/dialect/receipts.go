package dialect

import (
	"bytes"
	"io"
	"regexp"
	"strings"

	"printq/printer/codec/escpos"
	"printq/printer/codec/star"
	"printq/printer/language"
)

// ReceiptCommands are what the driver needs to have receipts confirmed in one language. Package escpos explains those of the same name.
type ReceiptCommands struct {
	Read         func(from io.Reader, take func(escpos.Answer) bool) error
	NewID        func() string
	AskProcessed func(id string) string
	Query        string // the name of AskProcessed in messages

	AskInOrder, AutomaticOn, AutomaticOff string
	// Preamble matches the commands at the beginning of a document that would undo AutomaticOn.
	Preamble *regexp.Regexp
	// AfterConnection and AfterDocument make the printer read queries, whatever mode those have left it in.
	AfterConnection, AfterDocument string
	// CutOff cuts off a torn receipt.
	CutOff string
	// WithoutCut removes the cut from the bytes that complete a torn receipt.
	WithoutCut func(rest []byte) []byte
	// Pulses has the command that opens each cash drawer, by its number.
	Pulses map[int]string
	// AskModel and Flush may be empty.
	AskModel, Flush string
	// AskCuts reads the count of the cutter's operations. It is empty for a Star, whose answers contain a counter.
	AskCuts string
}

const (
	// BlindPadding is a number of zeros that fills any image that printq renders.
	BlindPadding = 32 << 10
	// maxImage is the size of the tallest image that a command can announce, 65,535 rows, at 1,024 dots. A roll of 112 mm has 832.
	maxImage = 8 << 20
)

// Padding returns how many zeros complete an image which printq has rendered, or which lacks at most tornBytes.
func Padding(tornBytes int64) int64 { return min(max(BlindPadding, tornBytes), maxImage) }

// Receipts has the commands for each receipt language, by its media type.
var Receipts = map[string]*ReceiptCommands{
	language.ESCPOS: {
		Read: func(from io.Reader, take func(escpos.Answer) bool) error {
			return Each(escpos.NewReader(from).Next, take)
		},
		NewID: escpos.NewID, AskProcessed: escpos.AskProcessed, Query: "GS ( H",
		AskInOrder: escpos.AskInOrder, AutomaticOn: escpos.AutomaticOn, AutomaticOff: escpos.AutomaticOff, AskCuts: escpos.AskCuts,
		Preamble:        regexp.MustCompile("^(" + escpos.Select + ")?(" + escpos.Reset + ")*"),
		AfterConnection: escpos.Select, AfterDocument: escpos.Select, CutOff: escpos.Reset + escpos.Cut, AskModel: escpos.AskModel, Flush: escpos.Flush,
		// ESC p has the connector pin, and the on and off times in units of 2 ms (Epson, ESC/POS Command Reference).
		Pulses:     map[int]string{1: "\x1bp\x00\x32\xc8", 2: "\x1bp\x01\x32\xc8"},
		WithoutCut: func(rest []byte) []byte { return bytes.TrimSuffix(rest, []byte("\n"+escpos.Cut)) },
	},
	// The zeros complete a row. The rows that are left must not print later, when an operator has checked the paper.
	language.Star:     starCommands(strings.Repeat("\x00", 128)+leaveRaster, star.RasterFlush, leaveRaster+star.RasterCut),
	language.StarPRNT: starCommands(star.EndDocument, "", star.EndDocument+star.Reset+star.Cut),
}

// leaveRaster drops the rows twice, because a printer that discards a document ignores everything before EndDocument.
const leaveRaster = star.RasterDiscard + star.EndDocument + star.RasterDiscard

func starCommands(afterConnection, afterDocument, cutOff string) *ReceiptCommands {
	return &ReceiptCommands{
		Read: star.Read, NewID: func() string { return escpos.NewID()[:2] }, AskProcessed: star.AskProcessed, Query: "ESC GS ETX",
		AskInOrder: star.AskInOrder, AutomaticOn: star.AutomaticOn, AutomaticOff: star.AutomaticOff,
		Preamble:        regexp.MustCompile("^(" + star.Reset + "|" + star.AutomaticOff + ")*"),
		AfterConnection: afterConnection + star.AutomaticOff, AfterDocument: afterDocument, CutOff: cutOff, WithoutCut: star.WithoutCut,
		Pulses: map[int]string{1: "\a", 2: "\x1a"}, // BEL and SUB, as in star.CutPulses
	}
}
