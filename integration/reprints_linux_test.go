package integration

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// TestReprintsThroughLoadBalancer has real clients print each label twice through the shipped configuration of HAProxy, while the
// member that serves them is restarted in order. Every label must come out twice, and no job may need a person,
// although each client also sends documents that are too large. PRINTQ_LONG=1 makes it 300 jobs from CUPS, pycups and rlpr.
func TestReprintsThroughLoadBalancer(t *testing.T) {
	testsize.NeedFull(t, "members restart while real clients print")
	t.Parallel()
	each, restarts, limit := 20, 2, 2*time.Minute
	if testsize.Long() {
		each, restarts, limit = 100, 5, 6*time.Minute
	}
	flags := "--max-document 4096 --host " + oneAddress + " --proxy " + oneAddress
	wrong := strings.Repeat("x", 8192)
	s := newRack(harness.Within(t, limit), t, flags, []string{"haproxy", "cupsd", "rlpr"}, oneAddress)
	s.daemon(s.byAddr[oneAddress], urgent+"haproxy -db -f "+example(t, "haproxy.cfg"))
	s.serving()
	senders := map[string]func(text string) bool{
		"CUPS queue":       s.cupsQueue("ipps://" + oneAddress + ":631/ipp/print/office"),
		"pycups":           s.reprinter("pycups"),
		"fixed LPD number": s.reprinter("lpd"),
		"rlpr": func(text string) bool {
			return s.works(s.byAddr[computer], fmt.Sprintf("echo %q >label; rlpr --no-bind --timeout=30 --no-burst -H %s -P office label", text, oneAddress))
		},
	}

	// Each round of jobs but the first begins together with a restart, so that fast clients meet all restarts, too.
	want, next := map[string]int{}, 0
	for round := range restarts + 1 {
		var running sync.WaitGroup
		var failures atomic.Int64
		first := next
		next = each * (round + 1) / (restarts + 1)
		for kind, send := range senders {
			var texts []string
			for n := first; n < next; n++ {
				texts = append(texts, fmt.Sprintf("%s %d", kind, n/2))
				want[texts[n-first]]++
			}
			running.Go(func() {
				if round%2 == 0 {
					send(wrong) // only a CUPS queue repeats it by itself
				}
				for _, text := range texts {
					for s.ctx.Err() == nil && !send(text) { // a client that is told of a failure tries again
						failures.Add(1)
						harness.Sleep(s.ctx, pause)
					}
					harness.Sleep(s.ctx, pause)
				}
			})
		}
		func() {
			defer running.Wait()
			if round > 0 {
				s.restart(s.serving())
			}
		}()
		t.Logf("round %d: %d failures were reported", round, failures.Load())
	}

	s.take(s.member(0), "echo last | printq --server /var/lib/printq submit -p office --wait -")
	printed := s.printed()
	for text, times := range want {
		if printed[text] != times {
			t.Errorf("%s printed %d times, want %d", text, printed[text], times)
		}
	}
	if printed[wrong] > 0 {
		t.Error("a document that is too large has printed")
	}
	var held []api.Job
	if said := s.admin(0, "jobs --state held -o json"); json.Unmarshal([]byte(said), &held) != nil || len(held) > 0 {
		t.Errorf("jobs are held: %s", said)
	}

	// No raw job has ever arrived, and the IPP clients read their results, so a crash cannot have lost their jobs unnoticed.
	// It can have lost an LPD job, because the proxy hides a crash from the sender.
	s.members[0].Kill()
	s.start(0)
	s.awaitReady(0)
	said := s.admin(0, "status || true")
	if strings.Contains(said, "raw jobs may not have been stored") || strings.Contains(said, "over IPP") {
		t.Errorf("a crash has raised an alarm about raw or IPP jobs: %s", said)
	}
}

// restart stops a member in order, and starts it again.
func (s *rack) restart(i int) {
	s.t.Helper()
	s.members[i].Terminate()
	harness.Until(s.ctx, s.t, memberAddr(i)+" has stopped", func() bool { return !s.members[i].Running() })
	s.start(i)
	s.awaitReady(i)
}

// debianPython is the Python for which Debian installs its modules.
const debianPython = "/usr/bin/python3"

// reprinter starts testdata/reprint.py on the computer. The function prints a label, and reports whether the program saw success.
func (s *rack) reprinter(how string) func(text string) bool {
	s.t.Helper()
	if !s.works(s.byAddr[computer], debianPython+" -c 'import cups'") {
		harness.Missing(s.t, "PRINTQ_NETWORK", "python3-cups is not installed")
	}
	must := func(err error) {
		s.t.Helper()
		if err != nil {
			s.t.Fatal(err)
		}
	}
	script, err := filepath.Abs("testdata/reprint.py")
	must(err)
	_, err = os.ReadFile(script) // so that go test runs again when it changes
	must(err)
	c := s.command(s.ctx, s.byAddr[computer], fmt.Sprintf("exec %s %s %s %s office", debianPython, script, how, oneAddress))
	c.Stderr = s.t.Output()
	labels, err := c.StdinPipe()
	must(err)
	output, err := c.StdoutPipe()
	must(err)
	must(c.Start())
	s.t.Cleanup(func() { labels.Close(); _ = c.Wait() })
	answers := bufio.NewScanner(output)
	return func(text string) bool {
		fmt.Fprintln(labels, text)
		if answers.Scan() && answers.Text() == "ok" {
			return true
		}
		s.t.Logf("%.40s: %s", text, answers.Text())
		return false
	}
}
