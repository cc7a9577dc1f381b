package transport

import (
	"cmp"
	"context"
	"io"
	"time"

	"printq/internal/wait"
	"printq/printer/device"
)

const (
	// paddingBlock is the number of zeros between two queries.
	paddingBlock = 2 << 10
	// paddingBacklog limits how much padding is still on its way when the printer answers.
	paddingBacklog = 4 * paddingBlock
	// paddingTime limits how long padding counts as progress, because a port may accept data while its printer is off.
	// Unsuccessful padding is retried after the same interval.
	paddingTime = time.Minute
)

// A Padding describes what PadUntilAnswer has sent since the printer was last ready.
type Padding struct {
	Bytes        int64
	Began, ended time.Time
}

// Tried reports whether at least this many zeros were sent, and the last of them less than paddingTime ago.
func (p *Padding) Tried(zeros int64) bool {
	return p.Bytes >= zeros && time.Since(p.ended) < paddingTime
}

// PadUntilAnswer sends zeros and queries on a connection of its own, and reports whether the printer has answered.
func (e *Endpoint) PadUntilAnswer(ctx context.Context, p *Padding, zeros int64, query string, patience time.Duration) bool {
	c, err := e.Connect(ctx)
	if err != nil {
		return false
	}
	defer c.Abort()
	if c.WriteOnly {
		return false
	}
	c.Listen(func() error {
		_, err := io.Copy(io.Discard, c)
		return cmp.Or(err, io.EOF)
	})
	var block []byte
	var arrived int64
	p.Began, p.ended = cmp.Or(p.Began, time.Now()), time.Now()
	for len(block) > 0 || !c.heard.Load() {
		backlog, _, err := c.Unacknowledged()
		if step := c.written - int64(backlog) - arrived; step > 0 {
			arrived += step
			p.Bytes += step
			p.ended = time.Now()
			if time.Since(p.Began) < paddingTime {
				device.NoteMotion(ctx)
			}
		}
		if cmp.Or(err, ctx.Err()) != nil || time.Since(p.ended) > patience {
			return false
		}
		if len(block) == 0 && zeros > 0 && backlog < paddingBacklog {
			block, zeros = append(make([]byte, min(zeros, paddingBlock)), "\r\n"+query...), zeros-paddingBlock
		}
		if len(block) == 0 {
			time.Sleep(WriteSlice / 20)
		} else if n, err := c.Write(block); err != nil {
			return false
		} else {
			block = block[n:]
		}
	}
	c.awaitQuiet(ctx)
	return c.ReadError() == nil
}

// awaitQuiet waits for the answers to the remaining queries, so that the next connection to a port does not receive them.
func (c *Conn) awaitQuiet(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	for c.heard.Swap(false) || c.Unsent() {
		if wait.Sleep(ctx, SettleTime) != nil {
			return
		}
	}
}
