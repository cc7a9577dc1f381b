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

// An Access holds the access tokens, the people and groups from a directory, and the networks whose clients may print without signing
// in. An Access is immutable, so any goroutine may read it. The State builds a new Access when any of its content changes.
//
// The State also builds a new Access when the cluster version, a site, a printer's settings or a device's capabilities change. Callers
// can therefore cache values that they derive from those for as long as [State.Access] returns the same pointer.
type Access struct {
	version   uint32
	authority []byte
	tokens    []*AccessToken // by id
	byHash    map[[32]byte]*AccessToken
	people    map[string]*Person        // by id
	groups    map[string]*Group         // by name
	networks  map[string][]netip.Prefix // by printer; every printer has a key
	plain     map[string][]netip.Prefix // by printer: the networks that may print without TLS
	aliases   map[string][]string       // by printer
	reprintBy map[string]string         // by printer
	sites     *Sites

	signOuts          map[string]*queuepb.SignOuts // by user
	signOutsForgotten int64
	requests          [][]byte
	unconfirmed       uint64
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
	a.unconfirmed = s.unconfirmed
	a.reprintBy = map[string]string{}
	for name, p := range s.printers {
		if len(p.aliases) > 0 {
			a.aliases[name] = namesOf(p.aliases)
		}
		a.networks[name] = nil
		a.reprintBy[name] = p.Settings.GetReprintBy()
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

// outdateCaches replaces the Access with a shallow copy, which invalidates caches that are keyed by its pointer. Copying is cheaper
// than rebuilding, which takes time in proportion to the number of printers.
func (s *State) outdateCaches() {
	if s.access != nil {
		s.access = new(*s.access)
	}
}

// Version returns the cluster version.
func (a *Access) Version() uint32 { return a.version }

// Authority returns the hash of the current certificate authority. It is empty if the cluster still uses the certificate authority that
// it was formed with.
func (a *Access) Authority() []byte { return a.authority }

// Token returns the access token whose secret has this hash, or nil. The token may have expired. The caller must not modify it.
func (a *Access) Token(sha256 [32]byte) *AccessToken { return a.byHash[sha256] }

// Tokens returns all access tokens, sorted by ID. The caller must not modify them.
func (a *Access) Tokens() []*AccessToken { return a.tokens }

// HasPrinter reports whether a printer exists.
func (a *Access) HasPrinter(name string) bool {
	_, exists := a.networks[name]
	return exists
}

// PrinterNamed corrects the case of a printer name. If no printer has exactly this name, and exactly one printer's name differs from it
// only in case, PrinterNamed returns that printer's name. Otherwise it returns name unchanged.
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

// Allows reports whether clients at an address may print to a printer without authentication.
func (a *Access) Allows(addr netip.Addr, printer string) bool {
	return isIn(addr, a.networks[printer])
}

// AllowsPlain reports whether clients at an address may print to a printer by IPP without authentication and without TLS. An empty
// printer name means any printer.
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

// renewAuthority records the hash of a new certificate authority. The authority is replaced when its key may have leaked.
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

// allowNetwork allows the clients of a network to print to a printer without authentication. If m.End is set, it revokes that
// permission.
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
	case !has && len(p.Networks) >= maxNetworks:
		return refuse("too-many", "networks", maxNetworks, len(p.Networks)+1)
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

// including adds value to a sorted set if with is true, and removes value otherwise. It returns the resulting set.
func including(set []string, value string, with bool) []string {
	if with {
		return sortedSet(append(set, value))
	}
	return slices.DeleteFunc(set, func(v string) bool { return v == value })
}
