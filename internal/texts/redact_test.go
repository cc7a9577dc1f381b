package texts

import (
	"regexp"
	"strings"
	"testing"
)

func TestTokens(t *testing.T) {
	secret := strings.Repeat("ab27", 13)
	token, placeholder := "pq1_"+secret, regexp.MustCompile(`\[token:[0-9a-f]{24}\]`)
	results := map[string]bool{}
	for text, want := range map[string]string{
		token:                      "X",
		token + "_" + secret:       "X", // with the hash of the CA
		token + token:              "X",
		token[:36]:                 "X",
		strings.ToUpper(token):     "X",
		"pqs1_" + secret:           "X",
		"pqp1_" + secret:           "X",
		"Bearer " + token + ".pdf": "Bearer X.pdf",
		token + "/2":               "X/2", // a document of a batch
		token + " " + token:        "X X",
		"pq1_report.pdf":           "pq1_report.pdf",
		"scan1_" + secret:          "scan1_" + secret,
		"":                         "",
	} {
		got := RedactTokens(text)
		if placeholder.ReplaceAllString(got, "X") != want || len(got) > len(text) || RedactTokens(got) != got || results[got] {
			t.Errorf("%q becomes %q, want a new text like %q", text, got, want)
		}
		results[got] = true
	}
}
