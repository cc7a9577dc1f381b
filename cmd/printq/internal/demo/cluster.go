package demo

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"time"

	"printq/cmd/printq/internal/config"
	"printq/http/access"
	"printq/http/client"
	"printq/internal/connect"
)

// A cluster is three members, each a process of its own.
type cluster struct {
	exe, dir string
	ports    *connect.Reservation
	members  []*member
	client   *client.Client // talks to all members
	starts   chan func()    // run by startProcesses
	// The access token of whoever knows the cluster's secret.
	administrator access.Token
}

// A member is a member of the cluster and, while it runs, its process.
type member struct {
	id         int
	http, peer string
	logFile    string
	cmd        *exec.Cmd // nil: it does not run
	stdin      io.Closer
	ended      chan error // gets the process's exit
}

// size is the number of members.
const size = 3

// lowDisk is the free disk space that members ask for, in bytes. The demo needs only a few megabytes.
const lowDisk = "67108864"

// startTimeout is how long a member may take to start.
const startTimeout = 10 * time.Second

// stopTimeout is how long the members may take to stop by themselves.
const stopTimeout = 2 * time.Second

func newCluster(exe, dir string) (*cluster, error) {
	ports, err := connect.ReservePorts(2 * size)
	if err != nil {
		return nil, err
	}
	c := &cluster{exe: exe, dir: dir, ports: ports, starts: make(chan func())}
	text := config.NewSecret()
	if err := os.WriteFile(c.secretFile(), []byte(text), 0o600); err != nil {
		return nil, err
	}
	c.administrator = access.AdministratorToken(text)
	administrator := client.WithToken(c.administrator.String())
	var all []string
	for i := range size {
		m := &member{id: i + 1, http: ports.Addrs[2*i], peer: ports.Addrs[2*i+1], logFile: filepath.Join(dir, fmt.Sprintf("%d.log", i+1))}
		c.members = append(c.members, m)
		all = append(all, m.http)
	}
	if c.client, err = client.New(strings.Join(all, ","), 15*time.Second, administrator); err != nil {
		return nil, err
	}
	go c.startProcesses()
	return c, nil
}

func (c *cluster) trayDir() string { return filepath.Join(c.dir, "tray") }

// secretFile holds the secret of this cluster. The user's own is left alone.
func (c *cluster) secretFile() string { return filepath.Join(c.dir, "secret") }

// startProcesses starts all processes from one thread, until stop. On Linux a member is killed when the thread that started
// it ends, so this thread has to live as long as the demo.
func (c *cluster) startProcesses() {
	runtime.LockOSThread()
	for start := range c.starts {
		start()
	}
}

// startAll starts all members and waits until they are ready.
func (c *cluster) startAll(ctx context.Context) error {
	for _, m := range c.members {
		if err := c.start(m); err != nil {
			return err
		}
	}
	for _, m := range c.members {
		if err := m.waitReady(ctx); err != nil {
			return err
		}
	}
	return nil
}

// start starts a member, and does not wait until it is ready.
func (c *cluster) start(m *member) error {
	var peers []string
	for _, p := range c.members {
		peers = append(peers, fmt.Sprintf("%d=%s", p.id, p.peer))
	}
	log, err := os.OpenFile(m.logFile, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer log.Close()
	cmd := exec.Command(c.exe, "serve", "--id", strconv.Itoa(m.id), "--data", filepath.Join(c.dir, strconv.Itoa(m.id)),
		"--http", m.http, "--peer", m.peer, "--cluster", strings.Join(peers, ","), "--secret-file", c.secretFile(), "--device-path", c.trayDir(),
		"--low-disk", lowDisk, "--exit-with-stdin")
	cmd.Stdout, cmd.Stderr = log, log
	killWithParent(cmd)
	if m.stdin, err = cmd.StdinPipe(); err != nil {
		return err
	}
	started := make(chan error)
	c.starts <- func() { started <- cmd.Start() }
	if err := <-started; err != nil {
		return fmt.Errorf("start member %d: %w", m.id, err)
	}
	m.cmd, m.ended = cmd, make(chan error, 1)
	go func() { m.ended <- cmd.Wait() }()
	return nil
}

// waitReady waits until the member serves clients.
func (m *member) waitReady(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	for {
		status, err := m.readyStatus(ctx)
		if err == nil && status == http.StatusOK {
			return nil
		}
		select {
		case err := <-m.ended:
			m.ended <- err
			return fmt.Errorf("member %d ended (%v): %s", m.id, err, m.lastLog())
		case <-ctx.Done():
			return fmt.Errorf("member %d is not ready after %v (status %d, %v): %s", m.id, startTimeout, status, err, m.lastLog())
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// readyStatus returns the HTTP status of /readyz.
func (m *member) readyStatus(ctx context.Context) (int, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+m.http+"/readyz", nil)
	if err != nil {
		return 0, err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0, err
	}
	resp.Body.Close()
	return resp.StatusCode, nil
}

// lastLog returns the end of the member's log.
func (m *member) lastLog() string {
	const length = 2000
	text, err := os.ReadFile(m.logFile)
	if err != nil {
		return err.Error()
	}
	return "its log ends with: " + strings.TrimSpace(string(text[max(0, len(text)-length):]))
}

// kill kills the process, without a chance to clean up, and waits until it is gone.
func (m *member) kill() {
	if m.cmd == nil {
		return
	}
	m.cmd.Process.Kill()
	<-m.ended
	m.stdin.Close()
	m.cmd = nil
}

// stop asks the members to stop, and kills those that take longer than stopTimeout. A kill loses nothing, and is no error:
// the last member may be waiting for the others, which have already stopped.
func (c *cluster) stop() {
	for _, m := range c.members {
		if m.cmd != nil {
			m.stdin.Close()
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	for _, m := range c.members {
		if m.cmd == nil {
			continue
		}
		select {
		case <-m.ended:
		case <-ctx.Done():
			m.kill()
		}
	}
	close(c.starts)
	c.ports.Release()
	c.client.CloseIdle()
}

// leader waits until a member leads, and returns it.
func (c *cluster) leader(ctx context.Context) (*member, error) {
	for ctx.Err() == nil {
		v, err := c.client.Cluster(ctx)
		if err == nil && v.Leader > 0 && v.Leader <= size {
			return c.members[v.Leader-1], nil
		}
		_ = pause(ctx)
	}
	return nil, fmt.Errorf("find the leader: %w", ctx.Err())
}
