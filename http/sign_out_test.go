package http

import (
	"context"
	"errors"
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
	"printq/node"
	"printq/queue"
)

func bearer(text string) string { return "Authorization: Bearer " + text }

func cookieHeader(c *nethttp.Cookie) string { return "Cookie: " + c.Name + "=" + c.Value }

// wantUser checks who a server takes the senders of some headers for. A pass that is refused stands for nobody.
func wantUser(t *testing.T, s *Server, want string, headers ...string) {
	t.Helper()
	for _, h := range headers {
		if w := ask(s, "GET", whoAmIPath, "", h); nameOf(t, w) != want || w.Code != 200 && w.Code != 401 {
			t.Errorf("%.30s… is not %q: %d %s", h, want, w.Code, w.Body)
		}
	}
}

func limited(t *testing.T, n access.Node, limits access.SessionLimits) func(*Options) {
	gate, err := access.New(access.Options{Node: n, Trial: true, Sessions: limits})
	if err != nil {
		t.Fatal(err)
	}
	return func(o *Options) { o.Access = gate }
}

func TestSignOut(t *testing.T) {
	for _, with := range []string{"cookie", "pass", "expired pass"} {
		synctest.Test(t, func(t *testing.T) {
			n := nodetest.New("p")
			s, other, token := newServer(t, n, strict(t, n)), newServer(t, n, strict(t, n)), ann(n)
			cookie, session := signInAs(t, s, token)
			elsewhere, _ := signInAs(t, s, token) // in the same instant
			shown := bearer(session.Pass)
			if with == "cookie" {
				shown = cookieHeader(cookie)
			} else if with == "expired pass" {
				time.Sleep(access.PassTime)
			}
			secondTab := decodeAs[api.Session](t, ask(s, "POST", call.SessionPath, "", cookieHeader(cookie)))
			for range 2 {
				if w := ask(other, "DELETE", call.SessionPath, "", shown); w.Code != 204 || w.Result().Cookies()[0].MaxAge >= 0 {
					t.Fatalf("with the %s: %d %s", with, w.Code, w.Body)
				}
			}
			wantUser(t, s, "", cookieHeader(cookie), bearer(secondTab.Pass))
			wantUser(t, s, "ann", cookieHeader(elsewhere), bearer(token))
			if w := ask(s, "POST", call.SessionPath, "", bearer(secondTab.Pass)); w.Code != 401 {
				t.Errorf("the pass renews itself: %d", w.Code)
			}
			log := ask(newServer(t, n), "GET", call.LogPath+"?from=beginning", "").Body.String()
			if line := `"type":"signed-out","session":"` + secondTab.ID + `","by":"ann"`; secondTab.ID != session.ID || strings.Count(log, line) != 1 {
				t.Errorf("the session is %s, and the log is:\n%s", session.ID, log)
			}
		})
	}
}

func TestSignOutFailsWithoutMajority(t *testing.T) {
	n := nodetest.New("p")
	s := newServer(t, n, strict(t, n))
	_, session := signInAs(t, s, ann(n))
	for _, method := range []string{"Barrier", "Propose"} {
		n.Fail(method, node.ErrNoQuorum)
		if w := ask(s, "DELETE", call.SessionPath, "", bearer(session.Pass)); w.Code != 503 || w.Result().Cookies()[0].MaxAge >= 0 {
			t.Errorf("without %s: %d %s", method, w.Code, w.Body)
		}
		n.Fail(method, nil)
	}
}

// A laggard answers from old rules until it has caught up.
type laggard struct {
	*nodetest.Node
	old *queue.Access
}

func (l *laggard) Access() *queue.Access {
	if l.old != nil {
		return l.old
	}
	return l.Node.Access()
}

func (l *laggard) Barrier(ctx context.Context) (node.Position, error) {
	at, err := l.Node.Barrier(ctx)
	if err == nil {
		l.old = nil
	}
	return at, err
}

func TestSignOutAtMemberThatLags(t *testing.T) {
	n := nodetest.New("p")
	l := &laggard{Node: n}
	s, behind := newServer(t, n, strict(t, n)), newServer(t, l, limited(t, l, access.SessionLimits{}))
	cookie, session := signInAs(t, s, ann(n))
	ask(s, "POST", "/v1/printers/p/jobs?hold=true", "x", bearer(session.Pass))
	old := n.Access()
	ask(s, "DELETE", call.SessionPath, "", bearer(session.Pass))
	for want, cutOff := range map[int]error{401: nil, 503: node.ErrNoQuorum} {
		n.Fail("Barrier", cutOff)
		for _, request := range []string{
			"GET /v1/jobs", "GET /v1/jobs/1/document", "GET /v1/jobs/1/document?consistency=stale", "GET /v1/jobs/1/pages/1?consistency=stale",
			"POST /v1/jobs/1/release", "POST " + call.SessionPath,
		} {
			l.old = old
			method, target, _ := strings.Cut(request, " ")
			if w := ask(behind, method, target, "", bearer(session.Pass)); w.Code != want {
				t.Errorf("%s: want %d, got %d %s", request, want, w.Code, w.Body)
			}
		}
	}
	n.Fail("Barrier", nil)
	l.old = old
	wantUser(t, behind, "", cookieHeader(cookie))
}

// The client may look also as a stranger, but that is not whose stream it is.
func TestSignOutEndsStreams(t *testing.T) {
	for _, target := range []string{stream.WatchPath, call.LogPath + "?follow"} {
		synctest.Test(t, func(t *testing.T) {
			n := nodetest.New("p")
			s := newServer(t, n)
			cookie, _ := signInAs(t, s, ann(n))
			ended := make(chan struct{})
			go func() {
				defer close(ended)
				defer func() {
					if err, _ := recover().(error); err != nil && !errors.Is(err, nethttp.ErrAbortHandler) {
						t.Error(err)
					}
				}()
				r := httptest.NewRequestWithContext(t.Context(), "GET", "http://localhost"+target, nil)
				r.AddCookie(cookie)
				s.Handler().ServeHTTP(httptest.NewRecorder(), r)
			}()
			lasts := func() bool {
				select {
				case <-ended:
					return false
				case <-time.After(time.Second):
					return true
				}
			}
			before := lasts()
			ask(s, "DELETE", call.SessionPath, "", cookieHeader(cookie))
			if after := lasts(); !before || after {
				t.Errorf("%s goes on before the sign-out: %v, and after it: %v", target, before, after)
			}
		})
	}
}

func TestSessionLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const idle = 30 * time.Minute
		n := nodetest.New("p")
		s := newServer(t, n, limited(t, n, access.SessionLimits{Time: time.Hour, Idle: idle}), func(o *Options) { o.SessionEndsWithBrowser = true })
		start, token := time.Now(), ann(n)
		cookie, session := signInAs(t, s, token)
		if cookie.MaxAge != 0 || session.IdleSeconds != 1800 || !session.Ends.Equal(start.Add(time.Hour)) {
			t.Errorf("the cookie is %v for %+v", cookie, session)
		}
		renew := func(body string, idleEnds time.Duration, headers ...string) {
			t.Helper()
			w := ask(s, "POST", call.SessionPath, body, headers...)
			if session = decodeAs[api.Session](t, w); session.IdleEnds.Sub(start) != idleEnds || session.PassExpires.After(session.IdleEnds) {
				t.Fatalf("after %v, want an idle end at %v: %s", time.Since(start), idleEnds, w.Body)
			}
			cookie = w.Result().Cookies()[0]
		}
		for range 3 { // a timer keeps the pass fresh, but not the session
			time.Sleep(9 * time.Minute)
			renew("", idle, bearer(session.Pass))
		}
		idleCookie, otherTab := cookieHeader(cookie), bearer(session.Pass)
		renew(`{"active":true}`, 57*time.Minute, idleCookie)
		renew("", 57*time.Minute, otherTab, cookieHeader(cookie))
		time.Sleep(3 * time.Minute)
		wantUser(t, s, "", idleCookie, otherTab)
		if w := ask(s, "POST", call.SessionPath, `{"active":true}`, idleCookie); w.Code != 401 {
			t.Errorf("activity after the idle time: %d", w.Code)
		}
		time.Sleep(20 * time.Minute)
		renew(`{"active":true}`, time.Hour, cookieHeader(cookie))
		time.Sleep(10 * time.Minute)
		wantUser(t, s, "", cookieHeader(cookie), bearer(session.Pass))
	})
}

func TestSessionLimitsAreChecked(t *testing.T) {
	for want, limits := range map[string]access.SessionLimits{
		"--session-time must be 5s to 720h, got -1h": {Time: -time.Hour},
		"720h, got 1000h":  {Time: 1000 * time.Hour},
		"--session-idle":   {Idle: time.Second},
		"1h0m0s of --sess": {Time: time.Hour, Idle: 2 * time.Hour},
	} {
		if _, err := access.New(access.Options{Node: nodetest.New(), Sessions: limits}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v", limits, err)
		}
	}
}

// The sign-in page learns where else it can go, and only those pages may sign in and out from another origin.
func TestSessionAtAnotherMember(t *testing.T) {
	n := nodetest.New("p")
	s, token := newServer(t, n, strict(t, n)), ann(n)
	servers := decodeAs[api.Caller](t, ask(s, "GET", whoAmIPath, "")).Servers
	if strings.Join(servers, " ") != "http://127.0.0.1:1 http://127.0.0.1:3" {
		t.Fatalf("a stranger learns of the servers %q", servers)
	}
	own, foreign := "Origin: "+servers[1], "Origin: http://127.0.0.1:2"
	pass := bearer(decodeAs[api.Session](t, ask(s, "POST", call.SessionPath, "", bearer(token), own)).Pass)
	for _, request := range [][2]string{{"POST", "/v1/sign-in"}, {"POST", call.SessionPath}, {"DELETE", call.SessionPath}} {
		if w := ask(s, request[0], request[1], "", pass, foreign); w.Code != 403 {
			t.Errorf("%v from another program's page: %d", request, w.Code)
		}
	}
	wantUser(t, s, "ann", pass)
	ask(s, "DELETE", call.SessionPath, "", pass, own)
	wantUser(t, s, "", pass)
}
