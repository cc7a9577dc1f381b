package docs

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// These tests check that a user who searches the manual for a name that printq shows or accepts finds it. Commands, flags and
// configuration keys are in generated pages, which TestReference in cmd/printq compares with the program.

// readAll returns the text of the files below some directories that keep accepts.
func readAll(t *testing.T, keep func(name string) bool, dirs ...string) string {
	t.Helper()
	var all strings.Builder
	tree := os.DirFS(root)
	for _, dir := range dirs {
		err := fs.WalkDir(tree, dir, func(name string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() || !keep(name) {
				return err
			}
			text, err := fs.ReadFile(tree, name)
			all.Write(text)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return all.String()
}

// usersManual returns the pages for users.
func usersManual(t *testing.T) string {
	return readAll(t, func(name string) bool { return path.Ext(name) == ".md" && !strings.HasPrefix(name, "docs/internals/") }, "docs")
}

func source(t *testing.T, dirs ...string) string {
	return readAll(t, func(name string) bool { return path.Ext(name) == ".go" && !strings.HasSuffix(name, "_test.go") }, dirs...)
}

// found returns the first group of each match, after a prefix.
func found(text, pattern, prefix string) (names []string) {
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		names = append(names, prefix+m[1])
	}
	return names
}

// wantInManual fails for each name that the pattern, with the name in place of NAME, does not find. least guards against a change
// in the source that hides names from the search.
func wantInManual(t *testing.T, names []string, least int, pattern string) {
	t.Helper()
	slices.Sort(names)
	if names = slices.Compact(names); len(names) < least {
		t.Errorf("only %d names were found in the source, want %d: %q", len(names), least, names)
	}
	manual := usersManual(t)
	for _, name := range names {
		if !regexp.MustCompile(strings.ReplaceAll(pattern, "NAME", regexp.QuoteMeta(name))).MatchString(manual) {
			t.Errorf("the manual lacks %q", name)
		}
	}
}

func TestManualHasURIOptions(t *testing.T) {
	code := source(t, "printer")
	names := found(code, `\boptions\.(?:Get|Has)\("([a-z-]+)"\)`, "")
	for _, list := range found(code, `(?:the options (?:of an IPP printer )?are|a tray has|a print agent has) ([a-z]+(?:, | and )[^"]+)"`, "") {
		list = regexp.MustCompile(`; for [^;]+? also| and`).ReplaceAllString(list, ",")
		names = append(names, found(list, `(?:^|, )([a-z]+)`, "")...)
	}
	wantInManual(t, names, 32, "[`?&]NAME[`=]")
}

func TestManualHasWarningCodes(t *testing.T) {
	code := source(t, "cmd", "http", "internal", "printer", "queue")
	wantInManual(t, slices.Concat(
		found(code, `Warning\{\{?Code: "([a-z-]+)"`, ""),
		found(code, `(?m)\b(?:[wW]arning[A-Z]\w*|Ignored|Unsupported|Overridden) += "([a-z]+-[a-z-]+)"$`, ""),
		found(code, `"((?:cancel|hold|move)-too-late|content-(?:scaled|cut-off)|media-too-wide)"`, ""),
		found(code, `(?:\bContent \+ |\btextWarning\([^,(]+, )"([a-z-]+)"`, "content-"),
		found(source(t, "http/rest/printers"), `\twarn\("([a-z-]+)"`, ""),
		found(code, `(?:\bFlaw \+ |\bt\.warn\()"([a-z-]+)"`, "document-"),
	), 42, "`NAME`")
}

func TestManualHasAlarms(t *testing.T) {
	rules := readAll(t, func(name string) bool { return strings.HasSuffix(name, "ml") }, "packaging/monitoring")
	wantInManual(t, slices.Concat(found(rules, `alert: (\w+)`, ""), found(source(t, "queue"), `\bNeed = "([a-z-]+)"`, "")), 27, "`NAME`")

	// The alarms of members are sentences. These are the words of each by which a person would search.
	words := []string{
		"is not connected", "hears nothing", "is cut off", "cannot reach", "is unfit to lead", "stays leader", "far behind the leader",
		"cannot get the snapshot", "could not catch up", "quarantined", "rolled back", "disk space is low", "memory is low",
		"too many files are open", "is damaged", "clock", "expires", "may not have been stored", "refused", "reset its connection",
		"is absent", "cloned", "will not print while this member leads", "notifications do not reach", "audit log is at its limit", "lost files",
		"nobody can sign in", "refused repeatedly", "held after a restore",
	}
	code := source(t, "cmd", "http", "internal", "node", "queue")
	for _, w := range words {
		if !strings.Contains(code, w) {
			t.Errorf("no alarm says %q", w)
		}
	}
	wantInManual(t, words, len(words), "(?i)NAME")
}
