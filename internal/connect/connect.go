// Package connect makes the connections of package client: it parses the names of servers, dials them and checks who they
// are. It also has the client options that only the command line uses. It depends on the standard library alone.
package connect

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"time"
)

// DefaultPort is the port of a server that is given without one.
const DefaultPort = "8631"

// Settings are what the options of a client set.
type Settings struct {
	// Servers are base URLs. They are known before the options run.
	Servers []string
	// Token and CA, which is in PEM, are the identity of a program. They count if Identity is nil.
	Token    string
	CA       []byte
	Identity Identity
	// Stale makes all requests ask for what one server knows, which needs no quorum.
	Stale bool
	// CommandLine makes errors name the flags and commands of printq.
	CommandLine bool

	sockets sockets
}

// As is the option for a user of the command line. identify gets the servers.
func As[I Identity](identify func(servers []string) I) func(*Settings) {
	return func(s *Settings) { s.Identity, s.CommandLine = identify(s.Servers), true }
}

// Stale is the option that sets Settings.Stale.
func Stale(on bool) func(*Settings) { return func(s *Settings) { s.Stale = on } }

// Parse returns the settings for a list of servers, as client.New takes it.
func Parse(servers string) (*Settings, error) {
	s := &Settings{sockets: sockets{}}
	for server := range strings.SplitSeq(servers, ",") {
		if server = strings.TrimSpace(server); server == "" {
			continue
		}
		if isPath(server) {
			s.Servers = append(s.Servers, s.sockets.add(server))
			continue
		}
		base, err := baseURL(server)
		if err != nil {
			return nil, err
		}
		s.Servers = append(s.Servers, base)
	}
	if len(s.Servers) == 0 {
		return nil, errors.New("no member given: use --server HOST:PORT or set PRINTQ_SERVER")
	}
	return s, nil
}

// Transport completes the settings, and returns the transport for their servers.
func (s *Settings) Transport() (_ *http.Transport, err error) {
	if s.Identity == nil {
		if s.Identity, err = newProgram(s); err != nil {
			return nil, err
		}
	}
	dialer := &net.Dialer{Timeout: 2 * time.Second}
	return &http.Transport{
		DialContext: s.dial(dialer), DialTLSContext: s.dialTLS(dialer), MaxIdleConnsPerHost: 1024, WriteBufferSize: 64 << 10,
		DisableCompression: true,
	}, nil
}

func baseURL(server string) (string, error) {
	if !strings.Contains(server, "://") {
		scheme := "https://"
		if host, _, _ := strings.Cut(server, "/"); IsLoopback(host) {
			scheme = "http://"
		}
		server = scheme + server
	}
	u, err := url.Parse(server)
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return "", fmt.Errorf("server must be HOST:PORT or a URL, got %q", server)
	}
	if u.Port() == "" {
		u.Host = net.JoinHostPort(u.Hostname(), DefaultPort)
	}
	return u.Scheme + "://" + u.Host + strings.TrimSuffix(u.Path, "/"), nil
}

// HostOf returns the host from host, host:port, [v6] or [v6]:port.
func HostOf(addr string) string {
	if host, _, err := net.SplitHostPort(addr); err == nil {
		return host
	}
	return strings.TrimSuffix(strings.TrimPrefix(addr, "["), "]")
}

// IsLoopback reports whether a listener on addr (host:port) can only be reached from this host. It returns false for an
// empty host and for all names but localhost.
func IsLoopback(addr string) bool {
	host := HostOf(addr)
	if strings.EqualFold(host, "localhost") {
		return true
	}
	ip, err := netip.ParseAddr(host)
	return err == nil && ip.Unmap().IsLoopback()
}
