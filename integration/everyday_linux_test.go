package integration

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// TestEverydayTasks runs each command of docs/operating/everyday.md, in the page's order.
func TestEverydayTasks(t *testing.T) {
	t.Parallel()
	w := &ward{site: &site{}}
	w.walk, w.members = startByTheBook(harness.Within(t, 2*time.Minute), t, "10.0.0.11", "10.0.0.12", "10.0.0.13", "10.0.0.14")
	office := emulator.NewIPP(emulator.IPPOptions{Describe: func(attrs goipp.Attributes) goipp.Attributes {
		return append(attrs, goipp.MakeAttr("marker-names", goipp.TagName, goipp.String("Black cartridge")),
			goipp.MakeAttr("marker-types", goipp.TagKeyword, goipp.String("toner")), goipp.MakeAttr("marker-levels", goipp.TagInteger, goipp.Integer(4)))
	}})
	t.Cleanup(func() { office.Close() })
	go office.Serve(w.listen(w.byAddr["10.0.0.11"], "10.0.0.11:631"))
	w.plugIn("10.0.0.12")
	unpacked := emulator.NewIPP(emulator.IPPOptions{})
	t.Cleanup(func() { unpacked.Close() })
	go unpacked.Serve(w.listen(w.byAddr["10.0.0.14"], "10.0.0.14:631"))
	w.enter(`set -e
		printq printer set ward4-office --device ipp://10.0.0.11/ipp/print
		printq printer set ward3 --device socket://10.0.0.13 # it is off
		printq token new ana | XDG_CONFIG_HOME=$PWD/ana printq login 10.0.0.1
		printf 'one\ftwo\f' | XDG_CONFIG_HOME=$PWD/ana printq submit - -p ward4-office --name 'Müller, discharge letter' --wait
		echo waits | printq submit - -p ward3 --hold
		printq job document 1 --why 'a complaint' >/dev/null
		printf 'Name,IP Address,Location\npharmacy,10.0.0.13,Ground floor\n' >printers.csv`)
	harness.Until(w.ctx, t, "the toner is known", func() bool { return strings.Contains(w.ask("printq printer show ward4-office"), "Black cartridge") })

	// What each command must print. One that writes a file is followed by cat.
	want := []string{
		`(?m)^1 .*completed`, `(?m)^1 .*completed`, `Müller`, `document-read`, `\b3\b`,
		`(?s)"document-read".*a complaint.*"reprint"`, `submit.*ana`,
		`(?m)^ana +(1 +2|2 +4) `, `account,jobs,sides`, // the reprint may be out already
		`ward4-office.*Black cartridge`,
		`ward4-office`, `ward3`, `ward3`, `1 of 1 job moved`, `0 of 0 jobs canceled`, `ward3`,
		`(?s)ward3 .*ward4-office `, `ward4-office .*Technician`, `(?s)ward3 .*ward4-office `,
		`ward3`, `ward3`, `ward3-office`,
		`(?s)ward5.*ipp://10.0.0.14.*promise`, `pharmacy`, `pharmacy`,
		`(?s)backup.*VERSION|VERSION.*backup`,
	}
	page, err := os.ReadFile("../docs/operating/everyday.md")
	commands := regexp.MustCompile(`(?m)^    (printq .*?)(?: > (\S+))?$`).FindAllStringSubmatch(string(page), -1)
	if err != nil || len(commands) != len(want) {
		t.Fatalf("the page has %d commands, and the test %d: %v", len(commands), len(want), err)
	}
	for i, c := range commands {
		command := strings.TrimSpace(c[0])
		if c[2] != "" {
			command += " && cat " + c[2]
		}
		if said := w.take(w.byAddr[computer], command); !regexp.MustCompile(want[i]).MatchString(said) {
			t.Errorf("%s does not print %s", command, want[i])
		}
	}
	w.await(2, "was moved", func(j api.Job) bool { return j.Printer == "ward4-office" })
	if said := w.ask("printq printers export"); !regexp.MustCompile(`(?s)pharmacy.*socket://10.0.0.13.*ward3-office.*socket://10.0.0.12.*room 12`).MatchString(said) {
		t.Errorf("the printers are %s", said)
	}
}
