package client

import (
	"bufio"
	"bytes"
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
)

// maxLine is the length of the longest line, in bytes.
const maxLine = 16 << 20

// retryAfter is the pause after a connection that brought no line.
const retryAfter = 200 * time.Millisecond

// maxSilence is how long a server may send nothing. It sends a bookmark every 15 seconds.
const maxSilence = 45 * time.Second

// TailOptions select lines of the audit log. To resume after a line, set From to its Seq plus 1 and Hash to its Hash.
type TailOptions struct {
	From    uint64 // the seq of the first line; 0: the oldest that is kept
	Hash    string // the hash of the line before From, for the server to check; empty: not known
	Follow  bool   // wait for new lines
	Printer string // only lines about this printer, or about those that match a pattern such as ward4-*; empty: all
	Job     uint64 // only lines about this job; 0: all

	// Servers of older releases refuse a pattern, and the options below.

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

// errEnd means that a log that is not followed was read to its end.
var errEnd = errors.New("end of the log")

// Tail calls each for every line of the audit log, once and in order. It returns when each returns an error, ctx ends, no
// server answers within the client's timeout or, without Follow, the log ends. If a connection breaks, Tail resumes at any
// server that answers. It needs the role audit. See [ErrTrimmed] and [ErrOtherHistory] for a position that the log lacks.
func (c *Client) Tail(ctx context.Context, o TailOptions, each func(Line) error) error {
	for {
		before := o.From
		err := c.tailOnce(ctx, &o, each)
		switch {
		case errors.Is(err, errEnd):
			return nil
		case err != nil:
			return err
		}
		if o.From == before {
			select {
			case <-time.After(retryAfter):
			case <-ctx.Done():
				return ctx.Err()
			}
		}
	}
}

// tailOnce makes one request. It returns nil if the connection broke.
func (c *Client) tailOnce(ctx context.Context, o *TailOptions, each func(Line) error) error {
	r := &Request{Method: http.MethodGet, Path: "/v1/log", Query: o.query()}
	resp, err := c.Do(ctx, r)
	if p, ok := errors.AsType[*api.Problem](err); ok && p.Type == api.ProblemInvalid && o.Hash != "" {
		r.Query.Del("hash") // a member of an older release does not know it
		resp, err = c.Do(ctx, r)
	}
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	return readLines(ctx, watched{resp.Body, maxSilence}, resp.Request.URL.Host, o, each)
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
			return nil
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
		return errEnd // a broken connection would have left an error
	}
	return nil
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
