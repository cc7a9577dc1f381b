package emulator

import (
	"bytes"
	"encoding/binary"
	"image"
	"time"
)

// A Roll is what a Brother QL is loaded with.
type Roll struct {
	Width, Length int // in millimeters; continuous tape has no length
	Red           bool
}

// ChangeRoll loads a Brother QL with another roll, which also ends the error about a wrong one.
func (p *JetDirect) ChangeRoll(r Roll) {
	p.change(func() {
		q := p.thermal.reader.(*qlReader)
		p.options.Thermal.Roll, p.noPaper, q.errors = r, false, 0
	})
}

// Violations returns how many labels a Brother QL has dropped because they were malformed or for another roll, and how often it
// was asked on USB while it printed.
func (p *JetDirect) Violations() (dropped, asked int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.dropped, p.askedWhileBusy
}

// A qlLabel collects the commands of one label (Brother, Raster Command Reference, chapter 4).
type qlLabel struct {
	command   []byte // so far
	info      []byte // the parameters of ESC i z
	rows      [][]byte
	redRows   int
	twoColors bool
	packed    bool
	malformed bool
}

// qlLength returns the length of the command that begins with c, as far as c shows it. It is 0 for an unknown command.
func qlLength(c []byte) int {
	switch {
	case c[0] == 0, c[0] == 0x0c, c[0] == 0x1a, c[0] == 'Z':
		return 1
	case c[0] == 'M', string(c) == "\x1b@":
		return 2
	case c[0] != 'g' && c[0] != 'w' && c[0] != 0x1b:
		return 0
	case len(c) < 3:
		return 3
	case c[0] != 0x1b:
		return 3 + int(c[2])
	}
	return map[string]int{"iS": 3, "ia": 4, "i!": 4, "iM": 4, "iA": 4, "iK": 4, "iJ": 4, "id": 5, "iz": 13}[string(c[1:3])]
}

// read takes a byte, and returns the command that it completes, if any.
func (l *qlLabel) read(b byte) []byte {
	l.command = append(l.command, b)
	c, length := l.command, qlLength(l.command)
	if len(c) < length {
		return nil
	}
	switch l.command = c[:0]; {
	case length == 0:
		l.malformed = true
	case string(c) == "\x1b@":
		*l = qlLabel{}
	case c[0] == 'M':
		l.packed = c[1] == 2
	case c[0] == 'Z':
		l.rows = append(l.rows, nil)
	case c[0] == 'w' && c[1] == 2:
		l.redRows++
	case c[0] == 'g', c[0] == 'w':
		l.rows = append(l.rows, l.unpack(c[3:]))
	case bytes.HasPrefix(c, []byte("\x1biz")):
		l.info = bytes.Clone(c[3:])
	case bytes.HasPrefix(c, []byte("\x1biK")):
		l.twoColors = c[3]&1 != 0
	}
	return c
}

// unpack returns a copy of a row without its PackBits compression.
func (l *qlLabel) unpack(data []byte) (row []byte) {
	for l.packed && len(data) > 1 {
		if n := int(int8(data[0])); n < 0 {
			row, data = append(row, bytes.Repeat(data[1:2], 1-n)...), data[2:]
		} else {
			end := min(n+2, len(data))
			row, data = append(row, data[1:end]...), data[end:]
		}
	}
	return append(row, data...)
}

// errorOn returns the second error byte with which a printer refuses the label, or 0.
func (l *qlLabel) errorOn(r Roll, rowBytes int) byte {
	const wrongRoll, communication = 0x01, 0x04
	for _, row := range l.rows {
		l.malformed = l.malformed || row != nil && len(row) != rowBytes
	}
	if l.malformed || l.info == nil || int(binary.LittleEndian.Uint32(l.info[4:])) != len(l.rows) || l.redRows != len(l.rows)*bit(l.twoColors) {
		return communication
	}
	for i, want := range []int{r.kind(), r.Width, r.Length} {
		if l.info[0]&(2<<i) != 0 && int(l.info[1+i]) != want || l.twoColors != r.Red {
			return wrongRoll
		}
	}
	return 0
}

func (r Roll) kind() int { return 0x0a + bit(r.Length > 0) }

// QLPicture returns the black dots of a Brother QL's page as a person sees them, over the whole width of the print head.
func QLPicture(page []byte) *image.Gray {
	var l qlLabel
	for _, b := range page {
		l.read(b)
	}
	width := 720
	for _, row := range l.rows {
		width = max(width, 8*len(row))
	}
	picture := &image.Gray{Pix: bytes.Repeat([]byte{0xff}, width*len(l.rows)), Stride: width, Rect: image.Rect(0, 0, width, len(l.rows))}
	for y, row := range l.rows {
		for pin := range 8 * len(row) {
			picture.Pix[y*width+width-1-pin] = row[pin/8]>>(7-pin%8)&1 - 1
		}
	}
	return picture
}

// A qlReader is a Brother QL. It drops its buffer at any error, and all labels that arrive during one.
type qlReader struct {
	*thermal
	label  qlLabel
	data   []byte
	errors byte // those that outlast their label

	delayed []func()    // each starts a label that waits for Thermal.StartDelays
	delay   *time.Timer // of the first of them
}

// The types of a status.
const qlAnswer, qlCompleted, qlError, qlNewPhase = 0, 1, 2, 6

func (q *qlReader) read(from *session, b byte) {
	q.data = append(q.data, b)
	switch c := q.label.read(b); string(c) {
	case "\x1b@":
		if q.data, q.delayed = nil, nil; q.p.options.Thermal.USB { // on the network, drivers send one job after the other, and each begins with this
			q.drop()
		}
	case "\x00":
		q.data = q.data[:len(q.data)-1]
	case "\x1biS":
		q.data = q.data[:len(q.data)-len(c)]
		q.p.askedWhileBusy += bit(len(q.tasks) > 0 && !q.failed())
		q.report(from, qlAnswer)
	case "\x0c", "\x1a":
		q.finish(from)
		q.data, q.label.rows, q.label.redRows = nil, nil, 0
	}
}

// finish prints the label that has arrived. As the manual allows, it reports completion before the label is out.
func (q *qlReader) finish(from *session) {
	o := q.p.options.Thermal
	refusal := q.label.errorOn(o.Roll, 90+72*bit(o.Wide))
	q.p.dropped += bit(refusal != 0)
	if q.errors |= refusal; q.failed() {
		q.report(from, qlError)
		return
	}
	label := q.printing(q.data, 1)
	q.delayed = append(q.delayed, func() {
		q.add(&task{command: func() { q.report(from, qlNewPhase); q.report(from, qlCompleted) }})
		q.add(label)
		q.add(&task{command: func() { q.report(from, qlNewPhase); q.startNext() }})
	})
	q.startNext()
}

// startNext starts the first delayed label when its time has come.
func (q *qlReader) startNext() {
	start := func() {
		if q.delay = nil; len(q.delayed) > 0 && q.powered() {
			q.delayed[0]()
			q.delayed = q.delayed[1:]
		}
	}
	delays := q.p.options.Thermal.StartDelays
	if d := delays[min(q.p.printed, len(delays)-1)]; d == 0 {
		start()
	} else if q.delay == nil && len(q.tasks) == 0 && len(q.delayed) > 0 {
		q.delay = time.AfterFunc(d, func() { q.p.change(start) })
	}
}

func (q *qlReader) failed() bool { return q.errors != 0 || q.p.noPaper || q.p.coverOpen || q.p.jammed }

// drop discards the buffer, and spoils the label that is printing.
func (q *qlReader) drop() {
	q.cancelAll()
	q.faulted, q.delayed = true, nil
}

func (q *qlReader) report(to *session, kind byte) {
	if q.p.options.Thermal.USB && !q.p.options.NoStatus {
		q.say(to, string(q.status(kind)))
	}
}

// status returns the 32 bytes of a QL-820NWB, or those of a QL-1110NWB.
func (q *qlReader) status(kind byte) []byte {
	p, o := q.p, q.p.options.Thermal
	s := append([]byte("\x80\x20B4A0\x04"), make([]byte, 25)...)
	if o.Wide {
		s[4] = 'D'
	}
	s[8], s[9], s[18], s[19], s[25] = byte(0x04*bit(p.jammed)), q.errors|byte(0x10*bit(p.coverOpen)), kind, byte(bit(len(q.tasks) > 0 && !o.NoPhases)), 1
	if !o.USB && p.pageTime == 0 && q.seemsBusy() {
		s[19] = 1
	}
	if s[8]|s[9] != 0 {
		s[18] = qlError
	}
	if r := o.Roll; !p.noPaper && !p.coverOpen {
		s[10], s[11], s[17], s[25] = byte(r.Width), byte(r.kind()), byte(r.Length), byte(1|0x80*bit(r.Red))
	}
	return s
}

func (q *qlReader) hangUp() {}

func (q *qlReader) changed() {
	if q.p.coverOpen {
		q.errors = 0
	}
	if q.failed() && len(q.tasks) > 0 {
		q.drop()
		q.report(nil, qlError)
	}
}
