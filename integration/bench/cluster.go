package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"printq/integration/bench/load"
	"printq/internal/connect"
)

const members = 3

// A cluster is three members of a system that were started with empty data.
type cluster struct {
	*system
	dir, logs string
	reserved  *connect.Reservation
	addrs     [][]string // by member; the first one of each is for clients
	members   []*process
	printers  []string
	secret    string // by which clients sign in; empty: they do not
}

// start starts the members and waits until they are ready. The folders of their data and their logs must not exist yet,
// and may be the same.
func (s *system) start(ctx context.Context, dir, logs string) (c *cluster, err error) {
	if dir, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	c = &cluster{system: s, dir: dir, logs: logs}
	if c.reserved, err = connect.ReservePorts(members * s.ports); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, c.kill())
		}
	}()
	if err := errors.Join(os.MkdirAll(dir, 0o700), os.MkdirAll(logs, 0o700)); err != nil {
		return c, err
	}
	for i := range members {
		c.addrs = append(c.addrs, c.reserved.Addrs[i*s.ports:(i+1)*s.ports])
	}
	if s.configure != nil {
		if err := s.configure(c); err != nil {
			return c, err
		}
	}
	c.members = make([]*process, members)
	for i := range members {
		if err := c.startMember(i); err != nil {
			return c, err
		}
	}
	if err := c.awaitReady(ctx); err != nil || c.signUp == nil {
		return c, err
	}
	c.secret, err = c.signUp(ctx, c)
	return c, err
}

// startMember starts a member, also again after it has ended.
func (c *cluster) startMember(i int) (err error) {
	program, err := filepath.Abs(c.program)
	if err != nil {
		return err
	}
	// printq allows trays in the folder where it was started.
	c.members[i], err = startProcess(c.dir, filepath.Join(c.logs, fmt.Sprintf("%d.log", i+1)), program, c.args(c, i)...)
	return err
}

// awaitReady waits until all members accept documents.
func (c *cluster) awaitReady(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	for i, m := range c.members {
		for {
			err := c.ready(ctx, c.addrs[i])
			if err == nil {
				break
			}
			select {
			case <-m.ended:
				return fmt.Errorf("member %d of %s has ended: %w: %s", i+1, c.name, m.err, m.output())
			case <-ctx.Done():
				return fmt.Errorf("wait for member %d of %s: %w", i+1, c.name, errors.Join(context.Cause(ctx), err))
			case <-time.After(10 * time.Millisecond):
			}
		}
	}
	return nil
}

// kill ends all members, and releases their ports.
func (c *cluster) kill() (err error) {
	defer c.reserved.Release()
	for _, m := range c.members {
		if m != nil {
			err = errors.Join(err, m.stop(os.Kill, 10*time.Second))
		}
	}
	return err
}

// peakMemory returns the most memory that a member has had resident, in MB.
func (c *cluster) peakMemory() (mb float64) {
	for _, m := range c.members {
		mb = max(mb, float64(load.PeakMemory(m.pid()))/1e6)
	}
	return mb
}

// work returns w with what clients have to know of the cluster.
func (c *cluster) work(w load.Work) load.Work {
	for _, a := range c.addrs {
		w.Endpoints = append(w.Endpoints, a[0])
	}
	w.Printers, w.Secret = c.printers, c.secret
	if c.certificate != nil {
		w.Certificate = c.certificate.pem
	}
	return w
}

// drive runs a load generator.
func (c *cluster) drive(ctx context.Context, w load.Work) (load.Result, error) {
	return c.driveDuring(ctx, w, func() error { return nil })
}

// driveDuring runs a load generator and calls act meanwhile. With [load.Work.Failover], the load ends when act returns.
func (c *cluster) driveDuring(ctx context.Context, w load.Work, act func() error) (r load.Result, err error) {
	w = c.work(w)
	for _, m := range c.members {
		w.PIDs = append(w.PIDs, m.pid())
	}
	// The generator also waits for late answers.
	ctx, cancel := context.WithTimeout(ctx, w.Warmup+w.Duration+time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, c.generator[0], c.generator[1:]...)
	cmd.Env = append(os.Environ(), "PRINTQ_SECRET="+secret)
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return r, err
	}
	if err := cmd.Start(); err != nil {
		return r, err
	}
	err = json.NewEncoder(stdin).Encode(w)
	if err == nil {
		err = act()
	}
	_ = stdin.Close()
	if failed := cmd.Wait(); failed != nil {
		return r, errors.Join(err, fmt.Errorf("load generator for %s: %w: %s", c.name, failed, stderr.String()))
	}
	return r, errors.Join(err, json.Unmarshal(stdout.Bytes(), &r))
}

// leader returns the index of the leader.
func (c *cluster) leader(ctx context.Context) (int, error) {
	r, err := c.drive(ctx, load.Work{Task: load.Leader})
	return r.Leader, err
}
