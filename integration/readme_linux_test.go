package integration

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"printq/integration/internal/harness"
)

// TestReadme runs the README's commands in one shell, and checks the labels. The submit runs twice, as the README suggests.
func TestReadme(t *testing.T) {
	t.Parallel()
	harness.WithBothManuals(t, "..", testReadme)
}

func testReadme(t *testing.T, source string) {
	n := newHosts(t, computer)
	h := n.byAddr[computer]
	page, err := os.ReadFile(filepath.Join(source, "README.md"))
	if err != nil {
		t.Fatal(err)
	}
	ci, err := os.ReadFile(filepath.Join(source, ".ci", "run"))
	if err != nil {
		t.Fatal(err)
	}

	// The programs are already built, so the function go only stands in for the Go command.
	script := "PATH=" + buildTestPrinter(t) + ":$PATH\n" + shows + `export TMPDIR=$PWD
go() { if [ "$1 $2" = "run ./cmd/printq" ]; then shift 2; printq "$@"; fi; }
`
	for line := range strings.Lines(string(page)) {
		command, indented := strings.CutPrefix(line, "    ")
		switch {
		case !indented:
		case strings.HasPrefix(command, "go test "):
			if !strings.Contains(string(ci), command) {
				t.Errorf(".ci/run does not run %s", command)
			}
		case strings.HasSuffix(command, " --serve\n"): // TestDemoInBrowser opens the URL
			script += "(" + strings.TrimSpace(command) + ") >served &\nshows http://127.0.0.1 'cat served'\n"
		case strings.Contains(command, "printq submit"):
			script += command + command
		default:
			script += command
		}
	}
	script += "shows 2 'printq jobs | grep -c confirmed'\n" + regexp.MustCompile("kill %[^`]+").FindString(string(page)) + "\n"
	script += "wait %testprinter %printq\n"
	out := n.runPage(h, script)

	if !strings.Contains(out, "pages: 0 lost, 0 doubled, 0 mixed\n") {
		t.Error("the demo's report is not the one in the README")
	}
	if sheets, _ := filepath.Glob(filepath.Join(h.home, "tmp.*", "paper", "*.zpl")); len(sheets) != 2 {
		t.Errorf("%d labels came out, want one from printq submit and one from curl: %q", len(sheets), sheets)
	}
}
