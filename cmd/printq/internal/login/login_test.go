package login

import (
	"crypto/x509"
	"os"
	"runtime"
	"testing"
	"time"

	"printq/cmd/printq/internal/config"
	"printq/http/access"
	"printq/node/authority"
)

const clusterSecret = "0123456789abcdefghijklmnop"

func home(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"HOME", "XDG_CONFIG_HOME", "AppData"} {
		t.Setenv(name, dir)
	}
}

func keep(t *testing.T, token string, servers ...string) {
	t.Helper()
	for _, server := range servers {
		if err := Keep(server, token); err != nil {
			t.Fatal(err)
		}
	}
}

func TestTokens(t *testing.T) {
	home(t)
	one := access.NewToken().WithAuthority([32]byte{1})
	const given = "pq1_given"
	keep(t, one, "https://far:8643", "http://127.0.0.1:8631", "http://far:8631")
	path, err := file(tokensFile)
	if err != nil {
		t.Fatal(err)
	}
	if info, err := os.Stat(path); err != nil || runtime.GOOS != "windows" && info.Mode() != 0o600 {
		t.Errorf("the file of tokens: %v, %v", info, err)
	}
	administrator := access.AdministratorToken(clusterSecret).String()
	here := Sources{Secret: config.SecretSource{Text: clusterSecret}}
	type row struct {
		name string
		Sources
		server, want string
		sure         bool
	}
	check := func(rows ...row) {
		t.Helper()
		for _, c := range rows {
			if token, sure := c.Identity([]string{c.server}).Token(c.server); token != c.want || sure != c.sure {
				t.Errorf("%s: %q, %v", c.name, token, sure)
			}
		}
	}
	check(
		row{"kept", here, "https://far:8643", one, true},
		row{"kept for this host", here, "http://127.0.0.1:8631", one, true},
		row{"kept, but it would be readable", here, "http://far:8631", "", false},
		row{"another member", here, "https://far-2:8643", one, true},
		row{"given", Sources{Token: given}, "https://far:8643", given, true},
		row{"given, but it would be readable", Sources{Token: given}, "http://far:8631", "", false},
		row{"administrator", here, "http://localhost:1", administrator, false},
		row{"no secret", Sources{}, "http://localhost:1", "", false},
	)
	keep(t, access.NewToken().WithAuthority([32]byte{2}), "https://other:8631")
	check(
		row{"kept, as for another cluster", here, "https://far:8643", one, true},
		row{"a member of either cluster that does not answer", here, "https://127.0.0.1:1", administrator, false},
	)
}

// A member that is just starting may make the secret after the command has begun to look for a server.
func TestSecretThatIsMadeLater(t *testing.T) {
	home(t)
	const server = "http://localhost:1"
	i := Sources{}.Identity([]string{server})
	if token, _ := i.Token(server); token != "" {
		t.Errorf("there is no secret, but a token %q", token)
	}
	text, err := config.SecretSource{}.FindOrMake()
	if err != nil {
		t.Fatal(err)
	}
	if token, _ := i.Token(server); token != access.AdministratorToken(text).String() {
		t.Errorf("the administrator's token is %q", token)
	}
}

// A token counts for the servers of its cluster only.
func TestServersAreRecognised(t *testing.T) {
	chain := func(name string) ([32]byte, []*x509.Certificate) {
		a, err := authority.New("c")
		if err != nil {
			t.Fatal(err)
		}
		signed, err := a.Sign(time.Now(), name)
		if err != nil {
			t.Fatal(err)
		}
		root, err := x509.ParseCertificate(signed.Certificate[1])
		if err != nil {
			t.Fatal(err)
		}
		return a.Hash(), []*x509.Certificate{signed.Leaf, root}
	}
	hash, ours := chain("10.0.0.1")
	_, theirs := chain("10.0.0.1")
	home(t)
	keep(t, access.NewToken().WithAuthority(hash), "https://10.0.0.1:8631")
	for _, c := range []struct {
		name   string
		server string
		host   string
		chain  []*x509.Certificate
		want   bool
	}{
		{"ours", "https://10.0.0.1:8631", "10.0.0.1", ours, true},
		{"ours, not named before", "https://10.0.0.2:8631", "10.0.0.1", ours, true},
		{"ours, by another name", "https://10.0.0.1:8631", "10.0.0.2", ours, false},
		{"another cluster", "https://10.0.0.1:8631", "10.0.0.1", theirs, false},
		{"another cluster, which shows our authority", "https://10.0.0.1:8631", "10.0.0.1", []*x509.Certificate{theirs[0], ours[1]}, false},
	} {
		if err := (Sources{}).Identity([]string{c.server}).Check(c.host, c.chain); (err == nil) != c.want {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}
