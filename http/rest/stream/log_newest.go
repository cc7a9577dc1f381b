package stream

import (
	nethttp "net/http"
	"time"

	"printq/http/api"
	"printq/http/rest/history"
)

// runBackward streams the lines in [from, before), newest first. NDJSON ends with an api.Older if it stops early. A table has
// no place for that, so it takes as long as it needs.
func (t *tail) runBackward(r *nethttp.Request, from, before uint64) error {
	began, examined := time.Now(), 0
	for line := range t.log.Backward(from, before, t.sieve) {
		if t.full() || t.table == nil && examined%linesAtOnce == 1 && time.Since(began) >= history.PageTime {
			if t.table == nil {
				t.out.Write(append(encode(api.Older{Before: line.Seq + 1}), '\n'))
			}
			break
		}
		if examined++; examined%linesAtOnce == 0 {
			if err := t.checkCaller(r); err != nil {
				return t.sendReason(err)
			}
		}
		if err := t.add(line); err != nil {
			return err
		}
	}
	if err := t.log.Err(); err != nil {
		return t.sendReason(err)
	}
	return t.send(nil)
}
