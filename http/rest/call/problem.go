package call

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	nethttp "net/http"
	"os"
	"strings"

	"printq/http/access"
	"printq/http/api"
	"printq/node"
	"printq/node/consensus"
	"printq/printer/render/failure"
	"printq/queue"
)

// The errors that this package adds to those of packages queue and node.
var (
	ErrInvalid    = errors.New("invalid request")
	ErrNoRoute    = errors.New("no such path")
	errMethod     = errors.New("method not allowed")
	ErrForeign    = errors.New("foreign host or origin")
	ErrPlain      = errors.New("this port speaks TLS with other machines")
	ErrMediaType  = errors.New("unsupported media type")
	errStalled    = errors.New("the request body stopped arriving")
	ErrJobGone    = errors.New("the request was carried out")
	ErrNotShown   = errors.New("the request was carried out, but its result cannot be shown")
	errDoneBefore = errors.New("the request was carried out when it was first sent")
	ErrRange      = errors.New("the range starts after the end of the document: see Content-Range")
	ErrNoPicture  = errors.New("the page cannot be rendered")
	errHistory    = errors.New("the log has another history")
	ErrClientGone = errors.New("the client closed the connection")
	ErrBusy       = fmt.Errorf("%w on this member: retry in a second, or ask another member", node.ErrFull)
)

// An invalidError is a mistake in a request. Its text says what is wrong and what would be right.
type invalidError string

func (e invalidError) Error() string { return string(e) }
func (e invalidError) Unwrap() error { return ErrInvalid }

func Invalid(format string, args ...any) error { return invalidError(fmt.Sprintf(format, args...)) }

// A stateError is a queue.ErrState whose text does not repeat the problem's title.
type stateError string

func (e stateError) Error() string { return string(e) }
func (e stateError) Unwrap() error { return queue.ErrState }

func Impossible(format string, args ...any) error { return stateError(fmt.Sprintf(format, args...)) }

// AsInvalid makes an error the client's fault. Nil stays nil.
func AsInvalid(err error) error {
	if err == nil {
		return nil
	}
	return invalidError(err.Error())
}

// A MethodError lists the methods that a path supports.
type MethodError struct{ Allow []string }

func (e *MethodError) Error() string {
	return "this path supports " + strings.Join(e.Allow, ", ") + ": see /openapi.json"
}

func (e *MethodError) Unwrap() error { return errMethod }

// A TrimmedError says where the kept part of the log begins.
type TrimmedError struct{ Oldest uint64 }

func (e *TrimmedError) Error() string {
	return fmt.Sprintf("the oldest line kept on this member is %d: use from=%d or from=beginning", e.Oldest, e.Oldest)
}

func (e *TrimmedError) Unwrap() error { return node.ErrTrimmed }

// A jobError names the job that an error is about.
type jobError struct {
	job uint64
	error
}

func (e *jobError) Unwrap() error { return e.error }

// AboutJob adds to err the job that it is about.
func AboutJob(id uint64, err error) error { return &jobError{id, err} }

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
	{ErrJobGone, 410, api.ProblemJobGone, "The job no longer exists", api.OutcomeDone},
	{ErrNotShown, 500, api.ProblemInternal, "Internal error", api.OutcomeDone},
	{node.ErrNotMoved, 500, api.ProblemInternal, "Leadership did not move", api.OutcomeUnknown}, // programs know this status and type
	{queue.ErrRepeated, 409, api.ProblemRepeated, "Carried out before", api.OutcomeDone},
	{queue.ErrLate, 409, api.ProblemLate, "Too late", none},
	{node.ErrUnknown, 503, api.ProblemUnknown, "Outcome unknown", api.OutcomeUnknown},
	{node.ErrNoQuorum, 503, api.ProblemNoQuorum, "No quorum", none},
	{errNoAuthority, 503, api.ProblemNoQuorum, "No certificate authority", none},
	{node.ErrFull, 503, api.ProblemFull, "Too many requests", none},
	{node.ErrOpenFiles, 503, api.ProblemFull, "Too many open files", none},
	{node.ErrStopping, 503, api.ProblemStopping, "The member is stopping", none},
	{consensus.ErrLowMemory, 507, api.ProblemDiskFull, "Memory is low", none},
	{node.ErrDiskFull, 507, api.ProblemDiskFull, "Disk space is low", none},
	{node.ErrTooLarge, 413, api.ProblemTooLarge, "Too large", none},
	{node.ErrEmpty, 422, api.ProblemEmpty, "The document is empty", none},
	{node.ErrTrimmed, 410, api.ProblemTrimmed, "Log lines are no longer kept", ""},
	{errHistory, 409, api.ProblemOtherHistory, "The log has another history", ""},
	{node.ErrDamaged, 500, api.ProblemDamaged, "The document is damaged", ""},
	{consensus.ErrDamagedLine, 500, api.ProblemDamaged, "The audit log is damaged", none},
	{failure.NoPage, 404, api.ProblemNoPage, "No such page", none},
	{failure.Broken, 503, api.ProblemFull, "The renderer failed", none},
	{ErrNoPicture, 422, api.ProblemNoPicture, "The page cannot be rendered", none},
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
	{ErrInvalid, 400, api.ProblemInvalid, "Invalid request", none},
	{access.ErrThrottled, 429, api.ProblemThrottled, "Too many wrong passwords", none},
	{access.ErrUnavailable, 503, api.ProblemDirectory, "The directory is unavailable", none},
	{access.ErrSignIn, 401, api.ProblemSignIn, "Sign in", none},
	{access.ErrDenied, 403, api.ProblemDenied, "Not allowed", none},
	{queue.ErrNoToken, 404, api.ProblemNoToken, "No such access token", none},
	{queue.ErrNoPerson, 404, api.ProblemNoPerson, "No such person", none},
	{queue.ErrNoMember, 404, api.ProblemNoMember, "No such member", none},
	{queue.ErrNoTarget, 404, api.ProblemNoTarget, "No such notification target", none},
	{queue.ErrNoSite, 404, api.ProblemNoSite, "No such site", none},
	{queue.ErrInvitation, 403, api.ProblemInvitation, "The invitation does not count", none},
	{ErrNoRoute, 404, api.ProblemNoRoute, "No such path", none},
	{errMethod, 405, api.ProblemMethod, "Method not allowed", none},
	{ErrForeign, 403, api.ProblemForeign, "Foreign host or origin", none},
	{ErrPlain, 426, api.ProblemPlain, "Use TLS", none},
	{ErrRange, 416, api.ProblemRange, "Range not satisfiable", none},
	{errStalled, 408, api.ProblemTimeout, "Request timeout", none},
	{os.ErrDeadlineExceeded, 408, api.ProblemTimeout, "Request timeout", none},
	{node.ErrFormat, 415, api.ProblemMediaType, "Unsupported media type", none},
	{ErrMediaType, 415, api.ProblemMediaType, "Unsupported media type", none},
}

func kindOf(err error) *kind {
	for i := range kinds {
		if errors.Is(err, kinds[i].err) {
			return &kinds[i]
		}
	}
	return nil
}

// ProblemOf returns err as clients see it. changes says whether the request would have changed something.
func ProblemOf(err error, changes bool) api.Problem {
	p := api.Problem{Type: api.ProblemInternal, Title: "Internal error", Status: 500, Detail: err.Error(), Outcome: api.OutcomeUnknown}
	if k := kindOf(err); k != nil {
		p.Type = k.typ
		p.Title = k.title
		p.Status = k.status
		p.Outcome = k.outcome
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
	if trimmed, ok := errors.AsType[*TrimmedError](err); ok {
		p.Oldest = trimmed.Oldest
	}
	if history, ok := errors.AsType[*HistoryError](err); ok {
		p.Next = history.Next
	}
	return p
}

// fail answers a request with err. If part of the response was written already, it aborts the connection instead, so
// that the client does not take that part for the whole.
func (w *Response) fail(r *nethttp.Request, err error) {
	log := w.member.Logger.With("method", r.Method, "path", r.URL.Path, "error", err)
	if w.status != 0 {
		if !errors.Is(err, ErrClientGone) && !errors.Is(err, context.Canceled) {
			log.Warn("response aborted")
		}
		panic(nethttp.ErrAbortHandler)
	}
	if access.IsPlain(r) && errors.Is(err, access.ErrSignIn) { // so that the body agrees with the status from the plainWriter of package http
		err = fmt.Errorf("%w: %v", ErrPlain, err)
	}
	p := ProblemOf(err, r.Method != nethttp.MethodGet && r.Method != nethttp.MethodHead)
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
		AskForTLS(w.Header())
	}
	if method, ok := errors.AsType[*MethodError](err); ok {
		w.Header()["Allow"] = method.Allow
	}
	body, _ := json.Marshal(p) // cannot fail: strings and numbers
	w.Send(p.Status, api.TypeProblem, append(body, '\n'))
}

// A HistoryError tells a reader of the log that it has read lines that this log does not have.
type HistoryError struct {
	Why  string
	Next uint64 // where the reader can go on without missing a line
}

func (e *HistoryError) Error() string { return fmt.Sprintf("%s: go on from seq %d", e.Why, e.Next) }
func (e *HistoryError) Unwrap() error { return errHistory }
