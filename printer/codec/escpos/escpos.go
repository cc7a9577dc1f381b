// Package escpos has the ESC/POS commands that ask a receipt printer about itself, and reads its answers (Epson, ESC/POS
// Command Reference). None of them may be sent inside another command.
// It also finds the commands in a document.
package escpos

import "math/rand/v2"

const (
	// AskStatus is DLE EOT 2 and DLE EOT 4. Each gets a RealTime answer on arrival, even while the printer has stopped or
	// waits for the rest of an image. ParseStatus takes the two.
	AskStatus = "\x10\x04\x02\x10\x04\x04"
	// AskInOrder is GS r 1. It gets an InOrder answer once the printer has read everything before it as commands.
	AskInOrder = "\x1dr\x01"
	// AskCuts is GS g 2 for maintenance counter 178, the operations of the autocutter since the printer was made. It gets a Text
	// answer in its turn, which [Answer.Cuts] reads. Epson asks hosts to send nothing more until that answer has arrived.
	// A compatible printer of another maker may print the query as text.
	AskCuts = "\x1dg2\x00\xb2\x00"
	// AutomaticOn and AutomaticOff are GS a. In between, the printer sends an Automatic answer at once and at each change.
	AutomaticOn, AutomaticOff = "\x1da\x0e", "\x1da\x00"
	// Reset is ESC @. It drops an unfinished line and may turn automatic status off.
	Reset = "\x1b@"
	// Select is ESC = 1. A printer ignores all but real-time commands while only its customer display is selected, even on a new connection.
	Select = "\x1b=\x01"
	// Flush is ESC J 0. It prints the current line, if there is one, and feeds no paper.
	Flush = "\x1bJ\x00"
	// Cut is GS V. It feeds the paper to the cutter, and cuts if there is one.
	Cut = "\x1dVB\x00"
)

// AskProcessed returns GS ( H, function 48. It gets a Processed answer with the same ID once the data before it is printed.
// The printer waits for the paper only if the query directly follows print data. [Scanner.Tail] finds that position.
// The ID is four characters from 0x20 to 0x7E.
func AskProcessed(id string) string { return "\x1d(H\x06\x0000" + id }

// NewID returns one of 78 million IDs at random, so that no earlier connection and no document is likely to have used it.
func NewID() string {
	var id [idSize]byte
	for i := range id {
		id[i] = '!' + rand.N[byte]('~'-'!'+1)
	}
	return string(id[:])
}

const idSize = 4

// A Status is the state of a receipt printer.
type Status struct {
	CoverOpen, NoPaper bool
	Fault              bool // such as a jammed cutter or a hot print head
	PaperLow           bool
}

// ParseStatus returns what the two answers to AskStatus say.
func ParseStatus(offline, paper byte) Status {
	return Status{
		CoverOpen: offline&0x04 != 0, NoPaper: offline&0x20 != 0 || paper&0x60 != 0, Fault: offline&0x40 != 0,
		PaperLow: paper&0x0c != 0,
	}
}
