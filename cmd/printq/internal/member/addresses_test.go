package member

import (
	"context"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"testing"
	"time"

	"printq/cmd/printq/internal/config"
	"printq/node"
)

func (c *Config) addressesNow() node.Addresses {
	return node.Addresses{HTTP: c.HTTP, Peer: c.Peer, AdvertiseHTTP: c.AdvertiseHTTP, AdvertisePeer: c.AdvertisePeer}
}

// found runs the only member of a new cluster until it has announced its addresses, and returns where it listened.
func found(t *testing.T, c Config) (httpAddr, peerAddr string) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	c.ID, c.Members, c.Secret, c.HTTP, c.Peer = 1, map[uint64]string{1: "127.0.0.1:1"}, config.NewSecret(), "127.0.0.1:0", "127.0.0.1:0"
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	m, err := New(ctx, c, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	ended := start(func() error { return m.Run(ctx) })
	for list := m.node.Members(); len(list) == 0 || list[0].GetHttp() == ""; list = m.node.Members() {
		select {
		case err := <-ended:
			t.Fatal(err)
		case <-time.After(10 * time.Millisecond):
		}
	}
	stop()
	if err := <-ended; err != nil {
		t.Fatal(err)
	}
	return m.ports.http.Addr().String(), m.ports.peer.Addr().String()
}

func TestFounderRemembersItsAddresses(t *testing.T) {
	dir := t.TempDir()
	const public = "print.invalid:443"
	httpAddr, peerAddr := found(t, Config{Dir: dir, AdvertiseHTTP: public})
	check := func(name string, c Config, want node.Addresses) {
		t.Helper()
		c.Dir = dir
		if err := c.Recall(); err != nil || c.addressesNow() != want || !c.Joined {
			t.Errorf("%s: %+v, needs no secret: %v, %v", name, c.addressesNow(), c.Joined, err)
		}
	}
	check("only --data", Config{}, node.Addresses{HTTP: httpAddr, Peer: peerAddr, AdvertiseHTTP: public})
	check("--http", Config{HTTP: ":0"}, node.Addresses{HTTP: ":0", Peer: peerAddr})
	check("--insecure", Config{Insecure: true}, node.Addresses{HTTP: "127.0.0.1:8631", Peer: peerAddr})

	if err := os.Remove(filepath.Join(dir, "ADDRESSES")); err != nil {
		t.Fatal(err)
	}
	check("older release", Config{}, node.Addresses{HTTP: ":443", Peer: peerAddr, AdvertiseHTTP: public})
	check("older release, same flags", Config{AdvertiseHTTP: public}, node.Addresses{HTTP: "127.0.0.1:8631", Peer: peerAddr, AdvertiseHTTP: public})
}

func TestInferAfterFallingBackToLoopback(t *testing.T) {
	got := new(Config).inferAddresses("127.0.0.1:8631", "127.0.0.1:8632", "a.invalid:7000")
	if want := (node.Addresses{HTTP: ":8631", Peer: ":7000", AdvertiseHTTP: "a.invalid:8631", AdvertisePeer: "a.invalid:7000"}); got != want {
		t.Errorf("%+v", got)
	}
}

func TestPublish(t *testing.T) {
	for _, c := range []struct {
		Config
		host string
		want node.Addresses
	}{
		{Config{}, "127.0.0.1", node.Addresses{HTTP: ":8631", Peer: "127.0.0.1:8632", AdvertiseHTTP: "127.0.0.1:8631"}},
		{Config{}, "a.invalid", node.Addresses{HTTP: ":8631", Peer: ":8632", AdvertiseHTTP: "a.invalid:8631", AdvertisePeer: "a.invalid:8632"}},
		{Config{HTTP: "0.0.0.0:443", Peer: "[::1]:9"}, "", node.Addresses{HTTP: "0.0.0.0:443", Peer: "[::1]:9", AdvertiseHTTP: "[::1]:443"}},
	} {
		if err := c.Publish(c.host); err != nil || c.addressesNow() != c.want {
			t.Errorf("%q: %+v, %v", c.host, c.addressesNow(), err)
		}
	}
}

func TestOnlyAddress(t *testing.T) {
	for _, c := range []struct {
		all  []string
		want string // empty: an error
	}{
		{[]string{"127.0.0.1", "::1", "fe80::1", "169.254.0.1"}, ""},
		{[]string{"127.0.0.1", "fd00::1", "10.0.0.1"}, "10.0.0.1"},
		{[]string{"127.0.0.1", "fd00::1", "fe80::1"}, "fd00::1"},
		{[]string{"10.0.0.1", "172.17.0.1"}, ""},
	} {
		var all []netip.Addr
		for _, text := range c.all {
			all = append(all, netip.MustParseAddr(text))
		}
		if got, err := onlyAddress(all); got != c.want || (err == nil) != (c.want != "") {
			t.Errorf("%v: %q, %v", c.all, got, err)
		}
	}
}
