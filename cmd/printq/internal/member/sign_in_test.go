package member

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"printq/http/access/oidc"
)

func TestOpenIDSettings(t *testing.T) {
	file := func(content string) string {
		path := filepath.Join(t.TempDir(), "file")
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	for _, row := range []struct {
		change func(*oidc.Settings)
		says   string // empty: it is valid
	}{
		{func(o *oidc.Settings) { *o = oidc.Settings{Groups: oidc.DefaultGroups} }, ""},
		{func(o *oidc.Settings) {
			o.SecretFile, o.Origin = file("\ufeffsecret\r\n"), "https://Print.example:443/"
		}, ""},
		{func(o *oidc.Settings) { o.Issuer = "" }, "--oidc-issuer is missing"},
		{func(o *oidc.Settings) { o.Issuer = "http://login.example" }, "must be an https URL"},
		{func(o *oidc.Settings) { o.Client = "" }, "--oidc-client is missing"},
		{func(o *oidc.Settings) { o.SecretFile = file("\n") }, "must hold the client secret"},
		{func(o *oidc.Settings) { o.SecretFile = file("printq\nsecret\n") }, "must hold the client secret"},
		{func(o *oidc.Settings) { o.CAFile = file("text") }, "holds no certificate"},
		{func(o *oidc.Settings) { o.Issuer = "https://accounts.google.com" }, ""}, // the member starts, and only refuses sign-ins
		{func(o *oidc.Settings) {
			o.Require, o.AuthTime = []string{"hd=a.example", "groups=cn=staff,dc=example"}, "ignored"
		}, ""},
		{func(o *oidc.Settings) { o.Require = []string{"hd="} }, "--oidc-require: want CLAIM=VALUE"},
		{func(o *oidc.Settings) { o.AuthTime = "off" }, "must be required, optional or ignored"},
		{func(o *oidc.Settings) { o.Link = "email" }, "want CLAIM=ATTRIBUTE"},
		{func(o *oidc.Settings) { o.Link = "email=mail" }, "set --ldap"},
		{func(o *oidc.Settings) { o.Origin = "https://print.example/v1/sign-in/callback" }, "without a path"},
		{func(o *oidc.Settings) { o.Origin = "http://print.example" }, "must use https"},
		{func(o *oidc.Settings) { o.Origin = "https://other.example" }, "add --host other.example"},
	} {
		c := Config{Hosts: []string{"print.example"}, OIDC: oidc.Settings{Issuer: "https://login.example", Client: "printq"}}
		row.change(&c.OIDC)
		if _, err := c.newOpenID(nil, nil); (err == nil) != (row.says == "") || err != nil && !strings.Contains(err.Error(), row.says) {
			t.Errorf("%+v: got %v, want %q", c.OIDC, err, row.says)
		}
	}
}
