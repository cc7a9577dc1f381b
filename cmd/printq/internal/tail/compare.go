package tail

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"printq/http/client"
)

// errReached stops a reader at the last line that is to be compared.
var errReached = errors.New("last line reached")

// Compare reads the log of every server, up to the newest line that any of them has now. It calls each, which may be nil,
// for every line on which all servers agree and whose hash is right, and returns client.ErrBrokenLog at the first other line. A
// server that sends nothing for the timeout is an error. From and hash are as in client.TailOptions.
func Compare(ctx context.Context, c *client.Client, from uint64, hash string, timeout time.Duration, each func(client.Line) error) (Chain, error) {
	var chain Chain
	until, err := newest(ctx, c)
	if err != nil {
		return chain, err
	}
	start := client.TailOptions{From: from, Hash: hash}
	if until < max(from, 1) { // there is nothing to compare, but the start may be of another history
		return chain, c.Tail(ctx, start, func(client.Line) error { return nil })
	}
	group, ctx := errgroup.WithContext(ctx)
	var feeds []*feed
	for _, server := range c.Servers() {
		f := &feed{server: server, lines: make(chan client.Line, 64)}
		feeds = append(feeds, f)
		group.Go(func() error { return f.read(ctx, c.Only(server), start, until) })
	}
	group.Go(func() error {
		for chain.Seq < until {
			line, err := nextAgreed(ctx, feeds, timeout)
			if err == nil {
				err = chain.Add(line)
			}
			if err == nil && each != nil {
				err = each(line)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
	err = group.Wait()
	return chain, err
}

// newest returns the highest seq that any server has.
func newest(ctx context.Context, c *client.Client) (seq uint64, err error) {
	for _, server := range c.Servers() {
		v, err := c.Only(server).Cluster(ctx)
		if err != nil {
			return 0, fmt.Errorf("%s: %w", server, err)
		}
		seq = max(seq, v.Seq)
	}
	return seq, nil
}

// A feed is the log as one server sends it.
type feed struct {
	server string
	lines  chan client.Line
}

func (f *feed) read(ctx context.Context, c *client.Client, o client.TailOptions, until uint64) error {
	o.Follow = true
	err := c.Tail(ctx, o, func(l client.Line) error {
		if l.Seq > until {
			return errReached
		}
		l.JSON = bytes.Clone(l.JSON)
		select {
		case f.lines <- l:
		case <-ctx.Done():
			return ctx.Err()
		}
		if l.Seq == until {
			return errReached
		}
		return nil
	})
	if err == nil || errors.Is(err, errReached) {
		return nil
	}
	return fmt.Errorf("%s: %w", f.server, err)
}

// nextAgreed returns the next line of every feed, if it is the same.
func nextAgreed(ctx context.Context, feeds []*feed, timeout time.Duration) (client.Line, error) {
	var first client.Line
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	for i, f := range feeds {
		var l client.Line
		select {
		case l = <-f.lines:
		case <-timer.C:
			return first, fmt.Errorf("%s has sent no further line for %v: see printq status", f.server, timeout)
		case <-ctx.Done():
			return first, ctx.Err()
		}
		if i == 0 {
			first = l
		} else if !bytes.Equal(l.JSON, first.JSON) {
			return first, fmt.Errorf("%w: %s and %s differ:\n%s\n%s", client.ErrBrokenLog, feeds[0].server, f.server, first.JSON, l.JSON)
		}
	}
	return first, nil
}
