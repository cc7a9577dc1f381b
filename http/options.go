package http

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"printq/http/access"
	"printq/http/access/oidc"
	"printq/http/rest/cluster"
	"printq/http/rest/jobs"
	"printq/http/sitehub"
	"printq/http/wire"
	"printq/node"
	"printq/printer/detect"
	"printq/printer/preview"
	"printq/queue"
	"printq/queue/queuepb"
)

// Options configure a Server. Zero values select the defaults given with each field.
type Options struct {
	// Node is the member that the server speaks for, and Member is its id. Both are required.
	Node   Node
	Member uint64
	// Access decides who may do what. Required.
	Access *access.Gate
	// CheckDevice validates the URI of a device when a printer is set (see printer.Opener). Default: no check.
	CheckDevice func(uri string) error
	// Detect finds out what printer is at an address. Default: requests for that are answered with 404.
	Detect func(ctx context.Context, address string) (detect.Result, error)
	// DetectAtSite does the same in the network of a site, with the same default.
	DetectAtSite func(ctx context.Context, site, address string) (detect.Result, error)
	// SiteConnections returns the leader's tunnels by site. Default: the API does not say whether a site is connected.
	SiteConnections func(context.Context) (map[string]sitehub.Connection, error)

	// MaxDocument is the size of the largest document, in bytes. Larger ones are answered with 413. Default: 4 GiB - 1.
	MaxDocument int64
	// Limiter limits the connections. Default: a new one, for this server alone.
	Limiter *wire.Limiter
	// MaxRequests limits the requests in progress, except for log streams and for requests that wait for their clients.
	// One address may have half of them. More are answered with 503 and Retry-After. Default: 4096.
	MaxRequests int
	// MaxTails limits the open log streams in the same way. Default: 4096.
	MaxTails int
	// MaxHeader is the size of the largest request header, in bytes. Larger ones get a 431. Default: 64 KiB.
	MaxHeader int

	// HeaderTimeout is how long a client may take to send a request's header. Default: 10 s.
	HeaderTimeout time.Duration
	// BodyTimeout is how long a client may pause sending a body before it gets a 408. Default: 60 s.
	BodyTimeout time.Duration
	// WriteTimeout is how long a client may pause reading a response before its connection is closed. Default: 60 s.
	WriteTimeout time.Duration
	// IdleTimeout is how long a connection stays open between requests. Default: 2 min.
	IdleTimeout time.Duration
	// CommitTimeout is how long a command may take to be committed. Then its outcome is unknown. Default: 30 s.
	CommitTimeout time.Duration
	// ReadTimeout is how long a linearizable read waits for a majority before it gets a 503. Default: 10 s.
	ReadTimeout time.Duration
	// GraceTimeout is how long Serve keeps idle connections open during shutdown, for requests that are already on
	// their way. Default: 100 ms.
	GraceTimeout time.Duration
	// DrainTimeout is how long Serve then waits for requests in progress. Default: 10 s.
	DrainTimeout time.Duration
	// BookmarkEvery is how long a log stream may be silent before it sends a bookmark. Default: 15 s.
	BookmarkEvery time.Duration

	// AllowedHosts are the names that clients may use for this server. Names of the loopback interface and the address
	// that a client has connected to are always allowed. "*" allows every name, and gives up the protection against DNS
	// rebinding. Web pages that come from one of these names may use the server, too, if they come from one of its ports,
	// or from PORT if the name is given as NAME:PORT.
	AllowedHosts []string
	// AllowedOrigins are the origins of web applications, such as https://ward.example. Their pages may use the server, but only
	// with a bearer token.
	AllowedOrigins []string
	// SessionEndsWithBrowser gives the cookie of a session no lifetime, so that browsers drop it when they are closed.
	SessionEndsWithBrowser bool
	// TLS is what clients get that use TLS. All others must then be on this host. Default: TLS is not served.
	TLS *tls.Config
	// Insecure allows clients on other hosts to do without TLS.
	Insecure bool

	// Pictures draws pages of documents. Default: nothing can be drawn.
	Pictures jobs.Pictures
	// Preview renders a sheet of a job that was not submitted, as printer.Preview does. Default: there are no previews.
	Preview func(context.Context, preview.Request) (*preview.Result, error)
	// TempDir holds documents during their previews. It is made when it is needed. Default: that of the system.
	TempDir string
	// Backups supplies what backups hold. Default: there are none.
	Backups cluster.Backups
	// Notifier checks and tests the targets of notifications. Default: there are none.
	Notifier Notifier
	// OpenID lets browsers sign in at an OpenID provider. Default: there is none.
	OpenID *OpenID
	// Tunnels serves GET /v1/tunnel. Default: it is answered with 404.
	Tunnels Tunnels
	// IPP handles requests of type application/ipp. Default: they are answered with 404.
	IPP IPP
	// IPPPort is the port that the console offers for print queues. Default: the port of the console.
	IPPPort int
	// Choices returns what print dialogs offer for a printer, as in [api.Printer]. Default: nothing.
	Choices func(*node.PrinterStatus) map[string][]string
	// PPD returns a printer's PPD file. Default: requests for one are answered with 404.
	PPD func(*node.PrinterStatus) []byte
	// Registry is where the metrics are registered and gathered. Default: a new one.
	Registry *prometheus.Registry
	// Collectors are additional metrics, such as those of the log, the transport and the driver.
	Collectors []prometheus.Collector
	// Version is the program's version, as shown by /v1/cluster and /livez.
	Version string
	// Logger defaults to slog.Default().
	Logger *slog.Logger
}

// fill checks the options and sets the defaults.
func (o *Options) fill() error {
	if o.Node == nil || o.Member == 0 || o.Access == nil {
		return errors.New("http: the options Node, Member and Access are required")
	}
	if o.Registry == nil {
		o.Registry = prometheus.NewRegistry()
	}
	if o.Limiter == nil {
		o.Limiter = wire.NewLimiter(0)
	}
	if o.Logger == nil {
		o.Logger = slog.Default()
	}
	return errors.Join(
		fill("MaxDocument", &o.MaxDocument, 1<<32-1),
		fill("MaxRequests", &o.MaxRequests, 4096),
		fill("MaxTails", &o.MaxTails, 4096),
		fill("MaxHeader", &o.MaxHeader, 64<<10),
		fill("HeaderTimeout", &o.HeaderTimeout, 10*time.Second),
		fill("BodyTimeout", &o.BodyTimeout, time.Minute),
		fill("WriteTimeout", &o.WriteTimeout, time.Minute),
		fill("IdleTimeout", &o.IdleTimeout, 2*time.Minute),
		fill("CommitTimeout", &o.CommitTimeout, 30*time.Second),
		fill("ReadTimeout", &o.ReadTimeout, 10*time.Second),
		fill("GraceTimeout", &o.GraceTimeout, 100*time.Millisecond),
		fill("DrainTimeout", &o.DrainTimeout, 10*time.Second),
		fill("BookmarkEvery", &o.BookmarkEvery, 15*time.Second),
	)
}

func fill[T ~int | ~int64](name string, field *T, value T) error {
	if *field < 0 {
		return fmt.Errorf("http: %s must not be negative, got %v", name, *field)
	}
	if *field == 0 {
		*field = value
	}
	return nil
}

// OpenID says how browsers sign in with OpenID Connect.
type OpenID struct {
	// Provider is required.
	Provider *oidc.Provider
	// Name is what people call the provider. It may be empty.
	Name string
	// Origin is where the provider sends browsers back to, as [ParseOrigin] returns it. Empty: where each sign-in began.
	Origin string
}

// A Notifier knows the targets of notifications. [notify.Notifier] describes the methods.
type Notifier interface {
	Targets() ([]*queue.Target, error)
	Prepare(s *queuepb.TargetSettings) error
	Test(ctx context.Context, s *queuepb.TargetSettings) error
}
