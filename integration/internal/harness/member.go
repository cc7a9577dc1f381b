package harness

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"os"
	"strconv"
	"strings"

	"printq/http/api"
)

// A Member is one member of a cluster: its addresses and its data, whether or not its process runs.
type Member struct {
	ID         int
	Addr, Peer string   // for clients, and for other members
	front      string   // the address of the proxy in front of peer, if there is one
	Dir        string   // the data directory
	Output     string   // the file with the output of all its processes
	Args       []string // flags of serve for this member only
	Program    string   // the binary that Start runs; empty: the one under test
	Invitation string   // by which it has joined; empty: it is one of the first
	*Client             // talks to this member only
	// The latest process; nil before the first.
	Process *Process
	// The test has ended the process, or told it to exit.
	ExitExpected bool
}

// reached returns the address at which the other members reach it.
func (m *Member) reached() string { return cmp.Or(m.front, m.Peer) }

// Health returns the status of /readyz, or 0 if there is no answer.
func (m *Member) Health(ctx context.Context) int {
	ctx, cancel := context.WithTimeout(ctx, attemptTime)
	defer cancel()
	resp, err := m.send(ctx, m.Addr, &Request{Method: http.MethodGet, Path: "/readyz"})
	if err != nil {
		return 0
	}
	resp.Body.Close()
	return resp.StatusCode
}

// Status returns the cluster as this member sees it, or nil if there is no answer.
func (m *Member) Status(ctx context.Context) *api.Cluster {
	ctx, cancel := context.WithTimeout(ctx, attemptTime)
	defer cancel()
	_, b, err := m.Try(ctx, m.Addr, &Request{Method: http.MethodGet, Path: "/v1/cluster"})
	v := new(api.Cluster)
	if err != nil || json.Unmarshal(b, v) != nil {
		return nil
	}
	return v
}

// Terminate tells the process to exit. It does not wait.
func (m *Member) Terminate(s os.Signal) {
	m.ExitExpected = true
	m.Process.signal(s)
}

// TailOf returns the last lines of a file.
func TailOf(path string, lines int) string {
	b, err := os.ReadFile(path)
	if err != nil {
		return err.Error()
	}
	all := strings.SplitAfter(strings.TrimRight(string(b), "\n"), "\n")
	return strings.Join(all[max(0, len(all)-lines):], "")
}

// CheckMemory checks the peak memory use of the members' processes, where the system reports it.
func (c *Cluster) CheckMemory(members ...*Member) {
	const most = 300 << 10 // KiB
	for _, m := range members {
		peak, ok := m.peakMemory()
		if !ok {
			return
		}
		c.T.Logf("member %d held at most %d MiB", m.ID, peak>>10)
		if peak > most {
			c.T.Errorf("member %d held %d KiB of memory, more than %d", m.ID, peak, most)
		}
	}
}

// peakMemory returns VmHWM from /proc, in KiB.
func (m *Member) peakMemory() (kib int, ok bool) {
	b, err := os.ReadFile("/proc/" + strconv.Itoa(m.Process.Cmd.Process.Pid) + "/status")
	if err != nil {
		return 0, false
	}
	for line := range strings.Lines(string(b)) {
		if fields := strings.Fields(line); len(fields) == 3 && fields[0] == "VmHWM:" {
			kib, err = strconv.Atoi(fields[1])
			return kib, err == nil
		}
	}
	return 0, false
}
