// Package siteagent enrolls and runs a site's agent as a process, on Linux or under Wine.
package siteagent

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

// A Computer runs printq. It gets Run and StartCommand from a [harness.Launcher].
type Computer interface {
	// Printq returns a command that runs printq on the computer.
	Printq(ctx context.Context, args ...string) *exec.Cmd
	// Path converts a path of the test to the form that programs on this computer use.
	Path(string) string
	Run(*exec.Cmd) harness.Outcome
	StartCommand(cmd *exec.Cmd, output string) (*harness.Process, error)
}

// An Agent is the agent of a site, with its data, whether or not its process runs.
type Agent struct {
	Site    string
	Dir     string   // the data directory, as the test sees it
	Output  string   // the file with the output of all its processes
	Route   []string // flags of join and run
	Allowed []string // flags of run
	Process *harness.Process

	c  *harness.Cluster
	on Computer
}

// New returns an agent with an empty disk. The agent is killed when the test ends.
func New(c *harness.Cluster, on Computer, site string, allowed ...string) *Agent {
	t := c.T
	t.Helper()
	output, err := os.CreateTemp(t.ArtifactDir(), site+"-*.log")
	if err != nil {
		t.Fatal(err)
	}
	output.Close()
	a := &Agent{c: c, on: on, Site: site, Dir: filepath.Join(t.TempDir(), "site"), Output: output.Name(), Allowed: allowed}
	t.Cleanup(func() {
		if a.Kill(); t.Failed() {
			t.Logf("an agent of %s said at last:\n%s", site, harness.TailOf(a.Output, 25))
		}
	})
	return a
}

// Enroll adds the site to the cluster, joins, starts the agent and waits until it is connected. No addresses mean the members' own.
func (a *Agent) Enroll(ctx context.Context, addresses ...string) *Agent {
	a.c.T.Helper()
	a.MustJoin(ctx, AddSite(ctx, a.c, a.Site, api.SiteCodeRequest{Addresses: addresses}).Code)
	if err := a.Start(); err != nil {
		a.c.T.Fatal(err)
	}
	AwaitSite(ctx, a.c, a.Site, "connected")
	return a
}

// Join runs printq site join.
func (a *Agent) Join(ctx context.Context, code string, flags ...string) harness.Outcome {
	return a.on.Run(a.on.Printq(ctx, slices.Concat([]string{"site", "join", code, "--data", a.on.Path(a.Dir), "--no-start"}, a.Route, flags)...))
}

// MustJoin is like Join, but fails the test if the command fails.
func (a *Agent) MustJoin(ctx context.Context, code string, flags ...string) {
	a.c.T.Helper()
	if out := a.Join(ctx, code, flags...); out.Code != 0 {
		a.c.T.Fatalf("join as %s: %+v", a.Site, out)
	}
}

// Start starts printq site run.
func (a *Agent) Start() (err error) {
	args := slices.Concat([]string{"site", "run", "--data", a.on.Path(a.Dir)}, a.Route, a.Allowed)
	a.Process, err = a.on.StartCommand(a.on.Printq(context.Background(), args...), a.Output)
	return err
}

// Kill kills the process, if there is one, and waits for its end.
func (a *Agent) Kill() {
	if a.Process != nil {
		a.Process.Kill()
	}
}

// AwaitSaid waits until the agent's output has a text.
func (a *Agent) AwaitSaid(ctx context.Context, text string) {
	a.c.T.Helper()
	harness.Until(ctx, a.c.T, "the agent says "+text, func() bool { return strings.Contains(harness.TailOf(a.Output, 100), text) })
}

// Serve creates a printer whose device is at the agent's site.
func (a *Agent) Serve(ctx context.Context, p *press.Press) *press.Press {
	a.c.T.Helper()
	p.URI = AtSite(p.URI, a.Site)
	p.Make(ctx, a.c)
	return p
}

// AtSite adds a site to a device URI.
func AtSite(uri, site string) string {
	if strings.Contains(uri, "?") {
		return uri + "&site=" + site
	}
	return uri + "?site=" + site
}

// AddSite adds a site to the cluster, and returns its join code.
func AddSite(ctx context.Context, c *harness.Cluster, name string, r api.SiteCodeRequest) (code api.SiteCode) {
	c.T.Helper()
	if err := c.Call(ctx, http.MethodPost, "/v1/sites", api.NewSite{Name: name, SiteCodeRequest: r}, &code); err != nil {
		c.T.Fatal(err)
	}
	return code
}

// AwaitSite waits until a site has a state.
func AwaitSite(ctx context.Context, c *harness.Cluster, name, state string) (s api.Site) {
	c.T.Helper()
	harness.Until(ctx, c.T, name+" is "+state, func() bool {
		s = api.Site{}
		if err := c.Call(ctx, http.MethodGet, "/v1/sites/"+name, nil, &s); err != nil {
			c.T.Fatal(err)
		}
		return s.State == state
	})
	return s
}
