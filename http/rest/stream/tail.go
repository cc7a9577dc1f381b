package stream

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	nethttp "net/http"
	"time"

	"printq/http/api"
	"printq/http/rest/call"
	"printq/http/rest/history"
	"printq/internal/texts/spreadsheet"
	"printq/node/audit"
	"printq/node/consensus"
	"printq/queue"
)

// maxWrite is about how much of the log is written to a client at a time, in bytes.
const maxWrite = 64 << 10

// A tail streams log lines to one client.
type tail struct {
	handler *Handler
	w       *call.Response
	// Wait for new lines after the last one.
	follow    bool
	stale     bool // go on even if the member is left behind
	mediaType string
	filter
	// The request has filters that may pass over millions of lines, so it takes turns with other searches.
	searches bool
	log      *history.Reader
	sieve    *history.Sieve
	// How many lines to send at most (0: all), and how many were selected.
	limit, selected uint64

	out   bytes.Buffer        // what is not sent yet
	table *spreadsheet.Writer // writes to out; nil unless the client asks for CSV
	zone  *time.Location      // of the times in the table

	next uint64 // seq of the next line to examine
	last uint64 // without follow, seq of the last line to send
	// The hash that the client gave for the line before next, until it is checked.
	claimed string
	// The line before next; zero if it was not read.
	previous queue.Line
	// When something was last sent.
	sent time.Time
}

// begin writes the header of the response. It returns false if the client wants no more than that.
func (t *tail) begin(r *nethttp.Request) bool {
	switch t.mediaType {
	case api.TypeSSE:
		t.out.WriteString("retry: 1000\n\n")
	case typeCSV:
		t.w.Header().Set("Content-Disposition", `attachment; filename="audit-log.csv"`)
		t.table = spreadsheet.NewWriter(&t.out)
		t.addRow(audit.Header())
	}
	return t.w.BeginStream(r, t.mediaType) && t.send(nil) == nil
}

func (t *tail) serve(r *nethttp.Request) error {
	if !t.begin(r) {
		return nil
	}
	if t.follow {
		defer t.handler.feed.subscribe()()
	}
	return t.run(r)
}

// run streams until there is nothing more to send, the client is gone or the server stops.
func (t *tail) run(r *nethttp.Request) (err error) {
	for err == nil && (t.follow || t.next <= t.last) {
		if r.Context().Err() != nil {
			return call.ErrClientGone
		}
		if t.full() {
			return t.send(t.bookmark())
		}
		lines, more, readErr := t.read()
		if readErr == nil && len(lines) > 0 {
			readErr = t.checkCaller(r)
		}
		switch {
		case readErr != nil:
			return t.sendReason(readErr)
		case len(lines) > 0:
			err = t.sendLines(lines)
		case !t.follow:
			return nil
		default:
			t.log.Rest()
			select {
			case <-more:
			case <-time.After(min(t.untilBookmark(), call.ContactEvery)):
				if err := t.handler.LeftBehind(); err != nil && !t.stale {
					return t.sendReason(err)
				}
			case <-t.handler.Stopping.Done():
			case <-r.Context().Done():
				return call.ErrClientGone
			}
		}
		stopping := t.handler.Stopping.Err() != nil
		if err == nil && (t.follow && stopping || (t.follow || t.searches) && t.untilBookmark() <= 0) {
			err = t.send(t.bookmark())
		}
		if t.follow && stopping {
			return err
		}
	}
	return err
}

// checkCaller finds out what the client may read now. That may wait for the directory, so other searches go on meanwhile.
func (t *tail) checkCaller(r *nethttp.Request) (err error) {
	t.log.Rest()
	if t.caller, err = t.handler.CallerNow(call.LogPath, r); err == nil && t.searches && !t.log.AwaitTurn() {
		return t.log.Err()
	}
	return err
}

func (t *tail) untilBookmark() time.Duration {
	return time.Until(t.sent.Add(t.handler.bookmarkEvery))
}

// read returns the lines from next on that exist. If there are none, more is closed once there may be.
func (t *tail) read() (lines []queue.Line, more <-chan struct{}, err error) {
	if t.searches && !t.log.AwaitTurn() {
		return nil, nil, t.log.Err()
	}
	if t.claimed == "" { // otherwise the next line is needed to check the hash
		if next := t.sieve.Next(t.next, t.last+1); next > t.next {
			t.next, t.previous = next, queue.Line{}
		}
	}
	if err := t.log.Err(); err != nil {
		return nil, nil, err
	}
	if t.follow {
		lines, more, err = t.handler.feed.lines(t.next)
	}
	if err == nil && len(lines) == 0 {
		lines, err = t.handler.node.Lines(t.next, linesAtOnce)
	}
	if errors.Is(err, consensus.ErrDamagedLine) { // the client gets all lines before the damage
		if one, errOne := t.handler.node.Lines(t.next, 1); len(one) > 0 {
			lines, err = one, errOne
		}
	}
	if err == nil && len(lines) > 0 {
		err = t.checkNext(lines[0])
	}
	return lines, more, err
}

// sendLines sends the lines that the filter selects.
func (t *tail) sendLines(lines []queue.Line) error {
	for _, line := range lines {
		if !t.follow && line.Seq > t.last {
			t.next = line.Seq // which may be far ahead, after a restore
			break
		}
		if t.full() {
			break
		}
		if err := t.add(line); err != nil {
			return err
		}
		t.next, t.previous = line.Seq+1, line
	}
	if t.out.Len() == 0 {
		return nil
	}
	return t.send(nil)
}

// full reports whether the client has as many lines as it asked for.
func (t *tail) full() bool { return t.limit != 0 && t.selected == t.limit }

// add writes a line if the filter selects it.
func (t *tail) add(line queue.Line) error {
	selected := t.selects(line)
	if err := t.log.Err(); err != nil || !selected {
		return err
	}
	t.selected++
	switch t.mediaType {
	case api.TypeSSE:
		fmt.Fprintf(&t.out, "id: %d\ndata: %s\n\n", line.Seq, line.JSON)
	case typeCSV:
		t.addRow(audit.Row(line.JSON, t.zone))
	default:
		t.out.Write(line.JSON)
		t.out.WriteByte('\n')
	}
	if t.out.Len() < maxWrite {
		return nil
	}
	return t.send(nil)
}

func (t *tail) addRow(cells []any) {
	_, _ = t.table.Write(cells...), t.table.Flush() // to memory
}

// bookmark tells the client that it has seen every line before next that matches its filters. As a server-sent event,
// it has an id and no data: a browser remembers the id for when it reconnects, and does not report an event (WHATWG
// HTML §9.2.6).
func (t *tail) bookmark() []byte {
	if t.table != nil {
		return nil
	}
	if t.mediaType == api.TypeSSE {
		return fmt.Appendf(nil, ": bookmark\nid: %d\n\n", t.next-1)
	}
	return append(encode(api.Bookmark{Bookmark: t.next - 1, Hash: parseLine(t.previous).Hash}), '\n')
}

// sendReason ends the stream with the reason why it cannot continue. The response itself ends properly, because
// everything before the reason is valid. A table has no place for a reason, so its connection breaks instead.
func (t *tail) sendReason(err error) error {
	if t.table != nil {
		return err
	}
	p := call.ProblemOf(t.handler.withOldest(err), false)
	if p.Next == 0 && t.next != 0 {
		p.Detail += fmt.Sprintf(": the next line would have been %d", t.next)
	}
	text, _ := json.Marshal(api.TailEnd{Problem: p}) // cannot fail: strings and numbers
	if t.mediaType == api.TypeSSE {
		return t.send(fmt.Appendf(nil, "event: problem\ndata: %s\n\n", text))
	}
	return t.send(append(text, '\n'))
}

// send writes what has accumulated, and then more, to the client at once. If it is disconnected, it can continue after the
// last line that it received.
func (t *tail) send(more []byte) error {
	t.log.Rest()
	out := append(t.out.Bytes(), more...)
	t.out, t.sent = bytes.Buffer{}, time.Now() // thousands of idle tails keep no buffers
	return t.w.Push(out)
}
