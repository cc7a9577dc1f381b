package stream

import (
	"encoding/hex"
	"encoding/json"
	"fmt"

	"printq/http/api"
	"printq/http/rest/call"
	"printq/queue"
)

// parseHash returns the hash of the line before from, if the client names it.
func parseHash(q *call.Query) string {
	if !q.Has("hash") {
		return ""
	}
	sum, err := hex.DecodeString(q.Values.Get("hash"))
	if err != nil || len(sum) != 32 {
		q.Fail(call.Invalid("hash must be the 64 hexadecimal digits of the last line received, got %q", q.Values.Get("hash")))
	}
	if !q.Has("from") || q.Values.Get("from") == "beginning" {
		q.Fail(call.Invalid("hash needs from=SEQ: the seq of the line with that hash, plus 1"))
	}
	return hex.EncodeToString(sum)
}

// checkStart finds out whether the log goes on where the client is, while the status can be set. current says that this
// member has all that was committed before the request. If not, it may just be behind, and checkNext decides later.
func (t *tail) checkStart(current bool) error {
	lines, err := t.handler.node.Lines(t.next, 1)
	switch {
	case err != nil:
		return t.handler.withOldest(err)
	case len(lines) > 0:
		return t.checkNext(lines[0])
	case t.next == 1:
		return nil
	}
	lines, err = t.handler.node.Lines(t.next-1, 1)
	switch {
	case err != nil:
		return t.handler.withOldest(err)
	case len(lines) == 0 && current:
		return t.rolledBack(fmt.Sprintf("the log ends before line %d", t.next-1))
	case len(lines) == 0 || lines[0].Seq != t.next-1:
		return nil
	}
	hash := parseLine(lines[0]).Hash
	if t.claimed != "" && t.claimed != hash {
		return t.otherLine()
	}
	t.previous, t.claimed = lines[0], ""
	return nil
}

// checkNext checks that a line follows the last one that the client has.
func (t *tail) checkNext(line queue.Line) error {
	if line.Seq != t.next {
		if l := parseLine(line); l.Type != api.LineRestored || l.After >= t.next {
			return fmt.Errorf("the node returned line %d instead of %d", line.Seq, t.next)
		} else if !l.Follows(t.next - 1) {
			return &call.HistoryError{Why: fmt.Sprintf("the cluster was restored to line %d, and has no lines %d to %d", l.After, l.After+1, t.next-1), Next: line.Seq}
		}
	}
	if t.claimed != "" {
		if _, err := queue.VerifyLine(t.claimed, line.JSON); err != nil {
			return t.otherLine()
		}
		t.claimed = ""
	}
	return nil
}

func (t *tail) otherLine() error {
	return t.rolledBack(fmt.Sprintf("the line before %d has another hash than the one given", t.next))
}

// rolledBack sends the client to the oldest line: only by comparing can it find where the two histories part.
func (t *tail) rolledBack(sign string) error {
	return &call.HistoryError{
		Why:  sign + ", so its data was rolled back or this is another cluster, and lines that were read before may differ",
		Next: max(t.handler.node.BriefStats().OldestLine, 1),
	}
}

func parseLine(line queue.Line) (l api.LogLine) {
	_ = json.Unmarshal(line.JSON, &l) // a member wrote it, or it is empty
	return l
}
