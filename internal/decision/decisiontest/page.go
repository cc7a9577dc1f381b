package decisiontest

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"printq/internal/decision"
)

// Page compares a table with the part of a Markdown file between the lines "<!-- table NAME -->" and "<!-- end of table -->".
// With write, it replaces that part instead. describe puts a verdict into words.
func Page[F, V any](t testing.TB, path, name string, write bool, table decision.Table[F, V], describe func(V) string) {
	t.Helper()
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	begin, end := "<!-- table "+name+" -->\n", "<!-- end of table -->\n"
	before, rest, _ := strings.Cut(string(page), begin)
	got, after, ok := strings.Cut(rest, end)
	switch want := markdown(table, describe); {
	case !ok:
		t.Errorf("%s lacks the lines %q and %q", path, begin, end)
	case write:
		if err := os.WriteFile(path, []byte(before+begin+want+end+after), 0o644); err != nil {
			t.Error(err)
		}
	case got != want:
		t.Errorf("the table %q differs from %s: run this test with -write, and review the diff", name, path)
	}
}

func markdown[F, V any](table decision.Table[F, V], describe func(V) string) string {
	var b strings.Builder
	b.WriteString("\n| case | if | unless | result | why |\n|---|---|---|---|---|\n")
	for _, r := range table {
		fmt.Fprintf(&b, "| **%s** | %s | %s | %s | %s |\n", r.Name, join(r.Conditions, ", and "), join(r.Exceptions, ", or "), describe(r.Verdict), r.Why)
	}
	return b.String() + "\n"
}

func join[F any](conditions []decision.Condition[F], separator string) string {
	var texts []string
	for _, c := range conditions {
		texts = append(texts, c.Text)
	}
	return strings.Join(texts, separator)
}
