//go:build unix

package main

import (
	"context"
	"net/http"
	"os"
	"syscall"
	"time"

	"printq/http/api"
	"printq/integration/cups"
)

// A scale says how large the experiments are.
type scale struct {
	pageTime              time.Duration // that the printer takes for a page
	shortPages, longPages int           // of the two documents, which are interrupted in the middle
}

// An experiment prints jobs and disturbs the server meanwhile.
type experiment struct {
	name        string
	jobs, pages int  // pages of each job
	paused      bool // the printer is paused until the disturbance is over
	toCUPS      func(context.Context, *cups.Scheduler) error
	toPrintq    func(context.Context, *cluster) error
	note        string // what was done to printq
}

func experiments(s scale) []experiment {
	return []experiment{
		{
			name: "10 jobs accepted at a paused printer, SIGKILL 1 s later, restart", jobs: 10, pages: 1, paused: true,
			toCUPS: func(ctx context.Context, c *cups.Scheduler) error {
				pause(ctx, time.Second)
				c.Kill(false)
				return c.Start(ctx)
			},
			toPrintq: killAll, note: "all three members were killed at once",
		},
		{
			name: "SIGKILL of scheduler and backend during a job, restart", jobs: 1, pages: s.shortPages,
			toCUPS: func(ctx context.Context, c *cups.Scheduler) error {
				c.Kill(true)
				return c.Start(ctx)
			},
			toPrintq: killLeader, note: "the leader, which drives the printer, was killed",
		},
		{
			name: "SIGKILL of the scheduler alone during a job, restart", jobs: 1, pages: s.longPages,
			toCUPS: func(ctx context.Context, c *cups.Scheduler) error {
				c.Kill(false)
				return c.Start(ctx)
			},
			toPrintq: suspendLeader, note: "the leader was suspended until another member led, and then resumed with its connection to the printer",
		},
		{
			name: "SIGTERM during a job, restart", jobs: 1, pages: s.longPages,
			toCUPS: func(ctx context.Context, c *cups.Scheduler) error {
				if err := c.Terminate(); err != nil {
					return err
				}
				return c.Start(ctx)
			},
			toPrintq: restartAll, note: "the members were restarted one after the other, the leader first",
		},
	}
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}

// killAll kills all members at once, one second after the last job was accepted.
func killAll(ctx context.Context, c *cluster) error {
	pause(ctx, time.Second)
	all := []int{0, 1, 2}
	if err := c.stop(os.Kill, all...); err != nil {
		return err
	}
	return c.restart(ctx, all...)
}

func killLeader(ctx context.Context, c *cluster) error {
	leader, err := c.leader(ctx)
	if err != nil {
		return err
	}
	if err := c.stop(os.Kill, leader); err != nil {
		return err
	}
	return c.restart(ctx, leader)
}

// suspendLeader stops the leader until another member leads, and then lets it continue. Its connection to the printer
// stays open.
func suspendLeader(ctx context.Context, c *cluster) error {
	old, err := c.leader(ctx)
	if err != nil {
		return err
	}
	process := c.members[old]
	if err := process.Process.Signal(syscall.SIGSTOP); err != nil {
		return err
	}
	c.members[old] = nil // requests to it would hang
	_, err = c.leader(ctx)
	c.members[old] = process
	if err := process.Process.Signal(syscall.SIGCONT); err != nil {
		return err
	}
	return err
}

// restartAll restarts one member after the other, the leader first.
func restartAll(ctx context.Context, c *cluster) error {
	leader, err := c.leader(ctx)
	if err != nil {
		return err
	}
	for n := range members {
		i := (leader + n) % members
		if err := c.stop(syscall.SIGTERM, i); err != nil {
			return err
		}
		if err := c.restart(ctx, i); err != nil {
			return err
		}
		// As the manual says. Members that have all restarted cannot rule out that the printer has, too.
		if err := c.wait(ctx, "no job is recovering", func() bool {
			var stopped api.Jobs
			return c.call(ctx, http.MethodGet, "/v1/jobs?state=stopped", nil, &stopped) == nil && len(stopped.Jobs) == 0
		}); err != nil {
			return err
		}
	}
	return nil
}
