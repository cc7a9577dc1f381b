package signin

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"printq/http/access/ldap/ldaptest"
	"printq/http/api"
	"printq/integration/internal/harness"
)

func TestDocumentsBelongToTheAccount(t *testing.T) {
	s := newSite(t).start()
	a, b := s.Members[0], s.Members[1]
	if who, _ := s.signIn(a, "mary o'brien", marysPassword); who.FullName != "Mary O'Brien" {
		t.Errorf("Mary is %+v", who)
	}
	zoe, session := s.signIn(a, "Zoë", zoesPassword)
	job := s.print(b, session, "lab results\n")
	if job.Owner != zoe.Name || job.OwnerName != "Zoë Martin" {
		t.Errorf("the job belongs to %s (%s), want %+v", job.Owner, job.OwnerName, zoe)
	}
	wantDocument := func(who, authorization string, status int) {
		t.Helper()
		if r := s.request(b, authorization, http.MethodGet, fmt.Sprintf("/v1/jobs/%d/document", job.ID), ""); r.status != status {
			t.Errorf("%s gets %d %s, want %d", who, r.status, r.body, status)
		}
	}
	s.directory.Rename("Zoë", "zmartin")
	_, session = s.signIn(b, "zmartin", zoesPassword)
	wantDocument("Zoë under a new user name", session, http.StatusOK)

	s.directory.Delete("zmartin")
	s.directory.AddPerson("zmartin", "Zoë Martin", zoesPassword, "Nurses")
	_, session = s.signIn(b, "zmartin", zoesPassword)
	wantDocument("a new account with her names", session, http.StatusForbidden)
	wantDocument("its print dialog", basic("zmartin", zoesPassword), http.StatusForbidden)
	wantDocument("a token with her user name", s.token("zmartin"), http.StatusForbidden)
	if err := s.Call(s.ctx, http.MethodPost, "/v1/tokens", api.NewToken{Name: zoe.Name, Roles: []string{"submit"}}, nil); err == nil {
		t.Errorf("a token can have the name %s", zoe.Name)
	}
}

func TestBindsAreLimited(t *testing.T) {
	s := newSite(t).start()
	m := s.Members[0]
	for range 50 {
		decode[api.Caller](t, s.request(m, basic("Zoë", zoesPassword), http.MethodGet, "/v1/whoami", ""))
	}
	if n := s.directory.Binds("Zoë"); n != 1 {
		t.Errorf("a polling client caused %d binds, want 1", n)
	}
	for range 50 {
		wantRefusal(t, s.request(m, basic("Zoë", "her old password"), http.MethodGet, "/v1/whoami", ""), http.StatusUnauthorized, "password")
	}
	if n := s.directory.Binds("Zoë") - 1; n != 1 {
		t.Errorf("a polling client with a wrong password caused %d binds, want 1", n)
	}

	guesses := 0
	r := s.trySignIn(m, "Mary O'Brien", "guess")
	for ; r.status == http.StatusUnauthorized && guesses < ldaptest.MaxFailures; guesses++ {
		r = s.trySignIn(m, "Mary O'Brien", fmt.Sprint("guess ", guesses))
	}
	wantRefusal(t, r, http.StatusTooManyRequests, "throttled")
	if n := s.directory.Binds("Mary O'Brien"); n != guesses || r.header.Get("Retry-After") == "" {
		t.Errorf("%d binds for %d guesses before the refusal, whose header is %v", n, guesses, r.header)
	}
	s.signIn(m, "Zoë", zoesPassword)
}

// TestNoPasswordIsKept also has members that cannot use the directory, since errors are where passwords tend to leak.
func TestNoPasswordIsKept(t *testing.T) {
	const mistyped, wrongService = "Zoe's Passwort: 1", "outdated-service-secret"
	s := newSite(t, "--log-level", "debug")
	good, distrustful, rejected := s.Members[0], s.Members[1], s.Members[2]
	outdated := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(outdated, []byte(wrongService), 0o600); err != nil {
		t.Fatal(err)
	}
	distrustful.Args, rejected.Args = []string{"--ldap-ca", ldaptest.Start(t).CAFile}, []string{"--ldap-password-file", outdated}
	s.start()

	for m, problem := range map[*harness.Member]string{distrustful: api.SignInUntrusted, rejected: api.SignInMisconfigured} {
		wantRefusal(t, s.trySignIn(m, "Zoë", zoesPassword), http.StatusServiceUnavailable, problem)
		s.awaitProblem(m, problem)
	}
	if n := s.directory.Binds("Zoë"); n != 0 {
		t.Errorf("%d binds by members that cannot use the directory", n)
	}
	wantRefusal(t, s.trySignIn(good, "Zoë", mistyped), http.StatusUnauthorized, "password")
	wantRefusal(t, s.trySignIn(good, zoesPassword, "Zoë"), http.StatusUnauthorized, "password") // typed into the wrong field
	_, session := s.signIn(good, "Zoë", zoesPassword)
	s.print(distrustful, session, "by a session\n")
	s.print(good, basic("Mary O'Brien", marysPassword), "by a print dialog\n")

	backup := harness.Command(s.ctx, t, "backup", "-", "--server", good.Dir)
	kept := map[string][]byte{"the audit log": bytes.Join(s.CompareLogs(s.ctx), nil), "the backup": []byte(backup.Stdout)}
	s.Kill(s.Members...)
	for _, m := range s.Members {
		kept[m.Dir], kept[m.Output] = contentOf(t, m.Dir), contentOf(t, m.Output)
	}
	for _, place := range []string{"the audit log", "the backup", good.Dir} {
		if !bytes.Contains(kept[place], []byte("Zoë Martin")) {
			t.Errorf("%s does not have her name either, so the search proves nothing", place)
		}
	}
	secrets := []string{strings.TrimPrefix(basic("Mary O'Brien", marysPassword), "Basic ")}
	for _, password := range []string{zoesPassword, marysPassword, mistyped, ldaptest.ServicePassword, wrongService} {
		secrets = append(secrets, password, base64.RawStdEncoding.EncodeToString([]byte(password)))
	}
	for place, content := range kept {
		for _, secret := range secrets {
			if bytes.Contains(content, []byte(secret)) {
				t.Errorf("%s contains %q", place, secret)
			}
		}
	}
}

// contentOf returns the bytes of a file, or of all files below a folder.
func contentOf(t *testing.T, root string) (all []byte) {
	t.Helper()
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		content, err := os.ReadFile(path)
		all = append(all, content...)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// TestDisabled begins at a member that has not asked the directory about the sessions yet. What it learns counts at all members.
func TestDisabled(t *testing.T) {
	s := newSite(t).start()
	_, zoe := s.signIn(s.Members[0], "Zoë", zoesPassword)
	_, mary := s.signIn(s.Members[0], "Mary O'Brien", marysPassword)
	s.directory.Disable("Zoë")
	s.directory.Delete("Mary O'Brien")
	for _, session := range []string{zoe, mary} {
		for _, m := range []*harness.Member{s.Members[1], s.Members[0]} {
			harness.Until(s.ctx, t, fmt.Sprintf("member %d refuses the session", m.ID), func() bool {
				return s.request(m, session, http.MethodGet, "/v1/whoami", "").status == http.StatusUnauthorized
			})
		}
	}
}
