package compat

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// startAgent runs the agent of the site "shop" with the member's binary, and waits until it is connected.
func (s *site) startAgent() *harness.Process {
	output := filepath.Join(s.Dir, "agent.log")
	agent, err := s.Launcher.Start(s.member.Program, output, "site", "run", "--data", "agent", "--address", s.member.Addr, "--device-path", here)
	check(s.T, err)
	s.T.Cleanup(agent.Kill)
	harness.Until(s.ctx, s.T, "the agent is connected", func() bool {
		if !agent.Running() {
			s.T.Fatalf("the agent has exited: %s", readFile(s.T, output))
		}
		return s.call(http.MethodGet, "/v1/sites/shop", nil)["state"] == "connected"
	})
	return agent
}

// enroll asks for a site's code, and joins with it.
func (s *site) enroll(path string, request any) {
	mustRun(s.T, "", s.member.Program, "site", "join", s.call(http.MethodPost, path, request)["code"].(string), "--data", "agent")
}

// joinAgent enrolls and starts an agent, and prints a job there.
func (s *site) joinAgent(jobs map[string]uint64) *harness.Process {
	s.enroll("/v1/sites", api.NewSite{Name: "shop", SiteCodeRequest: api.SiteCodeRequest{Addresses: []string{s.member.Addr}}})
	agent := s.startAgent()
	writeFile(s.T, "counter", "")
	s.setDevice("counter", "file:"+here+"counter?site=shop")
	jobs["completed in the shop"] = s.await(s.submit("counter", "completed in the shop"), "completed").ID
	return agent
}

// makeJobsAtAgent kills the agent during page 3 at one printer, and leaves a job waiting for the other.
func (s *site) makeJobsAtAgent(jobs map[string]uint64, agent *harness.Process) {
	port, out := s.pipe("kitchen"), strings.Join(pages("half at the agent")[:2], "")
	s.setDevice("kitchen", "file:"+here+"kitchen?site=shop")
	jobs["half at the agent"] = s.submit("kitchen", "half at the agent")
	_, err := io.CopyN(io.Discard, port, int64(len(out))+1)
	check(s.T, err)
	agent.Kill()
	check(s.T, os.Remove("kitchen"))
	writeFile(s.T, "kitchen", out)
	jobs["waiting for the agent"] = s.submit("counter", "waiting for the agent")
}

func (s *site) finishJobsAtAgent(jobs map[string]uint64) {
	s.startAgent()
	s.await(jobs["waiting for the agent"], "completed")
	s.wantPaper(string(readFile(s.T, "counter")), "completed in the shop", "waiting for the agent")

	// Only the agent's data knows that no later page was begun.
	if doubt := s.await(jobs["half at the agent"], "held").InDoubt; doubt == nil || doubt.Last != 3 {
		s.T.Fatalf("the doubt is %+v, want it to end at page 3", doubt)
	}
	s.resolve(jobs["half at the agent"], 3)
	s.wantPaper(string(readFile(s.T, "kitchen")), "half at the agent")
}
