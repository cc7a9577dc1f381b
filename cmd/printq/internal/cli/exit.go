package cli

import (
	"errors"
	"fmt"
	"net/http"

	"printq/http/api"
	"printq/http/client"
	"printq/internal/connect"
	"printq/node"
	"printq/printer/site"
	"printq/printer/site/tunnel"
)

// The exit codes. Scripts rely on them; printq --help lists them.
const (
	ExitOK       = 0
	ExitError    = 1
	ExitUsage    = 2
	ExitNotFound = 3
	ExitRefused  = 4
	ExitConflict = 5
	ExitNoQuorum = 6
	ExitUnknown  = 7
	ExitWait     = 8
	ExitAborted  = 9
	ExitPerson   = 10
)

// A usageError is a mistake in the command line.
type usageError struct{ text string }

func (e *usageError) Error() string { return e.text }

func Usage(format string, args ...any) error { return &usageError{fmt.Sprintf(format, args...)} }

// ErrWait and ErrAborted are the failures of submit --wait.
var (
	ErrWait    = errors.New("wait timed out")
	ErrAborted = errors.New("job did not complete")
)

// A SilentError has already been printed. It only decides the exit code.
type SilentError struct{ Err error }

func (e *SilentError) Error() string { return e.Err.Error() }
func (e *SilentError) Unwrap() error { return e.Err }

func isSilent(err error) bool {
	var s *SilentError
	return errors.As(err, &s)
}

func ExitCode(err error) int {
	var wrong *usageError
	var problem *api.Problem
	var stranger *connect.StrangerError
	switch {
	case err == nil:
		return ExitOK
	case errors.As(err, &wrong):
		return ExitUsage
	case errors.Is(err, ErrWait):
		return ExitWait
	case errors.Is(err, ErrAborted):
		return ExitAborted
	case errors.Is(err, client.ErrNeedsPerson):
		return ExitPerson
	case errors.Is(err, client.ErrUnknown):
		return ExitUnknown
	case errors.Is(err, client.ErrNoServer), errors.Is(err, site.ErrUnreachable):
		return ExitNoQuorum
	case errors.As(err, &stranger), errors.Is(err, node.ErrRemoved), errors.Is(err, node.ErrWiped), errors.Is(err, node.ErrRolledBack):
		return ExitRefused
	case errors.Is(err, node.ErrNotEmpty), errors.Is(err, node.ErrOthersRun):
		return ExitRefused
	case errors.As(err, new(tunnel.Refusal)), errors.Is(err, tunnel.ErrOtherCluster), errors.Is(err, site.ErrNotJoined):
		return ExitRefused
	case errors.As(err, &problem):
		return problemCode(problem)
	}
	return ExitError
}

func problemCode(p *api.Problem) int {
	switch p.Type {
	case api.ProblemInvalid:
		return ExitUsage
	case api.ProblemKeyReused:
		return ExitConflict
	case api.ProblemJobGone, api.ProblemDocumentGone, api.ProblemTrimmed:
		return ExitNotFound
	}
	switch {
	case p.Outcome == api.OutcomeUnknown:
		return ExitUnknown
	case p.Status == http.StatusNotFound:
		return ExitNotFound
	case p.Status == http.StatusConflict, p.Status == http.StatusPreconditionFailed:
		return ExitConflict
	case p.Status == http.StatusServiceUnavailable:
		return ExitNoQuorum
	case p.Status >= 400 && p.Status < 500, p.Status == http.StatusInsufficientStorage:
		return ExitRefused
	}
	return ExitError
}
