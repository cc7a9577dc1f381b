package stream

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"

	"printq/printer/device"
	"printq/printer/document"
)

// A copyRequest finds the commands by which a document asks the printer for copies. It searches the bytes without parsing them, because
// the format is often unknown. A false match only makes the job wait until the printer is idle.
type copyRequest struct {
	asked    bool
	quantity int  // from PJL's QTY, which repeats the whole job; 0: none
	varies   bool // the document has several quantities

	bigEndian bool   // for PCL XL
	tail      []byte // the last bytes, in which a command may begin
}

// maxCopyCommand is the length up to which a command is found although it spans two chunks.
const maxCopyCommand = 128

// Each pattern begins with a literal, which keeps the search fast.
var (
	pjlQuantity  = regexp.MustCompile(`@PJL[ \t]+(?i:SET[ \t]+QTY)[ \t]*=[ \t]*(\d+)\s`)
	copyCommands = []*regexp.Regexp{
		regexp.MustCompile(`@PJL[^\r\n]*(?i:COPIES|QTY)[ \t]*=[ \t"]*(\d+)\D`),
		regexp.MustCompile(`\x1b&l(?:[-+.\d]*[a-z])*\+?(\d+)[xX]`), // PCL 5
		regexp.MustCompile(`NumCopies[\s:(]+(\w+)\W`),              // PostScript, where the number may be a variable
		regexp.MustCompile(`#copies\s+(\w+)\W`),
		regexp.MustCompile(`<copies\b[^>]*>\s*(\d+)\D`), // Xerox job tickets
		regexp.MustCompile(`%XRXcopyCount:\s*(\d+)\D`),
	}
)

// scan takes the next bytes of a job's unit.
func (r *copyRequest) scan(j device.Job, p []byte) {
	sized := j.PagesPerUnit() > 0
	if joined(j) || !jobPerUnit(j) || sized && document.Canonical(j.Format) == document.PDF {
		return
	}
	p = append(r.tail, p...)
	for _, m := range pjlQuantity.FindAllSubmatch(p, -1) {
		n, _ := strconv.ParseUint(string(m[1]), 10, 15) // the maximum, if it is too large
		r.quantity, r.varies = int(n), r.varies || r.quantity != 0 && r.quantity != int(n)
	}
	several := func(m [][]byte) bool {
		n, err := strconv.Atoi(string(m[1]))
		return n > 1 || err != nil && !sized && string(m[1]) != "null" // a document has no known size if such code may run
	}
	for _, command := range copyCommands {
		r.asked = r.asked || slices.ContainsFunc(command.FindAllSubmatch(p, -1), several)
	}
	r.bigEndian = r.bigEndian || bytes.Contains(p, []byte("( HP-PCL XL;"))
	r.asked = r.asked || r.inXL(p)
	r.tail = append(p[:0], p[max(0, len(p)-maxCopyCommand):]...)
}

// inXL reports whether a page of PCL XL ends with the attribute PageCopies above 1.
func (r *copyRequest) inXL(p []byte) bool {
	const byteTag, wordTag, copiesAndEndPage = 0xc0, 0xc1, "\xf8\x31\x44"
	for {
		before, after, found := bytes.Cut(p, []byte(copiesAndEndPage))
		if !found {
			return false
		}
		if p = after; len(before) < 3 {
			continue
		}
		value := before[len(before)-3:]
		low, high := value[1], value[2]
		if r.bigEndian {
			low, high = high, low
		}
		if value[0] == wordTag && (low > 1 || high > 0) || value[1] == byteTag && value[2] > 1 {
			return true
		}
	}
}
