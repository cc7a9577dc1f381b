package legacy

import (
	"bytes"
	"errors"
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"

	"printq/queue"
)

// A record of the old store holds one line, or a group of them. Numbers and lengths are unsigned varints.
//
//	line    seq | job | length | printer | JSON
//	group   0x00 | length | line | length | line | …

var errLine = errors.New("a stored line is damaged")

// copyLines copies the log lines byte for byte, and learns fingerprints from them.
func (c *conversion) copyLines() error {
	return c.old.each(queue.Lines, func(key, record []byte) error {
		lines, err := decodeLines(bytes.Clone(record))
		if err != nil {
			return fmt.Errorf("record %x: %w", key, err)
		}
		for _, l := range lines {
			if bytes.Contains(l.JSON, []byte(`"key":`)) {
				if request := requestIn(l.JSON); request != nil {
					c.fingerprints.learn(request)
				}
			}
			if err := c.putLine(l); err != nil {
				return err
			}
		}
		return nil
	})
}

func decodeLines(record []byte) (lines []queue.Line, err error) {
	rest, isGroup := bytes.CutPrefix(record, []byte{0})
	if !isGroup {
		rest = protowire.AppendBytes(nil, record)
	}
	for len(rest) > 0 {
		stored, n := protowire.ConsumeBytes(rest)
		if n < 0 {
			return nil, errLine
		}
		l, err := decodeLine(stored)
		if err != nil {
			return nil, err
		}
		lines, rest = append(lines, l), rest[n:]
	}
	return lines, nil
}

func decodeLine(b []byte) (l queue.Line, err error) {
	var n int
	for _, field := range []*uint64{&l.Seq, &l.Job} {
		if *field, n = protowire.ConsumeVarint(b); n < 0 {
			return l, errLine
		}
		b = b[n:]
	}
	if l.Printer, n = protowire.ConsumeString(b); n < 0 {
		return l, errLine
	}
	l.JSON = b[n:]
	return l, nil
}
