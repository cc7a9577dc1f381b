package cluster

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

func VersionActionCmd(a *cli.App, action, short string) *cobra.Command {
	var cause api.Cause
	c := &cobra.Command{
		Use: action, Short: short, Example: "  printq version " + action, Args: cobra.NoArgs,
		RunE: a.WithClient(func(ctx context.Context, c *client.Client) error {
			v := new(api.Cluster)
			r := &client.Request{Method: http.MethodPost, Path: "/v1/version/" + action, Repeatable: true}
			if err := c.Call(ctx, r, cause, v); err != nil {
				return err
			}
			v = awaitRaise(ctx, c, v, a.Flags.Timeout)
			return cli.PrintOne(a, v, func(w io.Writer) { cli.Fact(w, "cluster version", clusterVersion(v)) })
		}),
	}
	a.CauseFlags(c, &cause)
	return c
}

// raiseTime is how long a leader may take to raise the cluster version. It looks once a second.
const raiseTime = 3 * time.Second

// awaitRaise returns the cluster once its version is no longer about to rise, or else as it was last seen. If members have not
// told what they know, it waits for raiseTime.
func awaitRaise(ctx context.Context, c *client.Client, v *api.Cluster, timeout time.Duration) *api.Cluster {
	if slices.ContainsFunc(v.Members, func(m api.Member) bool { return m.KnowsVersion == 0 }) {
		timeout = min(timeout, raiseTime)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	delays := func(m api.Member) bool { return !m.Connected || m.KnowsVersion != 0 && m.KnowsVersion <= v.Version }
	for was := v.Version; v.Version == was && !v.VersionHeld && !slices.ContainsFunc(v.Members, delays); {
		time.Sleep(100 * time.Millisecond)
		next, err := c.Cluster(ctx)
		if err != nil {
			break
		}
		v = next
	}
	return v
}

// clusterVersion returns the cluster version, and what keeps it from rising.
func clusterVersion(v *api.Cluster) string {
	text := fmt.Sprint(v.Version)
	if v.VersionHeld {
		text += ", held: printq version release lets it rise"
	}
	var waits []string
	for _, id := range v.VersionWaitsFor {
		what := "connected"
		if knows := memberOf(v, id).KnowsVersion; knows != 0 && knows < v.NextVersion {
			what = "upgraded"
		}
		waits = append(waits, fmt.Sprintf("member %d to be %s", id, what))
	}
	switch {
	case len(waits) > 0:
		text += fmt.Sprintf("; %d waits for %s", v.NextVersion, strings.Join(waits, ", "))
	case v.NextVersion != 0 && v.VersionHeld:
		text += fmt.Sprintf(" to %d", v.NextVersion)
	case v.NextVersion != 0:
		text += fmt.Sprintf(", about to rise to %d", v.NextVersion)
	}
	return text
}
