package integration

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// shows is a shell function that repeats a command until its output has a text as whole words, as a reader would.
const shows = `shows() {
	until eval "$2" >said 2>/dev/null; grep -qwF -e "$1" said; do sleep 0.2; done
}
`

// buildTestPrinter returns a directory with the program testprinter.
func buildTestPrinter(t *testing.T) string {
	t.Helper()
	bin := t.TempDir()
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", bin, "./testprinter").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return bin
}

// runPage runs the commands of a page in one shell, and returns their output. No command may fail or warn.
func (n *hosts) runPage(h *host, script string) string {
	t := n.t
	t.Helper()
	if err := os.WriteFile(filepath.Join(h.home, "page.sh"), []byte(script), 0o600); err != nil {
		t.Fatal(err)
	}

	// The shell is process 1 of a PID namespace, so all its child processes end when it exits. -v logs each command.
	c := n.command(harness.Within(t, 2*time.Minute), h, "exec unshare --pid --fork --kill-child --mount-proc bash -ev page.sh")
	harness.KillWithParent(c)
	var out []byte
	err := n.launcher.Do(func() (err error) { out, err = c.CombinedOutput(); return err })
	said, _ := os.ReadFile(filepath.Join(h.home, "said"))
	if t.Logf("%s\nThe last condition saw:\n%s", out, said); err != nil {
		t.Fatal(err)
	}
	if strings.Contains(string(out), "warning") {
		t.Error("the reader has to ignore a warning")
	}
	return string(out)
}

// TestGettingStarted runs the commands of docs/getting-started.md in one shell. A comment `# shows "TEXT"` is a condition to wait for.
func TestGettingStarted(t *testing.T) {
	t.Parallel()
	harness.WithBothManuals(t, "..", testGettingStarted)
}

func testGettingStarted(t *testing.T, source string) {
	n := newHosts(t, computer)
	h, bin := n.byAddr[computer], buildTestPrinter(t)
	page, err := os.ReadFile(filepath.Join(source, "docs", "getting-started.md"))
	if err != nil {
		t.Fatal(err)
	}
	script, condition := "PATH="+bin+":$PATH\n"+shows, regexp.MustCompile(`^(.+?) +# shows "(.+)"\n`)
	for line := range strings.Lines(string(page)) {
		command, indented := strings.CutPrefix(line, "    ")
		switch found := condition.FindStringSubmatch(command); {
		case !indented, strings.HasPrefix(command, "go install "):
		case command == "LEADER=1\n":
			script += `LEADER=$(printq status | sed -n 's/^leader *member \([0-9]\).*/\1/p')` + "\n"
		case found != nil:
			script += fmt.Sprintf("shows '%s' '%s'\n", found[2], found[1])
		default:
			script += command
		}
	}
	script += `{ env | grep ^PRINTQ_; find "${XDG_CONFIG_HOME:-$HOME/.config}/printq"; } >left 2>/dev/null || true` + "\n"
	n.runPage(h, script)

	// Two single labels, ten boxes, five tubes, and the torn one.
	if sheets, _ := filepath.Glob(filepath.Join(h.home, "paper", "*.zpl")); len(sheets) != 18 {
		t.Errorf("%d labels came out, want 18: %q", len(sheets), sheets)
	}
	if left, err := os.ReadFile(filepath.Join(h.home, "left")); err != nil || len(left) > 0 {
		t.Errorf("the tutorial leaves settings that would disturb a later printq login: %s (%v)", left, err)
	}
	proposed, _ := os.ReadFile(filepath.Join(h.home, "printer.log"))
	if add := regexp.MustCompile(`printq printer add labels .+`).FindString(string(page)); add != "" && !strings.Contains(string(proposed), "printer:  "+add+"\n") {
		t.Errorf("the printer does not propose the page's command: %s", add)
	}
}
