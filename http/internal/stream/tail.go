package stream

import (
	"encoding/json"
	"fmt"
	nethttp "net/http"
	"time"

	"printq/http/api"
	"printq/http/internal/call"
	"printq/queue"
)

// maxWrite is about how much of the log is written to a client at a time, in bytes.
const maxWrite = 64 << 10

// A tail streams log lines to one client.
type tail struct {
	handler *Handler
	w       *call.Response
	// Wait for new lines after the last one.
	follow bool
	// Use server-sent events instead of NDJSON.
	sse bool
	// Filters; zero values match every line.
	printer string
	job     uint64

	next uint64 // seq of the next line to examine
	last uint64 // without follow, seq of the last line to send
	// The hash that the client gave for the line before next, until it is checked.
	claimed string
	// The line before next; zero if it was not read.
	previous queue.Line
	// When something was last sent.
	sent time.Time
}

func (t *tail) serve(r *nethttp.Request) error {
	mediaType := api.TypeNDJSON
	if t.sse {
		mediaType = api.TypeSSE
	}
	if !t.w.BeginStream(r, mediaType) {
		return nil
	}
	if t.follow {
		defer t.handler.feed.subscribe()()
	}
	return t.run(r)
}

// run streams until there is nothing more to send, the client is gone or the server stops.
func (t *tail) run(r *nethttp.Request) error {
	var start []byte
	if t.sse {
		start = []byte("retry: 1000\n\n")
	}
	err := t.send(start)
	for err == nil && (t.follow || t.next <= t.last) {
		lines, more, readErr := t.read()
		if readErr == nil && len(lines) > 0 {
			_, readErr = t.handler.CallerNow(call.LogPath, r)
		}
		switch {
		case readErr != nil:
			return t.sendReason(readErr)
		case len(lines) > 0:
			err = t.sendLines(lines)
		case !t.follow:
			return nil
		default:
			select {
			case <-more:
			case <-time.After(t.untilBookmark()):
			case <-t.handler.Stopping.Done():
			case <-r.Context().Done():
				return call.ErrClientGone
			}
		}
		stopping := t.handler.Stopping.Err() != nil
		if err == nil && t.follow && (stopping || t.untilBookmark() <= 0) {
			err = t.send(t.bookmark())
		}
		if t.follow && stopping {
			return err
		}
	}
	return err
}

func (t *tail) untilBookmark() time.Duration {
	return time.Until(t.sent.Add(t.handler.bookmarkEvery))
}

// read returns the lines from next on that exist. If there are none, more is closed once there may be.
func (t *tail) read() (lines []queue.Line, more <-chan struct{}, err error) {
	if t.follow {
		lines, more, err = t.handler.feed.lines(t.next)
	}
	if err == nil && len(lines) == 0 {
		lines, err = t.handler.node.Lines(t.next, linesAtOnce)
	}
	if err == nil && len(lines) > 0 {
		err = t.checkNext(lines[0])
	}
	return lines, more, err
}

// sendLines sends the lines that match the filters.
func (t *tail) sendLines(lines []queue.Line) error {
	var out []byte
	for _, line := range lines {
		if !t.follow && line.Seq > t.last {
			break
		}
		t.next, t.previous = line.Seq+1, line
		if t.job != 0 && line.Job != t.job || t.printer != "" && line.Printer != t.printer {
			continue
		}
		if t.sse {
			out = fmt.Appendf(out, "id: %d\ndata: %s\n\n", line.Seq, line.JSON)
		} else {
			out = append(append(out, line.JSON...), '\n')
		}
		if len(out) >= maxWrite {
			if err := t.send(out); err != nil {
				return err
			}
			out = out[:0]
		}
	}
	if len(out) == 0 {
		return nil
	}
	return t.send(out)
}

// bookmark tells the client that it has seen every line before next that matches its filters. As a server-sent event,
// it has an id and no data: a browser remembers the id for when it reconnects, and does not report an event (WHATWG
// HTML §9.2.6).
func (t *tail) bookmark() []byte {
	if t.sse {
		return fmt.Appendf(nil, ": bookmark\nid: %d\n\n", t.next-1)
	}
	return append(encode(api.Bookmark{Bookmark: t.next - 1, Hash: parseLine(t.previous).Hash}), '\n')
}

// sendReason ends the stream with the reason why it cannot continue. The response itself ends properly, because
// everything before the reason is valid.
func (t *tail) sendReason(err error) error {
	p := call.ProblemOf(t.handler.withOldest(err), false)
	if p.Next == 0 {
		p.Detail += fmt.Sprintf(": the next line would have been %d", t.next)
	}
	text, _ := json.Marshal(api.TailEnd{Problem: p}) // cannot fail: strings and numbers
	if t.sse {
		return t.send(fmt.Appendf(nil, "event: problem\ndata: %s\n\n", text))
	}
	return t.send(append(text, '\n'))
}

// send writes out to the client at once. If it is disconnected, it can continue after the last line that it received.
func (t *tail) send(out []byte) error {
	t.sent = time.Now()
	return t.w.Push(out)
}
