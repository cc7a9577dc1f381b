package integration

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// TestLostMember loses a machine with its disk, and takes the steps of "A member is lost" in docs/operating.md, as somebody
// does who knows nothing else. The new machine gets nothing but the line that the command prints.
func TestLostMember(t *testing.T) {
	harness.NotShort(t, "a new member votes after it has kept up for ten seconds")
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	const computer, lost, fresh = "10.0.0.100", "10.0.0.2", "10.0.0.7"
	members := []string{"10.0.0.1", lost, "10.0.0.3"}
	w := &walk{ctx: ctx, t: t, hosts: newHosts(t, append(members, fresh, computer)...), exports: map[*host]string{}}
	processes := map[string]*harness.Process{}
	for _, s := range stepsOf(t, "../docs/operating.md", "## Start\n", 10) {
		serve := regexp.MustCompile(`--http ([0-9.]+):`).FindStringSubmatch(s.command)
		switch {
		case serve != nil:
			processes[serve[1]] = w.serve(w.byAddr[serve[1]], s.command)
		case s.on == "your computer" && regexp.MustCompile("^(printq login|export)").MatchString(s.command):
			w.take(w.byAddr[computer], s.command)
		case strings.Contains(s.command, "printq secret"):
			w.take(w.byAddr[s.on], s.command)
			w.copySecret(members)
		case strings.Contains(s.command, "token new"):
			w.take(w.byAddr[s.on], s.command)
		}
	}
	processes[lost].Kill()
	if err := os.RemoveAll(filepath.Join(filepath.Dir(w.byAddr[lost].home), "lib", "printq")); err != nil {
		t.Fatal(err)
	}

	steps := stepsOf(t, "../docs/operating.md", "## A member is lost\n", 2)
	ask := func(command string) string { // without a line in the test's log for each time
		out, _ := w.command(ctx, w.byAddr[computer], w.exports[w.byAddr[computer]]+command).Output()
		return string(out)
	}
	harness.Until(ctx, t, "the status names the remedy", func() bool { return strings.Contains(ask(steps[0].command), steps[1].command) })
	w.serve(w.byAddr[fresh], strings.TrimSpace(w.take(w.byAddr[computer], steps[1].command)))
	var said string
	harness.Until(ctx, t, "the new member has taken the place of the old one", func() bool {
		said = ask("printq member list")
		return strings.Count(said, "voter") == 2 && !strings.Contains(said, lost)
	})
	t.Log(said)
	if !strings.Contains(said, fresh+":8631") || !strings.Contains(said, fresh+":8632") {
		t.Errorf("the new member is not where the others reach it:\n%s", said)
	}
	processes["10.0.0.3"].Kill()
	w.take(w.byAddr[computer], fmt.Sprintf("printq --server %s,10.0.0.1 printer set office --device ipp://10.0.0.9/ipp/print", fresh))
}
