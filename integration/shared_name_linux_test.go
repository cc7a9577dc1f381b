package integration

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// pause is the time between two attempts of a test that runs a program for each.
const pause = 100 * time.Millisecond

// newNamedRack is a rack whose computer knows the name print.test, with the addresses of all members.
func newNamedRack(t *testing.T) *rack {
	t.Helper()
	t.Parallel()
	s := newRack(harness.Within(t, 60*time.Second), t, "--host print.test", []string{"cupsd", "nc"})
	s.take(s.byAddr[computer], `printf '10.0.0.%s print.test\n' 1 2 3 >>/etc/hosts; echo 'multi on' >/etc/host.conf`)
	return s
}

// backend prints a text as a CUPS queue with that URI does. CUPS remembers certificates in the computer's /etc.
func (s *rack) backend(uri, text string) {
	s.t.Helper()
	scheme, _, _ := strings.Cut(uri, ":")
	s.take(s.byAddr[computer], fmt.Sprintf("echo %q >job.txt; DEVICE_URI='%s' timeout 120 %s/backend/%s 1 bob job 1 '' job.txt 2>backend.log || "+
		"{ grep -v 'DEBUG2\\|ATTR' backend.log | tail; false; }", text, uri, harness.CUPSBinaries, scheme))
	harness.Until(s.ctx, s.t, text+" is printed", func() bool { return s.printed()[text] == 1 })
}

// CUPS stops a queue at a certificate that differs from the first one it saw and does not expire later. Member 1 is the last to
// start, so its own certificate is the last to expire.
func TestSharedNameHasOneCertificate(t *testing.T) {
	s := newNamedRack(t)
	s.members[0].Kill()
	harness.Sleep(s.ctx, time.Second) // certificates expire in whole seconds
	s.start(0)
	s.awaitReady(0)
	const uri = "ipps://print.test:631/ipp/print/office?snmp=false"
	s.backend(uri, "at member 1")
	s.members[0].Kill()
	s.backend(uri, "at member 2")
	s.start(0)
	s.awaitReady(0)
	s.backend(uri, "at member 1 again")
}

// A member that is cut off from the others sends clients to them, and comes back by itself.
func TestCutOffMemberClosesPorts(t *testing.T) {
	s := newNamedRack(t)
	desk := s.byAddr[computer]
	s.cut(0)
	harness.Until(s.ctx, t, "member 1 has closed its ports", func() bool {
		harness.Sleep(s.ctx, pause)
		return !s.works(desk, "nc -z 10.0.0.1 9100 || nc -z 10.0.0.1 515 || nc -z 10.0.0.1 631")
	})
	s.backend("socket://print.test:9100/?snmp=false", "raw")
	s.backend("lpd://print.test/office?snmp=false", "lpd")
	s.backend("ipps://print.test:631/ipp/print/office?snmp=false", "ipp")
	if said := s.take(desk, "curl -sS --cacert printq.pem https://10.0.0.1:8631/readyz"); !strings.Contains(said, "not ready") {
		t.Errorf("the health check says %s", said)
	}
	if said := s.admin(0, "printers --stale"); !strings.Contains(said, "office") {
		t.Errorf("a stale read says %s", said)
	}

	s.heal(0)
	s.awaitReady(0)
	s.backend("socket://10.0.0.1:9100/?snmp=false", "raw again")

	// nc reports success for a job from an address that may not print.
	s.take(s.member(1), "echo refused | nc -N 10.0.0.1 9100 || true")
	harness.Until(s.ctx, t, "the refusal is an alarm", func() bool {
		return strings.Contains(s.admin(0, "status || true"), "a raw job from 10.0.0.2 for office was refused")
	})
	if said := s.take(s.member(0), "curl -sS --unix-socket /var/lib/printq/*.sock http://printq/metrics | grep raw_refused"); !strings.Contains(said, `printq_raw_refused_total{printer="office"} 1`) {
		t.Errorf("the metrics say %s", said)
	}
}
