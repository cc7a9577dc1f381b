package scale

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/paper"
	"printq/integration/testsize"
)

// TestFleet has many printers at one cluster, a third of which are dead in different ways: the others print on as if
// those were not there, each dead one says why, and when nothing prints the members do next to nothing.
func TestFleet(t *testing.T) {
	t.Parallel()
	good, dead, quiet, away, most := 60, 30, time.Second, time.Second, 10.0
	if testsize.Long() {
		good, dead, quiet, away, most = 200, 100, 30*time.Second, time.Minute, 3
	}
	ctx := harness.Within(t, 100*time.Second)
	c := harness.StartCluster(ctx, t)
	rest(ctx, c, "no printers", quiet, 2)
	alone := round(ctx, c, "alone", fleet(t, good, 0))
	rest(ctx, c, fmt.Sprintf("%d printers", good), quiet, 3)
	presses := fleet(t, good, dead)
	began := time.Now()
	for _, p := range presses {
		p.Make(ctx, c)
	}
	harness.Until(ctx, t, "every dead printer says why", func() bool { return silent(ctx, c) == dead })
	t.Logf("%d dead printers say why %v after they were made", dead, harness.Since(began))
	beside := round(ctx, c, "beside the dead", presses[:good])
	t.Logf("%d printers, 3 jobs of 5 pages each: %v alone, %v beside %d dead ones", good, alone, beside, dead)
	if testsize.Long() && beside > 2*alone+2*time.Second {
		t.Errorf("the dead hold up the others: %v instead of %v", beside, alone)
	}
	rest(ctx, c, fmt.Sprintf("%d dead printers, often tried at first", dead), quiet, 10)
	harness.Sleep(ctx, away)
	rest(ctx, c, fmt.Sprintf("%d dead printers, %v later", dead, away), quiet, most)
	c.CompareLogs(ctx)
}

// rest checks that the members propose nothing and do not grow while nothing is to be done. With PRINTQ_LONG=1 it also
// checks that each needs at most most percent of a core; a busy machine would fail that.
func rest(ctx context.Context, c *harness.Cluster, what string, quiet time.Duration, most float64) {
	c.T.Helper()
	before, applied := c.Usages(), c.Applied(ctx, nil)
	harness.Sleep(ctx, quiet)
	var all []string
	for i, after := range c.Usages() {
		share := 100 * (after.CPU - before[i].CPU).Seconds() / quiet.Seconds()
		all = append(all, fmt.Sprintf("%.1f %% and %d MiB", share, after.RSS>>20))
		if testsize.Long() && share > most {
			c.T.Errorf("at rest with %s member %d needs %.1f %% of a core", what, i+1, share)
		}
		if grown := after.RSS - before[i].RSS; grown > 32<<20 {
			c.T.Errorf("member %d has grown by %d MiB while nothing printed", i+1, grown>>20)
		}
	}
	n := c.Applied(ctx, nil) - applied
	c.T.Logf("at rest for %v with %s: %s; %d entries", quiet, what, strings.Join(all, ", "), n)
	if n > 2 {
		c.T.Errorf("%d entries while nothing was to be done", n)
	}
}

// fleet is so many printers that print, and then so many that do not.
func fleet(t *testing.T, good, dead int) (presses []*press.Press) {
	for n := range good {
		p := press.Socket(t, fmt.Sprintf("good-%d-%d", dead, n), "", emulator.Options{PageTime: 20 * time.Millisecond}, true)
		presses = append(presses, p)
	}
	for n := range dead {
		presses = append(presses, deadPress(t, n))
	}
	return presses
}

// deadPress is dead in one of several ways.
func deadPress(t *testing.T, n int) *press.Press {
	p := &press.Press{Name: fmt.Sprintf("dead-%d", n)}
	options := "?pjl=on&timeout=1s&probe=1s"
	switch n % 5 {
	case 0: // nobody listens
		p.URI = "socket://" + harness.FreeAddrs(t, 1)[0] + options
	case 1: // it hangs
		jet := emulator.NewJetDirect(emulator.Options{})
		jet.Hang(true)
		p.URI = "socket://" + served(t, jet) + options
	case 2: // it ends its side at once
		p.URI = "socket://" + served(t, emulator.NewJetDirect(emulator.Options{HalfCloses: true})) + options
	case 3: // it talks, and not PJL
		p.URI = "socket://" + babbler(t) + options
	default: // it answers when nobody waits any more
		p.URI = "socket://" + served(t, emulator.NewJetDirect(emulator.Options{Delay: 20 * time.Second})) + options
	}
	return p
}

func served(t *testing.T, jet *emulator.JetDirect) string {
	t.Cleanup(func() { jet.Close() })
	addr, err := jet.Start()
	if err != nil {
		t.Fatal(err)
	}
	return addr
}

// babbler writes without end what is no answer.
func babbler(t *testing.T) string {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var all sync.WaitGroup
	all.Go(func() {
		for {
			conn, err := ln.Accept()
			if err != nil {
				return
			}
			all.Go(func() {
				defer conn.Close()
				tick := time.NewTicker(5 * time.Millisecond)
				defer tick.Stop()
				for {
					if _, err := conn.Write(bytes.Repeat([]byte("\x00garbage\r\n"), 50)); err != nil {
						return
					}
					<-tick.C
				}
			})
		}
	})
	t.Cleanup(func() { ln.Close(); all.Wait() })
	return ln.Addr().String()
}

// silent is how many printers say of a device that it does not print, and why.
func silent(ctx context.Context, c *harness.Cluster) (n int) {
	c.T.Helper()
	var v api.Printers
	if err := c.Call(ctx, http.MethodGet, "/v1/printers", nil, &v); err != nil {
		c.T.Fatal(err)
	}
	for _, p := range v.Printers {
		for _, d := range p.Status {
			if d.Reason != "" && d.Detail != "" && strings.HasPrefix(p.Name, "dead-") {
				n++
			}
		}
	}
	return n
}

// round has each printer print three jobs, and says how long that took for all of them.
func round(ctx context.Context, c *harness.Cluster, what string, presses []*press.Press) time.Duration {
	c.T.Helper()
	for _, p := range presses {
		p.Make(ctx, c)
	}
	began := time.Now()
	group, sending := errgroup.WithContext(ctx)
	for i := range 8 {
		group.Go(func() error {
			for n := i; n < len(presses); n += 8 {
				if err := sendThree(sending, presses[n], c, what); err != nil {
					return err
				}
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		c.T.Fatal(err)
	}
	for _, p := range presses {
		if held := p.Settle(ctx, c); len(held) > 0 {
			c.T.Errorf("%s: %d jobs are held", p.Name, len(held))
		}
	}
	took := time.Since(began).Round(time.Millisecond)
	for _, p := range presses {
		if tally, _ := p.Verdict(p.Pages()); !tally.Perfect() {
			c.T.Errorf("%s: %v", p.Name, tally)
		}
	}
	return took
}

func sendThree(ctx context.Context, p *press.Press, c *harness.Cluster, what string) error {
	for n := range 3 {
		d := paper.Document{Name: fmt.Sprintf("%s %s %d", p.Name, what, n), Pages: 5}
		sent := harness.TextOf(p.Name, d.Name, d.Pages, 1)
		sent.Data = harness.InMemory(d.Text())
		if _, err := sent.Send(ctx, c.Client); err != nil {
			return err
		}
		p.Documents, p.Jobs = append(p.Documents, d), append(p.Jobs, sent.Job)
	}
	return nil
}
