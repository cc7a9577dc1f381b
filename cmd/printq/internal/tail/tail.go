// Package tail reads the committed job log from servers and verifies it.
package tail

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
	"printq/http/client"
	"printq/queue"
)

// ErrBroken means that a server sent something that is not an unbroken job log.
var ErrBroken = errors.New("the log does not verify")

// maxLine is the length of the longest line, in bytes.
const maxLine = 16 << 20

// retryAfter is the pause after a connection that brought no line.
const retryAfter = 200 * time.Millisecond

// Start is the hash before the first line.
var Start = strings.Repeat("0", 64)

// Options select lines of the log.
type Options struct {
	From    uint64 // the seq of the first line; 0: the oldest that is kept
	Hash    string // the hash of the line before From, for the server to check; empty: not known
	Follow  bool   // wait for new lines
	Printer string // only lines about this printer; empty: all
	Job     uint64 // only lines about this job; 0: all
}

func (o Options) query() url.Values {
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
	if o.Printer != "" {
		q.Set("printer", o.Printer)
	}
	if o.Job != 0 {
		q.Set("job", strconv.FormatUint(o.Job, 10))
	}
	return q
}

// A Line is one line of the log, without its newline. JSON is valid until the next line is read.
type Line struct {
	Seq  uint64
	JSON []byte
}

// errEnd means that a log that is not followed was read to its end.
var errEnd = errors.New("end of the log")

// Lines calls each for every line in order, until each returns an error, no server answers or, unless Follow is set, the
// log ends. If a connection breaks, Lines goes on where it was, with any server that answers. If the log there
// has another history, the error is an api.ProblemOtherHistory.
func Lines(ctx context.Context, c *client.Client, o Options, each func(Line) error) error {
	for {
		before := o.From
		err := once(ctx, c, &o, each)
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

// once makes one request. It returns nil if the connection broke.
func once(ctx context.Context, c *client.Client, o *Options, each func(Line) error) error {
	r := &client.Request{Method: http.MethodGet, Path: "/v1/log", Query: o.query()}
	resp, err := c.Do(ctx, r)
	if p, ok := errors.AsType[*api.Problem](err); ok && p.Type == api.ProblemInvalid && o.Hash != "" {
		r.Query.Del("hash") // a member of an older release does not know it
		resp, err = c.Do(ctx, r)
	}
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	return read(ctx, resp.Body, resp.Request.URL.Host, o, each)
}

// read reads the lines in the body of an answer, and moves o.From and o.Hash past them.
func read(ctx context.Context, body io.Reader, server string, o *Options, each func(Line) error) error {
	lines := bufio.NewScanner(body)
	lines.Buffer(make([]byte, 64<<10), maxLine)
	lines.Split(wholeLines)
	for lines.Scan() {
		var head struct {
			Seq      uint64
			Hash     string
			Bookmark *uint64
			Problem  *api.Problem
		}
		if err := json.Unmarshal(lines.Bytes(), &head); err != nil {
			return fmt.Errorf("%w: %s sent a line that is not JSON: %w", ErrBroken, server, err)
		}
		switch {
		case head.Problem != nil && head.Problem.Status == http.StatusServiceUnavailable:
			return nil
		case head.Problem != nil:
			return head.Problem
		case head.Bookmark != nil:
			if next := *head.Bookmark + 1; next > o.From || next == o.From && o.Hash == "" {
				o.From, o.Hash = next, head.Hash
			}
		case head.Seq != 0:
			o.From, o.Hash = head.Seq+1, head.Hash
			if err := each(Line{head.Seq, lines.Bytes()}); err != nil {
				return err
			}
		case len(bytes.TrimSpace(lines.Bytes())) > 0: // it may be a log line that lost its seq, so it cannot be skipped
			return fmt.Errorf("%w: after seq %d, %s sent a line without a seq", ErrBroken, o.From-1, server)
		}
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) {
		return fmt.Errorf("%w: a line is longer than %d bytes", ErrBroken, maxLine)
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

// A Chain verifies the hashes of consecutive lines.
type Chain struct {
	Count uint64 // lines added
	First uint64 // seq of the first line; its hash can be verified only if First is 1
	Seq   uint64 // seq of the last line
	Hash  string // hash of the last line
}

// Add verifies the next line. The error is ErrBroken.
func (c *Chain) Add(l Line) error {
	if c.Count == 0 {
		c.First, c.Hash = l.Seq, Start
	} else if l.Seq != c.Seq+1 && !follows(l, c.Seq) {
		return fmt.Errorf("%w: seq %d follows %d", ErrBroken, l.Seq, c.Seq)
	}
	var hash string
	var err error
	if c.Count == 0 && l.Seq != 1 {
		hash, err = ownHash(l.JSON) // the hash before it is not known
	} else {
		hash, err = queue.VerifyLine(c.Hash, l.JSON)
	}
	if err != nil {
		return fmt.Errorf("%w: seq %d: %w", ErrBroken, l.Seq, err)
	}
	c.Count, c.Seq, c.Hash = c.Count+1, l.Seq, hash
	return nil
}

// follows reports whether a line comes right after seq, though a restore may have left a gap between them.
func follows(l Line, seq uint64) bool {
	var v api.LogLine
	return json.Unmarshal(l.JSON, &v) == nil && v.Follows(seq)
}

// ownHash returns the hash that a line claims to have.
func ownHash(line []byte) (string, error) {
	var v api.LogLine
	if err := json.Unmarshal(line, &v); err != nil {
		return "", err
	}
	if len(v.Hash) != len(Start) {
		return "", errors.New("the line has no hash")
	}
	return v.Hash, nil
}
