package queue

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"time"
	"unicode/utf8"

	"printq/queue/queuepb"
)

// This file writes the lines of the audit log. docs/reference/log-lines.md lists the types of lines and their fields. A test derives
// both from this package.

// timeFormat is the format of the time field of a line.
const timeFormat = "2006-01-02T15:04:05.000000Z"

// A Via is the protocol by which a client's request came.
type Via uint32

// The protocols.
const (
	ViaHTTP   Via = 1
	ViaIPP    Via = 2
	ViaLPD    Via = 3
	ViaRaw    Via = 4
	ViaSocket Via = 5 // HTTP on the administrator's socket
)

// String returns the protocol's name in the audit log, or "" for the zero value.
func (v Via) String() string {
	names := [...]string{"", "http", "ipp", "lpd", "raw", "socket"}
	if int(v) < len(names) {
		return names[v]
	}
	return "unknown"
}

const hashField = `,"hash":"`

// begin begins an audit log line. The caller adds fields and calls end.
func (t *transition) begin(kind, printer string, job uint64) {
	if len(t.stamp) == 0 {
		t.stamp = append(t.stamp, `,"index":`...)
		t.stamp = strconv.AppendUint(t.stamp, t.entry.Index, 10)
		t.stamp = append(t.stamp, `,"term":`...)
		t.stamp = strconv.AppendUint(t.stamp, t.entry.Term, 10)
		t.stamp = append(t.stamp, `,"time":"`...)
		t.stamp = time.Unix(0, t.time).UTC().AppendFormat(t.stamp, timeFormat)
		t.stamp = append(t.stamp, `","type":"`...)
	}
	t.seq++
	t.line = Line{Seq: t.seq, Job: job, Printer: printer}
	b := append(t.scratch[:0], t.chain[:]...)
	b = append(b, `{"seq":`...)
	b = strconv.AppendUint(b, t.seq, 10)
	b = append(b, t.stamp...)
	b = append(b, kind...)
	t.scratch = append(b, '"')
	t.str("printer", printer)
	t.opt("job", job)
}

// end finishes the line and chains it to the previous one by its hash.
func (t *transition) end() {
	t.writeOrigin()
	b := append(t.scratch, '}')
	sum := sha256.Sum256(b)
	hex.Encode(t.chain[:], sum[:])
	start := len(t.text)
	t.text = append(t.text, b[len(t.chain):len(b)-1]...)
	t.text = append(t.text, hashField...)
	t.text = append(t.text, t.chain[:]...)
	t.text = append(t.text, `"}`...)
	t.line.JSON = t.text[start:] // detachLines copies it
	t.result.Lines = append(t.result.Lines, t.line)
	t.scratch = b
}

// writeOrigin adds the fields that say who sent the current command, by which protocol and from which address.
func (t *transition) writeOrigin() {
	c := t.origin
	if c == nil {
		return
	}
	t.str("by", c.By)
	t.str("by_name", t.people.nameOf(c.By))
	if t.version >= paperVersion {
		t.str("by_login", t.people.loginOf(c.By))
	}
	t.str("via", Via(c.Via).String())
	if addr, ok := netip.AddrFromSlice(c.From); ok {
		t.field("from")
		t.scratch = append(addr.AppendTo(append(t.scratch, '"')), '"')
	}
}

// detachLines copies the entry's audit log lines out of State.text, because the next entry reuses that buffer.
func (t *transition) detachLines() {
	text := bytes.Clone(t.text)
	for i := range t.result.Lines {
		line := &t.result.Lines[i].JSON
		*line, text = text[:len(*line):len(*line)], text[len(*line):]
	}
}

func (t *transition) field(name string) {
	b := append(t.scratch, ',', '"')
	b = append(b, name...)
	t.scratch = append(b, '"', ':')
}

// str adds a string field to the current line, unless the value is empty.
func (t *transition) str(name, value string) {
	if value != "" {
		t.field(name)
		t.scratch = appendString(t.scratch, value)
	}
}

// strs adds a list of strings unless it is empty.
func (t *transition) strs(name string, list []string) {
	if len(list) == 0 {
		return
	}
	t.field(name)
	for i, s := range list {
		t.scratch = appendString(append(t.scratch, "[,"[min(i, 1)]), s)
	}
	t.scratch = append(t.scratch, ']')
}

// num adds a number.
func (t *transition) num(name string, value uint64) {
	t.field(name)
	t.scratch = strconv.AppendUint(t.scratch, value, 10)
}

// opt adds a number unless it is zero.
func (t *transition) opt(name string, value uint64) {
	if value != 0 {
		t.num(name, value)
	}
}

func (t *transition) flag(name string, value bool) {
	t.field(name)
	t.scratch = strconv.AppendBool(t.scratch, value)
}

func (t *transition) hex(name string, value []byte) {
	t.field(name)
	b := append(t.scratch, '"')
	b = hex.AppendEncode(b, value)
	t.scratch = append(b, '"')
}

func (t *transition) token(k Token) {
	t.field("token")
	b := append(t.scratch, '[')
	b = strconv.AppendUint(b, k.Term, 10)
	b = append(b, ',')
	b = strconv.AppendUint(b, k.Index, 10)
	t.scratch = append(b, ']')
}

// ids adds a list of numbers unless it is empty.
func (t *transition) ids(name string, list []uint64) {
	if len(list) == 0 {
		return
	}
	t.field(name)
	b := append(t.scratch, '[')
	for i, n := range list {
		if i > 0 {
			b = append(b, ',')
		}
		b = strconv.AppendUint(b, n, 10)
	}
	t.scratch = append(b, ']')
}

// options adds options as an object unless there are none.
func (t *transition) options(name string, list []*queuepb.Option) {
	if len(list) == 0 {
		return
	}
	t.field(name)
	b := t.scratch
	for i, o := range list {
		b = append(b, "{,"[min(i, 1)])
		b = append(appendString(b, o.Name), ':')
		b = appendString(b, o.Value)
	}
	t.scratch = append(b, '}')
}

type cause interface {
	GetFor() string
	GetWhy() string
}

func (t *transition) cause(c cause) {
	t.str("for", c.GetFor())
	t.str("why", c.GetWhy())
}

const hexDigits = "0123456789abcdef"

// appendString appends s as a JSON string. It escapes only what must be escaped, and replaces invalid UTF-8 by U+FFFD.
func appendString(b []byte, s string) []byte {
	b = append(b, '"')
	start := 0
	for i := 0; i < len(s); {
		c := s[i]
		if c >= ' ' && c != '"' && c != '\\' && c < utf8.RuneSelf {
			i++
			continue
		}
		r, size := utf8.DecodeRuneInString(s[i:])
		if c >= utf8.RuneSelf && (r != utf8.RuneError || size > 1) {
			i += size
			continue
		}
		b = append(b, s[start:i]...)
		switch {
		case c == '"' || c == '\\':
			b = append(b, '\\', c)
		case c < ' ':
			b = append(b, '\\', 'u', '0', '0', hexDigits[c>>4], hexDigits[c&15])
		default:
			b = append(b, "\uFFFD"...)
		}
		i += size
		start = i
	}
	b = append(b, s[start:]...)
	return append(b, '"')
}

var errLine = errors.New("line does not verify")

// VerifyLine checks a line, without its newline, against the hash of the previous line (64 zeros for the first line).
// It returns the hash of this line.
func VerifyLine(prevHash string, line []byte) (hash string, err error) {
	i := bytes.LastIndex(line, []byte(hashField))
	if i < 0 || len(line) != i+len(hashField)+64+2 || string(line[len(line)-2:]) != `"}` {
		return "", fmt.Errorf("%w: hash is not its last field", errLine)
	}
	text := append([]byte(prevHash), line[:i]...)
	sum := sha256.Sum256(append(text, '}'))
	hash = hex.EncodeToString(sum[:])
	if said := string(line[i+len(hashField) : len(line)-2]); said != hash {
		return "", fmt.Errorf("%w: it says hash %s, and comes to %s after %s", errLine, said, hash, prevHash)
	}
	return hash, nil
}
