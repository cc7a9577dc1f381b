package nodetest

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"strings"
	"time"

	"printq/queue"
)

// Restore adds the line that a restore writes, gap seqs after the last one. Later lines follow it. Nothing else changes.
func (n *Node) Restore(gap uint64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.applied.Index++
	after, _ := n.lastLine()
	n.addLine(queue.Line{}, after+gap, fmt.Appendf(nil, `"index":%d,"term":%d,"time":%q,"type":"restored","after":%d`,
		n.applied.Index, n.applied.Term, time.Now().UTC().Format(time.RFC3339Nano), after))
	n.wake()
}

// Recover makes a new cluster of the state, as a real restore does.
func (n *Node) Recover() {
	n.mu.Lock()
	defer n.mu.Unlock()
	result, err := n.state.Restore(queue.Restoration{Cluster: "decaf", Member: 1, Now: time.Now()}, noRecords{})
	if err != nil {
		panic(err)
	}
	n.applied.Index, n.applied.Term = n.state.Index(), n.state.Term()
	n.addLines(result.Lines)
	n.wake()
}

// addLines adds the queue's lines. After Restore, which the queue does not know of, they need other seqs and hashes.
func (n *Node) addLines(lines []queue.Line) {
	for _, l := range lines {
		last, _ := n.lastLine()
		if l.Seq == last+1 {
			n.lines = append(n.lines, l)
			continue
		}
		n.addLine(l, last+1, l.JSON[bytes.IndexByte(l.JSON, ',')+1:bytes.LastIndex(l.JSON, []byte(`,"hash":`))])
	}
}

// addLine adds a line with the given fields between its seq and its hash.
func (n *Node) addLine(l queue.Line, seq uint64, fields []byte) {
	_, hash := n.lastLine()
	text := fmt.Sprintf(`{"seq":%d,%s`, seq, fields)
	l.Seq, l.JSON = seq, fmt.Appendf(nil, `%s,"hash":"%x"}`, text, sha256.Sum256([]byte(hash+text+"}")))
	n.lines = append(n.lines, l)
}

func (n *Node) lastLine() (seq uint64, hash string) {
	if len(n.lines) == 0 {
		return 0, strings.Repeat("0", 64)
	}
	l := n.lines[len(n.lines)-1]
	return l.Seq, string(l.JSON[len(l.JSON)-64-len(`"}`):][:64])
}
