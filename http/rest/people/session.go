package people

import (
	"context"
	"errors"
	"math"
	nethttp "net/http"
	"regexp"
	"time"

	"printq/http/access"
	"printq/http/api"
	"printq/http/rest/call"
)

const (
	whoAmIPath = "/v1/whoami"

	// whoAmIWait is how long whoami waits to hear whether a session has ended. Without a majority, it answers from what this
	// member knows, so that the console can still say what is wrong.
	whoAmIWait = time.Second
)

// signIn gives a browser its session in exchange for an access token. A page that is signed in already gets a new pass
// for the other servers.
func (h *Handler) signIn(w *call.Response, r *nethttp.Request) error {
	if q := call.ParseQuery(r); q.Err != nil {
		return q.Err
	}
	var body api.Renewal
	if err := h.ReadBody(w, r, &body); err != nil && !errors.Is(err, call.ErrInvalid) { // released versions accept any body
		return err
	}
	return h.answerSession(w, r, body.Active)
}

func (h *Handler) answerSession(w *call.Response, r *nethttp.Request, active bool) error {
	session, err := h.startSession(w, r, active)
	if err != nil {
		return err
	}
	if !isRenewal(r) {
		endAttempt(w, r)
	}
	return w.JSON(nethttp.StatusOK, session)
}

// isRenewal reports whether a request for a session shows neither an access token nor a password.
func isRenewal(r *nethttp.Request) bool {
	return r.URL.Path == call.SessionPath && (access.HasPass(r) || r.Header.Get("Authorization") == "")
}

// startSession sets the cookie for the caller of a request.
func (h *Handler) startSession(w *call.Response, r *nethttp.Request, active bool) (api.Session, error) {
	if err := h.Access.Renew(r, active); err != nil {
		return api.Session{}, err
	}
	session, text, err := h.sessionFor(r)
	if err != nil {
		return api.Session{}, err
	}
	seconds := 0
	if !h.sessionEndsWithBrowser || access.From(r.Context()).HasCodeSession() {
		seconds = int(math.Ceil(time.Until(session.Ends).Seconds()))
	}
	nethttp.SetCookie(w, sessionCookie(r, text, seconds))
	return session, nil
}

// sessionFor returns a session for the caller of a request, and its text.
func (h *Handler) sessionFor(r *nethttp.Request) (api.Session, string, error) {
	caller, gate := access.From(r.Context()), h.Access
	text, _, err := gate.Session(r.Context(), caller, math.MaxInt64)
	if err != nil {
		return api.Session{}, "", err
	}
	pass, expires, err := gate.Session(r.Context(), caller, access.PassTime)
	if err != nil {
		return api.Session{}, "", err
	}
	terms := gate.Terms(caller)
	return api.Session{
		Who: h.callerFor(r), ID: terms.ID, Pass: pass, PassExpires: expires.UTC(), Ends: terms.Ends.UTC(),
		IdleEnds: terms.IdleEnds.UTC(), IdleSeconds: int(terms.Idle.Seconds()), FromCode: caller.HasCodeSession(),
	}, text, call.CheckDeadline(r)
}

// signOut ends a session on all members. The browser loses its cookies even if that fails.
func (h *Handler) signOut(w *call.Response, r *nethttp.Request) error {
	nethttp.SetCookie(w, sessionCookie(r, "", -1))
	endAttempt(w, r)
	// Whoever signs out may close the tab at once.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), h.CommitTimeout)
	defer cancel()
	if err := h.Access.SignOut(ctx, r); err != nil {
		return call.WithOutcome(err)
	}
	w.WriteHeader(nethttp.StatusNoContent)
	return nil
}

// hasSignedOut reports whether the caller's session has ended without this member knowing it when the request arrived.
func (h *Handler) hasSignedOut(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, whoAmIWait)
	defer cancel()
	return errors.Is(h.Access.Confirm(ctx), access.ErrSignIn)
}

// sessionCookie returns a cookie for this server's own pages alone, which scripts cannot read. With 0 seconds, it lasts until
// the browser is closed.
func sessionCookie(r *nethttp.Request, text string, seconds int) *nethttp.Cookie {
	return &nethttp.Cookie{
		Name: access.SessionCookie, Value: text, Path: "/", MaxAge: seconds,
		HttpOnly: true, SameSite: nethttp.SameSiteStrictMode, Secure: browserUsesTLS(r),
	}
}

// browserUsesTLS reports whether a request began with TLS, which a proxy may have ended. Origin shows this even if the proxy
// adds no header. The headers need no trust, because a false one only restricts the sender's own cookie.
func browserUsesTLS(r *nethttp.Request) bool {
	told := r.Header.Get("Origin") + " " + r.Header.Get("X-Forwarded-Proto") + " " + r.Header.Get("Forwarded")
	return r.TLS != nil || namesHTTPS.MatchString(told)
}

var namesHTTPS = regexp.MustCompile(`(?i)(^| |proto="?)https\b`)
