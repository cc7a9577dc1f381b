package console

import (
	"crypto/tls"
	"errors"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/http/access/directory"
	"printq/http/access/oidc"
	"printq/integration/internal/harness"
)

// Zoë has left her session at the provider, and the next user gets there with a request that lacks some parameters.
func TestProviderSessionIsNotReused(t *testing.T) {
	t.Parallel()
	ctx, p := harness.Within(t, 60*time.Second), newProvider(t)
	p.start(ctx)
	secret, unread := os.ReadFile(filepath.Join(p.dir, "secret"))
	roots, err := directory.ReadRoots(filepath.Join(p.dir, "ca.pem"))
	if err = errors.Join(unread, err); err != nil {
		t.Fatal(err)
	}
	member, err := oidc.New(oidc.Config{Issuer: "https://" + p.addr, Client: "printq", Secret: strings.TrimSpace(string(secret)), Roots: roots})
	if err != nil {
		t.Fatal(err)
	}
	browser := &http.Client{
		Timeout: 30 * time.Second, Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}},
		CheckRedirect: func(r *http.Request, _ []*http.Request) error {
			if r.URL.Host != p.addr {
				return http.ErrUseLastResponse
			}
			return nil
		},
	}
	// signIn authenticates as Zoë, age seconds ago, if the provider asks.
	signIn := func(age, without string) (asked bool, err error) {
		page, attempt, err := member.Begin(ctx, p.origin+"/v1/sign-in/callback")
		if err != nil {
			t.Fatal(err)
		}
		endpoint, query, _ := strings.Cut(page, "?")
		request, _ := url.ParseQuery(query)
		for name := range strings.FieldsSeq(without) {
			request.Del(name)
		}
		resp, err := browser.Get(endpoint + "?" + request.Encode())
		if asked = err == nil && resp.StatusCode == http.StatusOK; asked {
			resp.Body.Close()
			resp, err = browser.PostForm(resp.Request.URL.String(), url.Values{"who": {"zoe"}, "age": {age}})
		}
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		back, err := resp.Location()
		if err != nil {
			t.Fatalf("the provider says %s", resp.Status)
		}
		_, err = member.Finish(ctx, attempt, back.Query())
		return asked, err
	}
	for _, c := range []struct {
		age, without string
		want         error // nil: the provider asks again
	}{
		{"120", "", nil},
		{"120", "prompt", oidc.ErrStale},
		{"3600", "prompt", nil},
		{"120", "prompt max_age", oidc.ErrStale}, // this token has no auth_time, but the earlier ones had
	} {
		browser.Jar, _ = cookiejar.New(nil) // cannot fail
		if _, err := signIn(c.age, ""); !errors.Is(err, oidc.ErrStale) {
			t.Fatalf("Zoë's session is not %s seconds old: %v", c.age, err)
		}
		asked, err := signIn("0", c.without)
		if !errors.Is(err, c.want) || asked != (c.want == nil) {
			t.Errorf("after %s seconds, without %q: asked is %v and the error %v, want %v", c.age, c.without, asked, err, c.want)
		}
	}
}
