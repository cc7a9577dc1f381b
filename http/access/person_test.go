package access_test

import (
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/access"
	"printq/http/access/directory"
	"printq/http/api"
	"printq/node"
	"printq/printer/document"
	"printq/queue/queuepb"
)

const desk = "192.0.2.1:7"

func (w *world) grant(group, role string) {
	w.Commit(&queuepb.Command{Body: &queuepb.Command_ChangeGroupRole{ChangeGroupRole: &queuepb.ChangeGroupRole{Group: group, Role: role}}})
}

// form sends a user name and a password as printq login does.
func (w *world) form(addr, login, password string) *httptest.ResponseRecorder {
	body, _ := json.Marshal(api.SignIn{Name: login, Password: password, Token: true})
	return w.ask(caller{addr: addr}, "POST", "/v1/sign-in", string(body), "")
}

// signIn returns a caller with a new session.
func (w *world) signIn(t testing.TB, login string) caller {
	t.Helper()
	a := w.form(desk, login, passwordOf(login))
	var s api.Session
	if err := json.Unmarshal(a.Body.Bytes(), &s); err != nil || s.Token == "" || a.Header().Get("Set-Cookie") != "" {
		t.Fatalf("%s signs in: %d %s", login, a.Code, a.Body)
	}
	return caller{addr: desk, session: s.Token}
}

// dialog returns a caller that sends its password with each request.
func dialog(login string) caller {
	return caller{addr: desk, login: login, password: passwordOf(login)}
}

// told returns the roles in an answer to whoami, or else the status and the code.
func told(a *httptest.ResponseRecorder) string {
	var answer struct {
		Roles []string
		Code  string
	}
	if _ = json.Unmarshal(a.Body.Bytes(), &answer); len(answer.Roles) > 0 {
		return strings.Join(answer.Roles, " ")
	}
	return strings.TrimSpace(fmt.Sprint(a.Code, " ", answer.Code))
}

func (w *world) expect(t *testing.T, when, want string, callers ...caller) {
	t.Helper()
	for i, c := range callers {
		if got := told(w.ask(c, "GET", "/v1/whoami", "", "")); got != want {
			t.Errorf("%s: caller %d gets %q, want %q", when, i, got, want)
		}
	}
}

func (w *world) administer(t *testing.T, path, body string) *httptest.ResponseRecorder {
	t.Helper()
	a := w.ask(callers["admin"], "POST", path, body, "")
	if a.Code != 200 {
		t.Fatalf("%s: %s", path, a.Body)
	}
	return a
}

// withZoe runs a test in virtual time, in a world where the nurse Zoë may print.
func withZoe(t *testing.T, test func(t *testing.T, w *world)) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.directory.add("Zoë", "Nurses", "choir")
		test(t, w)
		time.Sleep(time.Minute) // for questions that a directory leaves open
	})
}

func TestPersonOwnsDocuments(t *testing.T) {
	withZoe(t, func(t *testing.T, w *world) {
		w.directory.add("zoe", "nurses")
		first := w.signIn(t, "zoe")
		var job api.Job
		a := w.ask(dialog("zoe"), "POST", "/v1/printers/p/jobs", secretDocument, document.PDF)
		if _ = json.Unmarshal(a.Body.Bytes(), &job); job.OwnerName != "zoe" || !strings.HasPrefix(job.Owner, "person:") {
			t.Fatal(a.Body)
		}
		path := fmt.Sprintf("/v1/jobs/%d", job.ID)
		w.directory.change(func() { w.directory.accounts["zoe"].Name = "Zoe O'Brien" })
		time.Sleep(access.RecheckTime)
		if a := w.ask(first, "GET", path+"/document", "", ""); a.Body.String() != secretDocument {
			t.Errorf("after a change of name: %s", a.Body)
		}
		w.directory.add("zoe", "nurses") // somebody else
		w.addToken("zoe", "submit")
		for _, c := range []caller{w.signIn(t, "zoe"), {addr: desk, token: "zoe"}} {
			if a := w.ask(c, "GET", path+"/document", "", ""); a.Code != 403 {
				t.Errorf("a namesake gets %d %s", a.Code, a.Body)
			}
			if a := w.ask(c, "GET", path, "", ""); a.Code != 200 || strings.Contains(a.Body.String(), "zoe") {
				t.Errorf("a namesake sees %s", a.Body)
			}
		}
	})
}

func TestDirectoryIsAskedAgain(t *testing.T) {
	withZoe(t, func(t *testing.T, w *world) {
		both := []caller{w.signIn(t, "Zoë"), dialog("Zoë")}
		for range 50 {
			w.expect(t, "at first", "submit", both...)
			time.Sleep(5 * time.Second)
		}
		if binds, lookups := w.directory.counts(); binds != 2 || lookups != 0 {
			t.Errorf("%d binds and %d lookups, want one bind for each client", binds, lookups)
		}
		w.administer(t, "/v1/groups/roles", `{"group":"NURSES ","role":"audit"}`)
		w.expect(t, "at once after a further role", "audit submit", both...)
		w.grant("choir", "admin:q")
		w.directory.change(func() { w.directory.accounts["Zoë"].Groups = []string{"choir"} })
		time.Sleep(access.RecheckTime)
		w.expect(t, "in another group", "admin:q", both...)
		w.directory.change(func() { w.directory.accounts["Zoë"].Groups = nil })
		time.Sleep(access.RecheckTime)
		w.expect(t, "in no group", "403 no-role", both...)

		w.directory.change(func() {
			w.directory.accounts["Zoë"].Groups, w.directory.accounts["Zoë"].disabled = []string{"nurses"}, true
		})
		time.Sleep(access.RecheckTime)
		w.expect(t, "disabled", "401 disabled", both...)
		w.directory.change(func() { w.directory.accounts["Zoë"].disabled = false })
		w.expect(t, "enabled again", "audit submit", w.signIn(t, "Zoë"))
		w.expect(t, "the session from before", "401", both[0])
	})
}

// A member that cannot record the news still acts on it.
func TestDisabledWithoutQuorum(t *testing.T) {
	withZoe(t, func(t *testing.T, w *world) {
		zoe := w.signIn(t, "Zoë")
		w.Fail("Propose", node.ErrNoQuorum)
		w.Fail("Barrier", node.ErrNoQuorum)
		w.expect(t, "somebody who is known", "submit", w.signIn(t, "Zoë"))
		w.directory.change(func() { delete(w.directory.accounts, "Zoë") })
		time.Sleep(access.RecheckTime)
		w.expect(t, "deleted", "401 disabled", zoe)
		if a := w.ask(zoe, "GET", "/v1/whoami", "", ""); !strings.Contains(a.Body.String(), "deleted") {
			t.Errorf("she is told %s", a.Body)
		}
	})
}

func TestBlockAndSignOut(t *testing.T) {
	withZoe(t, func(t *testing.T, w *world) {
		w.administer(t, "/v1/people/Zo%C3%AB/block", "")
		if got := told(w.form(desk, "Zoë", passwordOf("Zoë"))); got != "401 blocked" {
			t.Errorf("blocked before the first sign-in: %s", got)
		}
		w.administer(t, "/v1/people/zo%C3%AB/unblock", "")
		session, saved := w.signIn(t, "Zoë"), dialog("Zoë")
		w.expect(t, "at first", "submit", session, saved)
		w.directory.change(func() { w.directory.err = directory.ErrUnreachable })
		w.administer(t, "/v1/people/Zo%C3%AB/block", "")
		w.expect(t, "blocked while the directory is down", "401 blocked", session, saved)
		w.directory.change(func() { w.directory.err = nil })
		w.administer(t, "/v1/people/Zo%C3%AB/unblock", "")
		w.expect(t, "a session from before the block", "401", session)
		w.expect(t, "a saved password", "submit", saved)

		session = w.signIn(t, "Zoë")
		w.directory.change(func() { w.directory.accounts["Zoë"].password = "new" })
		w.administer(t, "/v1/people/Zo%C3%AB/sign-out", "")
		w.expect(t, "signed out", "401", session)
		w.expect(t, "the old password", "401 password", saved)
	})
}

func TestDirectoryIsDown(t *testing.T) {
	for name, fail := range map[string]func(d *fakeDirectory){
		"unreachable":   func(d *fakeDirectory) { d.hangs = true },
		"untrusted":     func(d *fakeDirectory) { d.err = fmt.Errorf("%w: dc1.internal", directory.ErrUntrusted) },
		"misconfigured": func(d *fakeDirectory) { d.err = fmt.Errorf("%w: dc1.internal", directory.ErrMisconfigured) },
	} {
		t.Run(name, func(t *testing.T) {
			withZoe(t, func(t *testing.T, w *world) {
				open := []caller{w.signIn(t, "Zoë"), dialog("Zoë")}
				w.expect(t, "at first", "submit", open...)
				ends := time.Now().Add(access.SessionTime)
				w.directory.change(func() { fail(w.directory) })
				var waited time.Duration
				for time.Sleep(time.Hour); time.Until(ends) > time.Minute; time.Sleep(time.Hour) {
					began := time.Now()
					w.expect(t, "meanwhile", "submit", append(open, callers["ann"])...)
					waited += time.Since(began)
				}
				if waited > 5*time.Second {
					t.Errorf("open sessions have waited %s for the directory", waited)
				}
				for _, a := range []*httptest.ResponseRecorder{w.form(desk, "Zoë", passwordOf("Zoë")), w.ask(open[1], "GET", "/v1/whoami", "", "")} {
					if time.Sleep(time.Minute); !strings.Contains(a.Body.String(), "dc1") && told(a) == "503 "+name {
						continue
					}
					t.Errorf("a password, when no session is open: %d %s", a.Code, a.Body)
				}
				if a := w.ask(callers["stranger"], "GET", "/v1/sign-in", "", ""); !strings.Contains(a.Body.String(), name) {
					t.Errorf("the sign-in page is told %s", a.Body)
				}
				w.expect(t, "after 13 hours", "401", open[0])
				w.directory.change(func() { w.directory.err, w.directory.hangs = nil, false })
				time.Sleep(time.Minute)
				w.expect(t, "when it is back", "submit", w.signIn(t, "Zoë"), open[1])
			})
		})
	}
}

func TestFailedSignInsDoNotHideOutage(t *testing.T) {
	withZoe(t, func(t *testing.T, w *world) {
		w.form(desk, "Zoë", "guess")
		w.directory.change(func() { w.directory.err = directory.ErrUnreachable })
		w.ask(callers["stranger"], "GET", "/v1/sign-in", "", "")
		for _, want := range []string{"sign-in failed", "the directory is unavailable"} {
			if !strings.Contains(w.logged.String(), want) {
				t.Errorf("%q is not in:\n%s", want, &w.logged)
			}
		}
	})
}

func TestWrongPasswordsAreThrottled(t *testing.T) {
	withZoe(t, func(t *testing.T, w *world) {
		saved := dialog("Zoë")
		w.expect(t, "at first", "submit", saved)
		var wg sync.WaitGroup
		for i, login := range slices.Repeat([]string{"Zoë", "zoe", `WARD\ZOE`, "zoe@example.org", " z oe"}, 8) {
			wg.Go(func() { w.form(desk, login, fmt.Sprint("guess", i)) })
		}
		wg.Wait()
		a := w.form(desk, "Zoë", passwordOf("Zoë"))
		if binds, _ := w.directory.counts(); binds != 1+5 || told(a) != "429 throttled" || a.Header().Get("Retry-After") == "" {
			t.Errorf("%d binds, then %d %s", binds, a.Code, a.Body)
		}
		w.expect(t, "her print dialog", "submit", saved)
		if a := w.form("192.0.2.2:7", "Zoë", passwordOf("Zoë")); a.Code != 200 {
			t.Errorf("at another computer: %s", a.Body)
		}
		time.Sleep(time.Minute)
		for range 10 { // right passwords do not count
			w.signIn(t, "Zoë")
		}
		for what, c := range map[string]struct {
			guess func(i int) *httptest.ResponseRecorder
			want  int
		}{
			"one name": {func(i int) *httptest.ResponseRecorder {
				return w.form(fmt.Sprintf("198.51.100.%d:7", i), "ann", "guess")
			}, 20},
			"one network": {func(i int) *httptest.ResponseRecorder {
				return w.form(fmt.Sprintf("[2001:db8::%d]:7", i), fmt.Sprint("n", i), "guess")
			}, 100},
		} {
			time.Sleep(time.Hour)
			before, _ := w.directory.counts()
			for i := range 200 {
				c.guess(i)
			}
			if binds, _ := w.directory.counts(); binds-before != c.want {
				t.Errorf("%s: %d binds, want %d", what, binds-before, c.want)
			}
		}
		if strings.Contains(w.logged.String(), "guess") {
			t.Errorf("the member has logged a password:\n%s", &w.logged)
		}
	})
}

// A dialog that polls with a stale password must not get the account locked.
func TestStalePasswordIsRemembered(t *testing.T) {
	withZoe(t, func(t *testing.T, w *world) {
		for range 360 {
			w.expect(t, "polling", "401 password", caller{addr: desk, login: "Zoë", password: "last year's"})
			time.Sleep(10 * time.Second)
		}
		if binds, _ := w.directory.counts(); binds != 6 {
			t.Errorf("%d binds in an hour, want 6", binds)
		}
		w.expect(t, "the right one", "submit", dialog("Zoë"))
	})
}

func TestWhatReachesTheDirectory(t *testing.T) {
	withZoe(t, func(t *testing.T, w *world) {
		token := w.tokens["ann"].String()
		w.expect(t, "a token as the password", "submit", caller{addr: desk, login: "Zoë", password: token})
		w.expect(t, "a mistyped token", "401", caller{addr: desk, login: "Zoë", password: " PQ1_" + token[5:]})
		w.expect(t, "no password", "200", caller{addr: desk, login: "Zoë"})
		for _, sent := range [][2]string{{"Zoë", ""}, {" ", "x"}, {"Zoë", strings.Repeat("x", 2000)}} {
			if got := told(w.form(desk, sent[0], sent[1])); got != "401 password" {
				t.Errorf("%.20q: %s", sent, got)
			}
		}
		if binds, _ := w.directory.counts(); binds != 0 {
			t.Errorf("%d binds", binds)
		}
		w.expect(t, "in Latin-1, and decomposed", "submit",
			caller{addr: desk, login: "Zo\xeb", password: "s\xe9cret of Zo\xeb"}, caller{addr: desk, login: "Zoe\u0308", password: passwordOf("Zoë")})
	})
}

func TestSessionsOfPeopleAreSealed(t *testing.T) {
	withZoe(t, func(t *testing.T, w *world) {
		text := strings.Split(w.signIn(t, "Zoë").session, "_")[1]
		w.expect(t, "as it is", "submit", caller{addr: desk, session: "pqp1_" + text})
		w.expect(t, "as that of a token", "401", caller{addr: desk, session: "pqs1_" + text})
		for i := range len(text) - 1 { // the last character has bits to spare
			other := map[bool]string{true: "b", false: "a"}[text[i] == 'a']
			w.expect(t, fmt.Sprint("changed or cut at ", i), "401",
				caller{addr: desk, session: "pqp1_" + text[:i] + other + text[i+1:]}, caller{addr: desk, session: "pqp1_" + text[:i]})
		}
		// A cookie that no longer counts must not keep its browser from the sign-in page.
		w.Commit(&queuepb.Command{Body: &queuepb.Command_ChangeGroupRole{ChangeGroupRole: &queuepb.ChangeGroupRole{Group: "nurses", Role: "submit", Take: true}}})
		r, a := httptest.NewRequest("GET", "http://localhost/v1/sign-in", nil), httptest.NewRecorder()
		r.TLS = &tls.ConnectionState{}
		r.Header.Set("Cookie", access.SessionCookie+"=pqp1_"+text)
		if w.handler.ServeHTTP(a, r); a.Code != 200 {
			t.Errorf("with the cookie of somebody without a role: %s", a.Body)
		}
	})
}

func TestCheckSignIn(t *testing.T) {
	withZoe(t, func(t *testing.T, w *world) {
		lines := w.Stats().Lines
		for body, want := range map[string]string{
			`{}`:                                 "true",
			`{"name":"Zoë"}`:                     "true [submit] [Nurses choir]",
			`{"name":"cook"}`:                    "false [] [kitchen]",
			`{"name":"nobody"}`:                  "false",
			`{"name":"x","groups":["Helpdesk"]}`: "true [operate:p*] [Helpdesk]",
		} {
			var check api.SignInCheck
			_ = json.Unmarshal(w.administer(t, "/v1/sign-in/check", body).Body.Bytes(), &check)
			got := fmt.Sprint(check.OK)
			if check.Person != nil {
				got += fmt.Sprint(" ", check.Person.Roles, check.AllGroups)
			}
			if got != want {
				t.Errorf("%s: %s, want %s", body, got, want)
			}
		}
		w.form(desk, "cook", passwordOf("cook"))
		if w.Stats().Lines != lines {
			t.Errorf("a check, or somebody without a role, has left a line: %s", w.lastLine(t))
		}
	})
}

func TestListPeople(t *testing.T) {
	withZoe(t, func(t *testing.T, w *world) {
		w.directory.add("nn", "nurses")
		for _, login := range []string{"Zoë", "nn", "ann"} {
			w.signIn(t, login)
		}
		for query, want := range map[string]string{"": "ann nn Zoë", "find=ZOE%CC%88": "Zoë", "find=nn&limit=1": "nn …"} {
			var list api.People
			_ = json.Unmarshal(w.ask(callers["admin"], "GET", "/v1/people?"+query, "", "").Body.Bytes(), &list)
			var got []string
			for _, p := range list.People {
				got = append(got, p.Name)
			}
			if list.More {
				got = append(got, "…")
			}
			if strings.Join(got, " ") != want {
				t.Errorf("%s: %q, want %s", query, got, want)
			}
		}
	})
}
