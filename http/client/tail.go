package client

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"printq/http/api"
	"printq/internal/connect"
)

// maxLine is the length of the longest line, in bytes.
const maxLine = 16 << 20

// retryAfter is the pause after a connection that brought no line.
const retryAfter = 200 * time.Millisecond

// How long a server may send nothing. It sends a bookmark every 15 seconds, but a search may have to wait for its turn.
const (
	maxSilence       = 45 * time.Second
	maxFollowSilence = 20 * time.Second
)

// TailOptions select lines of the audit log. To resume after a line, set From to its Seq plus 1 and Hash to its Hash.
type TailOptions struct {
	From    uint64 // the seq of the first line; 0: the oldest that is kept
	Hash    string // the hash of the line before From, for the server to check; empty: not known
	Follow  bool   // wait for new lines
	Printer string // only lines about this printer, or about those that match a pattern such as ward4-*; empty: all
	Job     uint64 // only lines about this job; 0: all

	Since, Until time.Time // only lines from Since on, and before Until; zero: no limit
	User         string    // only lines that this person caused, or about them or their jobs: an id, a login or a name; empty: all
	People       bool      // only lines that somebody caused
	Type         string    // only lines of these types, separated by commas; empty: all
}

func (o TailOptions) query() url.Values {
	q := url.Values{"from": {strconv.FormatUint(o.From, 10)}}
	if o.From == 0 {
		q.Set("from", "beginning")
	}
	if o.Hash != "" {
		q.Set("hash", o.Hash)
	}
	if o.Follow {
		q.Set("follow", "true")
	}
	if o.People {
		q.Set("people", "true")
	}
	for name, text := range map[string]string{"printer": o.Printer, "user": o.User, "type": o.Type} {
		if text != "" {
			q.Set(name, text)
		}
	}
	for name, t := range map[string]time.Time{"since": o.Since, "until": o.Until} {
		if !t.IsZero() {
			q.Set(name, t.Format(time.RFC3339Nano))
		}
	}
	if strings.HasSuffix(o.Printer, "*") {
		q.Set("tz", "UTC") // a server that knows no patterns refuses this, instead of finding nothing
	}
	if o.Job != 0 {
		q.Set("job", strconv.FormatUint(o.Job, 10))
	}
	return q
}

// A Line is one line of the audit log. Its types and their fields are listed in docs/reference/log-lines.md.
type Line struct {
	Seq     uint64
	Hash    string
	Type    string
	Printer string // empty if the line is about no printer
	Job     uint64 // 0 if the line is about no job
	State   string // of the job after this line, if the line tells it
	// JSON is the whole line without its newline. It is valid until the callback of Tail returns.
	JSON []byte `json:"-"`
}

// errInterrupted means that a server has stopped sending before the end.
var errInterrupted = errors.New("stopped sending")

// Tail calls each for every line of the audit log, once and in order. It returns when each returns an error, ctx ends, no
// server answers within the client's timeout or, without Follow, the log ends. If a server fails, hangs, is cut off or has a
// damaged line, Tail resumes at another. Once it follows the log, it outlasts a lost quorum. It needs the role audit. See
// [ErrTrimmed] and [ErrOtherHistory] for a position that the log lacks.
func (c *Client) Tail(ctx context.Context, o TailOptions, each func(Line) error) error {
	t := &tail{Client: c, o: o, reader: connect.LogReaderOf(ctx)}
	for {
		before := t.o.From
		err := t.once(ctx, func(l Line) error { t.failed = each(l); return t.failed })
		if t.o.From != before {
			t.damaged = 0
		}
		if err == nil || t.failed != nil || !t.outlasts(err) {
			return cmp.Or(t.failed, err)
		}
		if o.Follow && t.reader.Interrupted != nil {
			t.reader.Interrupted(err)
		}
		c.current.Add(1)
		if t.o.From == before {
			select {
			case <-time.After(retryAfter):
			case <-ctx.Done():
				return ctx.Err()
			}
		}
	}
}

// A tail is one call of Tail.
type tail struct {
	*Client
	o       TailOptions
	reader  connect.LogReader
	body    io.Reader // of the latest response; nil: no server has sent the log yet
	damaged int       // how many servers have damage at o.From
	failed  error     // of a callback
}

// outlasts reports whether to go on after an error.
func (t *tail) outlasts(err error) bool {
	p, answered := errors.AsType[*api.Problem](err)
	switch {
	case errors.Is(err, errInterrupted):
		return true
	case answered && p.Type == api.ProblemDamaged:
		t.damaged++
		return t.damaged < len(t.servers)
	case !t.o.Follow || t.body == nil:
		return false
	case t.reader.Interrupted == nil:
		return answered && p.Type == api.ProblemNoQuorum
	}
	return errors.Is(err, ErrNoServer) || answered && p.Status >= http.StatusBadGateway
}

// once makes one request. It returns nil at the end of a log that is not followed.
func (t *tail) once(ctx context.Context, each func(Line) error) error {
	resp, err := t.Do(ctx, &Request{Method: http.MethodGet, Path: "/v1/log", Query: t.o.query()})
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if t.reader.Connected != nil {
		t.reader.Connected(resp.Request.URL.Host)
	}
	t.body = watched{resp.Body, maxSilence}
	if t.o.Follow {
		t.body = watched{resp.Body, maxFollowSilence}
	}
	defer t.tellPosition()
	return readLines(ctx, t, resp.Request.URL.Host, &t.o, each)
}

// Read reads the response. All whole lines that it has returned before are handled by now.
func (t *tail) Read(p []byte) (int, error) {
	t.tellPosition()
	if t.failed != nil {
		return 0, t.failed
	}
	return t.body.Read(p)
}

func (t *tail) tellPosition() {
	if t.failed == nil && t.reader.Reached != nil {
		t.failed = t.reader.Reached(t.o.From, t.o.Hash)
	}
}

// readLines reads the lines in the body of an answer, and moves o.From and o.Hash past them.
func readLines(ctx context.Context, body io.Reader, server string, o *TailOptions, each func(Line) error) error {
	lines := bufio.NewScanner(body)
	lines.Buffer(make([]byte, 64<<10), maxLine)
	lines.Split(wholeLines)
	for lines.Scan() {
		var head struct {
			Line
			Bookmark *uint64
			Problem  *api.Problem
		}
		if err := json.Unmarshal(lines.Bytes(), &head); err != nil {
			return fmt.Errorf("%w: %s sent a line that is not JSON: %w", ErrBrokenLog, server, err)
		}
		switch {
		case head.Problem != nil && head.Problem.Status == http.StatusServiceUnavailable:
			return fmt.Errorf("%s %w: %w", server, errInterrupted, head.Problem)
		case head.Problem != nil:
			return &refusal{Problem: head.Problem}
		case head.Bookmark != nil:
			if next := *head.Bookmark + 1; next > o.From || next == o.From && o.Hash == "" {
				o.From, o.Hash = next, head.Hash
			}
		case head.Seq != 0:
			o.From, o.Hash = head.Seq+1, head.Hash
			head.JSON = lines.Bytes()
			if err := each(head.Line); err != nil {
				return err
			}
		case len(bytes.TrimSpace(lines.Bytes())) > 0: // it may be a log line that lost its seq, so it cannot be skipped
			return fmt.Errorf("%w: after seq %d, %s sent a line without a seq", ErrBrokenLog, o.From-1, server)
		}
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) {
		return fmt.Errorf("%w: a line is longer than %d bytes", ErrBrokenLog, maxLine)
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	if !o.Follow && lines.Err() == nil {
		return nil // a broken connection would have left an error
	}
	return fmt.Errorf("%s %w", server, errInterrupted)
}

// wholeLines is a bufio.SplitFunc that drops an unfinished last line, which a broken connection leaves.
func wholeLines(data []byte, atEOF bool) (int, []byte, error) {
	if i := bytes.IndexByte(data, '\n'); i >= 0 {
		return i + 1, data[:i], nil
	}
	if atEOF {
		return len(data), nil, nil
	}
	return 0, nil, nil
}
