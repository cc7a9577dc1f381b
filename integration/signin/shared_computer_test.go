package signin

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// A pending request waits in a member's socket, even while the member is stopped.
type pending struct {
	t    *testing.T
	conn net.Conn
}

// post writes a request to a member. Headers have the form "Name: value".
func (s *site) post(m *harness.Member, request, body string, headers ...string) pending {
	s.T.Helper()
	conn, err := net.Dial("tcp", m.Addr)
	if err == nil {
		s.T.Cleanup(func() { conn.Close() })
		deadline, _ := s.ctx.Deadline()
		conn.SetDeadline(deadline)
		headers = append(headers, "Host: "+m.Addr, fmt.Sprint("Content-Length: ", len(body)))
		_, err = fmt.Fprintf(conn, "%s HTTP/1.1\r\n%s\r\n\r\n%s", request, strings.Join(headers, "\r\n"), body)
	}
	if err != nil {
		s.T.Fatal(err)
	}
	return pending{s.T, conn}
}

func (p pending) response() *http.Response {
	p.t.Helper()
	resp, err := http.ReadResponse(bufio.NewReader(p.conn), nil)
	if err != nil {
		p.t.Fatal(err)
	}
	return resp
}

func (p pending) reply() reply {
	p.t.Helper()
	resp := p.response()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		p.t.Fatal(err)
	}
	return reply{resp.StatusCode, resp.Header, body}
}

// insist repeats a request while the cluster has no leader.
func (s *site) insist(m *harness.Member, request, body string, headers ...string) (r reply) {
	s.T.Helper()
	harness.Until(s.ctx, s.T, request+" is answered", func() bool {
		r = s.post(m, request, body, headers...).reply()
		return r.status != http.StatusServiceUnavailable
	})
	return r
}

func zoesSignIn() string {
	body, _ := json.Marshal(api.SignIn{Name: "Zoë", Password: zoesPassword})
	return string(body)
}

// openConsole signs Zoë in as a browser does, and returns the headers with her cookie and her pass.
func (s *site) openConsole(m *harness.Member) (cookie, pass string) {
	s.T.Helper()
	r := s.insist(m, "POST /v1/sign-in", zoesSignIn())
	pass = "Authorization: Bearer " + decode[api.Session](s.T, r).Pass
	cookie, _, _ = strings.Cut(r.header.Get("Set-Cookie"), ";")
	return "Cookie: " + cookie, pass
}

// The leader hangs through a sign-out. When it wakes, it still believes that it leads, and finds requests of that session.
func TestSignOutWhileLeaderHangs(t *testing.T) {
	s := newSite(t).start()
	hung := s.Leader(s.ctx)
	others := s.Others(hung)
	cookie, pass := s.openConsole(hung)
	_, elsewhere := s.openConsole(hung)
	job := decode[api.Job](t, s.insist(hung, "POST "+harness.JobsPath("office")+"?hold=true", "a diagnosis", cookie))
	document := fmt.Sprintf("GET /v1/jobs/%d/document", job.ID)
	stream := s.post(others[1], "GET /v1/watch", "", pass).response()

	hung.Process.Pause(t)
	if r := s.insist(others[0], "DELETE /v1/session", "", pass); r.status != http.StatusNoContent {
		t.Fatalf("sign out: %d %s", r.status, r.body)
	}
	if _, err := io.Copy(io.Discard, stream.Body); stream.StatusCode != http.StatusOK || s.ctx.Err() != nil {
		t.Fatalf("the stream at another member has the status %d, or does not end: %v", stream.StatusCode, err)
	}
	waiting := map[string]pending{}
	for _, request := range []string{document, document + "?consistency=stale", "POST /v1/session", fmt.Sprintf("POST /v1/jobs/%d/release", job.ID)} {
		waiting[request+" with the cookie"], waiting[request+" with the pass"] = s.post(hung, request, "", cookie), s.post(hung, request, "", pass)
	}
	hung.Process.Wake()
	for request, l := range waiting {
		if r := l.reply(); r.status < 400 {
			t.Errorf("%s: %d %s", request, r.status, r.body)
		}
	}

	s.Kill(s.Members...)
	s.Start(s.Members...)
	s.Ready(s.ctx, s.Members...)
	for _, m := range s.Members {
		for header, want := range map[string]int{cookie: 401, pass: 401, elsewhere: 200} {
			if r := s.insist(m, document, "", header); r.status != want {
				t.Errorf("after a restart, member %d answers %.30s… with %d %s", m.ID, header, r.status, r.body)
			}
		}
	}
}

// A member wakes, and finds requests that the page has given up, and one that it has repeated elsewhere.
func TestRequestsThatWereGivenUp(t *testing.T) {
	s := newSite(t).start()
	_, pass := s.openConsole(s.Members[0])
	submit := "POST " + harness.JobsPath("office")
	held := decode[api.Job](t, s.insist(s.Members[0], submit+"?hold=true", "held", pass))
	leader := s.Leader(s.ctx)
	for round, hung := range []*harness.Member{s.Others(leader)[0], leader} {
		other := s.Others(hung)[0]
		now := func() time.Time {
			at, err := time.Parse(time.RFC3339, s.insist(other, "GET /livez", "").header.Get(api.HeaderTime))
			if err != nil {
				t.Fatal(err)
			}
			return at
		}
		key := func(name string) string { return fmt.Sprint(api.HeaderKey, ": ", name, round) }
		until := now().Add(300 * time.Millisecond)
		deadline := api.HeaderDeadline + ": " + until.Format(time.RFC3339Nano)
		givenUp := []struct {
			request, body string
			headers       []string
		}{
			{fmt.Sprintf("POST /v1/jobs/%d/release", held.ID), "", []string{pass, key("release"), deadline}},
			{submit, "given up", []string{pass, key("print"), deadline}},
			{"POST /v1/sign-in", zoesSignIn(), []string{deadline}},
		}

		hung.Process.Pause(t)
		var waiting []pending
		for _, g := range givenUp {
			waiting = append(waiting, s.post(hung, g.request, g.body, g.headers...))
		}
		first := s.post(hung, submit, "repeated", pass, key("repeated"), deadline)
		job := decode[api.Job](t, s.insist(other, submit, "repeated", pass, key("repeated")))
		harness.Until(s.ctx, t, "the deadline has passed", func() bool { return now().After(until) })
		hung.Process.Wake()

		for i, g := range givenUp {
			r := waiting[i].reply()
			if r.status == http.StatusServiceUnavailable { // it has not found the new leader in time
				r = s.insist(hung, g.request, g.body, g.headers...)
			}
			if !strings.Contains(string(r.body), api.ProblemLate) || r.header.Get("Set-Cookie") != "" {
				t.Errorf("%s at member %d: %d %s, with the headers %v", g.request, hung.ID, r.status, r.body, r.header)
			}
		}
		if r := first.reply(); r.status != http.StatusServiceUnavailable && decode[api.Job](t, r).ID != job.ID {
			t.Errorf("job %d was made again: %s", job.ID, r.body)
		}
		s.printed(job.ID)
	}
	var states []string
	for _, j := range decode[api.Jobs](t, s.insist(leader, "GET /v1/jobs", "", pass)).Jobs {
		states = append(states, j.State)
	}
	if slices.Sort(states); !slices.Equal(states, []string{"completed", "completed", "held"}) {
		t.Errorf("the jobs are %q", states)
	}
}

// The flags reach the sessions.
func TestSessionSettings(t *testing.T) {
	s := newSite(t, "--session-time", "2h", "--session-idle", "5m", "--session-ends-with-browser").start()
	r := s.insist(s.Members[0], "POST /v1/sign-in", zoesSignIn())
	session, cookie := decode[api.Session](t, r), r.header.Get("Set-Cookie")
	if session.IdleSeconds != 300 || time.Until(session.Ends).Round(time.Hour) != 2*time.Hour || cookie == "" || strings.Contains(cookie, "Max-Age") {
		t.Errorf("the cookie is %s for %s", cookie, r.body)
	}
	// printq login has no page that could report activity.
	if r := s.trySignIn(s.Members[0], "Zoë", zoesPassword); !decode[api.Session](t, r).IdleEnds.IsZero() {
		t.Errorf("the session of a command has an idle limit: %s", r.body)
	}
}
