package usage

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"printq/queue"
)

// A Group holds consecutive records in a form that is quick to read. Each record is
//
//	its time and the time of the submit, in Unix microseconds; 0: none
//	its numbers
//	its texts, each after its length
//
// and all numbers are varints. The output and the key, if there are any, follow the state in its text, each after a space.
// So does the site after At, and the original's key after Count.
// A change of this format needs a new name for the bucket in which members store groups.
type Group string

var errCorrupt = errors.New("the summary of usage is corrupt")

func (r *Record) times() [2]*time.Time { return [...]*time.Time{&r.Time, &r.Submitted} }

func (r *Record) numbers() [11]*uint64 {
	return [...]*uint64{&r.Seq, &r.Job, &r.Sides, &r.Labels, &r.Sheets, &r.Doubts, &r.Of, &r.Bytes, &r.Pages, &r.Copies, &r.Priority}
}

func (r *Record) texts() [13]*string {
	return [...]*string{
		&r.Printer, &r.At, &r.Location, &r.Owner, &r.OwnerName, &r.Login, &r.User, &r.Account, &r.Count, &r.State, &r.Reason, &r.Name, &r.Format,
	}
}

// Pack returns the records among some lines as a Group, and the lines that [NewCoverage] needs.
func Pack(lines []queue.Line) (group []byte, marks []queue.Line) {
	for _, l := range lines {
		switch string(typeOf(l.JSON)) {
		case "usage":
			var r Record
			_ = json.Unmarshal(l.JSON, &r) // a member wrote it; a field that cannot be read must not stop the printing
			group = r.appendTo(group)
		case "version", "restored":
			marks = append(marks, l)
		}
	}
	return group, marks
}

func (r *Record) appendTo(b []byte) []byte {
	for _, t := range r.times() {
		var micros int64
		if !t.IsZero() {
			micros = t.UnixMicro()
		}
		b = binary.AppendUvarint(b, uint64(micros))
	}
	for _, n := range r.numbers() {
		b = binary.AppendUvarint(b, *n)
	}
	packed := *r
	if r.Key != "" {
		packed.Output += " " + r.Key
	}
	if packed.Output != "" {
		packed.State += " " + packed.Output
	}
	if r.Site != "" {
		packed.At += " " + r.Site
	}
	if r.OfKey != "" {
		packed.Count += " " + r.OfKey
	}
	for _, s := range packed.texts() {
		b = append(binary.AppendUvarint(b, uint64(len(*s))), *s...)
	}
	return b
}

// AppendRecords appends the records of the group. Their texts share its memory.
func (g Group) AppendRecords(records []Record) ([]Record, error) {
	for d := (decoder{rest: string(g)}); d.rest != ""; {
		records = append(records, Record{})
		r := &records[len(records)-1]
		for _, t := range r.times() {
			if micros := d.number(); micros != 0 {
				*t = time.UnixMicro(int64(micros)).UTC()
			}
		}
		for _, n := range r.numbers() {
			*n = d.number()
		}
		for _, s := range r.texts() {
			*s = d.text()
		}
		r.State, r.Output, _ = strings.Cut(r.State, " ")
		r.Output, r.Key, _ = strings.Cut(r.Output, " ")
		r.At, r.Site, _ = strings.Cut(r.At, " ")
		r.Count, r.OfKey, _ = strings.Cut(r.Count, " ")
		if d.short {
			return nil, errCorrupt
		}
	}
	return records, nil
}

type decoder struct {
	rest  string
	short bool // something was to be read beyond the end
}

func (d *decoder) number() (n uint64) {
	for i := range min(len(d.rest), binary.MaxVarintLen64) {
		n |= uint64(d.rest[i]&0x7f) << (7 * i)
		if d.rest[i] < 0x80 {
			d.rest = d.rest[i+1:]
			return n
		}
	}
	d.short = true
	return 0
}

func (d *decoder) text() (s string) {
	n := d.number()
	if n > uint64(len(d.rest)) {
		d.short = true
		return ""
	}
	s, d.rest = d.rest[:n], d.rest[n:]
	return s
}

// Visit calls visit for those of the records that are in the range, in its order, and may reorder them. It returns false
// if the walk is over: visit has returned false, or the end of the range was reached.
func (g Range) Visit(records []Record, visit func(*Record) bool) bool {
	end := 1
	if g.Newest {
		end = -1
		slices.Reverse(records)
	}
	for i := range records {
		if place := g.Place(&records[i]); place == end || place == 0 && !visit(&records[i]) {
			return false
		}
	}
	return true
}
