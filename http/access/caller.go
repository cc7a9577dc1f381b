package access

import (
	"context"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"printq/printer/ticket"
	"printq/queue"
	"printq/queue/queuepb"
)

// A Caller is a client, as far as the member knows it.
type Caller struct {
	// Name is the user of its access token, a person's id, or queue.Administrator. Empty: it has not identified itself.
	Name string
	// FullName is what a person is called. It proves nothing: two people may have the same.
	FullName string
	Via      queue.Via
	// Addr is zero on the administrator's socket.
	Addr netip.Addr
	// For is the user whom the client claims to act for. The front door sets it before it asks about a job. See [Caller.Sent].
	For string
	// Deadline is when the client gives its request up; zero: never. The front door sets it.
	Deadline time.Time
	// Request identifies a request with an idempotency key, as queuepb.Command.Request does. The front door sets it.
	Request []byte

	roles  []string // of its access token or its groups
	people bool     // it could sign in with a directory's password
	all    bool     // it has every role
	local  bool     // it is on the member's own host
	trial  bool     // being local lets it print
	rules  *queue.Access

	forwarded bool // Addr is that of a proxy
	plain     bool // it is on another host, and does not use TLS

	session session // what it has signed in with; zero: nothing
}

type callerKey struct{}

// With returns a context for what is done for a caller.
func With(ctx context.Context, c *Caller) context.Context {
	return context.WithValue(ctx, callerKey{}, c)
}

// From returns the caller of a context made by With. Without one, it is a stranger, who may do nothing.
func From(ctx context.Context) *Caller {
	if c, ok := ctx.Value(callerKey{}).(*Caller); ok {
		return c
	}
	return &Caller{rules: new(queue.Access)}
}

// Roles returns the roles as an access token has them: "submit", "submit:labels" for one printer, or "submit:ward4-*".
func (c *Caller) Roles() []string {
	switch {
	case c.all:
		return queue.Roles
	case c.Name != "":
		return c.roles
	case c.local && c.trial:
		return []string{queue.RoleSubmit}
	}
	var roles []string
	for _, addr := range c.addresses() {
		for _, printer := range c.rules.Printers(addr) {
			roles = append(roles, queue.RoleSubmit+":"+printer)
		}
	}
	slices.Sort(roles)
	return slices.Compact(roles)
}

var localhost = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// addresses returns the addresses by which a printer can allow the caller. 127.0.0.1 stands for all local programs, because the name
// localhost has two addresses. It does not stand for the clients of a local proxy.
func (c *Caller) addresses() []netip.Addr {
	switch {
	case c.local:
		return []netip.Addr{c.Addr, localhost}
	case c.Addr.IsLoopback():
		return nil
	}
	return []netip.Addr{c.Addr}
}

// title returns what to call the caller in a message.
func (c *Caller) title() string {
	if c.FullName != "" {
		return strconv.Quote(c.FullName)
	}
	return c.Name
}

// everywhere stands for all printers, and somewhere for any of them, where a printer's name is expected.
const (
	everywhere = ""
	somewhere  = "*"
)

// has reports whether the caller has a role for a printer.
func (c *Caller) has(role, printer string) bool {
	switch {
	case c.all:
		return true
	case c.Name == "" && role != queue.RoleSubmit:
		return false
	case c.Name == "" && printer != somewhere:
		return c.local && c.trial || slices.ContainsFunc(c.addresses(), func(a netip.Addr) bool { return c.rules.Allows(a, printer) })
	}
	return slices.ContainsFunc(c.Roles(), func(given string) bool {
		name, only, some := strings.Cut(given, ":")
		return name == role && (!some || printer == somewhere || queue.Matches(only, printer))
	})
}

// owns reports whether something belongs to the caller. What an unknown client made belongs to nobody.
func (c *Caller) owns(owner string) bool { return c.Name != "" && c.Name == owner }

// Sees reports whether the caller may know what a job is called and whose it is. Others know that it exists, its state
// and its pages.
func (c *Caller) Sees(j *queue.Job) bool { return c.seesAll(j) || c.Sent(j) }

func (c *Caller) seesAll(j *queue.Job) bool {
	return c.owns(j.GetOwner()) || c.has(queue.RoleOperate, j.GetPrinter()) || c.has(queue.RoleAdmin, j.GetPrinter()) ||
		c.has(queue.RoleAudit, j.GetPrinter())
}

// Hide removes from a copy of a job what the caller may not know.
func (c *Caller) Hide(j *queue.Job) {
	if c.seesAll(j) {
		return
	}
	if !c.Sent(j) {
		j.Name = ""
		j.Key = ""
		j.OfKey = ""
		j.User = ""
		j.Owner = ""
		j.OwnerName = ""
		j.Sender = nil
		j.Options = slices.DeleteFunc(slices.Clone(j.Options), func(o *queuepb.Option) bool { return o.Name == ticket.Account })
	}
	// With the hash, a neighbor at the sender's address could guess a short document. The key of an LPD job contains a hash, too.
	j.Sha256 = nil
	j.Key = ShownKey(j.Key)
	j.OfKey = ShownKey(j.OfKey)
	j.KeyOwner = nil
}

// LoginOf returns the user name of the person with an id, or "" if the id is not a person's.
func (c *Caller) LoginOf(id string) string { return c.rules.Person(id).GetAccount().GetLogin() }

// MayLook reports whether the caller may see printers and jobs, and not only what printers offer.
func (c *Caller) MayLook() bool { return len(c.Roles()) > 0 && !c.onlyScrapes() }

// onlyScrapes reports whether metrics is the caller's only role.
func (c *Caller) onlyScrapes() bool {
	other := func(role string) bool { return role != queue.RoleMetrics }
	return !c.all && len(c.roles) > 0 && !slices.ContainsFunc(c.roles, other)
}

// MayWatch reports whether the caller may see how the cluster works.
func (c *Caller) MayWatch() bool { return c.mayHave(Watch, everywhere) }

// MayAudit reports whether the caller may read the log lines about a printer, or with an empty name, those about none.
func (c *Caller) MayAudit(printer string) bool { return c.has(queue.RoleAudit, printer) }

// MayPrint reports whether the caller may print at a printer.
func (c *Caller) MayPrint(printer string) bool { return c.has(queue.RoleSubmit, printer) }

// OwnsSubscription reports whether the caller may renew or end a subscription.
func (c *Caller) OwnsSubscription(s *queue.Subscription) bool {
	return s.GetOwner() == "" || c.owns(s.GetOwner()) || c.has(queue.RoleOperate, s.GetPrinter())
}
