package integration

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"printq/integration/internal/harness"
	"printq/printer/tray"
)

// A rack is three members on hosts of their own, with all ports for clients. The computer may print on "office" by its address.
type rack struct {
	*walk
	dir     string
	flags   string
	members [3]*harness.Process
}

func memberAddr(i int) string { return fmt.Sprintf("10.0.0.%d", i+1) }

// newRack starts the members with further flags and hosts. The test needs these programs.
func newRack(ctx context.Context, t *testing.T, flags string, programs []string, more ...string) *rack {
	t.Helper()
	for _, program := range append(programs, "nft", "curl") {
		if _, ok := harness.LookPath(program); !ok {
			harness.Missing(t, "PRINTQ_NETWORK", program+" is not installed")
		}
	}
	hosts := newHosts(t, append(more, memberAddr(0), memberAddr(1), memberAddr(2), computer)...)
	s := &rack{walk: &walk{ctx: ctx, t: t, hosts: hosts, exports: map[*host]string{}}, dir: t.TempDir(), flags: flags}
	for i := range s.members {
		s.start(i)
	}
	for i := range s.members {
		s.awaitReady(i)
	}
	s.admin(0, "printer set office --device tray:"+s.dir+"/tray")
	s.admin(0, "printer allow office "+computer+"/32")
	s.take(s.byAddr[computer], "curl -sSk -o printq.pem https://10.0.0.1:8631/ca.pem")
	return s
}

func (s *rack) member(i int) *host { return s.byAddr[memberAddr(i)] }

// urgent is a command prefix that raises the CPU priority of a member or a load balancer. Without it, other tests can delay a
// health check by more than its timeout of one second, and HAProxy then disconnects the member's clients.
const urgent = "nice -n -8 "

func (s *rack) start(i int) {
	s.t.Helper()
	flags := s.flags
	if !strings.Contains(flags, "--raw ") {
		flags += " --raw :9100=office"
	}
	s.members[i] = s.serve(s.member(i), urgent+fmt.Sprintf("env PRINTQ_SECRET=%s printq serve --id %d --data /var/lib/printq --device-path %s "+
		"--http :8631 --advertise-http %s:8631 --peer %[4]s:8632 --cluster 1=10.0.0.1:8632,2=10.0.0.2:8632,3=10.0.0.3:8632 "+
		"--ipp :631 --lpd :515 %s", os.Getenv("PRINTQ_SECRET"), i+1, s.dir, memberAddr(i), flags))
}

// works reports whether a command succeeds on a host.
func (s *rack) works(h *host, command string) bool { return s.hosts.run(h, command) == nil }

func (s *rack) awaitReady(i int) {
	s.t.Helper()
	harness.Until(s.ctx, s.t, memberAddr(i)+" is ready", func() bool {
		harness.Sleep(s.ctx, pause)
		return s.works(s.member(i), "curl -sfk -m 2 https://127.0.0.1:8631/readyz")
	})
}

func (s *rack) admin(i int, command string) string {
	s.t.Helper()
	return s.take(s.member(i), "printq --server /var/lib/printq "+command)
}

// cut cuts a member off from the other members only. Clients still reach it.
func (s *rack) cut(i int) {
	s.t.Helper()
	s.take(s.member(i), `nft 'add table ip cut; add chain ip cut in { type filter hook input priority 0; }; `+
		`add rule ip cut in tcp dport 8632 drop; add rule ip cut in tcp sport 8632 drop'`)
}

// cutPower kills a member, and drops all packets of its host, so that nobody receives a close or a reset.
func (s *rack) cutPower(i int) {
	s.t.Helper()
	s.take(s.member(i), `nft 'add table ip power; add chain ip power in { type filter hook input priority 0; policy drop; }; `+
		`add chain ip power out { type filter hook output priority 0; policy drop; }'`)
	s.members[i].Kill()
}

func (s *rack) heal(i int) { s.take(s.member(i), "nft delete table ip cut") }

// printed returns how often each text has come out.
func (s *rack) printed() map[string]int {
	s.t.Helper()
	times := map[string]int{}
	ledger, err := tray.Read(filepath.Join(s.dir, "tray"))
	if err != nil {
		return times // nothing has printed yet
	}
	for _, p := range ledger.Pages {
		if p.Path == "" {
			continue // it is printing just now
		}
		text, err := os.ReadFile(p.Path)
		if err != nil {
			s.t.Fatal(err)
		}
		times[strings.TrimSpace(string(text))]++
	}
	return times
}
