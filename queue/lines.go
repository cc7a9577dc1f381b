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

// The lines of the committed job log. Every line begins with seq, index, term, time and type, then
// printer and job if it is about one, and ends with hash. Fields in brackets are left out if they are empty. A doubt
// has copy, from, to and, unless everything after them is in doubt, last, which counts over all copies; then [id], why and
// its values. [Sentence] puts every why and its values into words. Cluster version 2 added step-aside, inside, and ids of doubts.
//
// A line that a client's request has written ends, before the hash, with who made it: [for why by] via [from]. Only by
// is verified: it names an access token's user, or Administrator. For whom and why are the client's own words. via is a
// Via, and from the client's address.
//
//	submit           state [reason name] format bytes sha256 pages units copies priority [ttl_ns key options warnings]
//	reprint          as submit, then of, from_page
//	create           state reason [name] copies priority [hold ttl_ns page_ranges options key]
//	attach           state [reason] format bytes sha256 pages units [duplicate_of options copies warnings]: a created job gets its document
//	part             as submit, then part_of: a job for a further document of a created job
//	close            state reason: a created job gets no further document
//	seen             jobs: their clients have received the answer to attach
//	cancel hold release   state [stopping]
//	job-reordered    priority [after]
//	job-set          state [name copies priority options hold]: what changed
//	move             to state [stopping force doubt]
//	resolve          state printed [doubt_id]
//	step-aside       device state: other jobs may use the device that was reserved for the job (R11)
//	printer-set      devices (id and uri each) [alias_of in_doubt pool ttl_ns keep_ns retention_ns offers defaults]
//	printer-removed printer-paused printer-resumed printer-adopted
//	printer-redirected    [to]: the printer whose devices print its jobs; without it, the redirect has ended
//	printer-accepting printer-rejecting default-set
//	new-jobs-held new-jobs-released   [jobs]: the released jobs
//	printer-described     [info location geo_location organization organizational_unit media message]: what changed
//	subscribed subscription-renewed unsubscribed   subscription [lease_ns]
//	token-added      id name roles [expires]: an access token
//	token-revoked    id name
//	role-given role-taken   id name roles: of an access token
//	network-allowed network-ended   network: its clients may print at the printer, or no longer
//	document-read    somebody other than its owner was given the job's document
//	member-set       member http peer [zone]
//	member-invited   member [replaces] expires
//	member-joined    member [replaces] http peer [spare]
//	member-promoted  member [replaces]: it has caught up and takes its place
//	member-removed   member: it is asked to leave, or its invitation is withdrawn
//	member-left      member
//	spare-used       member replaces: the two have changed roles
//	leader-pinned    until
//	leader-unpinned
//	term             revoked (claims), recovering (jobs)
//	claim            device token
//	resume           device token identity epoch [attempt outcome printed state doubt closing class counter]
//	                 outcome: begin, continue, completed, stopped, in-doubt, attempt-closed
//	stopped          device token reason [values]: the device must be adopted before it prints
//	start            device token attempt from (units before the first) [inside at]: a device gets a job (R4)
//	                 at: the printer that the device belongs to, if it is not the job's
//	                 inside: the jobs that the device has printed since the pages that this attempt continues
//	plan             device attempt pages units [layout]: each sheet of the document is a unit now
//	warn             device attempt [warnings]: all that the job has now
//	intent           device attempt units [counter base pages]: units that may be out from now on
//	remote           device attempt id: the device's own id of the job
//	yield            device attempt [reason detail]: the device could not begin the job
//	printed          device attempt printed (units out, over all copies)
//	done             device attempt printed outcome state
//	doubt            device attempt printed state doubt: the device has lost the job
//	closed           device attempt
//	report           device [reason detail]
//	expire           state reason: a job was aborted
//	expire           [uploads documents finished keys sessions subscriptions tokens]: what was deleted. Documents and
//	                 finished list jobs, subscriptions and tokens list themselves, the others are numbers
//	backup-begun     encrypted: somebody is given a copy of all jobs and documents
//	backup-saved     encrypted begun sha256: the copy is stored
//	restored         after cluster old_cluster as_of member next_job: seq has jumped from after, the line before (R13)
//	job-restored     state reason [doubt]: what became of a job that had not ended
//	recall           device finding printed: a device has printed some or all of a restored job
//	log-set          keep_ns lines job_names: all the [LogSettings]. While job_names is false, no line has a job's name or
//	                 key, a device's detail, or the values of a doubt whose why is reported
//	checkpoint       digest
//	version          version: the cluster version was raised
//	version-held     it is not raised from now on
//	version-released
//	void             what why [values device]: a command without effect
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

// String returns the name that lines have; empty: none.
func (v Via) String() string {
	names := [...]string{"", "http", "ipp", "lpd", "raw", "socket"}
	if int(v) < len(names) {
		return names[v]
	}
	return "unknown"
}

const hashField = `,"hash":"`

// begin begins a line. The caller adds fields and calls end.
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

// writeOrigin adds who made the request that is being carried out.
func (t *transition) writeOrigin() {
	c := t.origin
	if c == nil {
		return
	}
	t.str("by", c.By)
	t.str("via", Via(c.Via).String())
	if addr, ok := netip.AddrFromSlice(c.From); ok {
		t.field("from")
		t.scratch = append(addr.AppendTo(append(t.scratch, '"')), '"')
	}
}

// detachLines copies the lines out of the reused buffer.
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

// str adds a text unless it is empty.
func (t *transition) str(name, value string) {
	if value != "" {
		t.field(name)
		t.scratch = appendString(t.scratch, value)
	}
}

// strs adds a list of texts unless it is empty.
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
