package harness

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
	"strings"
	"time"

	"printq/queue"
)

// A LogLine is the part of a log line that the audit reads.
type LogLine struct {
	Seq, Index, Term uint64
	Type             string
	Job, After       uint64
	State            string
	// Set in lines that the tail adds and that are not part of the log.
	Bookmark *uint64
	Problem  json.RawMessage
}

// follows reports whether the line comes right after the one with the given seq. Only a restore leaves a gap.
func (l LogLine) follows(seq uint64) bool {
	return l.Seq == seq+1 || l.Type == "restored" && l.After == seq && l.Seq > seq
}

// verify checks that the lines are a whole log: none is missing, index and term never decrease, and the hash chain is
// intact.
func verify(lines [][]byte) error {
	hash := strings.Repeat("0", 64)
	var last LogLine
	for i, line := range lines {
		var l LogLine
		if err := json.Unmarshal(line, &l); err != nil {
			return fmt.Errorf("line %d is not JSON: %w", i+1, err)
		}
		if !l.follows(last.Seq) || l.Index < last.Index || l.Term < last.Term {
			return fmt.Errorf("line %d: seq %d, index %d, term %d follow %d, %d, %d", i+1, l.Seq, l.Index, l.Term, last.Seq, last.Index, last.Term)
		}
		var err error
		if hash, err = queue.VerifyLine(hash, line); err != nil {
			return fmt.Errorf("line %d: %w", i+1, err)
		}
		last = l
	}
	return nil
}

// compareLines returns an error that says where two logs differ, or nil.
func compareLines(a, b [][]byte) error {
	for i := range min(len(a), len(b)) {
		if !bytes.Equal(a[i], b[i]) {
			return fmt.Errorf("line %d differs:\n%s\n%s", i+1, a[i], b[i])
		}
	}
	if len(a) != len(b) {
		return fmt.Errorf("one has %d lines, the other %d", len(a), len(b))
	}
	return nil
}

// ErrEnough is returned by the callbacks of ReadLog to stop it.
var ErrEnough = errors.New("enough")

// ReadLog calls each for every line from seq on, leaving none out, until it returns an error. It reads from whichever
// member answers.
func (c *Client) ReadLog(ctx context.Context, seq uint64, each func(LogLine, []byte) error) error {
	for ctx.Err() == nil {
		addr := c.Addrs[int(c.Turn.Load())%len(c.Addrs)]
		err := c.readLogOf(ctx, addr, &seq, each)
		if err != nil {
			return err
		}
		c.Turn.Add(1)
		Sleep(ctx, 10*time.Millisecond)
	}
	return context.Cause(ctx)
}

// readLogOf reads from one member. It returns nil if the member does not answer or the connection breaks.
func (c *Client) readLogOf(ctx context.Context, addr string, seq *uint64, each func(LogLine, []byte) error) error {
	q := url.Values{"from": {fmt.Sprint(*seq)}, "follow": {"true"}}
	resp, err := c.send(ctx, addr, &Request{Method: http.MethodGet, Path: "/v1/log", Query: q})
	if err != nil {
		return nil
	}
	defer resp.Body.Close()
	if resp.StatusCode >= 400 && resp.StatusCode < 500 {
		text, _ := io.ReadAll(resp.Body)
		return fmt.Errorf("read the log of %s: %s: %s", addr, resp.Status, text)
	} else if resp.StatusCode != http.StatusOK {
		return nil
	}
	for r := bufio.NewReader(resp.Body); ; {
		line, err := r.ReadBytes('\n')
		if err != nil {
			return nil
		}
		line = line[:len(line)-1]
		var l LogLine
		if err := json.Unmarshal(line, &l); err != nil {
			return fmt.Errorf("%s sent a line that is not JSON: %q", addr, line)
		}
		if l.Bookmark != nil || l.Problem != nil {
			continue
		}
		if l.Seq != *seq && !l.follows(*seq-1) {
			return fmt.Errorf("%s sent seq %d where %d comes next", addr, l.Seq, *seq)
		}
		*seq = l.Seq + 1
		if err := each(l, line); err != nil {
			return err
		}
	}
}

// linesUpTo reads the member's log from the beginning up to the line last.
func (m *Member) linesUpTo(ctx context.Context, last uint64) (lines [][]byte, err error) {
	err = m.ReadLog(ctx, 1, func(l LogLine, line []byte) error {
		lines = append(lines, line)
		if l.Seq >= last {
			return ErrEnough
		}
		return nil
	})
	if !errors.Is(err, ErrEnough) {
		return nil, fmt.Errorf("read the log of member %d up to seq %d: %d lines came: %w", m.ID, last, len(lines), err)
	}
	return lines, nil
}
