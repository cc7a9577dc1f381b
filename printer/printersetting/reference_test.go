package printersetting

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"
)

var rewrite = flag.Bool("rewrite", false, "rewrite the settings in the manual and in openapi.json")

// renew checks that a file is as generate would leave it. With -rewrite, it makes it so.
func renew(t *testing.T, file string, generate func(old string) string) {
	t.Helper()
	old, err := os.ReadFile("../../" + file)
	if err != nil {
		t.Fatal(err)
	}
	if want := generate(string(old)); *rewrite {
		if err := os.WriteFile("../../"+file, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if want != string(old) {
		t.Errorf("%s is out of date: run go test ./printer/printersetting -rewrite", file)
	}
}

var valueName = regexp.MustCompile("`[^`]+`")

// sentence returns a help text as a sentence, followed by More. The name of the flag's value becomes an ordinary word.
func (s *Setting) sentence(help string) string {
	help = valueName.ReplaceAllStringFunc(help, func(name string) string {
		if name = strings.Trim(name, "`"); name == "URI" {
			return name
		}
		return strings.ToLower(name)
	})
	return strings.TrimSpace(strings.ToUpper(help[:1]) + help[1:] + ". " + s.More)
}

func (s *Setting) limit() string { return fmt.Sprintf("%dd", s.Max/(24*time.Hour)) }

func TestManual(t *testing.T) {
	const header = "| setting | flag | meaning | values | default |\n|---|---|---|---|---|\n"
	var rows string
	for _, s := range Table {
		flag, values, usual := "`--"+s.Flag+"`", "such as `"+s.Example+"`", s.Default
		switch s.Kind {
		case State:
			continue
		case Keyword:
			values, usual = s.choices(), s.Values[0]
		case Number:
			values = fmt.Sprint("up to ", s.Most)
		case Duration:
			values = "up to " + s.limit()
		}
		if s.Apart {
			flag += " (only `edit`)"
		}
		rows += fmt.Sprintf("| `%s` | %s | %s | %s | %s |\n", s.Name, flag, s.sentence(s.Help), values, usual)
	}
	renew(t, "docs/reference/printer-settings.md", func(page string) string {
		before, rest, _ := strings.Cut(page, header)
		_, after, _ := strings.Cut(rest, "\n\n")
		return before + header + rows + "\n" + after
	})
}
