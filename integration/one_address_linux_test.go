package integration

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// oneAddress is the address in packaging/examples at which clients reach the cluster.
const oneAddress = "10.0.0.10"

func example(t *testing.T, name string) string {
	t.Helper()
	path, err := filepath.Abs("../packaging/examples/" + name)
	if err == nil {
		_, err = os.ReadFile(path) // so that go test runs again when it changes
	}
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// daemon runs a program with all that it starts, until the test ends.
func (s *rack) daemon(h *host, command string) *harness.Process {
	// The shell stays process 1: a program that changes its user would no longer be killed with its parent.
	return s.serve(h, "unshare --pid --kill-child sh -c '"+command+" & wait'")
}

// TestSharedAddress has all kinds of clients print at the address that follows the leader.
func TestSharedAddress(t *testing.T) {
	t.Parallel()
	s := newRack(harness.Within(t, 90*time.Second), t, "--shared-address "+oneAddress, []string{"cupsd", "rlpr"})
	s.printThroughFaults()
}

// TestLoadBalancer runs the shipped configuration of HAProxy on a host of its own.
func TestLoadBalancer(t *testing.T) {
	t.Parallel()
	s := newRack(harness.Within(t, 90*time.Second), t, "--host "+oneAddress+" --proxy "+oneAddress, []string{"haproxy", "cupsd", "rlpr"}, oneAddress)
	balancer := s.byAddr[oneAddress]
	s.daemon(balancer, urgent+"haproxy -db -f "+example(t, "haproxy.cfg"))
	s.printThroughFaults()

	// Only the computer may print. That holds for other hosts, and for the balancer's own.
	for _, other := range []struct {
		on *host
		at string
	}{{s.member(0), oneAddress}, {balancer, "127.0.0.1"}} {
		if said := s.take(other.on, "curl -sk -d text https://"+other.at+":8631/v1/printers/office/jobs"); !strings.Contains(said, `"status":401`) {
			t.Errorf("a job through %s: %s", other.at, said)
		}
	}
	if said := s.admin(0, "log | grep -o 'raw from [0-9.]*' | sort -u"); strings.TrimSpace(said) != "raw from "+computer {
		t.Errorf("the log names these raw clients: %s", said)
	}
}

// TestProxyOnMembersHost has HAProxy forward to a member's loopback address.
func TestProxyOnMembersHost(t *testing.T) {
	t.Parallel()
	s := newRack(harness.Within(t, 30*time.Second), t, "--proxy 127.0.0.2", []string{"haproxy"})
	s.take(s.member(0), `printf '%s\n' defaults 'mode tcp' 'timeout connect 5s' 'timeout client 1m' 'timeout server 1m' `+
		`'listen right' 'bind :443' 'server member 127.0.0.1:8631 source 127.0.0.2 send-proxy' `+
		`'listen wrong' 'bind :444' 'server member 127.0.0.1:8631 source 127.0.0.2' `+
		`'listen unlisted' 'bind :445' 'server member 127.0.0.1:8631' >haproxy.cfg`)
	s.daemon(s.member(0), urgent+"haproxy -db -f haproxy.cfg")
	submit := func(from *host, at string) string {
		out, _ := s.command(s.ctx, from, "curl -sk -o /dev/null -w '%{http_code}' -d text "+at+"/v1/printers/office/jobs").Output()
		return string(out)
	}
	desk := s.byAddr[computer]
	harness.Until(s.ctx, t, "the computer prints through HAProxy", func() bool { return submit(desk, "https://10.0.0.1:443") == "201" })
	for _, c := range []struct {
		who      string
		from     *host
		at, want string
	}{
		{"another host", s.member(1), "https://10.0.0.1:443", "401"},
		{"a client without TLS", desk, "http://10.0.0.1:443", "426"},
		{"a local client of the proxy", s.member(0), "https://127.0.0.1:443", "401"},
		{"a client of a proxy that sends no header", s.member(1), "https://10.0.0.1:444", "000"},
		{"a client of a proxy that the member does not know", s.member(1), "https://10.0.0.1:445", "401"},
		{"a local client of the member", s.member(0), "http://127.0.0.1:8631", "401"},
	} {
		if got := submit(c.from, c.at); got != c.want {
			t.Errorf("%s gets %s, want %s", c.who, got, c.want)
		}
	}
}

// printThroughFaults kills and cuts off whichever member serves the one address, while all kinds of clients print there.
// PRINTQ_LONG=1 makes it at least 1,000 jobs and twelve faults.
func (s *rack) printThroughFaults() {
	jobs, faults := 100, 2
	if testsize.Long() {
		jobs, faults = 1000, 12
	}
	s.serving()
	c := s.startClients()
	defer c.stop()
	c.awaitProgress()
	for n := 0; n < faults || c.accepted() < jobs; n++ {
		victim := s.serving()
		kind := []string{"killed", "cut off"}[n%2]
		if n%4 == 1 || n%4 == 2 {
			s.works(s.member(victim), fmt.Sprintf("printq --server /var/lib/printq leader transfer --to %d", victim+1))
		}
		harness.Sleep(s.ctx, time.Duration(n+3)%7*pause) // so that faults meet clients at different steps
		if kind == "cut off" {
			s.cut(victim)
		} else {
			s.members[victim].Kill()
		}
		began := time.Now()
		harness.Until(s.ctx, s.t, "another member serves", func() bool { return s.serving() != victim })
		s.t.Logf("member %d was %s; another one serves after %v", victim+1, kind, harness.Since(began))
		c.awaitProgress()
		if kind == "cut off" {
			s.members[victim].Kill() // the worst end of a cut: the raw jobs that wait in it are lost
			s.heal(victim)
		}
		s.start(victim)
		s.awaitReady(victim)
		c.faults = append(c.faults, fault{kind, began, time.Now()}) // a load balancer notices the kill only at its next health checks
		c.awaitProgress()
	}
	c.stop()
	c.judge()
}

// serving waits until a member answers at the one address, and returns its index.
func (s *rack) serving() int {
	s.t.Helper()
	var health api.Health
	harness.Until(s.ctx, s.t, "a member answers at "+oneAddress, func() bool {
		harness.Sleep(s.ctx, pause)
		said := s.ask(fmt.Sprintf("curl -sf -m 1 --cacert printq.pem https://%s:8631/readyz", oneAddress))
		return json.Unmarshal([]byte(said), &health) == nil
	})
	return int(health.Member) - 1
}
