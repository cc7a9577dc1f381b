package clients

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/zeroconf/v2"

	"printq/integration/internal/harness"
)

// TestAdvertise finds a printer with another implementation of DNS-SD, as a phone does. The leader advertises it, and
// after a kill the next leader does, with the same name and UUID. The host name in the advertisement must be one that
// the server accepts.
func TestAdvertise(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	on := loopback(t)
	c := harness.NewCluster(t, "--advertise")
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	name := fmt.Sprintf("printq-test-%d", time.Now().UnixNano())
	c.Printer(ctx, name, "")
	leader := c.Leader(ctx)
	first := advertisedBy(ctx, c, on, name, leader)
	harness.Until(ctx, t, "it is also advertised for ipps", func() bool {
		return slices.ContainsFunc(browse(ctx, t, on, "_ipps._tcp,_universal"), func(e *zeroconf.ServiceEntry) bool {
			return e.Instance == name && strings.HasSuffix(leader.Addr, fmt.Sprintf(":%d", e.Port)) && uuidOf(e) == uuidOf(first)
		})
	})
	c.Kill(leader)
	next := c.LeaderAmong(ctx, c.Others(leader)...)
	killed := time.Now()
	second := advertisedBy(ctx, c, on, name, next)
	t.Logf("member %d is known to have taken over %v after it leads", next.ID, harness.Since(killed))
	if uuid := uuidOf(first); uuid == "" || uuid != uuidOf(second) || first.HostName == second.HostName {
		t.Errorf("before %+v, after %+v", first, second)
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+next.Addr+"/v1/printers/"+name, nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Host = fmt.Sprintf("%s:%d", strings.TrimSuffix(second.HostName, "."), second.Port)
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		t.Errorf("asked as %s, the member says %s", r.Host, resp.Status)
	}
	c.Start(leader)
	c.Audit(ctx)
}

// advertisedBy waits until the printer is advertised with a member's port.
func advertisedBy(ctx context.Context, c *harness.Cluster, on net.Interface, name string, m *harness.Member) (found *zeroconf.ServiceEntry) {
	c.T.Helper()
	harness.Until(ctx, c.T, fmt.Sprintf("%s is advertised by member %d", name, m.ID), func() bool {
		for _, e := range browse(ctx, c.T, on, "_ipp._tcp,_universal") {
			if e.Instance == name && strings.HasSuffix(m.Addr, fmt.Sprintf(":%d", e.Port)) {
				found = e
			}
		}
		return found != nil
	})
	return found
}

// browse looks once for the instances of a service.
func browse(ctx context.Context, t *testing.T, on net.Interface, service string) (all []*zeroconf.ServiceEntry) {
	t.Helper()
	ctx, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
	defer cancel()
	entries, done := make(chan *zeroconf.ServiceEntry, 16), make(chan error, 1)
	go func() {
		done <- zeroconf.Browse(ctx, service, "local.", entries, zeroconf.SelectIfaces([]net.Interface{on}), zeroconf.SelectIPTraffic(zeroconf.IPv4))
	}()
	for e := range entries {
		all = append(all, e)
	}
	if err := <-done; err != nil {
		t.Skipf("multicast does not work on loopback here: %v", err)
	}
	return all
}

// loopback returns the loopback interface. It skips the test if multicast does not work there.
func loopback(t *testing.T) net.Interface {
	t.Helper()
	interfaces, err := net.Interfaces()
	if err != nil {
		t.Fatal(err)
	}
	i := slices.IndexFunc(interfaces, func(i net.Interface) bool { return i.Flags&net.FlagLoopback != 0 && i.Flags&net.FlagUp != 0 })
	if i < 0 {
		t.Skip("there is no loopback interface")
	}
	on := interfaces[i]
	s, err := zeroconf.RegisterProxy("probe", "_printq-test._tcp", "local.", 1, "probe.local.", []string{"127.0.0.1"}, nil, []net.Interface{on})
	if err != nil {
		t.Skipf("multicast does not work on loopback here: %v", err)
	}
	defer s.Shutdown()
	for range 10 {
		if len(browse(t.Context(), t, on, "_printq-test._tcp")) > 0 {
			return on
		}
	}
	t.Skip("multicast on loopback is not received here")
	return on
}

func uuidOf(e *zeroconf.ServiceEntry) string {
	i := slices.IndexFunc(e.Text, func(s string) bool { return strings.HasPrefix(s, "UUID=") })
	if i < 0 {
		return ""
	}
	return e.Text[i]
}
