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
	table := regexp.MustCompile(`(?s)const troubles = \{.*?\n\}`).FindString(string(Find("lib/words.js").Content))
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

// "Cancel" is how people dismiss a dialog, so no dialog has it alone on the button that confirms.
func TestCancelNeverConfirms(t *testing.T) {
	button := regexp.MustCompile(`\byes(?:: | = )((?:t\([^)]*\)|"[^"]*"|[^,;}\n])+)`)
	text := regexp.MustCompile(`(\bt\()?"([^"]*)"`)
	found := 0
	for _, language := range append(translations(t), "en") {
		messages := wholeCatalog(t, language)
		dismissals := []string{"Cancel", variantsOf(messages["action"])["cancel"]}
		for name, file := range files() {
			if !strings.HasSuffix(name, ".js") || strings.HasPrefix(name, "messages/") {
				continue
			}
			for _, m := range button.FindAllStringSubmatch(comment.ReplaceAllString(string(file.Content), ""), -1) {
				found++
				texts := text.FindAllStringSubmatch(m[1], -1)
				if len(texts) == 0 && m[1] != "string" { // a type
					t.Errorf("%s: spell out the button %s, so that it can be checked", name, m[1])
				}
				for _, quoted := range texts {
					labels := map[string]string{"other": quoted[2]}
					if quoted[1] != "" {
						labels = variantsOf(messages[quoted[2]])
					}
					for _, label := range labels {
						if slices.Contains(dismissals, label) {
							t.Errorf("%s: in %s, %q confirms a dialog", name, language, label)
						}
					}
				}
			}
		}
	}
	if found < 100 {
		t.Errorf("only %d buttons were found", found)
	}
}
