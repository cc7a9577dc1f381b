package site

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"printq/printer/site/tunnel"
)

func TestDefaultReach(t *testing.T) {
	policy, err := Options{Dir: t.TempDir()}.policy()
	if err != nil {
		t.Fatal(err)
	}
	for address, allowed := range map[string]bool{ // none is dialed
		"192.168.251.50:9100": true, "10.251.0.9:631": true, "[fd12::9]:515": true,
		"192.168.251.1:80": false, "10.251.0.9:22": false, "192.0.2.1:9100": false, "127.0.0.1:631": false,
	} {
		if err := policy.CheckHost(address); (err == nil) != allowed {
			t.Errorf("%s: %v", address, err)
		}
	}
	windows := runtime.GOOS == "windows"
	for path, allowed := range map[string]bool{
		"/dev/usb/lp0": !windows, "/dev/ttyUSB0": !windows, "/COM40": windows, "/dev/sda": false, "/dev/usb/../sda": false, "/etc/passwd": false,
	} {
		if err := policy.CheckFile(path); (err == nil) != allowed {
			t.Errorf("%s: %v", path, err)
		}
	}
}

func TestProxyErrorsHideThePassword(t *testing.T) {
	for proxy, valid := range map[string]bool{
		"proxy:3128": true, "http://ann:12%2Fsh@proxy:3128/": true, "http://ann:12/sh@proxy:3128": false, "http://ann:12#sh@proxy": false, "ftp://ann:12@proxy": false,
	} {
		if err := (Options{Proxy: proxy}).Check(); (err == nil) != valid || err != nil && strings.Contains(err.Error(), "12") {
			t.Errorf("%s: %v", proxy, err)
		}
	}
}

func TestRosters(t *testing.T) {
	roster := func(cluster string, index uint64, addresses ...string) (r tunnel.Roster) {
		for i, address := range addresses {
			r.Members = append(r.Members, tunnel.Member{ID: uint64(i + 1), Address: address})
		}
		r.Cluster, r.Index = cluster, index
		return r
	}
	e := enrolment{Authority: make([]byte, 32), Addresses: []string{"a:1"}, Follow: true}
	for _, step := range []struct {
		roster tunnel.Roster
		want   string // the way to member 2
	}{
		{roster("c", 9, "b:1", "c:1"), "c:1 b:1 a:1"},
		{roster("c", 8, "a:1"), "c:1 b:1 a:1"}, // from a member that is behind
		{roster("c", 10), "c:1 b:1 a:1"},
		{roster("restored", 2, "d:1", ""), "d:1 a:1"},
	} {
		e.learn(step.roster)
		if got := strings.Join(e.addresses(Options{}, 2), " "); got != step.want {
			t.Errorf("after %+v: %s", step.roster, got)
		}
	}
	if e.Follow = false; !slices.Equal(e.addresses(Options{}, 2), []string{"a:1"}) {
		t.Errorf("with a public address, the agent dials %v", e.addresses(Options{}, 2))
	}
}

// The file is what the first release with sites has written.
func TestStoredEnrolment(t *testing.T) {
	const stored = `{"site":"shop","key":"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=","code":"AA==","authority":"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=",
		"addresses":["a:1"],"follow":true,"roster":{"cluster":"c","index":7,"members":[{"id":1,"address":"a:1"}]}}`
	o := Options{Dir: t.TempDir()}
	if _, err := New(o); !errors.Is(err, ErrNotJoined) {
		t.Errorf("an empty directory: %v", err)
	}
	os.WriteFile(filepath.Join(o.Dir, siteFile), []byte(stored), 0o600)
	if a, err := New(o); err != nil || a.Status() != (Status{Site: "shop", Members: 1}) {
		t.Errorf("%+v, %v", a, err)
	}
	os.WriteFile(filepath.Join(o.Dir, siteFile), []byte(stored[:50]), 0o600)
	if _, err := New(o); err == nil || !strings.Contains(err.Error(), "printq site renew") {
		t.Errorf("half a file: %v", err)
	}
}

func TestProxyRulesAreExplained(t *testing.T) {
	for _, c := range []struct {
		status        int
		offers, wants string
	}{
		{403, "", "on port 443, the only one that many proxies pass, and name that with --address"},
		{407, `NTLM, Digest realm="a, Basic b", qop=auth, Negotiate`, "only NTLM or Digest or Negotiate authentication"},
		{407, `NTLM, basic realm="a"`, "wants a password"},
	} {
		t.Run(c.offers, func(t *testing.T) {
			t.Parallel()
			proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Proxy-Authenticate", c.offers)
				w.WriteHeader(c.status)
			}))
			defer proxy.Close()
			code := tunnel.NewCode("shop", [32]byte{}, []string{proxy.Listener.Addr().String()}, false)
			err := Join(t.Context(), Options{Dir: t.TempDir(), Proxy: proxy.URL}, code)
			if !errors.Is(err, ErrUnreachable) || !strings.Contains(err.Error(), c.wants) || strings.Contains(err.Error(), "later") {
				t.Error(err)
			}
		})
	}
}

func TestOnlyADeadMemberIsLeftAlone(t *testing.T) {
	a := &Agent{lines: map[uint64]error{1: errEnded, 2: errEnded, 3: nil}}
	for via, want := range []bool{false, true, false, true} {
		if a.seemsDead(1, uint64(via)) != want {
			t.Errorf("via member %d: want %v", via, want)
		}
	}
	if a.lines[3] = errEnded; a.seemsDead(1, 1) {
		t.Error("a broken line is taken for a dead member")
	}
}
