package http

import (
	"errors"
	"fmt"
	nethttp "net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/access"
	"printq/http/api"
	"printq/http/nodetest"
	"printq/http/rest/call"
	"printq/http/rest/stream"
	"printq/queue"
)

const (
	codesPath = "/v1/tokens/1/codes"
	oneDay    = 24 * time.Hour
)

// newCode creates a sign-in code for token 1 at a server that lets anybody do so.
func newCode(t *testing.T, admin *Server, body string) (code string, shown api.SignInCode) {
	t.Helper()
	w := ask(admin, "POST", codesPath, body, "Host: localhost:8631")
	shown = decodeAs[api.SignInCode](t, w)
	_, code, ok := strings.Cut(shown.URL, "/console/#/phone?code=")
	if !ok {
		t.Fatalf("%d %s", w.Code, w.Body)
	}
	return code, shown
}

func codeBody(code string, browser int) string {
	return fmt.Sprintf(`{"code":%q,"nonce":"%016d"}`, code, browser)
}

func useCode(s *Server, code string, browser int) *httptest.ResponseRecorder {
	return ask(s, "POST", "/v1/sign-in/code", codeBody(code, browser))
}

func TestSignInCodeWorksOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := nodetest.New("p")
		admin, s, other := newServer(t, n), newServer(t, n, strict(t, n)), newServer(t, n, strict(t, n))
		ann(n)
		refused := func(code string, browser int, want string) {
			t.Helper()
			before := n.Applied()
			for _, path := range []string{"/v1/sign-in/code", "/v1/sign-in/code/check"} {
				w := ask(other, "POST", path, codeBody(code, browser))
				if w.Code != 401 || decodeAs[api.Problem](t, w).Code != want || len(w.Result().Cookies()) > 0 || n.Applied() != before {
					t.Errorf("%s: want %s and no entry, got %d %s", path, want, w.Code, w.Body)
				}
			}
		}
		code, _ := newCode(t, admin, "")
		late, _ := newCode(t, admin, "")
		refused("WRONG", 1, "code-unknown")
		if w := ask(s, "POST", "/v1/sign-in/code/check", codeBody(code, 2)); decodeAs[api.SignInCode](t, w).Name != "ann" {
			t.Errorf("check: %s", w.Body)
		}
		time.Sleep(queue.SignInCodeTime - time.Second)
		first := decodeAs[api.Session](t, useCode(s, code, 1))
		refused(code, 2, "code-used")
		time.Sleep(time.Minute)
		refused(late, 1, "code-expired")
		retry := decodeAs[api.Session](t, useCode(other, code, 1))
		if first.Who.Name != "ann" || retry.ID != first.ID || !retry.Ends.Equal(first.Ends) {
			t.Errorf("the session is %+v, and after a retry %+v", first, retry)
		}
		wantUser(t, s, "ann", bearer(first.Pass), bearer(retry.Pass))
		ask(s, "DELETE", call.SessionPath, "", bearer(retry.Pass))
		wantUser(t, s, "", bearer(first.Pass))
		refused(code, 1, "code-used")

		unused, _ := newCode(t, admin, "")
		ask(admin, "DELETE", "/v1/tokens/1", "")
		refused(unused, 1, "code-unknown")
		log := ask(admin, "GET", call.LogPath+"?from=beginning", "").Body.String()
		if strings.Count(log, `"sign-in-code-added"`) != 3 || strings.Count(log, `"sign-in-code-used"`) != 1 || strings.Contains(log, code) {
			t.Errorf("the log is:\n%s", log)
		}
	})
}

func TestCodeSessionIgnoresLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := nodetest.New("p")
		limits := limited(t, n, access.SessionLimits{Time: time.Hour, Idle: time.Minute})
		s := newServer(t, n, limits, func(o *Options) { o.SessionEndsWithBrowser = true })
		desk, _ := signInAs(t, s, ann(n))
		code, _ := newCode(t, newServer(t, n), `{"lasts":"90d"}`)
		cookie := useCode(s, code, 1).Result().Cookies()[0]
		for _, days := range []int{90, 45} {
			if cookie.MaxAge != days*86400 {
				t.Errorf("the cookie lasts %d seconds, want %d days", cookie.MaxAge, days)
			}
			wantUser(t, s, "ann", cookieHeader(cookie))
			time.Sleep(45 * oneDay)
			if days == 90 {
				wantUser(t, s, "", cookieHeader(desk))
				cookie = ask(s, "POST", call.SessionPath, "", cookieHeader(cookie)).Result().Cookies()[0]
			}
		}
		wantUser(t, s, "", cookieHeader(cookie))
	})
}

func TestRevocationEndsCodeSession(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := nodetest.New("p")
		admin, s := newServer(t, n), newServer(t, n, strict(t, n))
		ann(n)
		code, _ := newCode(t, admin, "")
		cookie := useCode(s, code, 1).Result().Cookies()[0]
		ended := make(chan struct{}, 1)
		go func() {
			defer func() {
				if err, _ := recover().(error); err != nil && !errors.Is(err, nethttp.ErrAbortHandler) {
					t.Error(err)
				}
				ended <- struct{}{}
			}()
			r := httptest.NewRequestWithContext(t.Context(), "GET", "http://localhost"+stream.WatchPath, nil)
			r.AddCookie(cookie)
			s.Handler().ServeHTTP(httptest.NewRecorder(), r)
		}()
		time.Sleep(time.Second)
		before := len(ended)
		ask(admin, "DELETE", "/v1/tokens/1", "")
		time.Sleep(time.Second)
		if before != 0 || len(ended) != 1 {
			t.Errorf("streams that have ended before the revocation: %d, and after it: %d", before, len(ended))
		}
		wantUser(t, s, "", cookieHeader(cookie))
	})
}

func TestCodeSessionEndsWithToken(t *testing.T) {
	n := nodetest.New("p")
	admin, expires := newServer(t, n), time.Now().Add(oneDay).Truncate(time.Second)
	ask(admin, "POST", "/v1/tokens", `{"name":"ward","roles":["operate"],"expires":"`+expires.Format(time.RFC3339)+`"}`)
	code, shown := newCode(t, admin, `{"server":"https://print.example.org"}`)
	session := decodeAs[api.Session](t, useCode(admin, code, 1))
	if !session.Ends.Equal(expires) || len(shown.Warnings) != 1 || shown.Warnings[0].Code != "token-expires" {
		t.Errorf("the session ends at %v, and the warnings are %v", session.Ends, shown.Warnings)
	}
	if _, shown = newCode(t, admin, ""); len(shown.Warnings) != 2 || shown.Warnings[1].Code != "loopback" {
		t.Errorf("the warnings for %s are %v", shown.URL, shown.Warnings)
	}
}

func TestSignInCodeRefusals(t *testing.T) {
	n := nodetest.New("p")
	admin, s, token := newServer(t, n), newServer(t, n, strict(t, n)), ann(n)
	for want, w := range map[string]*httptest.ResponseRecorder{
		"does not have the role admin": ask(s, "POST", codesPath, "", bearer(token)),
		"to 90 days":                   ask(admin, "POST", codesPath, `{"lasts":"91d"}`),
		"for 1 minute":                 ask(admin, "POST", codesPath, `{"lasts":"0s"}`),
		"must be a time":               ask(admin, "POST", codesPath, `{"lasts":"soon"}`),
		"at which phones reach":        ask(admin, "POST", codesPath, `{"server":"ward"}`),
		"no such access token":         ask(admin, "POST", "/v1/tokens/2/codes", ""),
		"random nonce":                 ask(s, "POST", "/v1/sign-in/code", `{"code":"A"}`),
	} {
		if w.Code < 400 || !strings.Contains(w.Body.String(), want) {
			t.Errorf("want %q, got %d %s", want, w.Code, w.Body)
		}
	}
}

func TestWrongCodesAreThrottled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := nodetest.New("p")
		s := newServer(t, n, strict(t, n))
		ann(n)
		for i := range 100 {
			useCode(s, fmt.Sprint(i), 1)
		}
		code, _ := newCode(t, newServer(t, n), "")
		if wrong, right := useCode(s, "WRONG", 1), useCode(s, code, 1); wrong.Code != 429 || right.Code != 200 {
			t.Errorf("a wrong code gets %d, and a right code %d", wrong.Code, right.Code)
		}
	})
}
