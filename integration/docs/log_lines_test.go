package docs

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"printq/node/audit"
)

var rewrite = flag.Bool("rewrite", false, "rewrite the fields in the reference of log lines")

// typeRow matches a row of a table of line types: the type, its meaning, and its generated list of fields.
var typeRow = regexp.MustCompile("(?m)^\\| `([a-z-]+)` \\| ([^|\n]+) \\|[^|\n]*\\|$")

func TestLogLines(t *testing.T) {
	const file = root + "/docs/reference/log-lines.md"
	page, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	fields, listed := lineFields(t), map[string]bool{}
	want := typeRow.ReplaceAllStringFunc(string(page), func(row string) string {
		m := typeRow.FindStringSubmatch(row)
		if _, listed[m[1]] = fields[m[1]]; !listed[m[1]] {
			t.Errorf("package queue writes no line of type %s", m[1])
		}
		return fmt.Sprintf("| `%s` | %s | %s |", m[1], m[2], strings.Join(fields[m[1]], " "))
	})
	if types := slices.Sorted(maps.Keys(listed)); !slices.Equal(types, audit.Types) {
		t.Errorf("logline.Types must be those of %s: %s", file, strings.Join(types, " "))
	}
	_, glossary, _ := strings.Cut(want, "\n## Fields\n")
	for _, kind := range slices.Sorted(maps.Keys(fields)) {
		if !listed[kind] {
			t.Errorf("%s needs the row: | `%s` | ITS MEANING | %s |", file, kind, strings.Join(fields[kind], " "))
		}
		for _, f := range fields[kind] {
			if !strings.Contains(glossary, "`"+f+"`") {
				t.Errorf("%s does not explain the field %s of %s", file, f, kind)
			}
		}
	}
	if *rewrite {
		if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if want != string(page) {
		t.Errorf("%s is out of date: run go test ./integration/docs -rewrite", file)
	}
}

// TestLineSource checks what was found in the source against lines that package queue has really written.
func TestLineSource(t *testing.T) {
	common := strings.Fields("seq index term time type printer job by by_name by_login via from hash")
	fields := lineFields(t)
	files, _ := filepath.Glob(root + "/queue/testdata/golden-*.ndjson")
	if len(files) == 0 {
		t.Fatal("package queue has no golden files")
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for raw := range strings.Lines(string(text)) {
			var line map[string]any
			if err := json.Unmarshal([]byte(raw), &line); err != nil {
				t.Fatal(err)
			}
			found, ok := fields[fmt.Sprint(line["type"])]
			for f := range line {
				if !ok || !slices.Contains(found, f) && !slices.Contains(common, f) {
					t.Fatalf("the field %s was not found in the source: %s", f, raw)
				}
			}
		}
	}
}
