package dialect

import (
	"bufio"
	"bytes"
	"cmp"
	"io"

	"printq/printer/codec/ql"
)

// QL reports the state and the roll of a Brother QL (Brother, Raster Command Reference). On USB, the printer also reports each phase
// of a label by itself, and must not be asked meanwhile. Its network port never answers.
var QL = &Dialect{
	Name: "ql", Printers: "a Brother QL label printer", Paper: labels, Maker: "BROTHER", Series: "QL-",
	AskState: ql.Padding + "\x1biS", Query: "<ESC>iS", StateOID: ".1.3.6.1.4.1.2435.3.3.9.1.6.1.0", Read: readQL, Job: qlJob, NoFonts: true,
	Watching: map[string]string{"window": "", "unit": ""},
}

// readQL skips everything but a status, which has 32 bytes.
func readQL(from io.Reader, say func(Report) bool) error {
	var block []byte
	return Each(bufio.NewReader(from).ReadByte, func(b byte) bool {
		if block = append(block[max(0, len(block)-31):], b); len(block) < 32 || !bytes.HasPrefix(block, []byte("\x80\x20B")) {
			return true
		}
		return say(Report{State: qlState(block)})
	})
}

func qlState(block []byte) *State {
	const completed, failed, turnedOff, inUse, fan = 1, 2, 4, 0x10, 0x80
	const notice, cooling = 5, 3
	first := block[8]
	second := block[9]
	kind := block[18]
	phase := block[19]
	roll := ql.Roll{Width: int(block[10]), Length: int(block[17]), Red: block[25]&0x80 != 0} // no manual has that bit
	return &State{
		Fault: cmp.Or(
			when(second&0x10 != 0, "cover-open", "cover is open"), // which hides the roll
			when(first&0x03 != 0 || roll.Width == 0, "media-empty", "out of labels"),
			when(second&0x40 != 0, "media-empty", "the roll has ended or cannot be fed"),
			when(first&0x04 != 0, "media-jam", "cutter is jammed"),
			when(second&0x01 != 0, "media-needed", "it has dropped a label for another roll: open and close its cover"),
			when(first&^(inUse|fan)|second != 0 || kind == failed || kind == turnedOff, "other", "an error: switch it off and on"),
			when(!roll.Known(), "media-needed", "it has "+roll.String()+", which printq does not support: load a roll of another size")),
		Busy: phase != 0 || kind == notice && block[22] == cooling || kind == completed || first&inUse != 0,
		QL:   ql.Printer{Model: ql.ModelOf(string(block[3:5])), Roll: roll},
	}
}

// qlJob has one label, because a QL gets one label at a time.
func qlJob(j Job) string { return j.Rendered[j.Sheets[0]] }
