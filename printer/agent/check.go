package agent

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"time"

	"printq/printer/check"
	"printq/printer/device"
	"printq/printer/site/tunnel"
	"printq/queue"
)

// closeTime is how long a connection of a check waits for the printer to take what was sent.
const closeTime = 5 * time.Second

// A borrowing is the leader's side of a check at a site.
type borrowing struct {
	site   *Site
	header http.Header
	hold   net.Conn // the stream of checkPath
}

// Check takes a printer at a site under an opened token, and calls run with it. The printer has no URI yet. Afterwards the head resets
// the connections that are left. The error is check.ErrUnsupported for a head that is at no site.
func (d *Device) Check(ctx context.Context, token queue.Token, epoch string, run func(check.Printer) error) error {
	if d.site == nil {
		return check.ErrUnsupported
	}
	c, _ := json.Marshal(claim{tokenOf(token), epoch}) // it has only numbers and text
	b := &borrowing{site: d.site, header: http.Header{DeviceHeader: {d.site.URI}, checkHeader: {string(c)}}}
	speaks, err := b.begin(ctx)
	if err != nil {
		return fmt.Errorf("the agent of site %s has not handed over the printer: %w", d.site.Name, err)
	}
	defer b.hold.Close()
	return run(check.Printer{Speaks: speaks, Dial: b.dial, Uptime: b.uptime, QLStatus: b.qlStatus, Ping: b.ping})
}

func (b *borrowing) begin(ctx context.Context) (speaks []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, 3*Patience)
	defer cancel()
	if b.hold, err = tunnel.Stream(ctx, b.site.Agent, checkPath, b.header.Clone()); err != nil {
		return nil, err
	}
	defer b.within(ctx)()
	var g checkGreeting
	line, err := bufio.NewReader(b.hold).ReadSlice('\n') // nothing follows before the first ping
	if err == nil {
		err = json.Unmarshal(line, &g)
	}
	if err != nil {
		_ = b.hold.Close() // the error says what matters
	}
	return g.Speaks, err
}

// within lets all use of the hold fail for good if ctx ends before the returned function is called.
func (b *borrowing) within(ctx context.Context) (stop func() bool) {
	return context.AfterFunc(ctx, func() { _ = b.hold.SetDeadline(time.Now()) })
}

// ping uses the hold, which no new tunnel brings back. So a check cannot miss that its other streams were cut with the line.
func (b *borrowing) ping(ctx context.Context) error {
	defer b.within(ctx)()
	beat := []byte{'.'}
	_, err := b.hold.Write(beat)
	if err == nil {
		_, err = io.ReadFull(b.hold, beat)
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return err
}

func (b *borrowing) uptime(ctx context.Context) time.Duration {
	var seconds uint32
	if !b.ask(ctx, uptimePath, &seconds) {
		return 0
	}
	return time.Duration(seconds) * time.Second
}

func (b *borrowing) qlStatus(ctx context.Context) (status []byte) {
	if !b.ask(ctx, qlStatusPath, &status) {
		return nil
	}
	return status
}

// ask reports whether the agent has answered a request.
func (b *borrowing) ask(ctx context.Context, path string, answer any) bool {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+tunnel.Host+path, nil)
	if err != nil {
		return false
	}
	r.Header = b.header.Clone()
	response, err := b.site.Agent.RoundTrip(r)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK && read(response.Body, answer) == nil
}

func (b *borrowing) dial(ctx context.Context) (io.ReadWriteCloser, error) {
	conn, err := tunnel.Stream(ctx, b.site.Agent, dialPath, b.header.Clone())
	if err != nil {
		return nil, err
	}
	return &borrowed{conn: conn}, nil
}

// A borrowed is a connection of a check, by way of the head.
type borrowed struct {
	conn  net.Conn
	reset sync.Once
}

func (c *borrowed) Read(p []byte) (int, error)  { return c.conn.Read(p) }
func (c *borrowed) Write(p []byte) (int, error) { return c.conn.Write(p) }

// Discard lets the head drop what the printer has not received.
func (c *borrowed) Discard() { c.reset.Do(func() { _ = c.conn.Close() }) }

var _ device.DiscardingPort = (*borrowed)(nil)

// Close waits until the head has passed everything on and closed the printer's connection, so that the next one does not overlap it.
func (c *borrowed) Close() error {
	defer c.Discard()
	if half, ok := c.conn.(interface{ CloseWrite() error }); ok && half.CloseWrite() == nil && c.conn.SetReadDeadline(time.Now().Add(closeTime)) == nil {
		_, _ = io.Copy(io.Discard, c.conn) // however it ends, nothing is left to wait for
	}
	return nil
}
