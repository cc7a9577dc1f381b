package member

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"time"

	"printq/http"
	"printq/http/access"
	"printq/http/access/ldap"
	"printq/http/access/oidc"
	"printq/http/intake"
	"printq/http/raw"
	"printq/http/wire"
	"printq/internal/expiry"
	"printq/node"
)

// Config is what a member is told at its start. All addresses are HOST:PORT. Errors call the fields by the flags of
// printq serve that set them.
type Config struct {
	// ID is this member's number, from 1. Required, unless the data directory or Join says it.
	ID uint64
	// BootstrapID is this member's number in Members. If it is set, both count only while Dir is empty and Join is nil.
	// Recall clears it, unless ID is set as well.
	BootstrapID uint64
	// Dir is the data directory, which is made if it does not exist. Required.
	Dir string
	// Members are the peer addresses of a new cluster's members, by id. They are needed only while Dir is empty.
	Members map[uint64]string
	// Join is an invitation to a running cluster. It counts only while Dir is empty. nil: none.
	Join *access.Invitation
	// Spare says that a member that joins votes only in the place of a silent one.
	Spare bool
	// Joined says that the member needs no secret: it joins a running cluster, or belongs to one that knows its key. Recall sets it.
	Joined bool
	// Secret is known to all members of the cluster and to nobody else. It is a word of at least 26 random characters.
	// Required.
	Secret string

	// HTTP and Peer are where this member listens for clients and for the other members. Empty: Recall finds an address.
	HTTP, Peer string
	// AdvertiseHTTP and AdvertisePeer are where others reach these ports. Empty: where this member listens.
	AdvertiseHTTP, AdvertisePeer string
	// SharedAddress is an IPv4 address in the members' subnet, which the leader holds. Zero: none.
	SharedAddress netip.Addr
	// Zone is the place that this member may fail with, such as a building.
	Zone string
	// IPP and IPPS are further ports like HTTP, and LPD is one for that protocol. Empty: none.
	IPP, IPPS, LPD string
	// Raw are ports that take documents without any protocol.
	Raw []RawPort
	// Pprof is a loopback address for Go's profiles. Empty: none, and nothing is sampled.
	Pprof string
	// Insecure lets anybody who reaches a port do anything, without TLS as well.
	Insecure bool
	// Service says that the member runs as a service, and so is not a trial.
	Service bool

	// CertFile and KeyFile are the certificate and key that clients see, in PEM. Empty: the cluster's authority signs one.
	CertFile, KeyFile string
	// Hosts are names by which clients may address this member, beside its addresses. See http.Options.AllowedHosts.
	Hosts []string
	// Origins are web applications whose pages may call this member. See http.Options.AllowedOrigins.
	Origins []string
	// Proxies are the addresses or networks of load balancers that name their clients by the PROXY protocol. Empty: none.
	Proxies []string
	// Advertise announces the printers on the local network while this member leads.
	Advertise bool
	// ClaimMopria announces mopria-certified to IPP clients, although printq is not certified.
	ClaimMopria bool
	// FetchFrom are the URIs below which IPP clients may name documents for this member to fetch.
	FetchFrom []string

	// LDAP is the directory in which people have their accounts. Zero: none.
	LDAP ldap.Config
	// OIDC is the OpenID provider at which people sign in to the console. Zero: none.
	OIDC oidc.Settings

	// Sessions limits how long people stay signed in.
	Sessions access.SessionLimits
	// SessionEndsWithBrowser lets browsers forget their session when they are closed.
	SessionEndsWithBrowser bool

	// MaxDocument is the largest document, in bytes. 0: 4 GiB - 1.
	MaxDocument int64
	// RetainEntries is how many log entries are kept for members that are behind. 0: as many as fit in 256 MiB.
	RetainEntries uint64
	// EraseWithin is the time within which a document leaves all files once it is no longer kept. 0: 1 hour.
	EraseWithin time.Duration
	// LowDisk is the free disk space, in bytes, below which new documents are refused. 0: 1 GiB.
	LowDisk uint64
	// RequestTimeout is how long a request waits to be committed. 0: 30 s.
	RequestTimeout time.Duration

	// DevicePaths are the only paths at and below which devices may use files. Empty: trays may be in the folder in which
	// the member was started if it listens on loopback only, and there are no other files.
	DevicePaths []string
	// DeviceNets are the only addresses that devices may have, see reach.Options. Empty: all but this host and link-local
	// addresses.
	DeviceNets []string
	// DeviceSecrets is a file with the passwords of devices. Empty: none.
	DeviceSecrets string
	// Poll is how often each idle device is asked for its state and supplies. 0: never.
	Poll time.Duration

	// Version is what this program calls itself.
	Version string
	// DroppedMessages returns how many of the logger's messages were lost. Nil means none.
	DroppedMessages func() uint64

	certificates *expiry.Servers // of those that the member connects to; set by New
}

// SetSharedAddress sets SharedAddress from the value of its flag.
func (c *Config) SetSharedAddress(text string) error {
	addr, err := netip.ParseAddr(text)
	if text != "" && (err != nil || !addr.Is4() || !addr.IsGlobalUnicast()) {
		return errors.New("write a free IPv4 address in the members' subnet, such as 10.0.0.10")
	}
	c.SharedAddress = addr
	return nil
}

// A RawPort takes documents for one printer.
type RawPort struct {
	Addr, Printer string
	End           raw.End
}

// Check reports the first setting that is missing or wrong. It opens no port, and reads only certificates and
// passwords.
func (c *Config) Check() error {
	switch {
	case c.Dir == "":
		return errors.New("--data is missing: name the directory where this member keeps its data")
	case c.BootstrapID != 0 && c.ID != 0:
		return errors.New("give either --id or --bootstrap-id, not both")
	case c.Join != nil && (c.ID != 0 || len(c.Members) > 0):
		return errors.New("--join gives this member its id, and needs no list of members: leave out --id and --cluster")
	case c.ID == 0 && c.Join == nil:
		return fmt.Errorf("the data directory %s is empty: start with the line that printq member add prints on a machine of the cluster, "+
			"or that printq member replace N prints if this member has lost its disk; to form a new cluster, give --id and --cluster, "+
			"or with the package run printq setup", c.Dir)
	case c.HTTP == "" || c.Peer == "":
		return errors.New("--http and --peer must not be empty")
	case c.SharedAddress.IsValid() && hostIn(c.HTTP) != "":
		return fmt.Errorf("clients could not reach the shared address, because this member listens only on %s: add --http :%d", c.HTTP, clientPort)
	case c.EraseWithin != 0 && c.EraseWithin < time.Second:
		return fmt.Errorf("--erase-within must be at least 1s, got %v", c.EraseWithin)
	case c.Poll != 0 && c.Poll < time.Second:
		return fmt.Errorf("--poll must be 0 or at least 1s, got %v", c.Poll)
	case c.Pprof != "" && !http.IsLoopback(c.Pprof):
		return fmt.Errorf("--pprof %s can be reached from other hosts: use a loopback address such as 127.0.0.1:6060", c.Pprof)
	}
	for _, a := range c.addresses() {
		if err := CheckAddress(a.flag, a.addr); err != nil {
			return err
		}
	}
	if err := c.Sessions.Check(); err != nil {
		return err
	}
	if _, err := intake.NewFetcher(c.FetchFrom...); err != nil {
		return fmt.Errorf("--fetch-from: %w", err)
	}
	if _, err := wire.ParseProxies(c.Proxies); err != nil {
		return fmt.Errorf("--proxy: %w", err)
	}
	if _, err := c.deviceRules(); err != nil {
		return err
	}
	people, err := c.newDirectory()
	if err != nil {
		return err
	}
	if _, err := c.newOpenID(people, nil); err != nil {
		return err
	}
	return c.checkCertificate()
}

// DryRun is Recall and Check for a member that is not to start. Unlike them it uses no network, and accepts a data directory
// that nothing says how to fill, which it reports as empty.
func (c *Config) DryRun() (empty bool, err error) {
	known, err := c.recall()
	if err != nil {
		return false, err
	}
	c.listenAt("127.0.0.1", clientPort)
	fresh := known.Member == 0 && c.Join == nil
	if empty = fresh && c.ID == 0 && len(c.Members) == 0; empty {
		c.ID, c.Joined = 1, true
	}
	if err := c.Check(); err != nil || empty || !fresh {
		return empty, err
	}
	return false, node.CheckMembers(c.ID, c.Members)
}

// addresses returns where this member listens and where it says that it does.
func (c *Config) addresses() []address {
	addrs := []address{
		{"--http", c.HTTP},
		{"--peer", c.Peer},
		{"--advertise-http", c.AdvertiseHTTP},
		{"--advertise-peer", c.AdvertisePeer},
		{"--ipp", c.IPP},
		{"--ipps", c.IPPS},
		{"--lpd", c.LPD},
	}
	for _, r := range c.Raw {
		addrs = append(addrs, address{"--raw", r.Addr})
	}
	return addrs
}

// PeersOnLoopback reports whether only members on this machine can reach this one.
func (c *Config) PeersOnLoopback() bool {
	return http.IsLoopback(c.Peer) && (c.AdvertisePeer == "" || http.IsLoopback(c.AdvertisePeer))
}

// An address is the value of a flag; it may be empty.
type address struct{ flag, addr string }

// CheckAddress returns an error unless the value of a flag is empty or HOST:PORT.
func CheckAddress(flag, addr string) error {
	if addr == "" {
		return nil
	}
	_, port, err := net.SplitHostPort(addr)
	if err == nil {
		_, err = net.LookupPort("tcp", port)
	}
	if err != nil {
		return fmt.Errorf("%s must be HOST:PORT, such as 127.0.0.1:8631, got %q", flag, addr)
	}
	return nil
}
