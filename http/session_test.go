package http

import (
	nethttp "net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/access"
	"printq/http/api"
	"printq/http/nodetest"
	"printq/queue/queuepb"
)

// signInAs returns the cookie and the answer that a browser gets for an access token.
func signInAs(t *testing.T, s *Server, token string) (cookie *nethttp.Cookie, session api.Session) {
	t.Helper()
	w := ask(s, "POST", "/v1/session", "", "Authorization: Bearer "+token)
	session = decodeAs[api.Session](t, w)
	return w.Result().Cookies()[0], session
}

func nameOf(t *testing.T, w *httptest.ResponseRecorder) string {
	t.Helper()
	return decodeAs[api.Caller](t, w).Name
}

// A browser shows its access token once, and then a cookie that only the server's own pages can use.
func TestSession(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := nodetest.New("p")
		s, other := newServer(t, n, strict(t, n)), newServer(t, n, strict(t, n))
		cookie, session := signInAs(t, s, ann(n))
		if !cookie.HttpOnly || cookie.SameSite != nethttp.SameSiteStrictMode || session.Who.Name != "ann" {
			t.Errorf("the cookie is %v for %+v", cookie, session.Who)
		}
		shown := "Cookie: " + cookie.Name + "=" + cookie.Value
		for _, row := range []struct{ site, want string }{
			{"Sec-Fetch-Site: same-origin", "ann"},
			{"Sec-Fetch-Site: none", "ann"}, // typed by the user
			{"X: y", "ann"},                 // an old browser
			{"Sec-Fetch-Site: same-site", ""},
			{"Sec-Fetch-Site: cross-site", ""},
		} {
			if got := nameOf(t, ask(s, "GET", "/v1/whoami", "", shown, row.site)); got != row.want {
				t.Errorf("with %s, the caller is %q, want %q", row.site, got, row.want)
			}
		}
		forged := strings.Replace(shown, "pqs1_a", "pqs1_b", 1)
		if forged == shown {
			forged = strings.Replace(shown, "pqs1_", "pqs1_a", 1)
		}
		if got := nameOf(t, ask(s, "GET", "/v1/whoami", "", forged)); got != "" {
			t.Errorf("with a forged cookie, the caller is %q", got)
		}

		pass := "Authorization: Bearer " + session.Pass
		if got := nameOf(t, ask(other, "GET", "/v1/whoami", "", pass)); got != "ann" {
			t.Errorf("with the pass at another member, the caller is %q", got)
		}
		time.Sleep(access.PassTime + time.Second)
		if w := ask(other, "GET", "/v1/whoami", "", pass); w.Code != 401 {
			t.Errorf("an old pass got %d", w.Code)
		}
		// The page gets a new pass, but no longer session.
		w := ask(s, "POST", "/v1/session", "", shown)
		if renewed := decodeAs[api.Session](t, w); !renewed.Ends.Equal(session.Ends) || !renewed.PassExpires.After(session.PassExpires) {
			t.Errorf("renewed from %+v to %+v", session, renewed)
		}
		time.Sleep(access.SessionTime)
		if got := nameOf(t, ask(s, "GET", "/v1/whoami", "", shown)); got != "" {
			t.Errorf("after the session's end, the caller is %q", got)
		}
	})
}

func TestSessionEndsWithItsToken(t *testing.T) {
	n := nodetest.New("p")
	s := newServer(t, n, strict(t, n))
	cookie, _ := signInAs(t, s, ann(n))
	n.Commit(&queuepb.Command{Body: &queuepb.Command_RevokeToken{RevokeToken: &queuepb.RevokeToken{Token: 1}}})
	if got := nameOf(t, ask(s, "GET", "/v1/whoami", "", "Cookie: "+cookie.Name+"="+cookie.Value)); got != "" {
		t.Errorf("after the token was revoked, the caller is %q", got)
	}
}

// Pages of the other members may use this one, and learn so when they ask.
func TestPagesOfOtherMembers(t *testing.T) {
	s := newServer(t, nodetest.New("p")) // a member of the cluster is at 127.0.0.1:1
	for origin, want := range map[string]int{
		"http://127.0.0.1:1": 204, "http://localhost:1": 204, "http://127.0.0.1:2": 403, "http://192.0.2.1:1": 403, "null": 403,
	} {
		w := ask(s, "OPTIONS", "/v1/jobs/1/resolve", "", "Origin: "+origin, "Access-Control-Request-Method: POST")
		if allowed := w.Header().Get("Access-Control-Allow-Origin"); w.Code != want || (allowed == origin) != (want == 204) {
			t.Errorf("%s: status %d, allowed %q", origin, w.Code, allowed)
		}
	}
	w := ask(s, "GET", "/v1/printers", "", "Origin: http://127.0.0.1:1")
	if w.Code != 200 || w.Header().Get("Access-Control-Allow-Origin") == "" || w.Header().Get("Access-Control-Allow-Credentials") != "" {
		t.Errorf("status %d, headers %v", w.Code, w.Header())
	}
}

// The page may talk to all servers of the cluster as it is now, so it comes from no cache. Its files may.
func TestConsoleFiles(t *testing.T) {
	s := newServer(t, nodetest.New("p"))
	w := ask(s, "GET", "/console/", "")
	if h := w.Header(); !strings.Contains(h.Get("Content-Security-Policy"), "connect-src 'self' http://127.0.0.1:1 http://127.0.0.1:3;") || h.Get("Cache-Control") != "no-store" {
		t.Errorf("the page has the headers %v", h)
	}
	tag := ask(s, "GET", "/console/main.js", "").Header().Get("ETag")
	if w := ask(s, "GET", "/console/main.js", "", "If-None-Match: "+tag); tag == "" || w.Code != 304 {
		t.Errorf("with the ETag %q: %d", tag, w.Code)
	}
	if w := ask(s, "GET", "/console/none.js", ""); w.Code != 404 {
		t.Errorf("a file that is not there: %d", w.Code)
	}
}

func TestSessionCookieBehindProxy(t *testing.T) {
	n := nodetest.New("p")
	s, token := newServer(t, n, strict(t, n)), ann(n)
	for header, secure := range map[string]bool{
		"X-Forwarded-Proto: https":               true,
		"X-Forwarded-Proto: HTTPS, http":         true,
		"Forwarded: for=192.0.2.1;proto=https":   true,
		`Forwarded: for=192.0.2.1;Proto="https"`: true,
		"Origin: https://127.0.0.1:1":            true, // the proxy adds no header
		"Origin: http://127.0.0.1:1":             false,
		"X-Forwarded-Proto: http":                false,
		"X: y":                                   false,
	} {
		w := ask(s, "POST", "/v1/session", "", "Authorization: Bearer "+token, header)
		if cookies := w.Result().Cookies(); len(cookies) == 0 || cookies[0].Name != access.SessionCookie || cookies[0].Secure != secure {
			t.Errorf("with %s: status %d and cookies %v, want Secure to be %v", header, w.Code, cookies, secure)
		}
	}
}
