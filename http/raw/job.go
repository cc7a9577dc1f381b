package raw

import (
	"bytes"
	"cmp"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"printq/http/intake"
	"printq/printer/codec/escpos"
	"printq/printer/codec/pjl"
	"printq/printer/codec/star"
	"printq/printer/document"
	"printq/printer/language"
	"printq/printer/ticket"
	"printq/queue"
)

// A jobReader reads one job from a session. It follows the languages of label and receipt printers far enough to find where a label or a receipt ends.
type jobReader struct {
	*session
	format string // "": not known yet; one that has no labels or receipts ends with the connection
	kept   []byte // the fillers before head
	head   []byte // the first maxLine bytes, or more of what may be ZPL
	line   []byte // the end of what has been passed on of the current line
	labels *document.Counter
	star   star.Scanner
	left   int64 // bytes to pass on before looking again
	// whole is set if a label or a receipt ends after these bytes.
	whole, ended bool
	// prints is set once a receipt has more than settings and feeds, and isText if the document begins with text.
	prints, isText bool
	sawPrefix      bool          // of a ZPL command
	waited         time.Duration // after complete labels or receipts
}

// newJobReader returns a reader of the rest of a job that begins with kept.
func (s *session) newJobReader(kept []byte) *jobReader {
	j := &jobReader{session: s, kept: kept, labels: document.NewCounter(document.ZPL)}
	switch {
	case bytes.Contains(kept, []byte(pjl.UEL)):
		j.format = document.OctetStream
	case !s.known.speaks(document.ESCPOS) && (s.known.speaks(language.Star) || s.known.speaks(language.StarPRNT)):
		j.format = language.Star
	case s.resumes:
		j.format = s.language
	}
	return j
}

func (j *jobReader) Read(p []byte) (int, error) {
	if j.left == 0 && !j.ended {
		j.next()
	}
	if j.ended {
		return 0, io.EOF
	}
	n, err := j.r.Read(p[:min(int64(len(p)), j.left)])
	j.left -= int64(n)
	j.batch.extend()
	limit := maxLine
	if j.format == document.ZPL || j.format == "" && j.sawPrefix {
		limit = queue.MaxInline // for remember
	}
	j.head = append(j.head, p[:max(0, min(n, limit-len(j.head)))]...)
	if err == io.EOF && j.writeErr != nil { // the write may have taken the error of a reset
		err = j.writeErr
	}
	return n, err
}

// next ends the job, or decides how many bytes belong to it.
func (j *jobReader) next() {
	if j.whole {
		j.afterEnd()
		if j.ended || j.left > 0 {
			return
		}
		j.whole = false
	}
	// A till may send the settings or the heading of its next receipt long before the sale.
	j.mayRest(len(j.head) < intake.SmallJob && (j.staysOpen || j.format == document.ESCPOS && !j.prints))
	first, err := j.r.Peek(1)
	if err == nil && j.format == "" && strings.IndexByte(escpos.Prefixes, first[0]) >= 0 && !continues(j.r, "\x10C") { // as before ZPL
		command, _ := j.r.Peek(2)
		j.detect(command)
		j.prints = hasText(j.head)
	}
	switch {
	case err == nil && j.format == document.ESCPOS:
		j.nextOfReceipt()
	case err == nil && j.format == language.Star:
		j.nextOfStar()
	case err == nil && document.HasLabelLines(j.format):
		j.nextOfLines()
	case err == nil && (j.format == "" || j.format == document.ZPL):
		j.nextOfLabel()
	default: // Read gets an error again
		j.left = 1 << 62
	}
}

// detect sets the format from what has been passed on, and the next bytes.
func (j *jobReader) detect(next []byte) {
	if j.detectLines(next) {
		return
	}
	hints := document.Hints{Edition: 1, Raw: true, Speaks: []string{document.ZPL}}
	if j.isText = document.BeginsWithText(slices.Concat(j.kept, j.head, next)); j.isText && j.end == "" && j.labels.Pages() > 0 {
		hints.Edition, hints.Raw = queue.TextEdition, false // a label within a text is text
	}
	if j.receipts() || j.known.formats == nil {
		hints.Speaks = append(hints.Speaks, document.ESCPOS)
	}
	_, found, _ := document.Read(io.MultiReader(bytes.NewReader(j.head), bytes.NewReader(next)), hints, io.ReadAll)
	j.format = cmp.Or(found.Format, document.OctetStream) // if it is refused
}

// nextOfLabel takes the bytes up to where a label may end, or an ESC/POS command begin.
func (j *jobReader) nextOfLabel() {
	p := arrived(j.r, maxLine)
	if i := bytes.IndexAny(p, "Zz"); i >= 0 {
		p = p[:i+1]
	}
	p = beforeCommand(p)
	if j.format == "" && len(j.head) < maxLine {
		var prints bool
		p, prints = j.takeLine(p)
		if (prints || len(j.head)+len(p) >= maxLine) && j.detectLines(p) {
			j.left, j.whole = int64(len(p)), prints
			return
		}
	}
	j.sawPrefix = j.sawPrefix || bytes.ContainsAny(p, "^~")
	before := j.labels.Pages()
	_, _ = j.labels.Write(p)
	ends := j.labels.Pages() > before
	if ends && j.format == "" {
		j.detect(p)
	}
	j.left, j.whole = int64(len(p)), ends && j.format == document.ZPL
}

// beforeCommand returns p up to where the next ESC/POS command begins after its first byte.
func beforeCommand(p []byte) []byte {
	if i := bytes.IndexAny(p[1:], escpos.Prefixes); i >= 0 {
		return p[:i+1]
	}
	return p
}

// nextOfReceipt takes a command, or the text up to the next one.
func (j *jobReader) nextOfReceipt() {
	if p := arrived(j.r, maxLine); strings.IndexByte(escpos.Prefixes, p[0]) < 0 {
		j.left = int64(len(beforeCommand(p)))
		j.prints = j.prints || hasText(p[:j.left])
		return
	}
	// The question stays in the receipt, since it could be the data of a command that is not known here.
	if q, asked := peekQuestion(j.r, j.known); q != nil && j.receipts() {
		j.answer(q, asked)
	}
	var ok bool
	if j.left, ok = escposLength(j.r); !ok {
		j.format = document.OctetStream
		return
	}
	cuts := slices.ContainsFunc(cutCommands, func(cut string) bool { return continues(j.r, cut) })
	opensDrawer := continues(j.r, "\x1bp") || continues(j.r, "\x10\x14\x01")
	j.whole = cuts || opensDrawer && !j.prints && int64(j.r.Buffered()) <= j.left
	j.prints = j.prints || j.left > maxSetting
}

// nextOfStar takes what has arrived. It ends a receipt if nothing is unfinished, and no content follows the last cut or a lone pulse.
func (j *jobReader) nextOfStar() {
	p := arrived(j.r, maxLine)
	_, _ = j.star.Write(p)
	finished := j.star
	rest, _ := finished.Finish()
	_, pulses := star.CutPulses(p)
	format := document.Sniff(j.head)
	isPicture := format != document.Text && slices.Contains(ticket.Renderable, format)
	atEnd := j.star.Receipts() == j.star.Cuts() && (j.star.Cuts() > 0 || len(pulses) > 0)
	j.left, j.whole = int64(len(p)), atEnd && len(rest) == 0 && !isPicture
}

var cutCommands = []string{"\x1dV", "\x1bi", "\x1bm"}

// maxSetting is the length of the longest ESC/POS command that is not taken for an image or a barcode.
const maxSetting = 5

func hasText(p []byte) bool { return slices.ContainsFunc(p, func(b byte) bool { return b > ' ' }) }

// labelTrailer and receiptTrailer belong to the label or receipt before them: line ends, the closing tags of a driver, a pulse
// for the drawer. Without Options.End, so does a feed.
var (
	labelTrailer   = regexp.MustCompile(`^(?:[\s\x00\x1a]+|\}\$|<xpml>(?:</page>|<end/>)</xpml>)`)
	receiptTrailer = regexp.MustCompile(`^(?:\x1bp|\x10\x14\x01)`)
	feed           = regexp.MustCompile(`^(?:[\r\n\f\x00]+|\x1b[dJ](?s:.))`)
)

// afterEnd decides whether the job goes on after a label or a receipt.
func (j *jobReader) afterEnd() {
	if j.end == EndAtCut && j.format == document.ESCPOS || j.end == EndAtLabel && j.format == document.ZPL {
		j.left = j.trailer()
		j.ended = j.left == 0
		return
	}
	began := time.Now()
	j.paused = j.within(min(silence, patience-j.waited), j.lookAhead)
	j.waited += time.Since(began)
	if j.paused {
		j.ended = true
		j.remember()
	}
}

func (j *jobReader) hasLabels() bool {
	return j.format == document.ZPL || document.HasLabelLines(j.format)
}

// trailer returns how many of the bytes that have arrived belong to the label or receipt before them.
func (j *jobReader) trailer() (n int64) {
	switch next := arrived(j.r, maxQuestion); {
	case j.hasLabels():
		n = int64(len(labelTrailer.Find(next)))
	case receiptTrailer.Match(next):
		n, _ = escposLength(j.r)
	case j.end != EndAtCut:
		n = int64(len(feed.Find(next)))
	}
	return n
}

// lookAhead waits for a trailer, a question, or the end of another label or receipt. It consumes nothing, so if the client
// falls silent, what has arrived of the next label or receipt begins the next job.
func (j *jobReader) lookAhead() {
	if _, err := j.r.Peek(1); err != nil {
		// The system of a client that closes without having read an answer resets the connection.
		j.ended = j.answered && !j.heldUp
		return
	}
	if j.format == language.Star { // nextOfStar decides again
		return
	}
	if j.left = j.trailer(); j.left > 0 || j.textContinues() {
		return
	}
	if q, _ := peekQuestion(j.r, j.known); q != nil {
		j.ended = true
		return
	}
	for !j.endHasArrived() && !j.textContinues() {
		if _, err := j.r.Peek(j.r.Buffered() + 1); err != nil { // also if the buffer is full
			return
		}
	}
}

// textContinues reports whether a text goes on after a cut or a label. A customer may have typed that, and the rest must not
// become a document that begins with the customer's commands.
func (j *jobReader) textContinues() bool {
	rest := arrived(j.r, maxLine)
	if j.format == document.ZPL { // after a comment, or an order number such as #12
		return j.isText && (rest[0] != '~' || len(rest) > len("~HQES\r\n"))
	}
	return j.isText && bytes.Contains(rest, []byte("\n"))
}

// endHasArrived reports whether the unread bytes seem to contain the end of a label or a receipt.
func (j *jobReader) endHasArrived() bool {
	if document.HasLabelLines(j.format) {
		return printLine.Match(arrived(j.r, maxLine))
	}
	ends := cutCommands
	if j.format == document.ZPL {
		ends = []string{"XZ", "xz"}
	}
	return slices.ContainsFunc(ends, func(end string) bool { return bytes.Contains(arrived(j.r, maxLine), []byte(end)) })
}
