package harness

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// GuideCode returns code blocks of the manual's pages for programs, one after the other. Each is named after its language in its
// opening fence. source is the folder that contains docs.
func GuideCode(t *testing.T, source, language string, names ...string) string {
	t.Helper()
	return codeOf(t, source, []string{"programming.md", "printing/applications.md", "reference/http-api.md"}, language, names)
}

// ManualCode is GuideCode for any page of the current manual. The test must be in a folder directly below integration.
func ManualCode(t *testing.T, page, language string, names ...string) string {
	t.Helper()
	return codeOf(t, "../..", []string{page}, language, names)
}

func codeOf(t *testing.T, source string, pages []string, language string, names []string) (code string) {
	t.Helper()
	var guide string
	for _, page := range pages {
		text, err := os.ReadFile(filepath.Join(source, "docs", page))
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
