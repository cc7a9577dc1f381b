package sites

import (
	"context"
	"net/http"
	"os"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/internal/siteagent"
	"printq/integration/internal/wine"
)

// An agentProcess is the agent of a site on a host.
type agentProcess struct {
	*siteagent.Agent
	c      *harness.Cluster
	on     *host
	prefix *wine.Prefix // nil on Linux
}

// newAgent returns an agent with an empty disk.
func newAgent(c *harness.Cluster, on *host, site string, allowed ...string) *agentProcess {
	c.T.Helper()
	if onWindows(c.T) {
		prefix := wine.NewOn(c.T, on.Launcher)
		return &agentProcess{siteagent.New(c, prefix, site, allowed...), c, on, prefix}
	}
	return &agentProcess{siteagent.New(c, on, site, allowed...), c, on, nil}
}

// enroll calls Enroll, and returns a.
func (a *agentProcess) enroll(ctx context.Context, addresses ...string) *agentProcess {
	a.c.T.Helper()
	a.Enroll(ctx, addresses...)
	return a
}

// Kill kills the agent, which ends its connections.
func (a *agentProcess) Kill() {
	if a.Agent.Kill(); a.prefix != nil {
		a.prefix.CloseOrphans()
	}
}

// stop asks the agent to exit. Under Wine, SIGTERM would kill it, and SIGINT arrives as Ctrl-C.
func (a *agentProcess) stop() {
	if a.prefix != nil {
		a.on.must(a.Process.Cmd.Process.Signal(os.Interrupt))
	} else {
		a.Process.Terminate()
	}
}

// call makes a request that must succeed, and returns the response.
func call[Response any](ctx context.Context, c *harness.Cluster, method, path string, body any) (r Response) {
	c.T.Helper()
	if err := c.Call(ctx, method, path, body, &r); err != nil {
		c.T.Fatal(err)
	}
	return r
}

func renewSite(ctx context.Context, c *harness.Cluster, name string) (code string) {
	c.T.Helper()
	return call[api.SiteCode](ctx, c, http.MethodPost, "/v1/sites/"+name+"/renew", api.SiteCodeRequest{}).Code
}
