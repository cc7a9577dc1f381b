package member

import (
	"net"
	"net/netip"
	"slices"
	"testing"
	"time"

	"printq/node/authority"
)

func TestClientNames(t *testing.T) {
	at := func(addr string) net.Listener {
		return fakeListener{addr: net.TCPAddrFromAddrPort(netip.MustParseAddrPort(addr))}
	}
	a, err := authority.New("c")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name        string
		config      Config
		http        string
		want, never []string
	}{
		{"loopback", Config{HTTP: "127.0.0.1:1"}, "127.0.0.1:1", []string{"localhost", "127.0.0.1", "::1"}, nil},
		{"an address", Config{HTTP: "10.0.0.1:1"}, "10.0.0.1:1", []string{"localhost", "10.0.0.1"}, nil},
		{"a name", Config{HTTP: "print-1:1"}, "10.0.0.1:1", []string{"print-1", "10.0.0.1"}, nil},
		{"all addresses", Config{HTTP: ":1", AdvertiseHTTP: "print.example:80"}, "[::]:1", []string{"127.0.0.1", "print.example"}, []string{"", "::"}},
		{"further names", Config{HTTP: "0.0.0.0:1", Hosts: []string{"a.example", "b.example:443", "*", "ä"}}, "0.0.0.0:1", []string{"a.example", "b.example"}, []string{"*", "ä", "0.0.0.0"}},
	} {
		m := &Member{Config: c.config, ports: ports{http: at(c.http)}}
		names := m.clientNames()
		for _, name := range c.want {
			if !slices.Contains(names, name) {
				t.Errorf("%s: %s is missing in %q", c.name, name, names)
			}
		}
		for _, name := range c.never {
			if slices.Contains(names, name) {
				t.Errorf("%s: %s is in %q", c.name, name, names)
			}
		}
		if _, err := a.Sign(time.Now(), names...); err != nil {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}

type fakeListener struct {
	net.Listener
	addr net.Addr
}

func (l fakeListener) Addr() net.Addr { return l.addr }

func TestSharedNames(t *testing.T) {
	m := &Member{Config: Config{HTTP: "10.0.0.1:8631", Hosts: []string{"Print.Example.", "b.example:443", "10.0.0.10", "[FD00::A]:631", "10.0.0.1", "localhost", "*"}}}
	if got, want := m.sharedNames(), []string{"print.example", "b.example", "10.0.0.10", "fd00::a"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
