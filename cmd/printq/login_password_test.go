package main

import (
	"strings"
	"testing"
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
		strings.Repeat("x", maxLine):        "",
	} {
		a := &app{stdin: strings.NewReader(stdin)}
		_, got, err := a.readCredentials(t.Context(), "zoë")
		if got != want || (want == "") != (exitCode(err) == exitUsage) {
			t.Errorf("%.20q: %q, %v; want %q", stdin, got, err, want)
		}
	}
}
