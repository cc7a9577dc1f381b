package tail

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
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

// newest returns the highest seq that any server has. It asks all at once, so that it can say which ones answer.
func newest(ctx context.Context, c *client.Client) (uint64, error) {
	servers := c.Servers()
	seqs, errs := make([]uint64, len(servers)), make([]error, len(servers))
	var asking sync.WaitGroup
	for i, server := range servers {
		asking.Go(func() {
			if v, err := c.Only(server).Cluster(ctx); err != nil {
				errs[i] = fmt.Errorf("%s: %w", server, err)
			} else {
				seqs[i] = v.Seq
			}
		})
	}
	asking.Wait()
	var absent absentError
	for i, err := range errs {
		if err == nil {
			absent.others = append(absent.others, servers[i])
		} else if errors.Is(err, client.ErrNoServer) {
			absent.servers = append(absent.servers, servers[i])
		}
	}
	err := cmp.Or(errs...)
	if errors.Is(err, client.ErrNoServer) && len(absent.others) > 0 {
		return 0, &absent
	}
	return slices.Max(seqs), err
}

// An absentError is a client.ErrNoServer for only some of the servers.
type absentError struct{ servers, others []string }

func (e *absentError) Unwrap() error { return client.ErrNoServer }

func (e *absentError) Error() string {
	return fmt.Sprintf("no answer from %s, so nothing was verified: to verify and export the log of the others, add --server %s",
		strings.Join(e.servers, " and "), strings.Join(e.others, ","))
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
