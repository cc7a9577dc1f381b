package harness

import (
	"os"
	"strings"
	"testing"
)

// GuideCode returns code blocks of the manual's pages for programs, one after the other. Each is named after its language in its
// opening fence. The test must be in a folder directly below integration.
func GuideCode(t *testing.T, language string, names ...string) string {
	t.Helper()
	return codeOf(t, []string{"programming.md", "printing/applications.md", "reference/http-api.md"}, language, names)
}

// ManualCode is GuideCode for any page below docs.
func ManualCode(t *testing.T, page, language string, names ...string) string {
	t.Helper()
	return codeOf(t, []string{page}, language, names)
}

func codeOf(t *testing.T, pages []string, language string, names []string) (code string) {
	t.Helper()
	var guide string
	for _, page := range pages {
		text, err := os.ReadFile("../../docs/" + page)
		if err != nil {
			t.Fatal(err)
		}
		guide += string(text)
	}
	for _, name := range names {
		_, rest, found := strings.Cut(guide, "```"+language+" "+name+"\n")
		if !found {
			t.Fatalf("there is no block %q in %s in %v", name, language, pages)
		}
		block, _, _ := strings.Cut(rest, "```")
		code += block
	}
	return code
}
