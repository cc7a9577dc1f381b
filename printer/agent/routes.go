package agent

import (
	"crypto/sha256"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"
)

// This file checks and routes requests, and writes their responses.

// ServeHTTP implements the protocol in the package documentation.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if s.isCheck(r) && s.allowed(r) {
		s.serveCheck(w, r)
		return
	}
	answer, err := s.serve(r)
	if !errors.Is(err, errForbidden) {
		s.reportIntake(w.Header()) // first, so that the labels cover its units
		s.reportLabels(w.Header())
		s.reportResets(w.Header())
		s.stopwatch.read().put(w.Header(), stopwatchHeader)
	}
	respond(w, answer, err)
}

// Fail answers a request that no Server can take.
func Fail(w http.ResponseWriter, err error) { respond(w, nil, err) }

func respond(w http.ResponseWriter, answer any, err error) {
	w.Header().Set("Content-Type", "application/json")
	switch {
	case errors.Is(err, errForbidden):
		// net/http reads the rest of the request before it answers. A stranger must not keep the connection that way.
		_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(Patience))
		w.WriteHeader(http.StatusUnauthorized)
		_ = json.NewEncoder(w).Encode(Problem{Kind: "failed", Detail: err.Error()})
	case err != nil:
		status, p := problemOf(err)
		p.State, _ = answer.(*State)
		w.WriteHeader(status)
		_ = json.NewEncoder(w).Encode(p)
	case answer == nil:
		w.WriteHeader(http.StatusNoContent)
	default:
		_ = json.NewEncoder(w).Encode(answer)
	}
}

var errForbidden = errors.New("the secret is missing or wrong")

func (s *Server) serve(r *http.Request) (any, error) {
	if !s.allowed(r) {
		return nil, errForbidden
	}
	switch r.Method + " " + r.URL.Path {
	case "POST /v1/open":
		var o Open
		if err := read(r.Body, &o); err != nil {
			return nil, err
		}
		defer s.noteUse()
		return s.open(r.Context(), o, s.uriOf(r))
	case "POST /v1/print":
		defer s.noteUse()
		return nil, s.blameDrain(s.receive(r))
	case "POST /v1/await":
		return nil, s.awaitHeld(r)
	case "POST /v1/ahead":
		return nil, s.awaitAhead(r)
	case "POST /v1/close":
		var c Close
		if err := read(r.Body, &c); err != nil {
			return nil, err
		}
		return s.close(r.Context(), c)
	case "POST /v1/poll":
		return s.askPrinter(r.Context(), s.uriOf(r)), nil
	case "POST /v1/ping":
		return nil, s.ping(r.Context(), s.uriOf(r))
	case "GET /v1/status":
		return s.status(), nil
	}
	return nil, fmt.Errorf("a print agent does not know %s %s", r.Method, r.URL.Path)
}

func (s *Server) allowed(r *http.Request) bool {
	if s.options.Secret == "" {
		return true
	}
	given := sha256.Sum256([]byte(strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")))
	want := sha256.Sum256([]byte(s.options.Secret))
	return subtle.ConstantTimeCompare(given[:], want[:]) == 1
}

func read(body io.Reader, v any) error {
	if err := json.NewDecoder(io.LimitReader(body, maxJSON)).Decode(v); err != nil {
		return fmt.Errorf("read the request: %w", err)
	}
	return nil
}
