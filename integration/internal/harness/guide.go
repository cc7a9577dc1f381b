package harness

import (
	"os"
	"strings"
	"testing"
)

// GuideCode returns code blocks of docs/programming.md, one after the other. Each is named after its language in its opening
// fence. The test must be in a folder directly below integration.
func GuideCode(t *testing.T, language string, names ...string) string {
	t.Helper()
	return ManualCode(t, "programming.md", language, names...)
}

// ManualCode is GuideCode for any page below docs.
func ManualCode(t *testing.T, page, language string, names ...string) (code string) {
	t.Helper()
	guide, err := os.ReadFile("../../docs/" + page)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		_, rest, found := strings.Cut(string(guide), "```"+language+" "+name+"\n")
		if !found {
			t.Fatalf("%s has no block %q in %s", page, name, language)
		}
		block, _, _ := strings.Cut(rest, "```")
		code += block
	}
	return code
}
