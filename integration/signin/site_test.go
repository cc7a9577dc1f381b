package signin

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"printq/http/access/ldap/ldaptest"
	"printq/http/api"
	"printq/integration/internal/harness"
)

const (
	zoesPassword  = "Zoë's Paßwort: 1"
	marysPassword = "mary-0Brien-secret"
)

// A site is a cluster with the printer office, and a directory with two nurses who may print there.
type site struct {
	*harness.Cluster
	ctx       context.Context
	directory *ldaptest.Server
}

// newSite returns a site whose members have not been started.
func newSite(t *testing.T, args ...string) *site {
	t.Parallel()
	d := ldaptest.Start(t)
	d.AddPerson("Zoë", "Zoë Martin", zoesPassword, "Nurses")
	d.AddPerson("Mary O'Brien", "Mary O'Brien", marysPassword, "Nurses")
	return &site{harness.NewCluster(t, append(d.Flags(), args...)...), harness.Within(t, time.Minute), d}
}

func (s *site) start() *site {
	s.Start(s.Members...)
	s.Ready(s.ctx, s.Members...)
	s.Printer(s.ctx, "office", "")
	harness.Until(s.ctx, s.T, "the cluster knows groups", func() bool {
		return s.Call(s.ctx, http.MethodPost, "/v1/groups/roles", api.ChangeGroupRole{Group: "nurses", Role: "submit"}, nil) == nil
	})
	return s
}

func (s *site) administer(method, path string, in, out any) {
	s.T.Helper()
	if err := s.Call(s.ctx, method, path, in, out); err != nil {
		s.T.Fatal(err)
	}
}

// A reply is the status and the body of a response.
type reply struct {
	status int
	header http.Header
	body   []byte
}

// request sends a request to a member, with the value of an Authorization header.
func (s *site) request(m *harness.Member, authorization, method, path, body string) reply {
	s.T.Helper()
	r, err := http.NewRequestWithContext(s.ctx, method, "http://"+m.Addr+path, strings.NewReader(body))
	if err != nil {
		s.T.Fatal(err)
	}
	if authorization != "" {
		r.Header.Set("Authorization", authorization)
	}
	if strings.HasPrefix(body, "{") {
		r.Header.Set("Content-Type", "application/json")
	}
	resp, err := m.HTTP.Do(r)
	if err != nil {
		s.T.Fatal(err)
	}
	defer resp.Body.Close()
	all, err := io.ReadAll(resp.Body)
	if err != nil {
		s.T.Fatal(err)
	}
	return reply{resp.StatusCode, resp.Header, all}
}

// decode returns the body of a successful reply.
func decode[T any](t *testing.T, r reply) (v T) {
	t.Helper()
	if err := json.Unmarshal(r.body, &v); err != nil || r.status >= 300 {
		t.Fatalf("status %d: %s", r.status, r.body)
	}
	return v
}

// wantRefusal checks the status of a reply, and the code of its problem.
func wantRefusal(t *testing.T, r reply, status int, code string) {
	t.Helper()
	var p api.Problem
	if err := json.Unmarshal(r.body, &p); err != nil || r.status != status || p.Code != code {
		t.Errorf("got %d %s, want %d with the code %q", r.status, r.body, status, code)
	}
}

func (s *site) trySignIn(m *harness.Member, login, password string) reply {
	s.T.Helper()
	body, _ := json.Marshal(api.SignIn{Name: login, Password: password, Token: true})
	return s.request(m, "", http.MethodPost, "/v1/sign-in", string(body))
}

// signIn returns who somebody is, and the authorization of their session.
func (s *site) signIn(m *harness.Member, login, password string) (api.Caller, string) {
	s.T.Helper()
	session := decode[api.Session](s.T, s.trySignIn(m, login, password))
	return session.Who, "Bearer " + session.Token
}

// token returns the authorization of a new access token.
func (s *site) token(name string) string {
	s.T.Helper()
	var made api.AccessToken
	s.administer(http.MethodPost, "/v1/tokens", api.NewToken{Name: name, Roles: []string{"submit"}}, &made)
	return "Bearer " + made.Token
}

func basic(login, password string) string {
	return "Basic " + base64.StdEncoding.EncodeToString([]byte(login+":"+password))
}

// print submits a text, and returns its job when it has come out.
func (s *site) print(m *harness.Member, authorization, text string) *api.Job {
	s.T.Helper()
	return s.printed(decode[api.Job](s.T, s.request(m, authorization, http.MethodPost, harness.JobsPath("office"), text)).ID)
}

func (s *site) printed(id uint64) *api.Job {
	s.T.Helper()
	job, err := s.WaitJob(s.ctx, id, harness.Ended)
	if err != nil || job.State != "completed" {
		s.T.Fatalf("job %d: %+v, %v", id, job, err)
	}
	return job
}

// awaitProblem waits until a member tells the sign-in page what is wrong with the directory; empty: that nothing is.
func (s *site) awaitProblem(m *harness.Member, problem string) {
	s.T.Helper()
	harness.Until(s.ctx, s.T, "the directory's problem is: "+problem, func() bool {
		return decode[api.SignInMethods](s.T, s.request(m, "", http.MethodGet, "/v1/sign-in", "")).Directory.Problem == problem
	})
}
