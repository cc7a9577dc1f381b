package integration

import (
	"errors"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// TestFirstToken runs the commands of the operating pages on the reader's computer, with the token that "Start" creates. The
// runbooks for a lost member, a backup and a recovery have tests of their own, which use the same token.
func TestFirstToken(t *testing.T) {
	t.Parallel()
	const printer = "10.0.0.9"
	w, members := startByTheBook(harness.Within(t, 2*time.Minute), t, printer)
	p := emulator.NewIPP(emulator.IPPOptions{PageTime: time.Millisecond})
	t.Cleanup(func() { p.Close() })
	go p.Serve(w.listen(w.byAddr[printer], printer+":631"))
	at := w.byAddr[computer]
	w.take(at, `printq printer set office --device ipp://10.0.0.9/ipp/print
		printq printer set labels --device ipp://10.0.0.9/ipp/print/labels
		printq printer set shelf --device 'socket://10.0.0.9?speaks=zpl'
		echo label | tee label.txt > label.pdf
		for i in $(seq 17); do printq submit label.pdf -p office --hold >/dev/null; done
		printq ca > printq.pem
		curl --silent --fail --cacert printq.pem --oauth2-bearer TOKEN --output metrics https://10.0.0.1:8631/metrics`)

	// The examples get the test's printer as their device, and must not run forever. A first preview has to compile the renderer.
	device := regexp.MustCompile(`(--device |printer add \S+ )(?:\w+://|\d)(\S+)`)
	values := strings.NewReplacer(" --follow", "", " --wait", "", "printq render ", "printq --timeout 10m render ", "HASH", strings.Repeat("0", 64),
		"--pages 2-3", "--pages 1", // the test's document has one page
		"edit labels --paper", "edit shelf --paper") // an IPP printer has no such setting
	for _, page := range []string{"access", "printers", "troubleshooting", "fleet", "audit-log", "upgrade", "monitoring", "repairs", "cluster"} {
		commands := clientCommands(t, "../docs/operating/"+page+".md")
		switch page {
		case "fleet": // TestMoveFromCUPS runs the imports
			commands = commands[slices.IndexFunc(commands, func(c string) bool { return strings.Contains(c, "--alias-of") }):]
		case "cluster": // this command invalidates all tokens, and TestLostMember and TestFirstSteps run the rest
			commands = commands[:slices.IndexFunc(commands, func(c string) bool { return strings.HasSuffix(c, "--stolen") })+1]
		}
		for _, command := range commands {
			command = values.Replace(device.ReplaceAllString(command, "${1}ipp://10.0.0.9/ipp/print/$2"))
			if strings.HasSuffix(command, "--stolen") {
				members["10.0.0.2"].Kill()
			}
			out, err := w.command(w.ctx, at, w.exports[at]+"exec "+command).CombinedOutput()
			// Exit codes 3 and 5 come after the check of rights: the example's member does not exist, or its job is not in doubt.
			if exit, ok := errors.AsType[*exec.ExitError](err); err != nil && (!ok || exit.ExitCode() != 3 && exit.ExitCode() != 5) {
				t.Errorf("%s.md: %s: %v\n%s", page, command, err, out)
			} else {
				t.Logf("%s\n%.200s", command, out)
			}
		}
	}
}

// clientCommands returns the printq commands in the code blocks of a page, except for printq serve, and for printq notify, whose
// examples name hosts that must not be dialed.
func clientCommands(t *testing.T, page string) (commands []string) {
	t.Helper()
	text, err := os.ReadFile(page)
	for _, m := range regexp.MustCompile(`(?m)^ {4,}(printq (\w+).*)`).FindAllStringSubmatch(string(text), -1) {
		if m[2] != "serve" && m[2] != "notify" {
			commands = append(commands, m[1])
		}
	}
	if len(commands) == 0 {
		t.Fatalf("%s has no commands: %v", page, err)
	}
	return commands
}
