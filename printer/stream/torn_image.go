package stream

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"printq/internal/device/dialect"
	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/internal/motion"
	"printq/printer/pjl"
)

// A printer whose last job was cut off inside an image may read status queries as image data. It then stays silent until the image
// is complete. Receipt printers have their own remedy in receipt_probe.go.

const (
	// paddingBlock is the number of zeros between two queries.
	paddingBlock = 2 << 10
	// paddingBacklog limits how much padding is still on its way when the printer answers.
	paddingBacklog = 4 * paddingBlock
	// paddingTime limits how long padding counts as progress, because a port may accept data while its printer is off.
	// Unsuccessful padding is retried after the same interval.
	paddingTime = time.Minute
)

// A padding describes what padUntilAnswer has sent since the printer was last ready.
type padding struct {
	bytes        int64
	began, ended time.Time
}

// A silenceError says that a printer has ignored the first query of a connection.
type silenceError struct{ error }

func (e silenceError) Unwrap() error { return e.error }

// withPadding calls ask. If the printer is silent and may lack up to tornBytes of an image, it completes the image and calls ask again.
func withPadding[T any](ctx context.Context, d *Device, tornBytes int64, ask func() (T, error)) (T, error) {
	result, err := ask()
	if zeros, query := d.paddingFor(tornBytes); zeros > 0 && errors.As(err, new(silenceError)) {
		triedLately := d.padding.bytes >= zeros && time.Since(d.padding.ended) < paddingTime
		if triedLately || !d.padUntilAnswer(ctx, zeros, query) {
			return result, fmt.Errorf("%w. If it is idle and has paper, turn it off and on: it may be waiting for the rest of an interrupted job", err)
		}
		result, err = ask()
	}
	if err == nil {
		d.padding = padding{}
	}
	return result, err
}

// paddingFor returns how many zeros complete a torn image, and a query that the printer answers afterwards.
func (d *Device) paddingFor(tornBytes int64) (zeros int64, query string) {
	switch asked := d.o.dialect(); {
	case tornBytes > 1 && d.o.cancelCommand() != "": // a label printer; 1 means that the job has no binary data
		return min(tornBytes, maxZPLPayload), asked.AskState
	case tornBytes > 0 && asked == nil && d.port != nil: // at a socket, the end of the connection has ended the job
		return dialect.Padding(max(tornBytes, maxWholeUnit)), string(pjl.Begin().Echo(newEchoToken()))
	}
	return 0, ""
}

// padUntilAnswer sends zeros and queries on a connection of its own, and reports whether the printer has answered.
func (d *Device) padUntilAnswer(ctx context.Context, zeros int64, query string) bool {
	c, err := d.connect(ctx, false)
	if err != nil {
		return false
	}
	close(c.closing) // the answers are dropped
	defer c.abort()
	var block []byte
	var arrived int64
	p := &d.padding
	p.began, p.ended = cmp.Or(p.began, time.Now()), time.Now()
	for len(block) > 0 || !c.heard.Load() {
		backlog, _, err := c.unacknowledged()
		if step := c.written - int64(backlog) - arrived; step > 0 {
			arrived, p.bytes, p.ended = arrived+step, p.bytes+step, time.Now()
			if time.Since(p.began) < paddingTime {
				motion.Note(ctx)
			}
		}
		if cmp.Or(err, ctx.Err()) != nil || time.Since(p.ended) > max(stallTime, d.o.Probe) {
			return false
		}
		if len(block) == 0 && zeros > 0 && backlog < paddingBacklog {
			block, zeros = append(make([]byte, min(zeros, paddingBlock)), "\r\n"+query...), zeros-paddingBlock
		}
		if len(block) == 0 {
			time.Sleep(writeSlice / 20)
		} else if n, err := c.write(block); err != nil {
			return false
		} else {
			block = block[n:]
		}
	}
	c.awaitQuiet(ctx)
	return c.readError() == nil
}

// awaitQuiet waits for the answers to the remaining queries, so that the next connection to a port does not receive them.
func (c *connection) awaitQuiet(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 2*stopTimeout)
	defer cancel()
	for c.heard.Swap(false) || c.unsent() {
		if wait.Sleep(ctx, settleTime) != nil {
			return
		}
	}
}

// tornBytes returns how many bytes an image may lack, of an attempt that has ended or of the units of an earlier claim.
func tornBytes(o device.Opening) int64 {
	if o.Discard == nil {
		return o.TornBytes
	}
	return max(o.TornBytes, o.MayLack)
}
