package sites

import (
	"context"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

// An agentProcess is the agent of a site, with its data, whether or not its process runs.
type agentProcess struct {
	c       *harness.Cluster
	on      *host
	site    string
	dir     string
	output  string   // the file with the output of all its processes
	route   []string // flags of join and run
	allowed []string // flags of run
	process *harness.Process
}

// newAgent returns an agent with an empty disk.
func newAgent(c *harness.Cluster, on *host, site string, allowed ...string) *agentProcess {
	t := c.T
	t.Helper()
	output, err := os.CreateTemp(t.ArtifactDir(), site+"-*.log")
	on.must(err)
	on.must(output.Close())
	a := &agentProcess{c: c, on: on, site: site, dir: filepath.Join(t.TempDir(), "site"), output: output.Name(), allowed: allowed}
	t.Cleanup(func() {
		if a.kill(); t.Failed() {
			t.Logf("an agent of %s said at last:\n%s", site, harness.TailOf(a.output, 25))
		}
	})
	return a
}

// enroll adds the site to the cluster, joins, starts the agent and waits until it is connected. No addresses mean the members' own.
func (a *agentProcess) enroll(ctx context.Context, addresses ...string) *agentProcess {
	a.c.T.Helper()
	a.mustJoin(ctx, addSite(ctx, a.c, a.site, api.SiteCodeRequest{Addresses: addresses}).Code)
	a.on.must(a.start())
	awaitSite(ctx, a.c, a.site, "connected")
	return a
}

// join runs printq site join.
func (a *agentProcess) join(ctx context.Context, code string, flags ...string) harness.Outcome {
	cmd := exec.CommandContext(ctx, harness.Program(), slices.Concat([]string{"site", "join", code, "--data", a.dir, "--no-start"}, a.route, flags)...)
	var stdout, stderr strings.Builder
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	_ = a.on.Do(cmd.Run) // the exit code tells
	return harness.Outcome{Code: cmd.ProcessState.ExitCode(), Stdout: stdout.String(), Stderr: stderr.String()}
}

func (a *agentProcess) mustJoin(ctx context.Context, code string, flags ...string) {
	a.c.T.Helper()
	if out := a.join(ctx, code, flags...); out.Code != 0 {
		a.c.T.Fatalf("join as %s: %+v", a.site, out)
	}
}

func (a *agentProcess) start() (err error) {
	a.process, err = a.on.Start(harness.Program(), a.output, slices.Concat([]string{"site", "run", "--data", a.dir}, a.route, a.allowed)...)
	return err
}

func (a *agentProcess) kill() {
	if a.process != nil {
		a.process.Kill()
	}
}

// awaitSaid waits until the agent's output has a text.
func (a *agentProcess) awaitSaid(ctx context.Context, text string) {
	a.c.T.Helper()
	harness.Until(ctx, a.c.T, "the agent says "+text, func() bool { return strings.Contains(harness.TailOf(a.output, 100), text) })
}

// serve creates a printer whose device is at the agent's site.
func (a *agentProcess) serve(ctx context.Context, p *press.Press) *press.Press {
	a.c.T.Helper()
	p.URI = atSite(p.URI, a.site)
	p.Make(ctx, a.c)
	return p
}

func atSite(uri, site string) string {
	if strings.Contains(uri, "?") {
		return uri + "&site=" + site
	}
	return uri + "?site=" + site
}

// call makes a request that must succeed, and returns the response.
func call[Response any](ctx context.Context, c *harness.Cluster, method, path string, body any) (r Response) {
	c.T.Helper()
	if err := c.Call(ctx, method, path, body, &r); err != nil {
		c.T.Fatal(err)
	}
	return r
}

func addSite(ctx context.Context, c *harness.Cluster, name string, r api.SiteCodeRequest) api.SiteCode {
	c.T.Helper()
	return call[api.SiteCode](ctx, c, http.MethodPost, "/v1/sites", api.NewSite{Name: name, SiteCodeRequest: r})
}

func renewSite(ctx context.Context, c *harness.Cluster, name string) (code string) {
	c.T.Helper()
	return call[api.SiteCode](ctx, c, http.MethodPost, "/v1/sites/"+name+"/renew", api.SiteCodeRequest{}).Code
}

// awaitSite waits until a site has a state.
func awaitSite(ctx context.Context, c *harness.Cluster, name, state string) (s api.Site) {
	c.T.Helper()
	harness.Until(ctx, c.T, name+" is "+state, func() bool {
		s = call[api.Site](ctx, c, http.MethodGet, "/v1/sites/"+name, nil)
		return s.State == state
	})
	return s
}
