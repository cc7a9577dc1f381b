package people

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	nethttp "net/http"
	"net/url"
	"strings"

	"printq/http/access"
	"printq/http/access/directory"
	"printq/http/access/oidc"
	"printq/http/api"
	"printq/http/rest/call"
	"printq/queue"
)

const (
	beginPath    = "/v1/sign-in/provider"
	callbackPath = "/v1/sign-in/callback"

	// firstPage is the console's page for a sign-in that names none.
	firstPage = "#/"
	// MaxPage is the length of the longest page that a sign-in remembers, in bytes. It travels in a cookie.
	MaxPage = 512
)

// OpenID has the fields of the type of that name in package http, which describes them.
type OpenID struct {
	Provider     *oidc.Provider
	Name, Origin string
}

// An openIDProvider is the provider of Options.OpenID.
type openIDProvider struct {
	*OpenID
	hasDirectory bool
}

// method implements provider.
func (o openIDProvider) method(ctx context.Context) api.SignInMethod {
	return api.SignInMethod{Name: o.Name, Problem: outageOf(o.Provider.Ping(ctx))}
}

// check implements provider.
func (o openIDProvider) check(r *nethttp.Request) []directory.Step {
	redirect := directory.Step{What: "OpenID redirect URL", Found: "register " + o.Origin + callbackPath + " at the provider"}
	if o.Origin == "" {
		redirect.Found = "register https://HOST:PORT" + callbackPath + " at the provider for each address of the console, or name one with --oidc-origin"
	}
	steps := append(o.Provider.Check(r.Context(), cmp.Or(o.Origin, originOf(r))+callbackPath), redirect)
	if o.hasDirectory && !o.Provider.Linked() {
		steps = append(steps, directory.Step{What: "OpenID link", Found: "none, so somebody with both accounts is two people, " +
			"and in the console does not own what she has printed with her password: set --oidc-link"})
	}
	return steps
}

// originOf returns the origin to which a request was sent.
func originOf(r *nethttp.Request) string {
	if r.TLS != nil {
		return "https://" + r.Host
	}
	return "http://" + r.Host
}

var errNoProvider = fmt.Errorf("%w: this member has no OpenID provider: see --oidc-issuer", call.ErrNoRoute)

// beginSignIn sends a browser to the provider.
func (h *Handler) beginSignIn(w *call.Response, r *nethttp.Request) error {
	o := h.openID
	if o == nil {
		return errNoProvider
	}
	q := call.ParseQuery(r, "to", "moved")
	page, err := consolePage(q.Values.Get("to"))
	if err = cmp.Or(q.Err, err); err != nil {
		return err
	}
	// The cookie must be set for the host to which the browser will come back. A proxy may hide that it is there already.
	origin := cmp.Or(o.Origin, originOf(r))
	if origin != originOf(r) && !q.Has("moved") {
		return w.SeeOther(origin + beginPath + "?moved&to=" + url.QueryEscape(page))
	}
	login, attempt, err := o.Provider.Begin(r.Context(), origin+callbackPath)
	if err == nil {
		err = h.keepAttempt(w, r, pendingSignIn{Attempt: attempt, Page: page})
	}
	if err != nil {
		return h.refuseSignIn(w, r, page, err)
	}
	return w.SeeOther(login)
}

// consolePage checks where a sign-in shall lead to. That is a fragment, so it cannot name another site.
func consolePage(text string) (string, error) {
	switch {
	case text == "" || len(text) > MaxPage:
		return firstPage, nil
	case !strings.HasPrefix(text, firstPage) || strings.ContainsFunc(text, func(c rune) bool { return c <= ' ' || c > '~' }):
		return "", call.Invalid("to must be a page of the console, such as #/jobs, got %q", text)
	}
	return text, nil
}

// finishSignIn gives a session to a browser that has come back from the provider.
func (h *Handler) finishSignIn(w *call.Response, r *nethttp.Request) error {
	o := h.openID
	if o == nil {
		return errNoProvider
	}
	pending, err := h.takeAttempt(w, r)
	if err != nil {
		return h.refuseSignIn(w, r, cmp.Or(pending.Page, firstPage), err)
	}
	account, err := o.Provider.Finish(r.Context(), pending.Attempt, r.URL.Query())
	if err == nil {
		err = h.admitAccount(w, r, account)
	}
	if err != nil {
		return h.refuseSignIn(w, r, pending.Page, err)
	}
	return w.SeeOther("/console/" + pending.Page)
}

// admitAccount starts a session for somebody whom the provider has vouched for.
func (h *Handler) admitAccount(w *call.Response, r *nethttp.Request, a directory.Account) error {
	if err := h.Access.Admit(r.Context(), access.From(r.Context()), a); err != nil {
		// The provider cannot be asked about anybody later, so this is where an administrator learns what it calls the groups.
		return fmt.Errorf("%w; %d groups were received: %.1000s", err, len(a.Groups), fmt.Sprintf("%q", a.Groups))
	}
	_, err := h.startSession(w, r, true)
	return err
}

// refuseSignIn sends a browser back to the sign-in page, which gets only a code. The cause is for the member's log.
func (h *Handler) refuseSignIn(w *call.Response, r *nethttp.Request, page string, cause error) error {
	code := codeOf(cause)
	h.Access.ProviderFailed(access.From(r.Context()), code, "error", cause)
	return w.SeeOther("/console/#/sign-in?" + url.Values{"problem": {code}, "to": {page}}.Encode())
}

// codeOf returns why a sign-in at the provider has failed, as the console's sign-in-words.js knows it.
func codeOf(err error) string {
	switch {
	case errors.Is(err, errNoAttempt):
		return "expired"
	case errors.Is(err, oidc.ErrDenied):
		return "denied"
	case errors.Is(err, oidc.ErrInvalid):
		return "invalid"
	case errors.Is(err, oidc.ErrStale):
		return "not-asked"
	case errors.Is(err, oidc.ErrForeign):
		return "foreign-account"
	case errors.Is(err, oidc.ErrGroupsOmitted):
		return "too-many-groups"
	case errors.Is(err, oidc.ErrUnverified):
		return "unverified"
	case errors.Is(err, directory.ErrNoAccount):
		return "no-account"
	case errors.Is(err, directory.ErrDisabled):
		return "disabled"
	case errors.Is(err, oidc.ErrLink):
		return outageOf(err)
	case errors.Is(err, directory.ErrUnavailable):
		return "provider-" + outageOf(err)
	case errors.Is(err, queue.ErrState):
		return "old-cluster"
	}
	return cmp.Or(access.Code(err), "cluster")
}

// outageOf returns the value of [api.SignInMethod.Problem] for an error of a provider or a directory.
func outageOf(err error) string {
	switch {
	case err == nil:
		return ""
	case errors.Is(err, directory.ErrUntrusted):
		return api.SignInUntrusted
	case errors.Is(err, directory.ErrMisconfigured):
		return api.SignInMisconfigured
	}
	return api.SignInUnreachable
}
