package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/client"
	"printq/http/api"
)

// A status is the answer of printq status. Jobs in doubt are in both lists.
type status struct {
	Cluster *api.Cluster `json:"cluster"`
	Waiting []api.Job    `json:"waiting"`
	InDoubt []api.Job    `json:"in_doubt"`
	Alarms  []string     `json:"alarms"` // of every server in --server
	// Stopped printers, except those that are only paused.
	Stopped []api.Printer `json:"stopped"`
}

func (a *app) newStatusCmd() *cobra.Command {
	return &cobra.Command{
		Use: "status", Short: "Show alarms, members, stopped printers, jobs in doubt and waiting jobs",
		Long: `Show alarms, members, stopped printers, jobs in doubt, and waiting jobs with what they wait for.

Name all servers in --server or PRINTQ_SERVER, so that one that does not answer is reported. The command works without a
quorum. LAG is how many log entries a member is behind.`,
		Example: "  printq status --server a:8631,b:8631,c:8631", Args: cobra.NoArgs,
		RunE: a.withClient(func(ctx context.Context, c *client.Client) error {
			s, err := readStatus(ctx, c)
			if err != nil {
				return err
			}
			if a.flags.output != "table" {
				return printOne(a, s, nil)
			}
			return a.printStatus(s)
		}),
	}
}

// readStatus makes only reads that need no quorum: the status matters most when there is none.
func readStatus(ctx context.Context, c *client.Client) (*status, error) {
	const maxWaiting = 1000
	s := &status{Waiting: []api.Job{}, InDoubt: []api.Job{}, Alarms: []string{}}
	var err error
	if s.Cluster, err = c.Cluster(ctx); err != nil {
		return nil, err
	}
	q := url.Values{"state": {"pending,held,stopped"}, "consistency": {"stale"}}
	if s.Waiting, err = listJobs(ctx, c, q, maxWaiting); err != nil {
		return nil, err
	}
	for _, j := range s.Waiting {
		if j.InDoubt != nil {
			s.InDoubt = append(s.InDoubt, j)
		}
	}
	var printers api.Printers
	if err := c.Get(ctx, "/v1/printers", url.Values{"consistency": {"stale"}}, &printers); err != nil {
		return nil, err
	}
	s.Stopped = slices.DeleteFunc(printers.Printers, func(p api.Printer) bool {
		return p.State != "stopped" || p.Paused && !slices.ContainsFunc(p.Status, func(d api.Device) bool { return d.Stopped })
	})
	found := make([][]string, len(c.Servers()))
	var asked sync.WaitGroup
	for i, server := range c.Servers() {
		asked.Go(func() { found[i] = alarms(ctx, c.Only(server).Within(3*time.Second), server, s.Cluster) })
	}
	asked.Wait()
	s.Alarms = append(s.Alarms, slices.Concat(found...)...)
	return s, nil
}

// alarms returns what is wrong with a server. The cluster is as another one sees it.
func alarms(ctx context.Context, c *client.Client, server string, cluster *api.Cluster) (list []string) {
	v, err := c.Cluster(ctx)
	if errors.Is(err, client.ErrNoServer) && len(cluster.Members) > 0 &&
		!slices.ContainsFunc(cluster.Members, func(m api.Member) bool { return !m.Connected && m.ID != cluster.ID }) {
		return []string{server + " does not answer, though all members are up: if it was replaced or removed, take it out of --server or PRINTQ_SERVER"}
	}
	if err != nil {
		return []string{fmt.Sprintf("%s: %s", server, client.OneLine(err))}
	}
	for _, text := range v.Alarms {
		list = append(list, fmt.Sprintf("member %d: %s", v.ID, text))
	}
	return list
}

// printStatus prints first what needs attention.
func (a *app) printStatus(s *status) error {
	err := printOne(a, s.Cluster, func(w io.Writer) { clusterFacts(w, s) })
	if len(s.Stopped) > 0 {
		fmt.Fprintln(a.stdout, "\nStopped printers:")
		for _, p := range s.Stopped {
			fmt.Fprintf(a.stdout, "%s: %s\n", p.Name, printable(printerWhy(&p)))
		}
	}
	if len(s.InDoubt) > 0 {
		fmt.Fprintln(a.stdout, "\nJobs in doubt:")
		for _, j := range s.InDoubt {
			fmt.Fprintf(a.stdout, "job %d on %s: %s\n", j.ID, j.Printer, printable(doubt(&j)))
		}
	}
	if len(s.Waiting) > 0 {
		fmt.Fprintln(a.stdout, "\nWaiting jobs:")
		err = errors.Join(err, printJobs(a, s.Waiting...))
	}
	fmt.Fprintln(a.stdout, "\nMembers:")
	return errors.Join(err, a.printMembers(s.Cluster))
}

func clusterFacts(w io.Writer, s *status) {
	v, all := s.Cluster, s.Alarms
	for _, m := range v.Members {
		if !m.Connected && m.ID != v.ID && !m.Leaving && !slices.ContainsFunc(v.Members, func(o api.Member) bool { return o.Replaces == m.ID }) {
			all = append(all, fmt.Sprintf("member %d is not connected to member %d: start it; or if its machine or disk is lost, "+
				"replace it: printq member replace %[1]d", m.ID, v.ID))
		}
	}
	for _, text := range all {
		fact(w, "ALARM", text)
	}
	if len(all) == 0 {
		fact(w, "alarms", "none")
	}
	fact(w, "leader", leader(v))
	fact(w, "reserve", reserve(v.Tolerates))
	fact(w, "backup", backupAge(v.Backup, time.Now()))
	fact(w, "cluster", v.Cluster)
	if v.VersionHeld {
		fact(w, "version", clusterVersion(v))
	}
	fact(w, "log", fmt.Sprintf("line %d, hash %s", v.Seq, orDash(v.Chain)))
	fact(w, "applied", fmt.Sprintf("%d of %d entries, term %d", v.Applied, v.Commit, v.Term))
}

// reserve says how many more members may fail.
func reserve(tolerates int) string {
	switch {
	case tolerates < 0:
		return fmt.Sprintf("too few members are up: nothing prints before %d more", -tolerates)
	case tolerates == 0:
		return "none: if another member fails, nothing prints"
	}
	return fmt.Sprintf("%d more may fail, and printing goes on", tolerates)
}

// memberColumns are the columns of the members, as the member that answered sees them.
func memberColumns(v *api.Cluster) []column[api.Member] {
	return []column[api.Member]{
		{"ID", func(m *api.Member) any { return m.ID }},
		{"ROLE", func(m *api.Member) any {
			role := "learner"
			switch {
			case m.Leaving:
				role = "leaving"
			case m.ID == v.Leader:
				role = "leader"
			case m.Voter:
				role = "voter"
			case m.Spare:
				role = "spare"
			}
			return role + replacing(m.Replaces)
		}},
		{"CONNECTED", func(m *api.Member) any {
			if m.Connected || m.ID == v.ID {
				return "yes"
			}
			return "no"
		}},
		{"LAG", func(m *api.Member) any {
			if m.Lag < 0 {
				return "?"
			}
			return m.Lag
		}},
		{"HTTP", func(m *api.Member) any { return m.HTTP }},
		{"PEER", func(m *api.Member) any { return m.Peer }},
	}
}
