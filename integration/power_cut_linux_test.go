package integration

import (
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

const sharing = "--shared-address " + oneAddress

// An outage strikes a machine. It returns what ends the outage.
type outage func(*machine) (end func())

func powerCut(m *machine) func() {
	m.cutPower()
	return m.boot
}

func freeze(m *machine) func() {
	m.process.Pause(m.plant.t)
	return m.process.Wake
}

func crash(m *machine) func() {
	m.process.Kill()
	return func() { m.process = m.plant.serve(m.current(), m.command) }
}

// partition cuts a member off from the other members only, so that it keeps the shared address while the next leader takes it.
func partition(m *machine) func() {
	m.plant.must(m.current(), `nft 'add table ip cut; add chain ip cut in { type filter hook input priority 0; }; `+
		`add rule ip cut in tcp dport 8632 drop; add rule ip cut in tcp sport 8632 drop'`)
	return func() { m.plant.must(m.current(), "nft delete table ip cut") }
}

func handover(m *machine) func() {
	m.plant.cluster.Post(m.plant.ctx, "/v1/leader/transfer")
	return func() {}
}

func reboot(m *machine) func() {
	m.cutPower()
	m.boot()
	return func() {}
}

// TestLeaderOutage strikes the leader while four printers print. Without the shared address, they would wait for its connections
// for five minutes. PRINTQ_LONG=1 makes it 100 power cuts, 100 freezes, and 25 of each other outage.
func TestLeaderOutage(t *testing.T) {
	testsize.NeedFull(t, "it waits for elections")
	t.Parallel()
	outages := []struct {
		name     string
		strike   outage
		clusters int // in the long run
	}{{"power cut", powerCut, 4}, {"freeze", freeze, 4}, {"partition", partition, 1}, {"crash", crash, 1}, {"handover", handover, 1}}
	for _, o := range outages {
		clusters, times := 1, 3
		if testsize.Long() {
			clusters, times = o.clusters, 25
		}
		for seed := range clusters {
			t.Run(o.name, func(t *testing.T) {
				t.Parallel()
				s := newPlant(harness.Within(t, time.Minute+time.Duration(times)*30*time.Second), t, 3, sharing)
				s.addPrinters("")
				s.printThrough(times, uint64(seed), s.leader, o.strike)
				harness.Until(s.ctx, t, "only the leader has the address", func() bool {
					leader := s.leader()
					return !slices.ContainsFunc(s.members, func(m *machine) bool { return m.has(oneAddress) != (m == leader) })
				})
			})
		}
	}
}

// TestOutagesWithoutSharedAddress measures what the shared address saves.
func TestOutagesWithoutSharedAddress(t *testing.T) {
	if !testsize.Long() {
		t.Skip("it waits for the printers' idle timeout; set PRINTQ_LONG=1")
	}
	t.Parallel()
	for name, c := range map[string]struct {
		strike outage
		times  int
	}{"crash": {crash, 25}, "power cut": {powerCut, 1}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newPlant(harness.Within(t, 15*time.Minute), t, 3, "")
			s.addPrinters("")
			s.printThrough(c.times, 0, s.leader, c.strike)
		})
	}
}

func TestSingleMemberRestartsAfterPowerCut(t *testing.T) {
	testsize.NeedFull(t, "it waits for a restart")
	t.Parallel()
	s := newPlant(harness.Within(t, 2*time.Minute), t, 1, "")
	s.addPrinters("")
	s.printThrough(1, 0, s.leader, reboot)
}

// The agent reaches the cluster only through the shared address.
func TestSiteThroughPowerCuts(t *testing.T) {
	testsize.NeedFull(t, "it waits for a restart and an election")
	t.Parallel()
	s := newPlant(harness.Within(t, 3*time.Minute), t, 3, sharing)
	var invitation struct{ Code string }
	site := api.NewSite{Name: "shop"}
	site.Addresses = []string{oneAddress + ":8631"}
	if err := s.cluster.Call(s.ctx, http.MethodPost, "/v1/sites", site, &invitation); err != nil {
		t.Fatal(err)
	}
	harness.Until(s.ctx, t, "the leader has the address", func() bool { return s.leader().has(oneAddress) })
	dir := t.TempDir()
	s.must(s.plug(41), "printq site join "+invitation.Code+" --data "+dir)
	agent := s.newMachine(40, "printq site run --device-net 10.0.0.0/23 --data "+dir)
	s.addPrinters("&site=shop")
	s.printThrough(1, 0, func() *machine { return agent }, reboot)
	s.printThrough(1, 0, s.leader, powerCut)
}

func TestSharedAddressFailsLoudly(t *testing.T) {
	testsize.NeedFull(t, "it waits until an earlier leader cannot have the address")
	t.Parallel()
	for name, c := range map[string]struct {
		flags, alarm string
		spoil        func(*plant) (cure func())
	}{
		"another subnet": {flags: "--shared-address 10.0.2.10", alarm: "in none of its subnets"},
		"broadcast":      {flags: "--shared-address 10.0.0.255", alarm: "no host can have"},
		"another host": {sharing, "another host answers for it", func(s *plant) func() {
			s.plug(10)
			return func() { s.must(s.wire, "ip link del port10") }
		}},
		"keepalived on the leader": {sharing, "another program has added it", func(s *plant) func() {
			leader := s.leader().current()
			s.must(leader, "ip addr add "+oneAddress+"/24 dev eth0")
			return func() { s.must(leader, "ip addr del "+oneAddress+"/24 dev eth0") }
		}},
		"another setting": {sharing, "give all members the same shared-address", func(s *plant) func() {
			m := s.members[s.leader().number%len(s.members)]
			restart := func(command string) {
				m.command = command
				crash(m)()
			}
			restart(strings.TrimSuffix(m.command, sharing))
			return func() { restart(m.command + sharing) }
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newPlant(harness.Within(t, 2*time.Minute), t, 3, c.flags)
			alarmed := func() bool {
				addr := s.cluster.Addrs[s.leader().number-1] // whoever uses the shared address sees the leader's alarms
				_, body, _ := s.cluster.Try(s.ctx, addr, &harness.Request{Method: http.MethodGet, Path: "/v1/cluster"})
				return strings.Contains(string(body), c.alarm)
			}
			cure := func() {}
			if c.spoil != nil {
				cure = c.spoil(s)
			}
			harness.Until(s.ctx, t, "the leader raises an alarm", alarmed)
			s.addPrinters("")
			s.printThrough(0, 0, nil, nil)
			if cure(); c.spoil != nil {
				harness.Until(s.ctx, t, "the leader has the address again", func() bool { return !alarmed() && s.leader().has(oneAddress) })
			}
		})
	}
}

// A tally is what the outages have cost at one printer.
type tally struct {
	pages, onlySent int
	pauses          []time.Duration // the longest time between two pages in each outage
}

// printThrough strikes a machine several times, each at a random moment while all printers print. It compares the paper with the
// documents, and logs how long the paper stood still.
func (s *plant) printThrough(times int, seed uint64, victim func() *machine, strike outage) {
	for range 3 { // printq trusts a counter once it has added up
		for _, p := range s.presses {
			p.Submit(s.ctx, s.cluster, 1)
		}
		s.finish(make([]tally, len(s.presses)))
	}
	random := rand.New(rand.NewPCG(seed, 1))
	tallies := make([]tally, len(s.presses))
	for range times {
		m := victim()
		s.submitBatches()
		harness.Sleep(s.ctx, time.Duration(random.Int64N(int64(5*pageTime))))
		end := strike(m)
		if len(s.members) > 1 && slices.Contains(s.members, m) {
			s.awaitSuccessor(m)
		}
		end() // a frozen leader thaws while its successor prints
		s.finish(tallies)
	}
	for i, p := range s.presses {
		t := tallies[i]
		slices.Sort(t.pauses)
		s.t.Logf("%s: %d pages; %d jobs were in doubt, and %d only sent; pauses: %v", p.Name, t.pages, p.Doubts, t.onlySent, t.pauses)
	}
}

// awaitSuccessor waits until another member leads, and the Zebra has printed since, unless its job is over or in doubt.
func (s *plant) awaitSuccessor(old *machine) {
	s.cluster.Turn.Store(uint32(old.number)) // the next member, because a frozen one does not even refuse
	harness.Until(s.ctx, s.t, "another member leads", func() bool {
		leader := s.status().Leader
		return leader != 0 && leader != uint64(old.number)
	})
	zebra := s.presses[0]
	printed := len(zebra.Pages())
	harness.Until(s.ctx, s.t, "the Zebra continues", func() bool { return len(zebra.Pages()) > printed || zebra.Rests() })
}

// submitBatches gives each printer a batch, and waits until all have begun.
func (s *plant) submitBatches() {
	const pages = 15
	for _, p := range s.presses {
		s.cluster.Post(s.ctx, "/v1/printers/"+p.Name+"/pause")
		jobs := 1
		if p.Name == "epson" || p.Name == "star" { // each receipt is a job
			jobs = pages
		}
		for range jobs {
			p.Submit(s.ctx, s.cluster, pages/jobs)
		}
	}
	for _, p := range s.presses {
		s.cluster.Post(s.ctx, "/v1/printers/"+p.Name+"/resume")
	}
	for _, p := range s.presses {
		harness.Until(s.ctx, s.t, p.Name+" prints", func() bool { return len(p.Pages()) > 0 })
	}
}

// finish waits until all jobs have printed, resolves doubts from the paper, and checks the paper.
func (s *plant) finish(tallies []tally) {
	for i, p := range s.presses {
		p.Finish(s.ctx, s.cluster)
		pages := p.Pages()
		if paper, wrong := p.Verdict(slices.Clone(pages)); len(wrong) > 0 || paper.Doubled > 0 {
			s.t.Fatalf("%s: %v: %q", p.Name, paper, wrong)
		}
		var longest time.Duration
		for n := 1; n < len(pages); n++ {
			longest = max(longest, pages[n].Time.Sub(pages[n-1].Time))
		}
		t := &tallies[i]
		t.pages += len(pages)
		t.pauses = append(t.pauses, longest.Round(100*time.Millisecond))
		for _, id := range p.Jobs {
			if j, err := s.cluster.WaitJob(s.ctx, id, harness.Ended); err != nil || j.Output != "confirmed" {
				t.onlySent++
			}
		}
		p.Forget()
	}
}
