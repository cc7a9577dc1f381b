//go:build unix

package main

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"printq/http/access"
	"printq/http/api"
	"printq/internal/connect"
)

const members = 3

// A cluster is three members, which are processes of their own, and a client of them.
type cluster struct {
	printq, dir string
	secret      string
	ports       *connect.Reservation
	http, peer  []string
	members     []*exec.Cmd // nil: not running
	stdins      []io.Closer // a member ends when its standard input is closed, so none outlives this program
	client      http.Client
}

// startCluster starts the members and waits until they are ready. dir must be empty.
func startCluster(ctx context.Context, printq, dir string) (*cluster, error) {
	c := &cluster{printq: printq, dir: dir, secret: rand.Text(), members: make([]*exec.Cmd, members), stdins: make([]io.Closer, members)}
	c.client.Timeout = 5 * time.Second
	var err error
	if c.ports, err = connect.ReservePorts(2 * members); err != nil {
		return nil, err
	}
	c.http, c.peer = c.ports.Addrs[:members], c.ports.Addrs[members:]
	for i := range c.members {
		if err := c.start(i); err != nil {
			return nil, errors.Join(err, c.kill())
		}
	}
	return c, c.wait(ctx, "all members are ready", c.ready)
}

func (c *cluster) start(i int) error {
	var peers []string
	for p := range members {
		peers = append(peers, fmt.Sprintf("%d=%s", p+1, c.peer[p]))
	}
	name := filepath.Join(c.dir, fmt.Sprintf("member-%d", i+1))
	output, err := os.OpenFile(name+".log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer output.Close()
	m := exec.Command(c.printq, "serve", "--id", fmt.Sprint(i+1), "--data", name, "--http", c.http[i], "--peer", c.peer[i],
		"--cluster", strings.Join(peers, ","), "--exit-with-stdin", "--device-net", "127.0.0.0/8")
	m.Stdout, m.Stderr = output, output
	m.Env = append(os.Environ(), "PRINTQ_SECRET="+c.secret)
	if c.stdins[i], err = m.StdinPipe(); err != nil {
		return err
	}
	if err := m.Start(); err != nil {
		return err
	}
	c.members[i] = m
	return nil
}

func (c *cluster) ready() bool {
	for _, addr := range c.http {
		resp, err := c.client.Get("http://" + addr + "/readyz")
		if err != nil {
			return false
		}
		resp.Body.Close()
		if resp.StatusCode != http.StatusOK {
			return false
		}
	}
	return true
}

// stop sends a signal to members, all at once, and waits until they have ended.
func (c *cluster) stop(s os.Signal, indices ...int) error {
	var failed error
	for _, i := range indices {
		if err := c.members[i].Process.Signal(s); err != nil {
			failed = errors.Join(failed, fmt.Errorf("member %d had already ended: %w", i+1, err))
		}
	}
	for _, i := range indices {
		err := c.members[i].Wait()
		if s == syscall.SIGTERM && err != nil {
			failed = errors.Join(failed, fmt.Errorf("member %d: %w", i+1, err))
		}
		_ = c.stdins[i].Close()
		c.members[i] = nil
	}
	return failed
}

// restart starts members that were stopped, and waits until all members are ready.
func (c *cluster) restart(ctx context.Context, indices ...int) error {
	for _, i := range indices {
		if err := c.start(i); err != nil {
			return err
		}
	}
	return c.wait(ctx, "all members are ready", c.ready)
}

// kill ends the members that are still running, and releases their ports.
func (c *cluster) kill() error {
	defer c.ports.Release()
	var running []int
	for i, m := range c.members {
		if m != nil {
			running = append(running, i)
		}
	}
	return c.stop(os.Kill, running...)
}

// leader waits until a member leads and returns its index.
func (c *cluster) leader(ctx context.Context) (leader int, err error) {
	err = c.wait(ctx, "a member leads", func() bool {
		var v api.Cluster
		if c.call(ctx, http.MethodGet, "/v1/cluster", nil, &v) != nil || v.Leader == 0 {
			return false
		}
		leader = int(v.Leader) - 1
		return c.members[leader] != nil
	})
	return leader, err
}

// wait waits until a condition holds. The description is for the error.
func (c *cluster) wait(ctx context.Context, description string, holds func() bool) error {
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for !holds() {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return fmt.Errorf("wait until %s: %w", description, context.Cause(ctx))
		}
	}
	return nil
}

// call sends a request to one member after the other until one has carried it out or refused it.
func (c *cluster) call(ctx context.Context, method, path string, in, out any) error {
	body, kind := []byte(nil), "application/json"
	switch v := in.(type) {
	case nil:
	case []byte:
		body, kind = v, "text/plain"
	default:
		var err error
		if body, err = json.Marshal(in); err != nil {
			return err
		}
	}
	key := rand.Text()
	for {
		var last error
		for i, addr := range c.http {
			if c.members[i] == nil {
				continue
			}
			done, err := c.try(ctx, method, "http://"+addr+path, key, kind, body, out)
			if done {
				return err
			}
			last = err
		}
		select {
		case <-time.After(20 * time.Millisecond):
		case <-ctx.Done():
			return cmp.Or(last, context.Cause(ctx))
		}
	}
}

// try sends a request to one member. It reports whether the answer is final, so that no other member needs to be asked.
func (c *cluster) try(ctx context.Context, method, url, key, kind string, body []byte, out any) (done bool, err error) {
	r, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return true, err
	}
	r.Header.Set("Content-Type", kind)
	r.Header.Set(api.HeaderKey, key)
	r.Header.Set("Authorization", "Bearer "+access.AdministratorToken(c.secret).String())
	resp, err := c.client.Do(r)
	if err != nil {
		return false, err
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	switch {
	case err != nil:
		return false, err
	case resp.StatusCode >= 300:
		return resp.StatusCode < 500, fmt.Errorf("%s %s: %s: %s", method, url, resp.Status, answer)
	case out == nil:
		return true, nil
	}
	return true, json.Unmarshal(answer, out)
}

func (c *cluster) job(ctx context.Context, id uint64) (j api.Job, err error) {
	return j, c.call(ctx, http.MethodGet, fmt.Sprintf("/v1/jobs/%d", id), nil, &j)
}

func (c *cluster) submit(ctx context.Context, printer, name string, document []byte) (uint64, error) {
	var j api.Job
	err := c.call(ctx, http.MethodPost, "/v1/printers/"+printer+"/jobs?"+url.Values{"name": {name}}.Encode(), document, &j)
	return j.ID, err
}
