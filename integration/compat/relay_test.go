package compat

import (
	"context"
	"net/http"
	"net/url"
	"path/filepath"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

// testRelays upgrades the members before their agent and head, and after them. Each upgrade meets the printers in the middle of a job.
func testRelays(t *testing.T, old build) {
	t.Run("members first", func(t *testing.T) {
		s := startShop(t, old)
		s.upgradeMembers()
		s.restartRelays(harness.Program())
	})
	t.Run("members last", func(t *testing.T) {
		s := startShop(t, old)
		s.restartRelays(harness.Program())
		s.upgradeMembers()
	})
}

// A shop is a cluster with a laser and a Zebra at a site, and a laser behind a print head.
type shop struct {
	*harness.Cluster
	ctx     context.Context
	presses []*press.Press
	engines []*emulator.JetDirect
	relays  [][]string // the arguments of the agent and of the head
	running []*harness.Process
}

func startShop(t *testing.T, b build) *shop {
	t.Parallel()
	dir, listen := t.TempDir(), harness.FreeAddrs(t, 1)[0]
	secret, secrets, agent := filepath.Join(dir, "secret"), filepath.Join(dir, "secrets"), filepath.Join(dir, "agent")
	writeFile(t, secret, "secret-of-the-head\n")
	writeFile(t, secrets, "head://"+listen+" secret-of-the-head\n")
	s := &shop{ctx: harness.Within(t, 4*time.Minute)}
	s.Cluster = b.startCluster(s.ctx, t, "--device-secrets", secrets)
	s.join(b.program, agent)

	path := emulator.Options{PageTime: 20 * time.Millisecond, Mechanics: emulator.Mechanics{PathTime: 60 * time.Millisecond}}
	s.addPrinter("laser", "?site=shop", path)
	s.addPrinter("zebra", "?site=shop&status=zpl&count=on", press.Small(emulator.ZebraZT410, 50*time.Millisecond)).WithLabels()
	run := []string{"site", "run", "--data", agent}
	for _, p := range s.presses {
		u, err := url.Parse(p.URI)
		check(t, err)
		run = append(run, "--device-net", u.Host)
	}
	behind := s.addPrinter("head", "", path)
	s.relays = [][]string{run, {"head", "--listen", listen, "--device", behind.URI, "--data", filepath.Join(dir, "head"), "--secret-file", secret}}
	behind.URI = "head://" + listen
	s.runRelays(b.program)
	for _, p := range s.presses {
		p.Make(s.ctx, s.Cluster)
	}
	return s
}

func (s *shop) join(program, dir string) {
	site := api.NewSite{Name: "shop"}
	for _, m := range s.Members {
		site.Addresses = append(site.Addresses, m.Addr)
	}
	var invitation struct{ Code string }
	check(s.T, s.Call(s.ctx, http.MethodPost, "/v1/sites", site, &invitation))
	mustRun(s.T, "", program, "site", "join", invitation.Code, "--data", dir)
}

func (s *shop) addPrinter(name, query string, o emulator.Options) *press.Press {
	p, engine := press.JetDirect(s.T, name, query, o, true)
	s.presses, s.engines = append(s.presses, p), append(s.engines, engine)
	return p
}

// runRelays kills the agent and the head if they run, and starts a program on their data.
func (s *shop) runRelays(program string) {
	for _, p := range s.running {
		p.Kill()
	}
	s.running = nil
	for _, args := range s.relays {
		p, err := s.Launcher.Start(program, filepath.Join(s.T.ArtifactDir(), args[0]+".log"), args...)
		check(s.T, err)
		s.T.Cleanup(p.Kill)
		s.running = append(s.running, p)
	}
}

func (s *shop) upgradeMembers() {
	if n := s.midJob(func() { upgradeAll(s.ctx, s.Cluster) }); n > 0 {
		s.T.Errorf("the upgrade of the members has put %d jobs in doubt", n)
	}
}

func (s *shop) restartRelays(program string) {
	if n := s.midJob(func() { s.runRelays(program) }); n > len(s.presses) {
		s.T.Errorf("%d jobs were in doubt, and only %d were printing", n, len(s.presses))
	}
}

// midJob makes a change while each printer is out of paper in a long job, with short ones behind it. It compares the paper
// with the documents, and returns how many jobs were in doubt.
func (s *shop) midJob(change func()) (doubts int) {
	var empty []int
	for i, p := range s.presses {
		doubts, empty = doubts-p.Doubts, append(empty, len(p.Pages())+2)
		s.engines[i].AfterPages(2, s.engines[i].PaperOut)
		for _, pages := range []int{12, 1, 1, 1} {
			p.Submit(s.ctx, s.Cluster, pages)
		}
	}
	for i, p := range s.presses {
		harness.Until(s.ctx, s.T, p.Name+" has run empty", func() bool { return len(p.Pages()) >= empty[i] })
	}
	change()
	for _, e := range s.engines {
		e.PaperIn()
	}
	if press.Reckon(s.ctx, s.Cluster, s.presses); s.T.Failed() {
		s.T.FailNow()
	}
	for _, p := range s.presses {
		doubts += p.Doubts
	}
	return doubts
}
