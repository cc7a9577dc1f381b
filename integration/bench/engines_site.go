//go:build unix

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"time"

	"printq/http/api"
)

const (
	siteName      = "shop"
	lineRoundTrip = 100 * time.Millisecond
	lineByteTime  = 4 * time.Microsecond // 2 Mbit/s
)

// openSite starts an agent that reaches the members only over a slow line. The caller calls stop, also after an error.
func (c *cluster) openSite(ctx context.Context) (stop func(), err error) {
	ctx, cancel := context.WithCancel(ctx)
	l := new(line)
	stop = func() { cancel(); l.running.Wait() }
	site := api.NewSite{Name: siteName}
	for _, member := range c.addrs {
		addr, err := l.leadTo(ctx, member[0])
		if err != nil {
			return stop, err
		}
		site.Addresses = append(site.Addresses, addr)
	}
	agent, err := c.startAgent(ctx, site)
	if err != nil {
		return stop, err
	}
	l.running.Go(func() { <-ctx.Done(); _ = agent.stop(os.Kill, stallTime) })
	for began := time.Now(); ; {
		err := get(ctx, "http://"+c.addrs[0][0]+"/v1/sites/"+siteName, `"connected"`)
		if err == nil || time.Since(began) > stallTime || sleep(ctx, settleTime) != nil {
			return stop, err
		}
	}
}

// startAgent adds a site, joins it, and runs its agent.
func (c *cluster) startAgent(ctx context.Context, site api.NewSite) (*process, error) {
	answer, err := c.call(ctx, http.MethodPost, "/v1/sites", site)
	if err != nil {
		return nil, err
	}
	var code api.SiteCode
	if err := json.Unmarshal(answer, &code); err != nil {
		return nil, err
	}
	program, data := c.members[0].cmd.Path, filepath.Join(c.dir, site.Name)
	if out, err := exec.CommandContext(ctx, program, "site", "join", code.Code, "--data", data, "--no-start").CombinedOutput(); err != nil {
		return nil, fmt.Errorf("join the site: %w: %s", err, out)
	}
	return startProcess(c.dir, filepath.Join(c.logs, site.Name+".log"), program, "site", "run", "--data", data, "--device-net", "127.0.0.1")
}

// A line delays the bytes of TCP connections, which share its bandwidth. It loses nothing, and has no slow start.
type line struct {
	up, down lane
	running  sync.WaitGroup
}

// leadTo returns an address whose connections cross the line to another, until ctx ends.
func (l *line) leadTo(ctx context.Context, addr string) (string, error) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	context.AfterFunc(ctx, func() { ln.Close() })
	l.running.Go(func() {
		for {
			near, err := ln.Accept()
			if err != nil {
				return
			}
			far, err := net.Dial("tcp", addr)
			if err != nil {
				near.Close()
				continue
			}
			l.running.Go(func() { l.up.pass(near, far) })
			l.running.Go(func() { l.down.pass(far, near) })
		}
	})
	return ln.Addr().String(), nil
}

// A lane is one direction of a line.
type lane struct {
	mu   sync.Mutex // guards free
	free time.Time  // when all that it has taken is sent
}

// take returns when so many further bytes arrive.
func (l *lane) take(bytes int) time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.free = time.Now().Add(max(0, time.Until(l.free)) + time.Duration(bytes)*lineByteTime)
	return l.free.Add(lineRoundTrip / 2)
}

// pass copies until from ends, and then closes to.
func (l *lane) pass(from, to net.Conn) {
	type packet struct {
		data []byte
		due  time.Time
	}
	underWay := make(chan packet, 64)
	go func() {
		defer close(underWay)
		for {
			b := make([]byte, 1460)
			n, err := from.Read(b)
			if err != nil {
				return
			}
			underWay <- packet{b[:n], l.take(n)}
		}
	}()
	for p := range underWay {
		time.Sleep(time.Until(p.due))
		_, _ = to.Write(p.data) // if it is closed, the other lane ends from
	}
	to.Close()
}
