package http

import (
	"encoding/json"
	"errors"
	"fmt"
	nethttp "net/http"
	"os"
	"strings"

	"printq/http/access"
	"printq/http/api"
	"printq/node"
	"printq/printer/render/failure"
	"printq/queue"
)

// The errors that this package adds to those of packages queue and node.
var (
	errInvalid    = errors.New("invalid request")
	errNoRoute    = errors.New("no such path")
	errMethod     = errors.New("method not allowed")
	errForeign    = errors.New("foreign host or origin")
	errPlain      = errors.New("this port speaks TLS with other machines")
	errMediaType  = errors.New("unsupported media type")
	errStalled    = errors.New("the request body stopped arriving")
	errJobGone    = errors.New("the request was carried out")
	errNotShown   = errors.New("the request was carried out, but its result cannot be shown")
	errDoneBefore = errors.New("the request was carried out when it was first sent")
	errRange      = errors.New("the range starts after the end of the document: see Content-Range")
	errNoPicture  = errors.New("the page cannot be drawn")
	errHistory    = errors.New("the log has another history")
	errClientGone = errors.New("the client closed the connection")
	errBusy       = fmt.Errorf("%w on this member: retry in a second, or ask another member", node.ErrFull)
)

// An invalidError is a mistake in a request. Its text says what is wrong and what would be right.
type invalidError string

func (e invalidError) Error() string { return string(e) }
func (e invalidError) Unwrap() error { return errInvalid }

func invalid(format string, args ...any) error { return invalidError(fmt.Sprintf(format, args...)) }

// A methodError lists the methods that a path supports.
type methodError struct{ allow []string }

func (e *methodError) Error() string {
	return "this path supports " + strings.Join(e.allow, ", ") + ": see /openapi.json"
}

func (e *methodError) Unwrap() error { return errMethod }

// A trimmedError says where the kept part of the log begins.
type trimmedError struct{ oldest uint64 }

func (e *trimmedError) Error() string {
	return fmt.Sprintf("the oldest line kept on this member is %d: use from=%d or from=beginning", e.oldest, e.oldest)
}

func (e *trimmedError) Unwrap() error { return node.ErrTrimmed }

// A jobError names the job that an error is about.
type jobError struct {
	job uint64
	error
}

func (e *jobError) Unwrap() error { return e.error }

// A kind says how an error is presented to clients.
type kind struct {
	err    error
	status int
	typ    string
	title  string
	// For requests that change something; empty: only reads return this error.
	outcome string
}

const none = api.OutcomeNone

// kinds lists the kinds of errors. The first one that matches counts.
var kinds = []kind{
	{errJobGone, 410, api.ProblemJobGone, "The job no longer exists", api.OutcomeDone},
	{errNotShown, 500, api.ProblemInternal, "Internal error", api.OutcomeDone},
	{queue.ErrRepeated, 409, api.ProblemRepeated, "Carried out before", api.OutcomeDone},
	{queue.ErrLate, 409, api.ProblemLate, "Too late", none},
	{access.ErrGivenUp, 409, api.ProblemLate, "Too late", api.OutcomeUnknown},
	{node.ErrUnknown, 503, api.ProblemUnknown, "Outcome unknown", api.OutcomeUnknown},
	{node.ErrNoQuorum, 503, api.ProblemNoQuorum, "No quorum", none},
	{errNoAuthority, 503, api.ProblemNoQuorum, "No certificate authority", none},
	{node.ErrFull, 503, api.ProblemFull, "Too many requests", none},
	{node.ErrOpenFiles, 503, api.ProblemFull, "Too many open files", none},
	{node.ErrStopping, 503, api.ProblemStopping, "The member is stopping", none},
	{node.ErrDiskFull, 507, api.ProblemDiskFull, "Disk space is low", none},
	{node.ErrTooLarge, 413, api.ProblemTooLarge, "Too large", none},
	{node.ErrEmpty, 422, api.ProblemEmpty, "The document is empty", none},
	{node.ErrTrimmed, 410, api.ProblemTrimmed, "Log lines are no longer kept", ""},
	{errHistory, 409, api.ProblemOtherHistory, "The log has another history", ""},
	{node.ErrDamaged, 500, api.ProblemDamaged, "The document is damaged", ""},
	{failure.NoPage, 404, api.ProblemNoPage, "No such page", none},
	{failure.Broken, 503, api.ProblemFull, "The renderer failed", none},
	{errNoPicture, 422, api.ProblemNoPicture, "The page cannot be drawn", none},
	{queue.ErrNoJob, 404, api.ProblemNoJob, "No such job", none},
	{queue.ErrNoPrinter, 404, api.ProblemNoPrinter, "No such printer", none},
	{queue.ErrState, 409, api.ProblemState, "Not possible in this state", none},
	{queue.ErrCondition, 412, api.ProblemPrecondition, "Precondition failed", none},
	{queue.ErrVoid, 409, api.ProblemState, "Not possible in this state", none},
	{queue.ErrKeyReused, 422, api.ProblemKeyReused, "The key was used for another request", none},
	{queue.ErrNoUpload, 503, api.ProblemNoUpload, "The upload expired", none},
	{queue.ErrDocumentGone, 410, api.ProblemDocumentGone, "The document is no longer kept", none},
	{queue.ErrNotAccepting, 409, api.ProblemNotAccepting, "The printer does not accept jobs", none},
	{queue.ErrBusy, 503, api.ProblemFull, "Limit reached", none},
	{queue.ErrLimit, 409, api.ProblemLimit, "Limit reached", none},
	{queue.ErrNoSubscription, 404, api.ProblemNoRoute, "No such subscription", none},
	{queue.ErrInvalid, 400, api.ProblemInvalid, "Invalid request", none},
	{errInvalid, 400, api.ProblemInvalid, "Invalid request", none},
	{access.ErrThrottled, 429, api.ProblemThrottled, "Too many wrong passwords", none},
	{access.ErrUnavailable, 503, api.ProblemDirectory, "The directory is unavailable", none},
	{access.ErrSignIn, 401, api.ProblemSignIn, "Sign in", none},
	{access.ErrDenied, 403, api.ProblemDenied, "Not allowed", none},
	{queue.ErrNoToken, 404, api.ProblemNoToken, "No such access token", none},
	{queue.ErrNoPerson, 404, api.ProblemNoPerson, "No such person", none},
	{queue.ErrNoMember, 404, api.ProblemNoMember, "No such member", none},
	{queue.ErrNoTarget, 404, api.ProblemNoTarget, "No such notification target", none},
	{queue.ErrInvitation, 403, api.ProblemInvitation, "The invitation does not count", none},
	{errNoRoute, 404, api.ProblemNoRoute, "No such path", none},
	{errMethod, 405, api.ProblemMethod, "Method not allowed", none},
	{errForeign, 403, api.ProblemForeign, "Foreign host or origin", none},
	{errPlain, 426, api.ProblemPlain, "Use TLS", none},
	{errRange, 416, api.ProblemRange, "Range not satisfiable", none},
	{errStalled, 408, api.ProblemTimeout, "Request timeout", none},
	{os.ErrDeadlineExceeded, 408, api.ProblemTimeout, "Request timeout", none},
	{node.ErrFormat, 415, api.ProblemMediaType, "Unsupported media type", none},
	{errMediaType, 415, api.ProblemMediaType, "Unsupported media type", none},
}

func kindOf(err error) *kind {
	for i := range kinds {
		if errors.Is(err, kinds[i].err) {
			return &kinds[i]
		}
	}
	return nil
}

// problemOf returns err as clients see it. changes says whether the request would have changed something.
func problemOf(err error, changes bool) api.Problem {
	p := api.Problem{Type: api.ProblemInternal, Title: "Internal error", Status: 500, Detail: err.Error(), Outcome: api.OutcomeUnknown}
	if k := kindOf(err); k != nil {
		p.Type, p.Title, p.Status, p.Outcome = k.typ, k.title, k.status, k.outcome
	}
	if errors.Is(err, errDoneBefore) {
		p.Outcome = api.OutcomeDone
	}
	if !changes {
		p.Outcome = ""
	}
	p.Code = access.Code(err)
	if refusal, ok := errors.AsType[*queue.Refusal](err); ok {
		p.Code = refusal.Code
	}
	if picture, ok := errors.AsType[failure.Code](err); ok {
		p.Code = string(picture)
	}
	if job, ok := errors.AsType[*jobError](err); ok {
		p.Job = job.job
	}
	if trimmed, ok := errors.AsType[*trimmedError](err); ok {
		p.Oldest = trimmed.oldest
	}
	if history, ok := errors.AsType[*historyError](err); ok {
		p.Next = history.next
	}
	return p
}

// fail answers a request with err. If part of the response was written already, it aborts the connection instead, so
// that the client does not take that part for the whole.
func (w *response) fail(r *nethttp.Request, err error) {
	log := w.server.options.Logger.With("method", r.Method, "path", r.URL.Path, "error", err)
	if w.status != 0 {
		if !errors.Is(err, errClientGone) {
			log.Warn("response aborted")
		}
		panic(nethttp.ErrAbortHandler)
	}
	if access.IsPlain(r) && errors.Is(err, access.ErrSignIn) { // so that the body agrees with the status from plainWriter
		err = fmt.Errorf("%w: %v", errPlain, err)
	}
	p := problemOf(err, r.Method != nethttp.MethodGet && r.Method != nethttp.MethodHead)
	if p.Status == nethttp.StatusInternalServerError {
		log.Error("request failed")
	}
	if p.Status == nethttp.StatusServiceUnavailable {
		w.Header().Set("Retry-After", "1")
	}
	if p.Status == nethttp.StatusUnauthorized {
		w.Header()["Www-Authenticate"] = challenges(r)
	}
	if wait := access.RetryAfter(err); wait > 0 {
		w.Header().Set("Retry-After", fmt.Sprint(int(wait.Seconds())))
	}
	if p.Status == nethttp.StatusUpgradeRequired {
		askForTLS(w.Header())
	}
	if method, ok := errors.AsType[*methodError](err); ok {
		w.Header()["Allow"] = method.allow
	}
	body, _ := json.Marshal(p) // cannot fail: strings and numbers
	w.write(p.Status, api.TypeProblem, append(body, '\n'))
}

// A historyError tells a reader of the log that it has read lines that this log does not have.
type historyError struct {
	why  string
	next uint64 // where the reader can go on without missing a line
}

func (e *historyError) Error() string { return fmt.Sprintf("%s: go on from seq %d", e.why, e.next) }
func (e *historyError) Unwrap() error { return errHistory }
