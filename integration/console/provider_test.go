package console

import (
	"context"
	"crypto/rand"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"printq/http/access/ldap/ldaptest"
	"printq/integration/internal/harness"
)

// A provider is npm's oidc-provider; testdata/provider.cjs has its accounts. It is at 127.0.0.1 and the console at localhost, so
// that they are different sites for the browser.
type provider struct {
	t         *testing.T
	addr, dir string
	front     net.Listener // the members' shared address
	origin    string       // of front
	process   *harness.Process
}

// newProvider returns a provider that has not been started. It skips the test if oidc-provider is missing.
func newProvider(t *testing.T) *provider {
	t.Helper()
	if exec.Command("node", "-e", `require.resolve("oidc-provider")`).Run() != nil {
		harness.Missing(t, "PRINTQ_OIDC_PROVIDER", "node is not installed, or oidc-provider is not in NODE_PATH (see docs/internals/testing.md)")
	}
	p := &provider{t: t, addr: harness.FreeAddrs(t, 1)[0], dir: t.TempDir()}
	ldaptest.Certificate(t, p.dir, net.IPv4(127, 0, 0, 1))
	err := os.WriteFile(filepath.Join(p.dir, "secret"), []byte(rand.Text()+"+/~\r\n"), 0o600)
	if err == nil {
		p.front, err = net.Listen("tcp", "127.0.0.1:0")
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.front.Close() })
	_, port, _ := net.SplitHostPort(p.front.Addr().String())
	p.origin = "https://localhost:" + port
	return p
}

// flags returns the flags of printq serve for the provider.
func (p *provider) flags() []string {
	return []string{
		"--oidc-issuer", "https://" + p.addr, "--oidc-client", "printq", "--oidc-name", "Hospital ID", "--oidc-origin", p.origin,
		"--oidc-secret-file", filepath.Join(p.dir, "secret"), "--oidc-ca", filepath.Join(p.dir, "ca.pem"),
		"--host", strings.TrimPrefix(p.origin, "https://"),
	}
}

// start starts the provider, and waits until it listens.
func (p *provider) start(ctx context.Context) {
	p.t.Helper()
	output := filepath.Join(p.dir, "output")
	var err error
	if p.process, err = harness.NewLauncher(p.t).Start("node", output, "testdata/provider.cjs", p.addr, p.origin+"/v1/sign-in/callback", p.dir); err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(p.process.Kill)
	harness.Until(ctx, p.t, "the provider listens", func() bool {
		if !p.process.Running() {
			p.t.Fatalf("the provider has exited:\n%s", harness.TailOf(output, 30))
		}
		conn, err := net.Dial("tcp", p.addr)
		if err == nil {
			conn.Close()
		}
		return err == nil
	})
}

// balance passes each connection to the shared address on to the first member that accepts it.
func (p *provider) balance(members []*harness.Member) {
	var all sync.WaitGroup
	pass := func(to, from net.Conn) {
		defer context.AfterFunc(p.t.Context(), func() { from.Close() })()
		_, _ = io.Copy(to, from)
		to.Close()
	}
	all.Go(func() {
		for {
			client, err := p.front.Accept()
			if err != nil {
				return
			}
			for _, m := range members {
				if member, err := net.Dial("tcp", m.Addr); err == nil {
					all.Go(func() { pass(member, client) })
					all.Go(func() { pass(client, member) })
					break
				}
			}
		}
	})
	p.t.Cleanup(func() { p.front.Close(); all.Wait() })
}
