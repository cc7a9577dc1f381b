package access

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	nethttp "net/http"
	"net/netip"
	"strings"
	"sync/atomic"
	"time"

	"printq/http/access/directory"
	"printq/node"
	"printq/node/authority"
	"printq/queue"
	"printq/queue/queuepb"
)

// A Node is the member behind a Gate.
type Node interface {
	// Access returns who may do what, as of what is applied on this member.
	Access() *queue.Access
	// FormerToken returns the access token that has this hash, even if the token has expired. It returns nil if there is none.
	FormerToken(hash [32]byte) *queue.AccessToken
	// Propose records the people who sign in, and the sessions that end.
	Propose(ctx context.Context, cmd *queuepb.Command, payload []byte) (node.Answer, error)
	Barrier(ctx context.Context) (node.Position, error)
	Job(id uint64) (*node.JobStatus, error)
	// Authority returns the cluster's certificate authority, or waits until this member has it.
	Authority(ctx context.Context) (*authority.Authority, error)
}

// Options configure a Gate. Node is required.
type Options struct {
	Node Node
	// Secret is the cluster's secret, from which the administrator's token is derived. Empty: there is no such token.
	Secret string
	// Insecure lets anybody do anything. Tokens then only say who owns what.
	Insecure bool
	// Trial lets clients on loopback print at every printer without signing in. It is only for a member that no proxy stands in front
	// of, because the clients of a proxy on the member's host come from loopback too.
	Trial bool
	// Directory checks the passwords of people. nil: a password can only be an access token.
	Directory directory.Directory
	// Sessions limits how long sessions last.
	Sessions SessionLimits
	// Logger defaults to slog.Default().
	Logger *slog.Logger
}

// A Gate finds out who asks, and whether that client may do what it asks for. Its methods may be called from any
// goroutine.
type Gate struct {
	node          Node
	administrator *[32]byte // the hash of its token; nil: there is none
	insecure      bool
	trial         bool
	failures      *failures
	wrongCodes    *throttle
	logger        *slog.Logger
	limits        SessionLimits
	directory     directory.Directory // nil: none
	*heard                            // nil without a directory
}

// heard is what a member remembers of the directory's answers.
type heard struct {
	throttle *throttle
	salt     [32]byte                   // of the keys of verdicts
	verdicts answers[[32]byte, verdict] // on the passwords of HTTP Basic
	enabled  answers[epoch, bool]       // whether an account may still be used
	pings    answers[struct{}, string]  // what is wrong with the directory
	down     atomic.Bool                // it did not answer the last question
	outage   atomic.Pointer[string]     // the Code of a failed ping, until the directory answers again
}

// New returns a Gate.
func New(o Options) (*Gate, error) {
	if o.Node == nil {
		return nil, errors.New("access: the option Node is required")
	}
	if err := o.Sessions.Check(); err != nil {
		return nil, err
	}
	o.Sessions.Time = cmp.Or(o.Sessions.Time, SessionTime)
	logger := cmp.Or(o.Logger, slog.Default())
	var administrator *[32]byte
	if o.Secret != "" {
		administrator = new(AdministratorToken(o.Secret).Hash())
	}
	g := &Gate{
		node: o.Node, administrator: administrator, insecure: o.Insecure, failures: newFailures(logger), logger: logger,
		directory: o.Directory, limits: o.Sessions, wrongCodes: newThrottle(), trial: o.Trial,
	}
	if g.directory != nil {
		g.heard = &heard{throttle: newThrottle(), salt: NewToken()}
	}
	return g, nil
}

// Insecure reports whether anybody may do anything.
func (g *Gate) Insecure() bool { return g.insecure }

// ForLocalPort returns the Gate for a port that its owner has opened on loopback for one printer. Local clients may print there.
func (g *Gate) ForLocalPort() *Gate {
	local := *g
	local.trial = true
	return &local
}

// At returns the caller for a client of a protocol in which nobody can say who they are.
func (g *Gate) At(addr net.Addr, via queue.Via) *Caller {
	c := &Caller{Via: via, all: g.insecure, trial: g.trial, people: g.directory != nil, rules: g.node.Access()}
	if at, err := netip.ParseAddrPort(addr.String()); err == nil {
		c.Addr = at.Addr().Unmap().WithZone("")
		c.local = c.Addr.IsLoopback()
	}
	return c
}

// Caller returns the client that sent an HTTP request. It fails if the client names itself by a token or a password
// that does not count.
func (g *Gate) Caller(r *nethttp.Request, via queue.Via) (*Caller, error) {
	if _, socket := r.Context().Value(nethttp.LocalAddrContextKey).(*net.UnixAddr); socket {
		return &Caller{Name: queue.Administrator, Via: queue.ViaSocket, all: true, rules: g.node.Access()}, nil
	}
	c := g.Stranger(r, via)
	if c.plain { // not even a cookie counts
		return c, nil
	}
	if text := credentials(r); text != "" {
		if err := g.signInWith(r, c, text); err != nil && !g.insecure {
			return nil, err
		}
	} else if text = cookie(r); text != "" {
		// A browser sends it unasked, also when it has ended or belongs to another cluster on this host.
		if err := g.signIn(r, c, text); err != nil && !errors.Is(err, ErrSignIn) && !errors.Is(err, ErrDenied) {
			return nil, err
		}
	}
	return c, nil
}

// Stranger returns the client that sent an HTTP request over the network, as if it had not said who it is.
func (g *Gate) Stranger(r *nethttp.Request, via queue.Via) *Caller {
	c := g.At(remote(r.RemoteAddr), via)
	// A proxy passes on what others ask.
	c.forwarded = r.Header.Get("Forwarded") != "" || r.Header.Get("X-Forwarded-For") != ""
	c.local, c.plain = c.local && !c.forwarded, IsPlain(r)
	return c
}

// signInWith signs the caller in by the credentials of its Authorization header.
func (g *Gate) signInWith(r *nethttp.Request, c *Caller, text string) error {
	if g.directory != nil && !isCredential(text) {
		if login, password, ok := r.BasicAuth(); ok {
			return g.signInBasic(r.Context(), c, login, password)
		}
	}
	return g.signIn(r, c, text)
}

// remote is the address of a client as net/http writes it.
type remote string

func (remote) Network() string  { return "tcp" }
func (a remote) String() string { return string(a) }

// credentials returns the token or the password in a request; empty: there is none. With a token as the password, the user name of
// HTTP Basic does not matter: print dialogs fill in the name at the client's own system. Otherwise the user name may be the token.
func credentials(r *nethttp.Request) string {
	if login, password, ok := r.BasicAuth(); ok {
		if isCredential(login) && !isCredential(password) {
			return login
		}
		return password
	}
	scheme, text, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if strings.EqualFold(scheme, "Bearer") {
		return text
	}
	return ""
}

// signInTimeout is how long a request may wait for what this member has to know of its caller: a token that was just made,
// or the key that seals sessions.
const signInTimeout = 2 * time.Second

// signIn gives the caller the name and the roles of an access token or a session.
func (g *Gate) signIn(r *nethttp.Request, c *Caller, text string) error {
	shown, err := g.parseCredentials(r.Context(), text)
	if errors.Is(err, ErrSignIn) {
		return g.failures.add(c, "malformed", err)
	} else if err != nil {
		return fmt.Errorf("check who signs in: %w", err)
	}
	if shown.wasShown() && !time.Now().Before(shown.until) || g.hasEnded(shown) { // which is no failed sign-in
		return errSessionEnded
	}
	if shown.person != "" {
		return g.failed(c, g.resumePerson(r.Context(), c, shown))
	}
	hash := shown.token
	if c.local && g.isAdministrator(hash) {
		c.Name = queue.Administrator
		c.all = true
		c.session = shown
		return nil
	}
	known := c.rules.Token(hash)
	if known == nil { // it may have been made through another member just now
		if err := g.catchUp(r.Context()); err != nil {
			return fmt.Errorf("look up the access token: %w", err)
		}
		c.rules = g.node.Access()
		known = c.rules.Token(hash)
	}
	if name := g.expiredToken(hash, known); name != "" {
		return g.failures.expired(c, name)
	}
	if known == nil {
		return g.failures.add(c, "unknown", refuse(ErrSignIn, "the access token is not known here: it was revoked, has expired or belongs to another cluster"))
	}
	c.Name = known.Name
	c.setRoles(known.Roles)
	c.session = shown
	return nil
}

// expiredToken returns the name of a token if it has expired. known is nil if the queue does not have it, or no longer.
func (g *Gate) expiredToken(hash [32]byte, known *queue.AccessToken) string {
	if known == nil {
		known = g.node.FormerToken(hash)
	}
	if known.GetExpires() == 0 || known.GetExpires() > time.Now().UnixNano() {
		return ""
	}
	return known.Name
}

// catchUp waits until this member has applied all that is committed.
func (g *Gate) catchUp(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, signInTimeout)
	defer cancel()
	_, err := g.node.Barrier(ctx)
	return cmp.Or(noQuorum(err), err)
}

// noQuorum gives a wait that was given up the reason for it.
func noQuorum(err error) error {
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("%w: this member cannot reach the others", node.ErrNoQuorum)
	}
	return nil
}

func (g *Gate) isAdministrator(hash [32]byte) bool {
	return g.administrator != nil && *g.administrator == hash
}
