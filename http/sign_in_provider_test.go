package http

import (
	"bytes"
	"log/slog"
	nethttp "net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"printq/http/access"
	"printq/http/access/oidc"
	"printq/http/access/oidc/oidctest"
	"printq/http/api"
	"printq/http/nodetest"
	"printq/http/rest/call"
	"printq/http/rest/people"
	"printq/queue/queuepb"
)

// A visit is a browser between a provider and members at which nurses may print.
type visit struct {
	t        *testing.T
	provider *oidctest.Provider
	node     *nodetest.Node
	jar      nethttp.CookieJar
	logged   bytes.Buffer
}

func newVisit(t *testing.T) *visit {
	v := &visit{t: t, provider: oidctest.Start(t), node: nodetest.New("p")}
	v.provider.Claims["hd"] = "example.org"
	v.jar, _ = cookiejar.New(nil) // cannot fail
	v.node.Commit(&queuepb.Command{Body: &queuepb.Command_ChangeGroupRole{ChangeGroupRole: &queuepb.ChangeGroupRole{Group: "nurses", Role: "submit"}}})
	return v
}

// member returns a new member, which knows nothing of earlier requests.
func (v *visit) member(origin string) *Server {
	v.t.Helper()
	config := v.provider.Config()
	config.Require = map[string][]string{"hd": {"example.org"}}
	p, err := oidc.New(config)
	if err != nil {
		v.t.Fatal(err)
	}
	gate, err := access.New(access.Options{Node: v.node, Insecure: true, Logger: slog.New(slog.NewTextHandler(&v.logged, nil))})
	if err != nil {
		v.t.Fatal(err)
	}
	return newServer(v.t, v.node, func(o *Options) { o.Access, o.OpenID = gate, &OpenID{Provider: p, Origin: origin} })
}

func (v *visit) get(s *Server, target string) *httptest.ResponseRecorder {
	return v.send(s, "GET", target)
}

func (v *visit) send(s *Server, method, target string, headers ...string) *httptest.ResponseRecorder {
	u, _ := url.Parse("http://localhost:6310" + target)
	var cookies []string
	for _, c := range v.jar.Cookies(u) {
		cookies = append(cookies, c.String())
	}
	w := ask(s, method, target, "", append(headers, "Cookie: "+strings.Join(cookies, "; "))...)
	v.jar.SetCookies(u, w.Result().Cookies())
	return w
}

// begin signs in at the provider, and returns where that sends the browser.
func (v *visit) begin(page string) (callback string) {
	v.t.Helper()
	w := v.get(v.member(""), beginPath+"?to="+url.QueryEscape(page))
	return callbackPath + "?" + v.provider.Authorize(v.t, w.Header().Get("Location")).Encode()
}

// arrives checks where a request leads, and who the browser then is.
func (v *visit) arrives(target, at, as string) {
	v.t.Helper()
	s := v.member("")
	got := v.get(s, target).Header().Get("Location")
	if who := decodeAs[api.Caller](v.t, v.get(s, "/v1/whoami")); got != at || who.FullName != as {
		v.t.Errorf("%q arrives at %q, want %q at %q; the log says:\n%s", who.FullName, got, as, at, &v.logged)
	}
}

func backWith(code, page string) string {
	return "/console/#/sign-in?problem=" + code + "&to=" + url.QueryEscape(page)
}

// Of two tabs, the newer one signs in.
func TestProviderTabs(t *testing.T) {
	v := newVisit(t)
	first, last := v.begin("#/release/p"), v.begin("#/jobs?find=a%20b")
	v.arrives(last, "/console/#/jobs?find=a%20b", "Zoë O'Brien")
	v.arrives(first, backWith("expired", "#/"), "Zoë O'Brien")
	v.arrives(last, backWith("expired", "#/"), "Zoë O'Brien")
}

// Whoever finished an abandoned sign-in would be let in as anybody who has authenticated at the provider since it began.
func TestProviderAbandoned(t *testing.T) {
	signOut := func(v *visit) { v.send(v.member(""), "DELETE", call.SessionPath) }
	for name, meanwhile := range map[string]func(v *visit){
		"sign-out":             signOut,
		"sign-in and sign-out": func(v *visit) { v.arrives(v.begin("#/"), "/console/#/", "Zoë O'Brien"); signOut(v) },
		"another tab is back":  func(v *visit) { v.get(v.member(""), callbackPath+"?state=older") },
		"sign-in with a token": func(v *visit) {
			v.send(v.member(""), "POST", call.SessionPath, "Authorization: Bearer "+ann(v.node))
		},
	} {
		t.Run(name, func(t *testing.T) {
			v := newVisit(t)
			abandoned := v.begin("#/")
			meanwhile(v)
			v.arrives(abandoned, backWith("expired", "#/"), "")
		})
	}
}

// An open page renews its session by itself, which must not disturb another tab.
func TestProviderOutlastsRenewal(t *testing.T) {
	v := newVisit(t)
	v.arrives(v.begin("#/"), "/console/#/", "Zoë O'Brien")
	callback := v.begin("#/jobs")
	if w := v.send(v.member(""), "POST", call.SessionPath); w.Code != 200 {
		t.Fatalf("the renewal ends with %d %s", w.Code, w.Body)
	}
	v.arrives(callback, "/console/#/jobs", "Zoë O'Brien")
}

// A sign-in counts only in the browser in which it began.
func TestProviderCookie(t *testing.T) {
	v := newVisit(t)
	w := v.get(v.member(""), beginPath)
	cookie, response := w.Result().Cookies()[0], v.provider.Authorize(t, w.Header().Get("Location"))
	if !cookie.HttpOnly || cookie.SameSite != nethttp.SameSiteLaxMode {
		t.Errorf("the cookie is %v", cookie)
	}
	other := v.get(v.member(""), beginPath).Result().Cookies()[0]
	for value, code := range map[string]string{"": "expired", cookie.Value[4:]: "expired", other.Value: "expired"} {
		w := ask(v.member(""), "GET", callbackPath+"?"+response.Encode(), "", "Cookie: "+cookie.Name+"="+value)
		if got := w.Header().Get("Location"); got != backWith(code, "#/") {
			t.Errorf("with the cookie %q, the browser goes to %s, want %s", value, got, code)
		}
	}
	response.Set("state", "other")
	v.arrives(callbackPath+"?"+response.Encode(), backWith("expired", "#/"), "")
}

func TestProviderForeignRedirect(t *testing.T) {
	v := newVisit(t)
	s := v.member("")
	for _, to := range []string{"https://other.example/", "//other.example", `/\other.example`, "../v1/jobs", "javascript:1", "#/\r\nSet-Cookie: a=b"} {
		w := v.get(s, beginPath+"?to="+url.QueryEscape(to))
		if w.Code != 400 || w.Header().Get("Location") != "" || !strings.Contains(w.Body.String(), "must be a page of the console") {
			t.Errorf("to=%s: %d %s", to, w.Code, w.Body)
		}
	}
	v.arrives(v.begin("#/"+strings.Repeat("x", people.MaxPage))+"&to=//other.example", "/console/#/", "Zoë O'Brien")
}

// A sign-in moves to the shared address first, and only once.
func TestProviderOrigin(t *testing.T) {
	const origin = "https://print.example"
	v := newVisit(t)
	w := v.get(v.member(origin), beginPath+"?to=%23/jobs")
	next, moved := strings.CutPrefix(w.Header().Get("Location"), origin)
	if !moved || len(w.Result().Cookies()) > 0 {
		t.Fatalf("the first response has %v", w.Header())
	}
	login := v.get(v.member(origin), next).Header().Get("Location")
	if !strings.Contains(login, "redirect_uri="+url.QueryEscape(origin+callbackPath)) {
		t.Errorf("the browser goes to %s", login)
	}
	v.arrives(callbackPath+"?"+v.provider.Authorize(t, login).Encode(), "/console/#/jobs", "Zoë O'Brien")
}

// The page gets a code, the log the cause, and the metric one failure.
func TestProviderFailures(t *testing.T) {
	for _, c := range []struct {
		code, logged, query string
		change              func(*oidctest.Provider)
	}{
		{code: "denied", logged: "<b>no</b>", query: "&error=access_denied&error_description=<b>no</b>"},
		{code: "invalid", logged: "nonce", change: func(p *oidctest.Provider) { p.Claims["nonce"] = "other" }},
		{code: "not-asked", logged: "8h0m", change: func(p *oidctest.Provider) { p.Claims["auth_time"] = time.Now().Add(-8 * time.Hour).Unix() }},
		{code: "provider-misconfigured", logged: "--oidc-auth-time optional", change: func(p *oidctest.Provider) { p.Claims["auth_time"] = nil }},
		{code: "foreign-account", logged: "other.example", change: func(p *oidctest.Provider) { p.Claims["hd"] = "other.example" }},
		{code: "no-role", logged: "Canteen", change: func(p *oidctest.Provider) { p.Claims["groups"] = "Canteen" }},
		{code: "too-many-groups", logged: "--oidc-link", change: func(p *oidctest.Provider) { p.Claims["groups"], p.Claims["hasgroups"] = nil, true }},
		{code: "provider-misconfigured", logged: "404", change: func(p *oidctest.Provider) { delete(p.Handlers, "/token") }},
		{code: "provider-unreachable", logged: "dial", change: func(p *oidctest.Provider) { p.Close() }},
	} {
		v := newVisit(t)
		callback, s := v.begin("#/jobs"), v.member("")
		if c.change != nil {
			c.change(v.provider)
		}
		if got := v.get(s, callback+c.query).Header().Get("Location"); got != backWith(c.code, "#/jobs") || !strings.Contains(v.logged.String(), c.logged) {
			t.Errorf("%s: the browser goes to %s, and the log says %s", c.code, got, &v.logged)
		}
		metrics := ask(s, "GET", "/metrics", "").Body.String()
		if want := `printq_sign_in_failures_total{reason="` + c.code + `"} 1`; !strings.Contains(metrics, want) {
			t.Errorf("the metrics lack %s", want)
		}
	}
}
