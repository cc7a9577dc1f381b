//go:build unix

package connect

import (
	"os"
	"testing"
)

func TestAddressOrDirectory(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.Mkdir("member.1", 0o700); err != nil {
		t.Fatal(err)
	}
	const directory = "http://socket1.invalid"
	for server, want := range map[string]string{
		"print-1:9000/": "https://print-1:9000", "127.0.0.1:9000/": "http://127.0.0.1:9000", "[::1]:9000/": "http://[::1]:9000",
		"localhost/": "http://localhost:8631", "print.example/": "https://print.example:8631", "proxy:443/printq/": "https://proxy:443/printq",
		"data/": directory, "./data": directory, "../data/": directory, "/var/lib/a:1/": directory, "member.1/": directory,
	} {
		c, err := Parse(server)
		if err != nil {
			t.Fatal(err)
		}
		if got := c.Servers[0]; got != want {
			t.Errorf("%s is %s, want %s", server, got, want)
		}
	}
}
