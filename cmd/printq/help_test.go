package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestHelpBeginsWithDailyCommands(t *testing.T) {
	for command, order := range map[string]string{
		"--help":             `Every day:\n  status .*printq help all`,
		"help options":       `\n  media +the paper size`,
		"help all":           `Every day:\n  job .*\n  status .*\n  backup .*-h, --help .*Exit codes:`,
		"job --help":         `Every day:\n  cancel .*\n  resolve .*Less often:.*\n  step-aside `,
		"printer --help":     `Every day:\n  add .*\n  edit .*Less often:.*superseded[^\n]*\n  describe [^\n]*\n  set `,
		"job resolve --help": `Flags:\n +--came-out .*--missing .*--printed N +superseded.*--reprint-from N +superseded.*--done +superseded`,
	} {
		if said, _ := runWith(t, nil, command); !regexp.MustCompile("(?s)" + order).MatchString(said) {
			t.Errorf("%s does not match %s:\n%s", command, order, said)
		}
	}
}

func TestOtherSpellingsOfCommands(t *testing.T) {
	s := newSite(t, nil)
	s.printq("printer add office socket://192.0.2.9?speaks=pcl", "")
	s.printq("submit - -p office", "text")
	for _, c := range []struct{ spelling, command, says string }{
		{"printer list -p off* --stale", "printers -p off* --stale", "office"},
		{"job list -p office --stale", "jobs -p office --stale", "office"},
		{"--version --server 127.0.0.1:1", "version", "printq "},
	} {
		got, want := s.printq(c.spelling, ""), s.printq(c.command, "")
		if got != want || !strings.Contains(got, c.says) || strings.Contains(got, "exit ") {
			t.Errorf("printq %s says\n%s\nwant\n%s", c.spelling, got, want)
		}
	}
}

func TestHelpFitsOneScreen(t *testing.T) {
	said, _ := runWith(t, nil, "--help")
	if lines := strings.Split(said, "\n"); len(lines) > 24 || slices.ContainsFunc(lines, func(l string) bool { return len(l) > 80 }) {
		t.Errorf("the help takes more than 24 lines of 80 columns:\n%s", said)
	}
}

func TestMistypedCommandGetsTheRightOne(t *testing.T) {
	for typed, want := range map[string]string{
		"cancel 1":                      "use printq job cancel,",
		"print menu.pdf":                "use printq submit,",
		"print menu.pdf -p front":       "use printq submit,",
		"pause office":                  "use printq printer pause,",
		"show 1":                        "use printq job show or printq printer show,",
		"statsu":                        "use printq status,",
		"ls":                            "use printq jobs,",
		"help cancel":                   "use printq job cancel,",
		"jobs cancel 1":                 "use printq job cancel",
		"printers add x 127.0.0.1":      "use printq printer add",
		"submit - -p front --wait 5m":   "write --wait=5m",
		"submit - -p front -o media=A4": "write -O media=A4",
		"member delete 2":               "use printq member remove,",
	} {
		if said, code := runWith(t, nil, typed); code != 2 || !strings.Contains(said, want) {
			t.Errorf("printq %s exits with %d, and says %q; want %q", typed, code, said, want)
		}
	}
}
