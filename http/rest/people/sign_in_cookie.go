package people

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	nethttp "net/http"
	"time"

	"printq/http/access/oidc"
	"printq/http/rest/call"
)

// While somebody is at the OpenID provider, only the browser knows of the sign-in, by a cookie that is encrypted with a key of
// the cluster. So any member can finish it, and no other browser can.
//
// A browser has one unfinished sign-in at most, and loses it when it signs in or out. An abandoned one would admit the next user
// of a shared computer as anybody who has authenticated at the provider since it began.
const (
	attemptCookie = "printq-sign-in"
	// attemptTime is how long a person may take at the provider.
	attemptTime = 15 * time.Minute
)

var errNoAttempt = errors.New("the browser has no unfinished sign-in with this state")

// A pendingSignIn is the content of the cookie.
type pendingSignIn struct {
	oidc.Attempt
	// Page is the console's page to which the person was going.
	Page    string
	Expires time.Time
}

// keepAttempt gives a browser the cookie for a sign-in, in place of any earlier one.
func (h *Handler) keepAttempt(w *call.Response, r *nethttp.Request, p pendingSignIn) error {
	aead, err := h.attemptCipher(r.Context())
	if err != nil {
		return err
	}
	p.Expires = time.Now().Add(attemptTime)
	plain, err := json.Marshal(p)
	if err != nil {
		return err
	}
	sealed := base64.RawURLEncoding.EncodeToString(aead.Seal(nil, nil, plain, nil))
	// The cookie outlasts the sign-in, so that somebody who was too slow still reaches her page at the next try.
	setAttemptCookie(w, r, sealed, int(4*attemptTime.Seconds()))
	return nil
}

// takeAttempt returns the sign-in whose state is in the query, and removes the cookie. One that has expired or has another
// state comes with an error.
func (h *Handler) takeAttempt(w *call.Response, r *nethttp.Request) (p pendingSignIn, err error) {
	cookie, err := r.Cookie(attemptCookie)
	if err != nil {
		return p, fmt.Errorf("%w: it began in another browser or under another host name, or has ended", errNoAttempt)
	}
	endAttempt(w, r)
	aead, err := h.attemptCipher(r.Context())
	if err != nil {
		return p, err
	}
	sealed, _ := base64.RawURLEncoding.DecodeString(cookie.Value) // what is not base64 does not open either
	plain, err := aead.Open(nil, nil, sealed, nil)
	if err != nil || json.Unmarshal(plain, &p) != nil {
		return pendingSignIn{}, fmt.Errorf("%w: its cookie is not from this cluster", errNoAttempt)
	}
	if p.State != r.URL.Query().Get("state") {
		return p, fmt.Errorf("%w: a later one has replaced it", errNoAttempt)
	}
	if !time.Now().Before(p.Expires) {
		return p, fmt.Errorf("%w: it began more than %v ago", errNoAttempt, attemptTime)
	}
	return p, nil
}

// endAttempt removes the cookie. The request need not show it, and outside of the cookie's path does not.
func endAttempt(w *call.Response, r *nethttp.Request) { setAttemptCookie(w, r, "", -1) }

func (h *Handler) attemptCipher(ctx context.Context) (cipher.AEAD, error) {
	key, err := h.Access.Secret(ctx, "printq sign-in attempt 1")
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}

// setAttemptCookie sets a cookie that, unlike the session's, also arrives with a redirect from the provider's site.
func setAttemptCookie(w *call.Response, r *nethttp.Request, value string, seconds int) {
	nethttp.SetCookie(w, &nethttp.Cookie{
		Name: attemptCookie, Value: value, Path: "/v1/sign-in/", MaxAge: seconds,
		HttpOnly: true, SameSite: nethttp.SameSiteLaxMode, Secure: browserUsesTLS(r),
	})
}
