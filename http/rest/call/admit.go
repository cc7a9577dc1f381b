package call

import (
	"cmp"
	"errors"
	"fmt"
	nethttp "net/http"
	"strings"

	"printq/http/access"
	"printq/queue"
)

// SessionPath is the route on which sessions begin and end.
const SessionPath = "/v1/session"

const detectPath = "/v1/printers:detect"

// Admit lets h answer the requests of callers who have the right for the route. h finds the caller in the request's
// context.
func (m *Member) Admit(path string, h HandlerFunc) HandlerFunc {
	return func(w *Response, r *nethttp.Request) error {
		m.resolvePrinter(path, r)
		caller, err := m.CallerOf(path, r)
		if err != nil && path == SessionPath && r.Method == nethttp.MethodDelete && access.HasPass(r) {
			// A pass that no longer counts may still end its session.
			caller, err = m.Access.Stranger(r, queue.ViaHTTP), nil
		}
		if err != nil {
			return err
		}
		if caller.Deadline, err = deadlineOf(r); err != nil {
			return err
		}
		return m.noteRepeat(caller, h(w, withUsualKey(r).WithContext(access.With(withPreferredWait(r.Context(), r), caller))))
	}
}

// CallerOf returns the caller of a request, or an error if it does not have the right for the route at the moment.
func (m *Member) CallerOf(path string, r *nethttp.Request) (*access.Caller, error) {
	caller, err := m.Access.Caller(r, queue.ViaHTTP)
	if err != nil {
		return nil, err
	}
	right, _ := access.Route(r.Method, path)
	err = m.Access.Enter(caller, right, r.PathValue("printer"))
	if path == LogPath && errors.Is(err, access.ErrDenied) && r.PathValue("printer") == "" && caller.MayAudit("*") {
		// The usual advice would be to grant the role for all printers.
		err = fmt.Errorf("%w: your role audit covers only some printers: add --printer '*' (printer=*) for their lines, or use printq job events ID", access.ErrDenied)
	}
	if right == access.Operate && errors.Is(err, access.ErrDenied) && strings.HasSuffix(path, "move") {
		err = fmt.Errorf("%w, for the old and the new printer", err)
	}
	if path == detectPath && err != nil {
		// The route admits an operator, but its handler then asks for admin at the printer that the body names.
		err = cmp.Or(m.Access.Enter(caller, access.Admin, ""), err)
	}
	return caller, err
}

// CallerNow is callerOf for a stream, which may outlive the token or the session that it was opened with. It does not go on
// with the rights of a stranger.
func (m *Member) CallerNow(path string, r *nethttp.Request) (*access.Caller, error) {
	caller, err := m.CallerOf(path, r)
	if err == nil && caller.Name != access.From(r.Context()).Name {
		return nil, fmt.Errorf("%w again: the session has ended", access.ErrSignIn)
	}
	return caller, err
}
