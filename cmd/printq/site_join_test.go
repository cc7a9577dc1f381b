package main

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"printq/cmd/printq/internal/cli"
	"printq/integration/testsize"
)

// A testShop is a host with the package, whose site's service only reports a status.
type testShop struct {
	*testHost
	status string
	starts int
}

func newTestShop(t *testing.T) *testShop {
	s := &testShop{testHost: newTestHost(t), status: "connected to 1 of 1 members as site shop"}
	s.Config = filepath.Join(filepath.Dir(s.Config), "site.toml")
	s.Site = &cli.Installation{Config: s.Config, Data: s.Data, User: s.User, Service: s}
	writeFile(t, s.Config, "# Ours.\n")
	return s
}

func (s *testShop) Start(context.Context) error   { s.starts++; return s.broken }
func (s *testShop) Status(context.Context) string { return s.status }

func siteCode(member *testHost, line string) string {
	return regexp.MustCompile(`pqsite1\S+`).FindString(member.expect(line, 0, "site join"))
}

func TestSiteJoin(t *testing.T) {
	member := newTestHost(t)
	member.expect("setup", 0, "member 1")
	join := "site join " + siteCode(member, "site add shop")

	// None of these uses the code up, or changes the configuration.
	for _, c := range []struct {
		name    string
		prepare func(*testShop)
		flags   string
		code    int
		want    string
	}{
		{"no package", func(s *testShop) { s.Site.User = "no-such-user" }, "", cli.ExitError, "add --data DIR"},
		{"no systemd", func(s *testShop) { s.noSystem = true }, "", cli.ExitError, "--no-start"},
		{"unknown key", func(s *testShop) { writeFile(t, s.Config, "proxi = 'a'") }, "", cli.ExitUsage, `"proxy"`},
		{"relative", func(s *testShop) { writeFile(t, s.Config, "data = 'd'") }, "", cli.ExitUsage, "absolute"},
		{"no proxy", func(*testShop) {}, "--proxy ann:hush@127.0.0.1:1", cli.ExitNoQuorum, "127.0.0.1:1"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newTestShop(t)
			c.prepare(s)
			before := s.configText()
			if said := s.expect(join+" "+c.flags, c.code, c.want); strings.Contains(said, "hush") {
				t.Errorf("the proxy's password is in %s", said)
			}
			if s.starts > 0 || s.configText() != before {
				t.Errorf("%d starts, and the configuration is %s", s.starts, s.configText())
			}
		})
	}
	member.expect("site list", 0, "invited")

	shop := newTestShop(t)
	shop.expect(join+" --device-net 127.0.0.1:9100 --address "+member.http, 0, "printer add NAME ADDRESS --site shop")
	shop.expect("config check "+shop.Config, 0, "valid for printq site run")
	newTestShop(t).expect(join, cli.ExitRefused, "code")

	// The same code serves again on the same computer, whatever went wrong after it was used.
	shop.broken = errors.New("failed")
	shop.expect(join, cli.ExitError, "the cause")
	shop.broken, shop.status = nil, "not connected as site shop: no line"
	shop.expect(join+" --timeout 100ms", cli.ExitError, "no line")

	starts := shop.starts
	shop.expect("site join --no-start --device-net 127.0.0.1:9101 "+siteCode(member, "site renew shop"), 0, "systemctl restart printq-site")
	text := shop.configText()
	if shop.starts != starts || !strings.HasPrefix(text, "# Ours.\n") || !strings.Contains(text, member.http) ||
		!strings.Contains(text, "127.0.0.1:9101") || strings.Contains(text, "127.0.0.1:9100") {
		t.Errorf("%d starts, and the configuration is %s", shop.starts-starts, text)
	}

	dir := filepath.Join(t.TempDir(), "agent")
	shop.expect("site join --data "+dir+" "+siteCode(member, "site add other"), 0, "printq site run --data "+dir)
	if shop.starts != starts || shop.configText() != text {
		t.Error("--data has touched the service")
	}

	foreign := "site join " + siteCode(member, "site add third")
	shop.expect(foreign, cli.ExitUsage, "agent of site shop, and the code is for third")
	shop.expect(foreign+" --data "+dir, cli.ExitUsage, "agent of site other")
	shop.expect(foreign+" --data "+dir+" --replace", 0, "joined as site third")
}

func TestProxyPasswordIsHidden(t *testing.T) {
	testsize.SkipQuick(t, "waits for members to start")
	member, shop := newTestHost(t), newTestShop(t)
	member.expect("setup", 0, "member 1")
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		to, err := net.Dial("tcp", member.http)
		if err != nil {
			t.Error(err)
			return
		}
		defer to.Close()
		from, _, _ := http.NewResponseController(w).Hijack()
		defer from.Close()
		io.WriteString(from, "HTTP/1.1 200 OK\r\n\r\n")
		go func() { io.Copy(to, from); to.Close() }()
		io.Copy(from, to)
	}))
	defer proxy.Close()
	if err := os.Chmod(shop.Config, 0o644); err != nil {
		t.Fatal(err)
	}
	url := "http://ann:hush@" + proxy.Listener.Addr().String()
	said := shop.expect("site join --proxy "+url+" "+siteCode(member, "site add shop --address 127.0.0.1:1"), 0, "It is connected")
	info, err := os.Stat(shop.Config)
	if err != nil || info.Mode().Perm() != 0o640 || !strings.Contains(shop.configText(), url) || strings.Contains(said, "hush") {
		t.Errorf("the configuration is %v (%v): %s\nThe command said: %s", info, err, shop.configText(), said)
	}
}
