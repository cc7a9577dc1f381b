package ipp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	nethttp "net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/http/access"
	"printq/http/intake"
	"printq/http/wire"
	"printq/internal/memlimit"
	"printq/internal/texts"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// A Node is the member that a Handler speaks for. Its errors are those of packages queue and node.
type Node interface {
	// Propose returns when the command is committed and applied here.
	Propose(ctx context.Context, cmd *queuepb.Command, payload []byte) (node.Answer, error)
	// ProposeAll proposes several commands at once, with one answer and one error for each.
	ProposeAll(ctx context.Context, cmds []*queuepb.Command, payloads [][]byte) ([]node.Answer, []error)
	// UploadFor stores a document of up to max bytes in constant memory. If job is not 0, that job keeps waiting for its
	// document meanwhile.
	UploadFor(ctx context.Context, job uint64, r io.Reader, max int64) (*node.Document, error)

	// Barrier returns when everything committed before the call is applied here.
	Barrier(ctx context.Context) (node.Position, error)
	Applied() node.Position
	Job(id uint64) (*node.JobStatus, error)
	// Jobs returns the newest jobs first.
	Jobs(f node.JobFilter) ([]*node.JobStatus, error)
	Printers() ([]node.PrinterStatus, error)
	Printer(name string) (*node.PrinterStatus, error)
	// DefaultPrinter returns the name of the default printer, or of the only one. Empty: there is none.
	DefaultPrinter() (string, error)
	OpenDocument(ctx context.Context, job *queue.Job) (io.ReadSeekCloser, error)
	Subscription(id uint64) (*queue.Subscription, error)
	Subscriptions() ([]*queue.Subscription, error)
	// Lines returns up to limit lines of the committed job log, starting at seq, or node.ErrTrimmed if they are no longer kept.
	Lines(seq uint64, limit int) ([]queue.Line, error)
	OldestLine() uint64
	Cluster() node.ClusterStatus
}

// Options configure a Handler. Node and Access are required.
type Options struct {
	// The member that the handler speaks for.
	Node Node
	// Decides who may do what.
	Access *access.Gate
	// Largest document in bytes, after decompression. 0: 4 GiB - 1.
	MaxDocument int64
	// Fetches documents that Print-URI and Send-URI name outside this cluster. nil: none are fetched.
	Fetch *intake.Fetcher
	// How long to wait for a command to be committed; after that its outcome is unknown. 0: 30 s.
	CommitTimeout time.Duration
	// How long after a Print-Job or Send-Document an equal document in another job is held as a possible duplicate, unless the client is
	// known to have received the first response. 0: 10 min; negative: never.
	DuplicateWindow time.Duration
	// How long a read waits for its barrier. 0: 10 s.
	ReadTimeout time.Duration
	// The version of this program, for printer-firmware-string-version. Empty: "unknown".
	Version string
	// Announces mopria-certified, which Windows asks for, although printq is not certified.
	ClaimMopria bool
	// Tracker is told of slow and failed jobs whose clients have left without waiting for the result. nil: none.
	Tracker intake.LossTracker
	// nil: slog.Default().
	Logger *slog.Logger
}

func (o *Options) setDefaults() error {
	if o.Node == nil || o.Access == nil {
		return errors.New("ipp: Options.Node and Options.Access are required")
	}
	if o.MaxDocument < 0 || o.CommitTimeout < 0 || o.ReadTimeout < 0 {
		return fmt.Errorf("ipp: limits must not be negative: MaxDocument %d, CommitTimeout %v, ReadTimeout %v", o.MaxDocument, o.CommitTimeout, o.ReadTimeout)
	}
	o.MaxDocument = cmp.Or(o.MaxDocument, 1<<32-1)
	o.CommitTimeout = cmp.Or(o.CommitTimeout, 30*time.Second)
	o.ReadTimeout = cmp.Or(o.ReadTimeout, 10*time.Second)
	o.Version = cmp.Or(o.Version, "unknown")
	o.Logger = cmp.Or(o.Logger, slog.Default())
	o.DuplicateWindow = cmp.Or(o.DuplicateWindow, intake.DuplicateWindow)
	if o.DuplicateWindow > queue.MaxUnseenFor {
		return fmt.Errorf("ipp: DuplicateWindow must be at most %v, got %v", queue.MaxUnseenFor, o.DuplicateWindow)
	}
	if o.Fetch == nil {
		o.Fetch, _ = intake.NewFetcher() // fails only on a malformed place, and there is none
	}
	return nil
}

// A Handler answers IPP requests: POSTs of type application/ipp, on any path. Its methods are safe for concurrent use.
type Handler struct {
	options  Options
	node     Node
	seen     *intake.Receipts
	listings memlimit.Pool
	types    typeCache
	cluster  atomic.Pointer[string] // the cluster's id once it is known; it never changes

	// The supported operations, and the same as operations-supported lists them.
	operations map[goipp.Op]operation
	supported  []int
	// general has the attributes of printerCapabilities and subscriptionCapabilities, whose names are the same for all printers.
	general []goipp.Attribute
}

// New returns a Handler, or an error that names the option that is wrong.
func New(o Options) (*Handler, error) {
	if err := o.setDefaults(); err != nil {
		return nil, err
	}
	h := &Handler{options: o, node: guardedNode{o.Access.Guard(o.Node), unguarded{o.Node}}}
	h.listings.Guaranteed = memlimit.GuaranteedListings
	h.seen = intake.NewReceipts(h.node, o.Logger)
	h.operations = h.supportedOperations()
	for _, op := range slices.Sorted(maps.Keys(h.operations)) {
		if _, ok := access.Operation(op); !ok {
			return nil, fmt.Errorf("ipp: the table of package access has no right for %s", op)
		}
		h.supported = append(h.supported, int(op))
	}
	h.general = append(h.printerCapabilities(capabilitiesOf(&node.PrinterStatus{})), subscriptionCapabilities()...)
	return h, nil
}

// A guardedNode does only what the caller of a request may do. Where both have a method, Go selects the guard's, because the
// node's is embedded one level deeper.
type guardedNode struct {
	*access.Guard
	unguarded
}

type unguarded struct{ Node }

// ServeHTTP implements [nethttp.Handler], for a server that knows nothing about its connections.
func (h *Handler) ServeHTTP(w nethttp.ResponseWriter, r *nethttp.Request) {
	h.ServeIPP(w, r, wire.Client{})
}

// ServeIPP answers a request of the client.
func (h *Handler) ServeIPP(w nethttp.ResponseWriter, r *nethttp.Request, client wire.Client) {
	from := newSender(r)
	q, err := readRequest(from)
	q.sender = from
	defer q.listing.Release()
	if q.op != goipp.OpPrintJob {
		wire.PlaceOf(r.Context()).Leave()
	}
	q.base = baseOf(r)
	q.forwardedHost, _, _ = strings.Cut(r.Header.Get("X-Forwarded-Host"), ",")
	from.state, q.connection = client.Hangup, client.Values
	err = cmp.Or(err, client.Refused)
	a, err := h.serveWatched(r, q, err)
	if err == nil {
		from.untrack()
	} else {
		defer from.untrack() // after reportFailure
		wire.PlaceOf(r.Context()).Leave()
		a = errorResponse(err)
		q.signIn = a.status == goipp.StatusErrorNotAuthenticated
		left := q.op == goipp.OpPrintJob && (from.departure() != wire.Connected || r.Context().Err() != nil)
		if q.op == goipp.OpPrintJob && (!q.signIn || left) {
			defer h.reportFailure(w, from, err)
		}
		if a.status == goipp.StatusErrorInternal && !left {
			h.options.Logger.Error("IPP request failed", "operation", q.op, "error", err)
		}
		q.skipDocument()
	}
	if q.receipt.Job != 0 {
		h.deliver(r.Context(), w, q, a)
		return
	}
	h.write(w, q, a)
}

// serveWatched serves a request unless it is refused already. Meanwhile, it watches the client of a Print-Job.
func (h *Handler) serveWatched(r *nethttp.Request, q *request, refused error) (*response, error) {
	if q.op == goipp.OpPrintJob && q.sender.state != nil {
		ctx, stop := h.watch(q)
		defer stop()
		r = r.WithContext(ctx)
	}
	if refused != nil {
		return nil, refused
	}
	return h.serve(r, q)
}

func (h *Handler) serve(r *nethttp.Request, q *request) (*response, error) {
	op := h.operations[q.op]
	if op == nil {
		return nil, fail(goipp.StatusErrorOperationNotSupported, "the server does not support the operation %s", q.op)
	}
	t, err := q.target()
	if err != nil {
		return nil, err
	}
	if q.caller, err = h.options.Access.Caller(r, queue.ViaIPP); err != nil {
		return nil, err
	}
	user, _ := q.user() // operations that need it check it themselves
	q.caller.For = texts.RedactTokens(user)
	t.printer = h.options.Access.PrinterNamed(t.printer)
	right, _ := access.Operation(q.op)
	if err := h.options.Access.Enter(q.caller, right, t.printer); err != nil {
		return nil, err
	}
	if err := q.checkPIN(); err != nil {
		return nil, err
	}
	why, _ := textOf(q.operation, "message") // operations that need it check it themselves
	return op(access.Because(access.With(r.Context(), q.caller), why), q, t)
}

// clusterID returns the id from which the UUIDs of printers and jobs are derived.
func (h *Handler) clusterID() string {
	if id := h.cluster.Load(); id != nil {
		return *id
	}
	id := h.node.Cluster().Cluster
	if id != "" {
		h.cluster.Store(&id)
	}
	return id
}

// propose commits a command.
func (h *Handler) propose(ctx context.Context, cmd *queuepb.Command, payload []byte) (node.Answer, error) {
	ctx, cancel := context.WithTimeout(ctx, h.options.CommitTimeout)
	defer cancel()
	a, err := h.node.Propose(ctx, cmd, payload)
	return a, commitError(err)
}

// barrier makes the reads that follow it linearizable.
func (h *Handler) barrier(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, h.options.ReadTimeout)
	defer cancel()
	_, err := h.node.Barrier(ctx)
	if err != nil && ctx.Err() != nil {
		return fail(goipp.StatusErrorServiceUnavailable, "the print server has lost contact with its other members: try again, or use another member")
	}
	return err
}
