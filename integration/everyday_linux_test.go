package integration

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// TestEverydayTasks runs each command of "Everyday tasks" in docs/operating/repairs.md, in the page's order.
func TestEverydayTasks(t *testing.T) {
	t.Parallel()
	w := &ward{site: &site{}}
	w.walk, w.members = startByTheBook(harness.Within(t, 2*time.Minute), t, "10.0.0.11", "10.0.0.13")
	office := emulator.NewIPP(emulator.IPPOptions{})
	t.Cleanup(func() { office.Close() })
	go office.Serve(w.listen(w.byAddr["10.0.0.11"], "10.0.0.11:631"))
	w.enter(`set -e
		printq printer set ward4-office --device ipp://10.0.0.11/ipp/print
		printq printer set ward3 --device socket://10.0.0.13 # it is off
		printq token new ana | XDG_CONFIG_HOME=$PWD/ana printq login 10.0.0.1
		printf 'one\ftwo\f' | XDG_CONFIG_HOME=$PWD/ana printq submit - -p ward4-office --name 'Müller, discharge letter' --wait
		echo waits | printq submit - -p ward3 --hold
		printq job document 1 --why 'a complaint' >/dev/null`)

	// What each command must print.
	want := []string{
		`(?m)^1 .*completed`, `(?m)^1 .*completed`, `Müller`, `document-read`, `\b3\b`,
		`ward3`, `1 of 1 job moved`, `0 of 0 jobs canceled`, `ward3`,
		`(?s)ward3 .*ward4-office `, `ward4-office .*Technician`, `(?s)ward3 .*ward4-office `,
	}
	page, err := os.ReadFile("../docs/operating/repairs.md")
	_, section, _ := strings.Cut(string(page), "\n## Everyday tasks\n")
	commands := regexp.MustCompile(`(?m)^    (printq .*)$`).FindAllStringSubmatch(section, -1)
	if err != nil || len(commands) != len(want) {
		t.Fatalf("the page has %d commands, and the test %d: %v", len(commands), len(want), err)
	}
	for i, c := range commands {
		command := c[1]
		if said := w.take(w.byAddr[computer], command); !regexp.MustCompile(want[i]).MatchString(said) {
			t.Errorf("%s does not print %s", command, want[i])
		}
	}
	w.await(2, "was moved", func(j api.Job) bool { return j.Printer == "ward4-office" })
}
