// Package cluster has the commands for the cluster as a whole: its status, members, audit log, notifications and backups.
package cluster

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/cli/jobs"
	"printq/http/api"
	"printq/http/client"
)

// A status is the answer of printq status. Jobs in doubt are in both lists.
type status struct {
	Cluster *api.Cluster `json:"cluster"`
	Waiting []api.Job    `json:"waiting"` // the newest maxWaiting
	InDoubt []api.Job    `json:"in_doubt"`
	Alarms  []string     `json:"alarms"` // of the cluster, and of every server in --server
	// Stopped printers, except those that are only paused, or that one of Sites stands for.
	Stopped []api.Printer `json:"stopped"`
	// Sites that are absent, cloned or refused.
	Sites []api.Site `json:"sites,omitempty"`

	views     []view
	printers  []api.Printer
	fromLogin bool // the servers are those of printq login

	siteSummary string
	behindSite  map[string]string // by printer: the one of Sites that stands for it
}

// A view is the cluster as one server sees it, or why that server does not say.
type view struct {
	server string
	*api.Cluster
	err error
}

const maxWaiting = 1000

func StatusCmd(a *cli.App) *cobra.Command {
	var all bool
	cmd := &cobra.Command{
		Use: "status", Short: "Show the cluster's health, what is stuck, and how to fix it",
		Long: `Show alarms, members, stopped printers, jobs in doubt, and why jobs are waiting. The command works
even without a quorum (a majority of the members). List all members in --server or PRINTQ_SERVER, so
that each member reports its own alarms.

  fault tolerance   how many more members can fail
  LAG               how many log entries the member is behind
  VERSION           the member's printq version
  KNOWS             the newest cluster version that the member supports

Long lists are summarized by cause, unless you add --all. One alarm covers all printers of a remote
site if the site is disconnected while jobs are waiting, or if two agents use the site's key.`,
		Example: "  printq status --server a:8631,b:8631,c:8631", Args: cobra.NoArgs,
		RunE: a.WithClient(func(ctx context.Context, c *client.Client) error {
			s, err := readStatus(ctx, c, a.UsesLogin())
			if err != nil {
				return err
			}
			if a.Flags.Output != "table" {
				return cli.PrintOne(a, s, nil)
			}
			return printStatus(a, s, all)
		}),
	}
	cmd.Flags().BoolVar(&all, "all", false, "list every alarm and stopped printer, and up to 1000 waiting jobs")
	return cmd
}

// readStatus makes only reads that need no quorum: the status matters most when there is none.
func readStatus(ctx context.Context, c *client.Client, fromLogin bool) (*status, error) {
	first, err := c.Cluster(ctx)
	if err != nil {
		return nil, err
	}
	s := &status{Cluster: first, InDoubt: []api.Job{}, Alarms: []string{}, views: readViews(ctx, c), fromLogin: fromLogin}
	source := c
	for _, v := range s.views {
		if v.err == nil && v.Cluster.Cluster == first.Cluster && insight(v.Cluster) > insight(s.Cluster) {
			s.Cluster, source = v.Cluster, c.Only(v.server)
		}
	}
	s.completeMembers()
	if err := s.readWork(ctx, source); err != nil {
		return nil, err
	}
	s.Alarms = append(s.Alarms, s.alarms(false)...)
	return s, nil
}

func readViews(ctx context.Context, c *client.Client) []view {
	views := make([]view, len(c.Servers()))
	var asked sync.WaitGroup
	for i, server := range c.Servers() {
		asked.Go(func() {
			v, err := c.Only(server).Within(3 * time.Second).Cluster(ctx)
			views[i] = view{server, v, err}
		})
	}
	asked.Wait()
	return views
}

// insight ranks views. A member that works with a leader knows most.
func insight(v *api.Cluster) (rank int) {
	self := memberOf(v, v.ID)
	if v.Leader != 0 && !self.CutOff {
		rank += 4
	}
	if self.Behind { // its printers and jobs are out of date
		rank--
	}
	if v.OthersLeader != 0 {
		rank += 2
	}
	if self.Running { // false while the member does not know the cluster
		rank++
	}
	return rank
}

// memberOf returns a member, or the zero member if there is none with that id.
func memberOf(v *api.Cluster, id uint64) api.Member {
	if i := slices.IndexFunc(v.Members, func(m api.Member) bool { return m.ID == id }); i >= 0 {
		return v.Members[i]
	}
	return api.Member{}
}

// completeMembers adds what the chosen view cannot know: a member that has answered this command runs, and unless it is
// starting or works with the leader, it is cut off.
func (s *status) completeMembers() {
	v := s.Cluster
	for _, own := range s.views {
		if own.err != nil || own.ID == v.ID || own.Cluster.Cluster != v.Cluster && own.Cluster.Cluster != "" {
			continue
		}
		i := slices.IndexFunc(v.Members, func(m api.Member) bool { return m.ID == own.ID })
		if i < 0 || v.Members[i].Running {
			continue
		}
		m := &v.Members[i]
		starting := own.Starting || own.Cluster.Cluster == "" || own.Applied < own.Commit
		apart := m.Connected && m.Lag < 0 // quarantined, which has its own alarm
		m.Running = true
		m.CutOff = v.Leader != 0 && m.ID != v.Leader && !starting && !apart && (own.Leader == 0 || !m.Connected)
	}
}

// readWork reads the printers, the sites and the waiting jobs.
func (s *status) readWork(ctx context.Context, c *client.Client) (err error) {
	if s.Waiting, err = jobs.ListJobs(ctx, c, url.Values{"state": {"pending,held,stopped"}, "consistency": {"stale"}}, maxWaiting); err != nil {
		return err
	}
	var printers api.Printers
	if err := c.Get(ctx, "/v1/printers", url.Values{"consistency": {"stale"}}, &printers); err != nil {
		return err
	}
	s.printers = printers.Printers
	if err := s.readSites(ctx, c); err != nil {
		return err
	}
	s.Stopped = slices.DeleteFunc(slices.Clone(s.printers), func(p api.Printer) bool {
		return !isStopped(&p) && !hasStoppedDevice(&p) || s.behindSite[p.Name] != ""
	})
	candidates := s.Waiting
	if len(s.Waiting) == maxWaiting && slices.ContainsFunc(s.printers, func(p api.Printer) bool { return p.Held > 0 }) {
		// A job in doubt may be older than all of those.
		if candidates, err = jobs.ListJobs(ctx, c, url.Values{"state": {"held"}, "consistency": {"stale"}}, 10*maxWaiting); err != nil {
			return err
		}
	}
	for _, j := range candidates {
		if j.InDoubt != nil {
			s.InDoubt = append(s.InDoubt, j)
		}
	}
	return nil
}

// memberColumns are the columns of the members, as the member that answered sees them.
func memberColumns(v *api.Cluster) []cli.Column[api.Member] {
	return []cli.Column[api.Member]{
		{Name: "ID", Value: func(m *api.Member) any { return m.ID }},
		{Name: "ROLE", Value: func(m *api.Member) any {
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
		{Name: "CONNECTED", Value: func(m *api.Member) any {
			switch {
			case m.CutOff:
				return "cut off"
			case m.Connected || m.ID == v.ID:
				return "yes"
			case m.Running:
				return "no (runs)"
			}
			return "no"
		}},
		{Name: "LAG", Value: func(m *api.Member) any {
			if m.Lag < 0 {
				return "?"
			}
			return m.Lag
		}},
		{Name: "HTTP", Value: func(m *api.Member) any { return m.HTTP }},
		{Name: "PEER", Value: func(m *api.Member) any { return m.Peer }},
		{Name: "VERSION", Value: func(m *api.Member) any { return cmp.Or(m.Software, "?") }},
		{Name: "KNOWS", Value: func(m *api.Member) any {
			if m.KnowsVersion == 0 {
				return "?"
			}
			return m.KnowsVersion
		}},
	}
}
