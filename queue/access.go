package queue

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"net/netip"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

// An Access has the access tokens, the people and groups of a directory, and the networks whose clients may print without signing
// in. It never changes: the State makes a new one when something in it does. So any goroutine can look up a client in it.
//
// There is also a new one when the cluster version, a site, a printer's settings or a device's capabilities change. What is derived
// from these can be cached for as long as the Access stays the same.
type Access struct {
	version   uint32
	authority []byte
	tokens    []*AccessToken // by id
	byHash    map[[32]byte]*AccessToken
	people    map[string]*Person        // by id
	groups    map[string]*Group         // by name
	networks  map[string][]netip.Prefix // by printer; each printer is in it
	plain     map[string][]netip.Prefix // by printer: those of its networks that need no TLS
	aliases   map[string][]string       // by printer
	sites     *Sites

	signOuts          map[string]*queuepb.SignOuts // by user
	signOutsForgotten int64
	requests          [][]byte
}

// Access returns who may do what after the last applied entry.
func (s *State) Access() *Access {
	if s.access != nil {
		return s.access
	}
	a := &Access{version: s.version, authority: s.authority, byHash: make(map[[32]byte]*AccessToken, len(s.accessTokens)), networks: make(map[string][]netip.Prefix)}
	for _, x := range s.accessTokens {
		if x.shared == nil {
			x.shared = proto.Clone(x).(*AccessToken)
		}
		a.tokens = append(a.tokens, x.shared)
		a.byHash[[32]byte(x.Sha256)] = x.shared
	}
	slices.SortFunc(a.tokens, func(x, y *AccessToken) int { return cmp.Compare(x.Id, y.Id) })
	a.people, a.groups = s.people.share(), s.shareGroups()
	a.sites, a.requests = s.Sites(), s.requests.Hashes
	a.signOuts, a.signOutsForgotten = s.shareSignOuts(), s.signOutsForgotten
	a.aliases, a.plain = map[string][]string{}, map[string][]netip.Prefix{}
	for name, p := range s.printers {
		if len(p.aliases) > 0 {
			a.aliases[name] = namesOf(p.aliases)
		}
		a.networks[name] = nil
		for _, text := range p.Networks {
			a.networks[name] = append(a.networks[name], netip.MustParsePrefix(text))
		}
		for _, text := range p.PlainNetworks {
			a.plain[name] = append(a.plain[name], netip.MustParsePrefix(text))
		}
	}
	s.access = a
	return a
}

// outdateCaches makes a new Access with the same content. Building one takes time in proportion to the number of printers.
func (s *State) outdateCaches() {
	if s.access != nil {
		s.access = new(*s.access)
	}
}

// Version returns the cluster version.
func (a *Access) Version() uint32 { return a.version }

// Authority returns the hash of the current certificate authority. Empty: the one that was made when the cluster was
// formed.
func (a *Access) Authority() []byte { return a.authority }

// Token returns the token whose random bytes have this hash; nil if there is none. It may have expired. The result is
// only to be read.
func (a *Access) Token(sha256 [32]byte) *AccessToken { return a.byHash[sha256] }

// Tokens returns all tokens by id. They are only to be read.
func (a *Access) Tokens() []*AccessToken { return a.tokens }

// HasPrinter reports whether a printer exists.
func (a *Access) HasPrinter(name string) bool {
	_, exists := a.networks[name]
	return exists
}

// PrinterNamed returns the name of the printer that somebody means: name itself, unless there is no such printer, and
// exactly one whose name differs only in case.
func (a *Access) PrinterNamed(name string) string {
	if a.HasPrinter(name) {
		return name
	}
	var alike []string
	for printer := range a.networks {
		if strings.EqualFold(printer, name) {
			alike = append(alike, printer)
		}
	}
	if len(alike) != 1 {
		return name
	}
	return alike[0]
}

// Allows reports whether clients at an address may print at a printer without saying who they are.
func (a *Access) Allows(addr netip.Addr, printer string) bool {
	return isIn(addr, a.networks[printer])
}

// AllowsPlain reports whether they may also do so by IPP without TLS. An empty name stands for any printer.
func (a *Access) AllowsPlain(addr netip.Addr, printer string) bool {
	if printer != "" {
		return isIn(addr, a.plain[printer])
	}
	for _, networks := range a.plain {
		if isIn(addr, networks) {
			return true
		}
	}
	return false
}

func isIn(addr netip.Addr, networks []netip.Prefix) bool {
	addr = addr.Unmap().WithZone("")
	return slices.ContainsFunc(networks, func(p netip.Prefix) bool { return p.Contains(addr) })
}

// Printers returns the names of the printers for which Allows reports true.
func (a *Access) Printers(addr netip.Addr) (names []string) {
	for name := range a.networks {
		if a.Allows(addr, name) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// renewAuthority replaces the certificate authority, because somebody else may have its key.
func (t *transition) renewAuthority(m *queuepb.RenewAuthority) error {
	switch {
	case len(m.Sha256) != sha256.Size:
		return refuse("sha256", sha256.Size, len(m.Sha256))
	case bytes.Equal(m.Sha256, t.authority):
		return nil
	}
	t.authority, t.access = bytes.Clone(m.Sha256), nil
	t.begin("authority-renewed", "", 0)
	t.str("sha256", hex.EncodeToString(m.Sha256))
	t.cause(m.Cause)
	t.end()
	return nil
}

// allowNetwork lets clients of a network print at a printer without saying who they are, or ends that.
func (t *transition) allowNetwork(m *queuepb.AllowNetwork) error {
	p := t.printers[m.Printer]
	if p == nil {
		return refuse("no-printer", m.Printer)
	}
	networks, err := networksOf([]string{m.Network})
	if err != nil {
		return err
	}
	text := networks[0]
	has, plain := slices.Contains(p.Networks, text), m.Plain && !m.End
	switch {
	case m.End && !has:
		return refuse("network-not-allowed", text, p.Name)
	case !m.End && has && plain == slices.Contains(p.PlainNetworks, text):
		return nil
	case !has && len(p.Networks) >= MaxNetworks:
		return refuse("too-many", "networks", MaxNetworks, len(p.Networks)+1)
	}
	kind := "network-allowed"
	if m.End {
		kind = "network-ended"
	}
	p.Networks, p.PlainNetworks = including(p.Networks, text, !m.End), including(p.PlainNetworks, text, plain)
	t.access = nil
	t.configChanged(p)
	t.begin(kind, p.Name, 0)
	t.str("network", text)
	if plain {
		t.flag("plain", true)
	}
	t.cause(m.Cause)
	t.end()
	return nil
}

// including returns a sorted set with or without a value.
func including(set []string, value string, with bool) []string {
	if with {
		return sortedSet(append(set, value))
	}
	return slices.DeleteFunc(set, func(v string) bool { return v == value })
}
