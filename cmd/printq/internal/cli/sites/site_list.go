package sites

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

// states are those of api.Site, first the ones that need a person.
var states = []string{"cloned", "absent", "connecting", "invited", "joined", "connected"}

// namesShown is how many printers a line about a site names.
const namesShown = 3

var siteColumns = []cli.Column[api.Site]{
	{Name: "NAME", Value: func(s *api.Site) any { return s.Name }},
	{Name: "STATE", Value: func(s *api.Site) any { return s.State }},
	{Name: "SINCE", Value: func(s *api.Site) any {
		since := map[string]time.Time{"invited": s.Added, "connected": s.ConnectedSince, "absent": s.AbsentSince}[s.State]
		return strings.Replace(localTime(since), " ", "T", 1) // one word, for scripts that split the table at spaces
	}},
	{Name: "FROM", Value: func(s *api.Site) any { return s.From }},
	{Name: "VERSION", Value: func(s *api.Site) any { return fmt.Sprintf("%.24s", s.Software) }},
	{Name: "PRINTERS", Value: func(s *api.Site) any { return cli.FirstNames(s.Printers, namesShown) }},
}

func newListCmd(a *cli.App) *cobra.Command {
	var only []string
	c := &cobra.Command{
		Use: "list", Short: "List the sites and their states",
		Long: `List the sites by name, with a count for each state:

  invited     no agent has joined yet
  connected   the agent is connected to the leader
  connecting  the agent has been disconnected for less than a minute
  absent      the agent has been disconnected for longer
  cloned      two agents used the same key; both are refused until the site joins with a new code
  joined      either connected or connecting; the leader could not be reached to find out which`,
		Example: `  printq site list
  printq site list --state absent,cloned`,
		Args: cobra.NoArgs,
		RunE: a.WithClient(func(ctx context.Context, c *client.Client) error {
			for _, state := range only {
				if !slices.Contains(states, state) {
					return cli.Usage("--state must be some of %s, got %.64q", cli.FirstNames(states, len(states)), state)
				}
			}
			all, err := List(ctx, c)
			if err != nil {
				return err
			}
			summary := strings.TrimSuffix(cli.Counted(len(all), "site")+": "+CountStates(all), ": ")
			if late := countExpired(all); late > 0 {
				summary += fmt.Sprintf("; the code of %s has expired: see printq site show", cli.Counted(late, "invited site"))
			}
			if i := slices.IndexFunc(all, func(s api.Site) bool { return s.Refusal != "" }); i >= 0 {
				summary += fmt.Sprintf("; site %s is refused: %s", all[i].Name, all[i].Refusal)
			}
			shown := slices.DeleteFunc(all, func(s api.Site) bool { return len(only) > 0 && !slices.Contains(only, s.State) })
			err = cli.PrintList(a, shown, siteColumns)
			explain(a, "%s", summary)
			return err
		}),
	}
	c.Flags().StringSliceVar(&only, "state", nil, "list only sites in one of these `STATES`, separated by commas")
	return c
}

// countExpired returns how many sites cannot join without a new code.
func countExpired(sites []api.Site) (n int) {
	for _, s := range sites {
		if s.State == "invited" && !s.CodeExpires.After(time.Now()) {
			n++
		}
	}
	return n
}

// CountStates returns a text such as "1 absent, 2 connected".
func CountStates(sites []api.Site) string {
	n := map[string]int{}
	for _, s := range sites {
		n[s.State]++
	}
	var counts []string
	for _, state := range states {
		if n[state] > 0 {
			counts = append(counts, fmt.Sprint(n[state], " ", state))
		}
	}
	return strings.Join(counts, ", ")
}

func newShowCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use: "show NAME", Short: "Show a site, its agent and its printers", Example: "  printq site show shop-17", Args: cobra.ExactArgs(1),
		RunE: a.WithName(func(ctx context.Context, c *client.Client, name string) error {
			s, err := Get(ctx, c, name)
			if err != nil {
				return err
			}
			return cli.PrintOne(a, s, func(w io.Writer) { siteFacts(w, s) })
		}),
	}
}

func siteFacts(w io.Writer, s *api.Site) {
	cli.Fact(w, "site", s.Name)
	cli.Fact(w, "state", s.State)
	cli.Fact(w, "what to do", Remedy(s))
	cli.Fact(w, "absent since", localTime(s.AbsentSince))
	cli.Fact(w, "connected since", localTime(s.ConnectedSince))
	cli.Fact(w, "from", s.From)
	cli.Fact(w, "connects to", strings.Join(s.Addresses, " "))
	cli.Fact(w, "version", s.Software)
	cli.Fact(w, "system", s.System)
	cli.Fact(w, "added", localTime(s.Added))
	cli.Fact(w, "joined", localTime(s.Joined))
	if s.CodeExpires.After(time.Now()) {
		cli.Fact(w, "code", "unused, works until "+localTime(s.CodeExpires))
	} else if !s.CodeExpires.IsZero() {
		cli.Fact(w, "code", "expired unused at "+localTime(s.CodeExpires))
	}
	cli.Fact(w, "printers", cli.OrDash(strings.Join(s.Printers, " ")))
}

// Remedy says what a person has to do before a site can print. It is empty if that is nothing.
func Remedy(s *api.Site) string {
	switch {
	case s.Refusal != "":
		return s.Refusal
	case s.State == "invited" && s.CodeExpires.After(time.Now()):
		return "run printq site join with its code there"
	case s.State == "invited":
		return "its code has expired: printq site renew " + s.Name
	case s.State == "absent":
		return "check its power, its line and its agent"
	case s.State == "cloned":
		return "switch off the copy, and join again with the code from printq site renew " + s.Name
	}
	return ""
}
