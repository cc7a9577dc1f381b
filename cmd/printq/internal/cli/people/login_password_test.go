package people

import (
	"strings"
	"testing"

	"printq/cmd/printq/internal/cli"
)

func TestReadCredentials(t *testing.T) {
	for stdin, want := range map[string]string{
		" two  words \t\n":                  " two  words \t",
		"secret":                            "secret",
		"secret\r\nnext\r\n":                "secret",
		"\ufeffZoë\r\n":                     "Zoë",
		"\xff\xfe\x0a\x01a\x00\r\x00\n\x00": "Ċa", // UTF-16, as PowerShell saves it
		"\nsecret\n":                        "",
		"Zo\xeb\n":                          "",
		strings.Repeat("x", cli.MaxLine):    "",
	} {
		a := &cli.App{Stdin: strings.NewReader(stdin)}
		_, got, err := readCredentials(t.Context(), a, "zoë")
		if got != want || (want == "") != (cli.ExitCode(err) == cli.ExitUsage) {
			t.Errorf("%.20q: %q, %v; want %q", stdin, got, err, want)
		}
	}
}
