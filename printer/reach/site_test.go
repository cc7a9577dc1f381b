package reach

import (
	"os"
	"path/filepath"
	"testing"
)

func TestPrefixWithPort(t *testing.T) {
	p, err := New(Options{Nets: []string{"198.51.100.0/24:9100", "2001:db8::/32:631"}})
	if err != nil {
		t.Fatal(err)
	}
	for address, allowed := range map[string]bool{
		"198.51.100.7:9100": true, "198.51.100.7:80": false, "198.51.101.7:9100": false, "[2001:db8::1]:631": true, "[2001:db8::1]:9100": false,
	} {
		if err := p.CheckHost(address); (err == nil) != allowed {
			t.Errorf("%s: %v", address, err)
		}
	}
	for _, bad := range []string{"10.0.0.0/8:", "10.0.0.0/8:0", "10.0.0.0/8:65536", "10.0.0.0/8:ipp", "10.0.0.0/:1"} {
		if _, err := New(Options{Nets: []string{bad}}); err == nil {
			t.Errorf("%s was taken", bad)
		}
	}
}

func TestSecretsOfSites(t *testing.T) {
	for line, valid := range map[string]bool{
		"ipps://u@till?site=shop pw": true, "ipps://u@till?site= pw": false, "ipps://u@till?site=shop&x=1 pw": false, "snmp://till?site=shop pw": false,
	} {
		path := filepath.Join(t.TempDir(), "secrets")
		os.WriteFile(path, []byte(line), 0o600)
		secrets, err := ReadSecrets(path)
		if (err == nil) != valid {
			t.Fatalf("%s: %v", line, err)
		}
		p, _ := New(Options{Secrets: secrets})
		if got, _ := p.At("shop", nil).Secret("ipps", "u", "till:631"); valid && got != "pw" {
			t.Errorf("%s: the shop has %q", line, got)
		}
		if _, err := p.Secret("ipps", "u", "till:631"); err == nil {
			t.Errorf("%s: a printer of the cluster gets the shop's password", line)
		}
	}
}
