package compat

import (
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// Older unit files give both --ipp and --ipps, so one must not replace the other.
func TestIPPSBesideIPP(t *testing.T) {
	ctx := harness.Within(t, 20*time.Second)
	c, addrs := harness.NewCluster(t), harness.FreeAddrs(t, 2)
	c.Members[0].Args = []string{"--ipp", addrs[0], "--ipps", addrs[1]}
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	roots := x509.NewCertPool()
	harness.Until(ctx, t, "--ipp serves the cluster's certificate authority", func() bool {
		_, pem, err := c.Try(ctx, addrs[0], &harness.Request{Method: http.MethodGet, Path: "/ca.pem"})
		return err == nil && roots.AppendCertsFromPEM(pem)
	})
	dialer := tls.Dialer{Config: &tls.Config{RootCAs: roots}}
	harness.Until(ctx, t, "--ipps has a certificate from it", func() bool {
		conn, err := dialer.DialContext(ctx, "tcp", addrs[1])
		return err == nil && conn.Close() == nil
	})
}
