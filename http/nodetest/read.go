package nodetest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sort"
	"time"

	"printq/node"
	"printq/node/consensus"
	"printq/queue"
)

// Barrier returns at once: everything committed is applied.
func (n *Node) Barrier(context.Context) (node.Position, error) {
	return n.Applied(), n.failure("Barrier")
}

// Applied returns the position of the last entry.
func (n *Node) Applied() node.Position {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.applied
}

// Access returns who may do what.
func (n *Node) Access() *queue.Access {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.state.Access()
}

// Job returns a job, or queue.ErrNoJob.
func (n *Node) Job(id uint64) (*node.JobStatus, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.job(id)
}

func (n *Node) job(id uint64) (*node.JobStatus, error) {
	if err := n.errs["Job"]; err != nil {
		return nil, err
	}
	job, err := n.state.Job(id, noRecords{})
	if err != nil || job == nil {
		return nil, fmt.Errorf("%w: %d", queue.ErrNoJob, id)
	}
	return consensus.StatusOf(n.state, job), nil
}

// ChangedJobs returns those of the jobs that an entry after index has changed.
func (n *Node) ChangedJobs(ids []uint64, index uint64) (changed []*queue.Job, err error) {
	for _, id := range ids {
		if job, err := n.Job(id); err == nil && job.Changed > index {
			changed = append(changed, job.Job)
		}
	}
	return changed, nil
}

// Jobs lists jobs, newest first.
func (n *Node) Jobs(f node.JobFilter) (found []*node.JobStatus, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	keyed, _ := n.state.JobOfKey(f.KeyOwner, f.Key, noRecords{})
	needed := queue.EndedFilter{Names: f.EndedOf, Under: f.EndedUnder}
	for id := range n.state.JobIDs(cmp.Or(f.Before, n.state.LastJob()+1), needed) {
		if len(found) >= f.Limit {
			break
		}
		job, err := n.job(id)
		if err != nil {
			continue // it was deleted
		}
		if (f.Printer == "" || f.Printer == job.Printer) && (f.User == "" || f.User == job.User || f.User == job.Owner) &&
			(f.Key == "" || id == keyed) && (f.Visible == nil || f.Visible(job.Job)) &&
			(len(f.States) == 0 || slices.Contains(f.States, queue.JobState(job.State))) {
			found = append(found, job)
		}
	}
	return found, nil
}

// WaitJob returns the job once an entry after index has changed it, or unchanged when ctx ends.
func (n *Node) WaitJob(ctx context.Context, id, index uint64) (*node.JobStatus, error) {
	for {
		n.mu.Lock()
		job, err := n.job(id)
		changed := n.changed
		n.mu.Unlock()
		if err != nil || job.Changed > index {
			return job, err
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return job, nil
		}
	}
}

// Printer returns a printer, or queue.ErrNoPrinter.
func (n *Node) Printer(name string) (*node.PrinterStatus, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	p := n.state.Printer(name)
	if p == nil {
		return nil, fmt.Errorf("%w: %q", queue.ErrNoPrinter, name)
	}
	counts := n.state.Counts(name)
	status := &node.PrinterStatus{
		Printer: p, Settings: n.state.Settings(name), Edition: queue.Edition(n.state.Version()),
		Pending: counts.Pending, Held: counts.Held, Processing: counts.Processing, Stopped: counts.Stopped,
	}
	status.StateChanged, status.ConfigChanged = n.state.PrinterTimes(name)
	status.Devices = n.state.Serving(name)
	status.Route = n.state.Route(name)
	status.Alarms = n.state.Alarms(name)
	return status, nil
}

// DefaultPrinter returns the name of the default printer, or of the only one.
func (n *Node) DefaultPrinter() (string, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.state.DefaultPrinter(), nil
}

// Printers lists the printers by name.
func (n *Node) Printers() (list []node.PrinterStatus, err error) {
	if err := n.failure("Printers"); err != nil {
		return nil, err
	}
	n.mu.Lock()
	printers := n.state.Printers()
	n.mu.Unlock()
	for _, p := range printers {
		status, err := n.Printer(p.Name)
		if err != nil {
			return nil, err
		}
		list = append(list, *status)
	}
	return list, nil
}

// ChangedPrinters lists the printers that an entry after index may have changed, and reports whether those are all.
func (n *Node) ChangedPrinters(index uint64) (list []node.PrinterStatus, all bool, err error) {
	n.mu.Lock()
	names, all := n.state.ChangedPrinters(index)
	n.mu.Unlock()
	list, err = n.Printers()
	return slices.DeleteFunc(list, func(p node.PrinterStatus) bool { return !all && !slices.Contains(names, p.Name) }), all, err
}

// WaitingAtSites returns how many jobs wait for each site.
func (n *Node) WaitingAtSites() (map[string]int, error) {
	if err := n.failure("WaitingAtSites"); err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.state.WaitingAtSites(), nil
}

// Takes accepts every format unless it is made to fail.
func (n *Node) Takes(string, string) error { return n.failure("Takes") }

// Subscription returns a subscription, or queue.ErrNoSubscription.
func (n *Node) Subscription(id uint64) (*queue.Subscription, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if s := n.state.Subscription(id); s != nil {
		return s, nil
	}
	return nil, fmt.Errorf("%w: %d", queue.ErrNoSubscription, id)
}

// Subscriptions lists the subscriptions by id.
func (n *Node) Subscriptions() ([]*queue.Subscription, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.state.Subscriptions(), nil
}

// Lines returns at most limit lines of the log, from the given seq on.
func (n *Node) Lines(from uint64, limit int) ([]queue.Line, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case n.errs["Lines"] != nil:
		return nil, n.errs["Lines"]
	case from < n.oldest:
		return nil, fmt.Errorf("%w: %d", node.ErrTrimmed, from)
	}
	lines := n.lines[sort.Search(len(n.lines), func(i int) bool { return n.lines[i].Seq >= from }):]
	return slices.Clone(lines[:min(limit, len(lines))]), nil
}

// WaitLines returns once the line with the given seq exists.
func (n *Node) WaitLines(ctx context.Context, seq uint64) error {
	for {
		n.mu.Lock()
		changed, err := n.changed, n.errs["WaitLines"]
		last, _ := n.lastLine()
		n.mu.Unlock()
		if last >= seq || err != nil {
			return err
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// TrimLines drops the log lines before seq.
func (n *Node) TrimLines(seq uint64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.oldest = seq
}

// Cluster describes a cluster whose leader is this member, 1, and in which member 2 cannot be reached.
func (n *Node) Cluster() node.ClusterStatus {
	n.mu.Lock()
	defer n.mu.Unlock()
	seq, hash := n.lastLine()
	return node.ClusterStatus{
		Cluster: n.state.Cluster(), ID: 1, Leader: 1, Term: n.applied.Term, Applied: n.applied.Index, Commit: n.applied.Index,
		Version: n.state.Version(), Backup: n.state.LastBackup(), Seq: seq, Chain: hash, Log: n.state.LogSettings(),
		Members:   []node.MemberStatus{{ID: 1, HTTP: "127.0.0.1:1", Peer: "127.0.0.1:2", Voter: true, Connected: true, Running: true}, {ID: 2, Voter: true, Lag: -1}},
		Tolerates: -1, OldestWaiting: n.state.OldestWaiting(),
	}
}

// Members returns the records of the members.
func (n *Node) Members() []*queue.Member {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.state.Members()
}

// WaitLeft waits until ctx ends if the member belongs to the cluster.
func (n *Node) WaitLeft(ctx context.Context, id uint64) error {
	if !slices.ContainsFunc(n.Members(), func(m *queue.Member) bool { return m.Id == id && queue.Belongs(m) }) {
		return nil
	}
	<-ctx.Done()
	return ctx.Err()
}

// Transfer does nothing.
func (n *Node) Transfer(context.Context, uint64) error { return n.failure("Transfer") }

// Ready returns nil unless it is made to fail.
func (n *Node) Ready() error { return n.failure("Ready") }

// LeftBehind returns nil: the member is always up to date.
func (n *Node) LeftBehind() error { return nil }

// Time returns the current time.
func (n *Node) Time() time.Time { return time.Now() }

// PrinterSettings is Printers.
func (n *Node) PrinterSettings() ([]node.PrinterStatus, error) { return n.Printers() }

// AskLeader fails: the member answers no questions.
func (n *Node) AskLeader(context.Context, string, []byte) ([]byte, error) {
	return nil, node.ErrNoQuorum
}

// BriefStats is Stats.
func (n *Node) BriefStats() node.Stats { return n.Stats() }

// Stats returns the counters that describe the log.
func (n *Node) Stats() node.Stats {
	n.mu.Lock()
	defer n.mu.Unlock()
	last, _ := n.lastLine()
	return node.Stats{Lines: last, OldestLine: n.oldest, Applied: n.applied.Index, Commit: n.applied.Index, Printers: n.state.PrinterCounts()}
}

// OldestLine returns the seq of the oldest line that is kept.
func (n *Node) OldestLine() uint64 {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.oldest
}
