package http

import (
	"slices"
	"strings"
	"testing"
	"unicode"

	"printq/http/api"
	"printq/http/nodetest"
)

func TestByIsRefusedWithAdvice(t *testing.T) {
	s := newServer(t, nodetest.New("p"))
	if w := ask(s, "POST", "/v1/printers/p/test", `{"for":"eve"}`); decodeAs[api.Job](t, w).User != "eve" {
		t.Errorf("for: %s", w.Body)
	}
	for path, method := range map[string]string{"/v1/printers/p/pause": "POST", "/v1/printers/p": "PATCH"} {
		w := ask(s, method, path, `{"by":"eve"}`)
		words := strings.FieldsFunc(decodeAs[api.Problem](t, w).Detail, func(c rune) bool { return !unicode.IsLetter(c) })
		if w.Code != 400 || !slices.Contains(words, "for") {
			t.Errorf("%s %s: %d %s", method, path, w.Code, w.Body)
		}
	}
}
