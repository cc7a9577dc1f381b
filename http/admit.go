package http

import (
	"fmt"
	nethttp "net/http"

	"printq/http/access"
	"printq/queue"
)

// admit lets h answer the requests of callers who have the right for the route. h finds the caller in the request's
// context.
func (s *Server) admit(path string, h handler) handler {
	return func(w *response, r *nethttp.Request) error {
		s.resolvePrinter(path, r)
		caller, err := s.callerOf(path, r)
		if err != nil && path == sessionPath && r.Method == nethttp.MethodDelete && access.HasPass(r) {
			// A pass that no longer counts may still end its session.
			caller, err = s.options.Access.Stranger(r, queue.ViaHTTP), nil
		}
		if err != nil {
			return err
		}
		if caller.Deadline, err = deadlineOf(r); err != nil {
			return err
		}
		return s.noteRepeat(caller, h(w, r.WithContext(access.With(withPreferredWait(r.Context(), r), caller))))
	}
}

// callerOf returns the caller of a request, or an error if it does not have the right for the route at the moment.
func (s *Server) callerOf(path string, r *nethttp.Request) (*access.Caller, error) {
	caller, err := s.options.Access.Caller(r, queue.ViaHTTP)
	if err != nil {
		return nil, err
	}
	right, _ := access.Route(r.Method, path)
	return caller, s.options.Access.Enter(caller, right, r.PathValue("printer"))
}

// callerNow is callerOf for a stream, which may outlive the token or the session that it was opened with. It does not go on
// with the rights of a stranger.
func (s *Server) callerNow(path string, r *nethttp.Request) (*access.Caller, error) {
	caller, err := s.callerOf(path, r)
	if err == nil && caller.Name != access.From(r.Context()).Name {
		return nil, fmt.Errorf("%w again: the session has ended", access.ErrSignIn)
	}
	return caller, err
}
