package failover

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// longNames fill the memory with fewer jobs.
func longNames() url.Values {
	long := strings.Repeat("x", 1000)
	return url.Values{"name": {long}, "user": {long}}
}

func TestFloodCannotExhaustMemory(t *testing.T) {
	t.Parallel()
	testsize.NeedFull(t, "it submits thousands of jobs")
	ctx := harness.Within(t, 6*time.Minute)
	floodMemory(ctx, t, 240, longNames()).freeMemory(ctx)
}

func TestFloodCannotExhaust500MiB(t *testing.T) {
	t.Parallel()
	testsize.NeedLong(t, "it submits 50,000 jobs")
	ctx := harness.Within(t, 15*time.Minute)
	c := floodMemory(ctx, t, 500, nil)

	// The members start with more jobs than their new limits allow.
	c.Kill(c.Members...)
	tiny := c.Members[0]
	tiny.Program = cappedProgram(t, 160)
	c.Start(tiny)
	harness.Until(ctx, t, "the member that cannot load its jobs has exited", func() bool { return !tiny.Process.Running() })
	last := harness.TailOf(tiny.Output, 1)
	if t.Log(last); !strings.Contains(last, "restart it with more memory") || strings.Contains(last, "damaged") {
		t.Error("its last message does not say what to do")
	}
	for _, m := range c.Members {
		m.Program = cappedProgram(t, 320)
	}
	c.Start(c.Members...)
	awaitStatus(ctx, t, c.Members, "all new jobs are refused")
	c.freeMemory(ctx)
}

// The leader has a full queue and a follower that does not read. It may refuse requests, but must not exit, or lose or reorder raw jobs.
func TestBurstsCannotExhaust500MiB(t *testing.T) {
	t.Parallel()
	testsize.NeedLong(t, "it sends more than a gigabyte")
	ctx := harness.Within(t, 10*time.Minute)
	c := fillMemory(ctx, t, 500, longNames())
	c.Printer(ctx, "letters", "")
	pausePrinter(ctx, c.Cluster, "letters", true)
	pausePrinter(ctx, c.Cluster, "bands", true)
	leader := c.Leader(ctx)
	paused := c.Others(leader)[1].Process
	paused.Pause(t)
	defer paused.Wake()
	label := func(size int) string { return "^XA^FD" + strings.Repeat("x", size) + "^FS^XZ" }
	post := func(suffix, contentType, body string) *harness.Request {
		return &harness.Request{Method: "POST", Path: harness.JobsPath("letters") + suffix, ContentType: contentType, Body: harness.InMemory([]byte(body))}
	}
	for _, r := range []*harness.Request{
		{Method: "GET", Path: "/v1/jobs", Query: url.Values{"limit": {"1000"}}},
		post("", "", label(4<<20)),
		post(":json", "application/json", `{"text":"`+label(20<<20)+`"}`),
		batchOf("letters", label(250<<10), 64),
	} {
		t.Log(r.Method, r.Path)
		r.Timeout = time.Minute
		var senders sync.WaitGroup
		for range 64 {
			senders.Go(func() { _, _, _ = leader.Try(ctx, leader.Addr, r) })
		}
		senders.Wait()
		c.checkRunning()
	}

	rawJobs := c.pileUpRawJobs(ctx, c.ports[leader][0], label)
	t.Log(rawJobs, "raw jobs")
	c.checkRunning()
	paused.Wake()
	harness.Until(ctx, t, "the flood is canceled", func() bool {
		c.checkRunning()
		return harness.Command(ctx, t, append(strings.Fields(floodHelp)[1:], "--server", leader.Addr)...).Code == 0
	})
	harness.Until(ctx, t, "all raw jobs are stored", func() bool {
		var p api.Printer
		_, body, _ := leader.Try(ctx, leader.Addr, &harness.Request{Method: "GET", Path: "/v1/printers/bands"})
		return !leader.Process.Running() || json.Unmarshal(body, &p) == nil && p.Pending == rawJobs
	})
	c.checkRunning()
	c.checkRawOrder(ctx, rawJobs)

	// The follower that was paused gets the cancels all at once.
	applied := c.Applied(ctx, nil)
	for _, m := range c.Members {
		harness.Until(ctx, t, "the member has caught up", func() bool {
			s := m.Status(ctx)
			return !m.Process.Running() || s != nil && s.Applied >= applied
		})
	}
	c.checkRunning()
}

// pileUpRawJobs sends jobs of increasing size behind one that is still arriving, without waiting for them. That one ends up as the
// largest. It stops early if the port closes.
func (c floodedCluster) pileUpRawJobs(ctx context.Context, addr string, label func(size int) string) (sent int) {
	var first net.Conn
	harness.Until(ctx, c.T, "the raw port is open", func() bool {
		first, _ = net.Dial("tcp", addr)
		return first != nil
	})
	defer first.Close()
	fmt.Fprint(first, "^XA^FD", strings.Repeat("x", 130<<10))
	for sent = 1; sent < 1500; sent++ {
		conn, err := net.Dial("tcp", addr)
		if err != nil {
			break
		}
		fmt.Fprint(first, strings.Repeat("x", 1000))
		fmt.Fprint(conn, label(130<<10+sent))
		conn.Close()
	}
	fmt.Fprint(first, "^FS^XZ")
	return sent
}

// checkRawOrder checks the jobs of pileUpRawJobs. The largest may be anywhere, because it loses its turn if the test is slow to send it.
func (c floodedCluster) checkRawOrder(ctx context.Context, sent int) {
	var jobs []api.Job
	for query := (url.Values{"printer": {"bands"}, "state": {"pending"}, "limit": {"1000"}}); ; {
		var page api.Jobs
		_, body, err := c.Do(ctx, &harness.Request{Method: "GET", Path: "/v1/jobs", Query: query})
		if err := cmp.Or(err, json.Unmarshal(body, &page)); err != nil {
			c.T.Fatal(err)
		}
		if jobs = append(jobs, page.Jobs...); page.Cursor == "" {
			break
		}
		query.Set("cursor", page.Cursor)
	}
	if len(jobs) != sent {
		c.T.Fatalf("%d of %d raw jobs are stored", len(jobs), sent)
	}
	slices.SortFunc(jobs, func(a, b api.Job) int { return cmp.Compare(a.Bytes, b.Bytes) })
	for i := 1; i < sent-1; i++ {
		if a, b := jobs[i-1], jobs[i]; a.ID > b.ID || a.Bytes+1 != b.Bytes {
			c.T.Fatalf("job %d has %d bytes, and the next larger job %d has %d", a.ID, a.Bytes, b.ID, b.Bytes)
		}
	}
}

// cappedProgram returns a script that runs printq with so many MiB of memory. With cgo, the stack of each thread counts, too.
func cappedProgram(t *testing.T, mebibytes int) string {
	path := filepath.Join(t.TempDir(), "printq")
	script := fmt.Sprintf("#!/bin/sh\nulimit -s 512 && ulimit -d %d && exec '%s' \"$@\"\n", mebibytes<<10, harness.Program())
	syscall.ForkLock.RLock() // a child of another test that inherits the open file would keep it from being run
	defer syscall.ForkLock.RUnlock()
	if err := os.WriteFile(path, []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	return path
}

// fillMemory starts members that have so many MiB each, and floods them. The cluster fails the test if one of them exits.
func fillMemory(ctx context.Context, t *testing.T, mebibytes int, options url.Values) floodedCluster {
	if harness.WithRace() {
		t.Skip("the race detector multiplies the use of memory")
	}
	c := floodedCluster{harness.NewCluster(t, "--log-retain", "10"), map[*harness.Member][]string{}, floodLimit}
	capped := cappedProgram(t, mebibytes)
	for _, m := range c.Members {
		m.Program = capped
	}
	c.start(ctx)
	c.floodWithBatches(ctx, options)
	awaitStatus(ctx, t, c.Members, "memory is low on member")
	return c
}

// floodMemory is fillMemory, followed by a snapshot, a backup, a restart and jobs for another printer.
func floodMemory(ctx context.Context, t *testing.T, mebibytes int, options url.Values) floodedCluster {
	c := fillMemory(ctx, t, mebibytes, options)

	// A follower must be able to load a snapshot while the same jobs are already in its memory.
	leader := c.Leader(ctx)
	behind := c.Others(leader)[0]
	c.Kill(behind)
	for i := range 20 {
		c.MustSubmit(ctx, leader.Client, harness.Label("bands", 100+i, 500))
	}
	if out := harness.Command(ctx, t, "backup", filepath.Join(t.TempDir(), "backup"), "--server", leader.Dir); out.Code != 0 {
		t.Fatalf("%+v", out)
	}
	c.Start(behind)
	harness.Until(ctx, t, "the snapshot is installed", func() bool {
		_, metrics, _ := behind.Try(ctx, behind.Addr, &harness.Request{Method: "GET", Path: "/metrics"})
		return strings.Contains(string(metrics), "\nprintq_snapshots_installed_total") && !strings.Contains(string(metrics), "\nprintq_snapshots_installed_total 0")
	})
	c.awaitJobs(ctx, "bands", "completed", 20)
	c.checkRunning()

	c.Kill(c.Members...)
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	c.floodWithBatches(ctx, options)
	for _, m := range c.Members {
		harness.Until(ctx, t, "only the flooded printer's raw port is closed", func() bool {
			return errors.Is(sendTCP(c.ports[m][1], ""), syscall.ECONNREFUSED) && sendTCP(c.ports[m][0], "") == nil &&
				!errors.Is(sendTCP(c.ports[m][2], ""), syscall.ECONNREFUSED)
		})
		c.sendBands(ctx, m)
	}
	c.awaitJobs(ctx, "bands", "completed", 20+5*len(c.Members))
	c.checkRunning()
	return c
}

// freeMemory follows the advice of the alarm.
func (c floodedCluster) freeMemory(ctx context.Context) {
	t := c.T
	out := harness.Command(ctx, t, append(strings.Fields(floodHelp)[1:], "--server", c.Members[1].Addr)...)
	if t.Log(out.Stderr); out.Code != 0 {
		t.Fatalf("exit code %d", out.Code)
	}
	for _, m := range c.Members {
		harness.Until(ctx, t, "the alarm is over", func() bool {
			s := m.Status(ctx)
			return s != nil && !strings.Contains(fmt.Sprint(s.Alarms), "memory is low")
		})
	}
	c.MustSubmit(ctx, c.Client, harness.Label("reports", 0, 500))
	c.checkRunning()
}

// floodWithBatches sends labels to each member until it has refused three whole batches.
func (c floodedCluster) floodWithBatches(ctx context.Context, options url.Values) {
	c.T.Helper()
	senders, ctx := errgroup.WithContext(ctx)
	for _, m := range c.Members {
		senders.Go(func() (err error) {
			for refusals := 0; refusals < 3; {
				if ctx.Err() != nil || !m.Process.Running() {
					return fmt.Errorf("member %d has not refused the flood: %v", m.ID, err)
				}
				r := batchOf("reports", "^XA^FDlabel^FS^XZ", 200)
				r.Query, r.Key = options, fmt.Sprint(m.ID, "-", time.Now().UnixNano())
				if _, _, err = m.Try(ctx, m.Addr, r); diskFull(err) && strings.Contains(err.Error(), "memory ("+floodHelp) {
					refusals++
				}
			}
			return nil
		})
	}
	if err := senders.Wait(); err != nil {
		c.T.Fatal(err)
	}
}

func (c floodedCluster) checkRunning() {
	c.T.Helper()
	for _, m := range c.Members {
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", m.Process.Cmd.Process.Pid))
		_, size, found := strings.Cut(string(status), "VmData:")
		if !found {
			c.T.Fatalf("member %d has exited", m.ID)
		}
		c.T.Logf("member %d has used %s KiB of its limit", m.ID, strings.Fields(size)[0])
	}
}
