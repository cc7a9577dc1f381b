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
	c  *harness.Cluster
	on *host
}

// newAgent returns an agent with an empty disk.
func newAgent(c *harness.Cluster, on *host, site string, allowed ...string) *agentProcess {
	c.T.Helper()
	var computer siteagent.Computer = on
	if onWindows(c.T) {
		computer = wine.NewOn(c.T, on.Launcher)
	}
	return &agentProcess{siteagent.New(c, computer, site, allowed...), c, on}
}

// enroll calls Enroll, and returns a.
func (a *agentProcess) enroll(ctx context.Context, addresses ...string) *agentProcess {
	a.c.T.Helper()
	a.Enroll(ctx, addresses...)
	return a
}

// stop asks the agent to exit. Under Wine, SIGTERM would kill it, and SIGINT arrives as Ctrl-C.
func (a *agentProcess) stop() {
	if onWindows(a.c.T) {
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
