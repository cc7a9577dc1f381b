package console

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"printq/queue"
)

func repositoryFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile("../../" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// The board, the command line and the mail have the same words for a trouble.
func TestTroublesAsOnTheCommandLine(t *testing.T) {
	table := regexp.MustCompile(`(?s)const troubles = \{.*?\n\}`).FindString(string(Find("words.js").Content))
	rows := regexp.MustCompile(`([\w-]+)"?: (?:\["(\w+)"|(away))`).FindAllStringSubmatch(table, -1)
	if len(rows) < 20 {
		t.Fatalf("found only %q", rows)
	}
	words := variantsOf(wholeCatalog(t, "en")["trouble"])
	for _, row := range rows {
		if reason, want := row[1], strings.ToLower(words[row[2]+row[3]]); reason != queue.Reserved && queue.Trouble(reason) != want {
			t.Errorf("%s is %q in package queue, and %q on the board", reason, queue.Trouble(reason), want)
		}
	}
}

func TestEveryCauseHasWords(t *testing.T) {
	ownWords := []string{"held", "in-doubt", "restored", "stopping"} // see stateOf
	section := regexp.MustCompile(`(?s)## Causes of waiting.*?\n## `).FindString(repositoryFile(t, "docs/reference/job-states.md"))
	words := variantsOf(wholeCatalog(t, "en")["wait"])
	for _, row := range regexp.MustCompile("\n\\| `([a-z-]+)`").FindAllStringSubmatch(section, -1) {
		if words[row[1]] == "" && !slices.Contains(ownWords, row[1]) {
			t.Errorf("the message wait lacks the cause %s", row[1])
		}
		delete(words, row[1])
	}
	if delete(words, "other"); len(words) > 0 {
		t.Errorf("these are no causes: %q", words)
	}
}

// New logic belongs in modules that .ci/check-js checks. Lower the limit when the others shrink.
func TestUncheckedModulesDoNotGrow(t *testing.T) {
	const limit = 3190
	lines := 0
	for name := range strings.FieldsSeq(repositoryFile(t, ".ci/unchecked-js")) {
		if !strings.Contains(name, "/vendor/") {
			lines += strings.Count(repositoryFile(t, name), "\n")
		}
	}
	if lines > limit {
		t.Errorf("the modules in .ci/unchecked-js have %d lines, and may have %d: move code to a checked module", lines, limit)
	}
}
