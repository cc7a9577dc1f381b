package dialect

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"strings"
)

// TSPL only reports the state (TSC, TSPL/TSPL2 Programming Manual). The query is answered on arrival, even while the printer has
// stopped. Firmware before 6.29 does not know it, and old firmware cannot cancel.
var TSPL = &Dialect{
	Name: "tspl", Printers: "a label printer by TSC, or one that says TSPL", Paper: labels, Maker: "TSC",
	AskState: "\x1b!S", Query: "<ESC>!S", Read: readTSPL, Job: tsplJob, Copies: true,
	Greeting: "~!T\r\n", Identity: tsplIdentity, Cancel: "\x1b!.", Pause: "\x1b!P",
	Marker: &Marker{
		Set: "\r\nDOWNLOAD \"" + tsplMarker + "\",1,1\r\n", Ask: "\r\n~!F\r\n", Unstore: "KILL F,\"" + tsplMarker + "\"\r\n",
	},
}

// tsplMarker is a file of one byte. DOWNLOAD stores it in DRAM, and ~!F lists it.
const tsplMarker = "PRINTQ.MRK"

// readTSPL reports a status, which is STX, four bytes from 0x40 to 0x7F, and ETX. It also reports a list of files, which ends with SUB.
func readTSPL(from io.Reader, say func(Report) bool) error {
	const stx, etx, xon, xoff, sub, size = 0x02, 0x03, 0x11, 0x13, 0x1a, 5
	var frame []byte // from STX on
	var text string  // the last bytes outside of frames
	var marked bool  // the current list has named the marker
	return Each(bufio.NewReader(from).ReadByte, func(b byte) bool {
		switch {
		case b == xon, b == xoff:
		case b == stx:
			frame = append(frame[:0], b)
		case b == etx && len(frame) == size:
			state := tsplState(frame[1], frame[2], frame[3], frame[4])
			frame = frame[:0]
			return say(Report{State: state})
		case b&0xc0 == 0x40 && len(frame) > 0 && len(frame) < size:
			frame = append(frame, b)
		case b == sub:
			report := Report{Marked: new(marked)}
			frame = frame[:0]
			text = ""
			marked = false
			return say(report)
		default:
			frame, text = frame[:0], text[max(0, len(text)-len(tsplMarker)):]+string(b)
			marked = marked || strings.HasSuffix(text, tsplMarker)
		}
		return true
	})
}

func tsplState(message, warning, fault, media byte) *State {
	return &State{
		Fault: cmp.Or(
			when(media&0x20 != 0, "cover-open", "print head is open"),
			when(media&0x01 != 0, "media-empty", "out of labels"),
			when(media&0x04 != 0, "marker-supply-empty", "out of ribbon"),
			when(media&0x0a != 0 || fault&0x08 != 0, "media-jam", "labels, ribbon or cutter are jammed"),
			when(message == 'E' || (fault|media)&0x3f != 0, "other", "an error, such as a hot print head or too little memory")),
		Warning: cmp.Or(
			when(warning&0x01 != 0, "media-low-warning", "labels are near their end"),
			when(warning&0x02 != 0, "marker-supply-low-warning", "ribbon is near its end")),
		Busy: strings.IndexByte("BCFPW", message) >= 0, Paused: message == '`',
		Waiting: message == 'K' || message == 'L', LabelOut: message == 'L',
	}
}

// tsplIdentity returns the answer to ~!T, which is the only one without a frame.
func tsplIdentity(said string) (model, firmware string) {
	line, _, _ := strings.Cut(said, "\x02")
	return line, line
}

// tsplJob has no SIZE, because the printer would keep it.
func tsplJob(j Job) (data string) {
	if j.Rendered != nil {
		_, afterSize, _ := strings.Cut(j.Rendered[j.Sheets[0]], "\r\n")
		return "\r\n" + afterSize
	}
	sheets, copies := j.Sheets, ""
	if j.Copies {
		sheets, copies = sheets[:1], ",2"
	}
	for _, n := range sheets {
		data += fmt.Sprintf("\r\nCLS\r\nTEXT 24,24,\"3\",0,1,1,\"%s\"\r\nTEXT 24,64,\"3\",0,1,1,\"number %d\"\r\nPRINT 1%s\r\n", sheetTitle, n, copies)
	}
	return data
}
