package sites

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"printq/integration/internal/harness"
	"printq/integration/testsize"
	"printq/printer/agent"
)

const (
	// publicIP is where shops reach the members and the load balancer.
	publicIP = "203.0.113.1"
	// balancerIP is where the load balancer connects from, if it sends the PROXY protocol.
	balancerIP = "127.0.0.2"
)

// A dataCenter is a cluster that shops can reach.
type dataCenter struct {
	*harness.Cluster
	host *host
}

// newDataCenter starts a cluster whose members have further flags.
func newDataCenter(ctx context.Context, t *testing.T, args ...string) *dataCenter {
	t.Helper()
	testsize.NeedFull(t, "it starts processes")
	harness.NeedIsolation(t)
	d := &dataCenter{harness.NewCluster(t, args...), thisHost(t)}
	d.host.must(d.host.sh("ip addr replace %s dev lo", publicIP))
	for _, m := range d.Members {
		m.Args = []string{"--http", ":" + portOf(m.Addr), "--advertise-http", public(m.Addr), "--proxy", balancerIP}
	}
	d.Start(d.Members...)
	d.Ready(ctx, d.Members...)
	return d
}

func portOf(addr string) string {
	_, port, _ := net.SplitHostPort(addr) // all addresses here have one
	return port
}

// public returns the public address with the port of another.
func public(addr string) string { return publicIP + ":" + portOf(addr) }

// The addresses of a load balancer.
type balancer struct {
	// routed is the shipped configuration, which passes TLS through and sends each tunnel to its own member.
	routed string
	// tcp is the same without the rule for tunnels: it keeps an agent at one member.
	tcp string
	// http ends TLS, and sends each request to the next member.
	http string
	// anonymous passes TLS through to each member in turn, without the PROXY protocol: all clients seem to have one address.
	anonymous string
}

// startBalancer starts HAProxy in front of the members.
func (d *dataCenter) startBalancer(ctx context.Context) balancer {
	t, dir, ports := d.T, d.T.TempDir(), harness.FreeAddrs(d.T, 4)
	t.Helper()
	b := balancer{public(ports[0]), public(ports[1]), public(ports[2]), public(ports[3])}
	shipped, err := os.ReadFile("../../packaging/examples/haproxy.cfg")
	d.host.must(err)
	certificate, path := filepath.Join(dir, "balancer.pem"), filepath.Join(dir, "haproxy.cfg")
	_, err = agent.LoadCertificate(certificate, "balancer", publicIP)
	d.host.must(err)

	config, _, _ := strings.Cut(string(shipped), "listen ipp")
	changes := []string{
		"user haproxy", "", "group haproxy", "", // a program that changes its user is no longer killed with its parent
		"bind :8631", "bind " + b.tcp + "," + b.routed + "\n    source " + balancerIP,
		"\nbackend tunnels", "\nbackend tunnels\n    source " + balancerIP,
		"use_backend tunnels if", "use_backend tunnels if { dst_port " + portOf(b.routed) + " }",
	}
	terminating := fmt.Sprintf("listen terminating\n mode http\n bind %s ssl crt %s\n source %s\n balance roundrobin\n", b.http, certificate, balancerIP)
	anonymous := fmt.Sprintf("listen anonymous\n bind %s\n balance roundrobin\n", b.anonymous)
	for _, m := range d.Members {
		changes = append(changes, fmt.Sprintf("10.0.0.%d:8631", m.ID), m.Addr)
		terminating += fmt.Sprintf(" server member%d %s ssl verify none track http/member%[1]d\n", m.ID, m.Addr)
		anonymous += fmt.Sprintf(" server member%d %s no-send-proxy-v2 track http/member%[1]d\n", m.ID, public(m.Addr))
	}
	d.host.must(os.WriteFile(path, []byte(strings.NewReplacer(changes...).Replace(config)+terminating+anonymous), 0o600))
	d.host.daemon("haproxy", "-db", "-f", path)
	harness.Until(ctx, t, "HAProxy listens", func() bool { return d.host.reaches("tcp", b.tcp) })
	return b
}
