package integration

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// TestFirstSteps takes the steps of "Start without the packages" in docs/operating/cluster.md, on five machines: three members, a printer, and the
// computer of somebody who prints.
func TestFirstSteps(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	const printer = "10.0.0.9"
	members := []string{"10.0.0.1", "10.0.0.2", "10.0.0.3"}
	w := &walk{ctx: ctx, t: t, hosts: newHosts(t, append(members, printer, computer)...), exports: map[*host]string{}}
	if _, ok := harness.LookPath("lp"); !ok {
		harness.CUPSMissing(t, "lp")
	}
	p := emulator.NewIPP(emulator.IPPOptions{PageTime: time.Millisecond})
	t.Cleanup(func() { p.Close() })
	go p.Serve(w.hosts.listen(w.byAddr[printer], printer+":631"))
	if err := os.WriteFile(filepath.Join(w.byAddr[computer].home, "report.txt"), []byte("all is well\n"), 0o600); err != nil {
		t.Fatal(err)
	}

	for _, s := range stepsOf(t, "../docs/operating/cluster.md", "## Start without the packages\n", 10) {
		at := w.byAddr[s.on]
		if s.on == "your computer" {
			at = w.byAddr[computer]
		}
		if serve := regexp.MustCompile(`--http ([0-9.]+):`).FindStringSubmatch(s.command); serve != nil {
			w.serve(w.byAddr[serve[1]], s.command)
			continue
		}
		w.take(at, s.command)
		if strings.Contains(s.command, "printq secret") {
			w.copySecret(members)
		}
	}
	// What a CUPS queue does whose URI has the password. With ipp, CUPS encrypts once it is told to.
	for _, scheme := range []string{"ipp", "ipps"} {
		w.take(w.byAddr[computer], fmt.Sprintf("DEVICE_URI=%s://any:TOKEN@10.0.0.2:8631/ipp/print/office %s/backend/%[1]s 1 bob report 1 '' report.txt 2>backend.log", scheme, harness.CUPSBinaries))
	}
	harness.Until(ctx, t, "five reports are printed", func() bool { return len(p.Pages()) == 5 })
	if said := w.take(w.byAddr[computer], "printq jobs --printer office -o json"); strings.Count(said, `"owner": "ann"`) != 5 {
		t.Errorf("the jobs belong to others: %s", said)
	}

	// What the pages about security promise.
	for command, want := range map[string]string{
		"curl -s http://10.0.0.1:8631/v1/jobs":                                     "use https://10.0.0.1:8631",
		"curl -s --cacert printq.pem https://10.0.0.2:8631/v1/jobs":                "with an access token",
		"HOME=/none printq --server 10.0.0.1 status 2>&1 || true":                  "printq login 10.0.0.1",
		"curl -s https://10.0.0.1:8631/livez || echo the certificate is not known": "the certificate is not known",
	} {
		if said := w.take(w.byAddr[computer], command); !strings.Contains(said, want) {
			t.Errorf("%s: %s", command, said)
		}
	}
}

// computer is the address of "your computer" in the docs.
const computer = "10.0.0.100"

// startByTheBook takes the steps of "Start without the packages" that start three members and sign in. It returns the members by address. There
// are further hosts with the given addresses.
func startByTheBook(ctx context.Context, t *testing.T, more ...string) (*walk, map[string]*harness.Process) {
	t.Helper()
	members := []string{"10.0.0.1", "10.0.0.2", "10.0.0.3"}
	w := &walk{ctx: ctx, t: t, hosts: newHosts(t, slices.Concat(members, more, []string{computer})...), exports: map[*host]string{}}
	processes := map[string]*harness.Process{}
	for _, s := range stepsOf(t, "../docs/operating/cluster.md", "## Start without the packages\n", 10) {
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
	return w, processes
}

// ask runs a command on the computer, and returns what it prints. It may fail, and leaves no line in the test's log.
func (w *walk) ask(command string) string {
	out, _ := w.command(w.ctx, w.byAddr[computer], w.exports[w.byAddr[computer]]+command).Output()
	return string(out)
}

// A step is a command that a page tells the reader to run.
type step struct{ on, command string }

// stepsOf returns the commands in a section of a page, each with the machine that the text before it names. There must be at
// least so many.
func stepsOf(t *testing.T, page, title string, least int) (steps []step) {
	t.Helper()
	text, err := os.ReadFile(page)
	_, section, found := strings.Cut(string(text), title)
	if err != nil || !found {
		t.Fatalf("%s has no section %q: %v", page, title, err)
	}
	section, _, _ = strings.Cut(section, "\n## ")
	section = strings.ReplaceAll(section, "\\\n", "")
	on := ""
	for line := range strings.Lines(section) {
		if command, ok := strings.CutPrefix(line, "       "); ok {
			steps = append(steps, step{on, strings.TrimSpace(command)})
		} else if named := regexp.MustCompile(`On (10\.0\.0\.\d+|your computer)`).FindStringSubmatch(line); named != nil {
			on = named[1]
		}
	}
	if len(steps) < least {
		t.Fatalf("%s has only these steps: %q", page, steps)
	}
	return steps
}

// A walk takes steps.
type walk struct {
	ctx context.Context
	t   *testing.T
	*hosts
	exports map[*host]string // the shell variables that were set on each host
	token   string
}

func (w *walk) serve(at *host, command string) *harness.Process {
	w.t.Helper()
	output, err := os.CreateTemp(w.t.ArtifactDir(), fmt.Sprintf("host-%d-*.log", at.pid))
	if err != nil {
		w.t.Fatal(err)
	}
	defer output.Close()
	c := w.command(context.WithoutCancel(w.ctx), at, "exec "+command)
	harness.KillWithParent(c)
	c.Stdout, c.Stderr = output, output
	p, err := w.launcher.Begin(c)
	if err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(func() {
		p.Kill()
		if tail := harness.TailOf(output.Name(), 20); w.t.Failed() && tail != "" {
			w.t.Logf("a server said at last:\n%s", tail)
		}
	})
	return p
}

// take runs a command as the reader does, and returns what it prints.
func (w *walk) take(at *host, command string) string {
	w.t.Helper()
	if strings.HasPrefix(command, "export ") {
		w.exports[at] += command + "; "
		return ""
	}
	command = strings.ReplaceAll(command, "TOKEN", w.token)
	var out string
	var err error
	if strings.HasPrefix(command, "lp ") {
		out, err = harness.TypePassword(w.ctx, fmt.Sprintf("nsenter -t %d -n -m --wd=%s %s", at.pid, at.home, command), w.token)
	} else {
		c := w.command(w.ctx, at, w.exports[at]+command)
		c.Stdin = strings.NewReader(w.token + "\n")
		var said []byte
		said, err = c.CombinedOutput()
		out = string(said)
	}
	w.t.Logf("%s\n%s", command, out)
	if err != nil {
		w.t.Fatal(err)
	}
	if strings.Contains(command, "token new") {
		w.token = strings.TrimSpace(out)
	}
	return out
}

func (w *walk) copySecret(members []string) {
	w.t.Helper()
	path := func(addr string) string {
		return filepath.Join(filepath.Dir(w.byAddr[addr].home), "etc", "printq.secret")
	}
	for _, other := range members[1:] {
		text, err := os.ReadFile(path(members[0]))
		if err == nil {
			err = os.WriteFile(path(other), text, 0o600)
		}
		if err != nil {
			w.t.Fatal(err)
		}
	}
}
