package compat

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// scenarios run on a release and on the current code. Each must give the same results in every run.
var scenarios = map[string]func(*trial){
	"api": tryAPI, "search": trySearch, "batch": tryBatch, "commands": tryCommands, "ipp": tryIPP, "ports": tryPorts,
	"office": tryOfficePrinters, "thermal": tryThermalPrinters, "agents": tryAgents, "color": tryColor, "doubts": tryDoubts, "hold": tryHold,
}

// testResults requires that the current code gives the results of a release, apart from those in testdata/corrected-NAME.txt.
func testResults(t *testing.T, r release, old, current build) {
	found, complete := compareResults(t, old, current, slices.Sorted(maps.Keys(scenarios))...)
	if !complete {
		t.Skipf("not all scenarios have run; the others differ in:\n%s", strings.Join(found, "\n"))
	}
	list, notes := readFile(t, "testdata", "corrected-"+r.name+".txt"), os.DirFS(filepath.Join("testdata", "changed"))
	for _, fault := range r.judge(found, string(list), notes) {
		t.Error(fault)
	}
}

// compareResults runs scenarios on two builds, and returns the differences. They are not complete if a trial fails or -run omits it.
func compareResults(t *testing.T, old, current build, names ...string) (found []string, complete bool) {
	known := vocabularyOf(readFile(t, old.source, "http", "openapi.json"), readFile(t, old.source, "docs", "reference", "log-lines.md"))
	complete = true
	for _, name := range names {
		var got [2]results
		t.Run(name, func(t *testing.T) {
			for i, b := range []build{old, current} {
				t.Run([]string{"old", "new"}[i], func(t *testing.T) {
					t.Parallel()
					r := startTrial(t, b)
					scenarios[name](r)
					got[i] = r.results
					encoded, err := json.MarshalIndent(r.results, "", "\t")
					check(t, err)
					writeFile(t, filepath.Join(t.ArtifactDir(), name+"-"+path.Base(t.Name())+".json"), string(encoded))
				})
			}
		})
		if got[0] == nil || got[1] == nil {
			complete = false
			continue
		}
		for _, step := range keysOf(got[0], got[1]) {
			found = append(found, known.differences(name+": "+step+":", got[0][step], got[1][step])...)
		}
	}
	return found, complete
}

// changedLater reports whether the notes of a later release have a changed result that begins with the given words.
func (r release) changedLater(notes fs.FS, row string) bool {
	for version := r.version + 1; version <= newest.version+1; version++ {
		page, _ := fs.ReadFile(notes, fmt.Sprintf("0.%d.md", version)) // a release without a page has changed no result
		_, section, _ := strings.Cut(string(page), "\n## Changed results\n")
		section, _, _ = strings.Cut(section, "\n## ")
		if strings.Contains(section, "\n| "+row) {
			return true
		}
	}
	return false
}

// judge checks differences against the list of corrected results, and that list against the changed results in testdata/changed.
func (r release) judge(found []string, list string, notes fs.FS) (faults []string) {
	unlisted, row := slices.Clone(found), ""
	for line := range strings.Lines(list) {
		switch text := strings.TrimSpace(line); {
		case text == "" || text[0] == '#':
		case line[0] != '\t' || row == "":
			if row = text; !r.changedLater(notes, row) {
				faults = append(faults, fmt.Sprintf("no row after 0.%d in testdata/changed begins with %q", r.version, row))
			}
		case !slices.ContainsFunc(found, matches(text)):
			faults = append(faults, "listed as corrected, but not found: "+text)
		default:
			unlisted = slices.DeleteFunc(unlisted, matches(text))
		}
	}
	for _, line := range unlisted {
		faults = append(faults, "changed, and not listed as corrected: "+line)
	}
	return faults
}

// matches returns a test for a pattern in which * stands for any text.
func matches(pattern string) func(string) bool {
	return regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, ".*") + "$").MatchString
}

func TestJudge(t *testing.T) {
	notes := fstest.MapFS{
		"0.12.md": {Data: []byte("\n## Changed results\n\n| a move | a | b |\n")},
		"0.14.md": {Data: []byte("\n## Upgrade notes\n\n| a move | a |\n\n## Changed results\n\n### Jobs\n\n| a hold | a | b |\n\n## Other\n\n| a move | a |\n")},
	}
	for list, want := range map[string]string{
		"# comment\na hold\n\tjob *: 1 => 2\n": "",
		"a hold\n":                             "changed, and not listed as corrected: job id: 1 => 2",
		"a hold\n\tjob *\n\tjob id: 1 => 3\n":  "listed as corrected, but not found: job id: 1 => 3",
		"a move\n\tjob *\n":                    `no row after 0.12 in testdata/changed begins with "a move"`,
	} {
		if got := strings.Join(release{version: 12}.judge([]string{"job id: 1 => 2"}, list, notes), "\n"); got != want {
			t.Errorf("%q: got %q, want %q", list, got, want)
		}
	}
}

// The scenarios find the right results of 9d5cd9d that 9500cbc had lost, although it had kept every name. All but one are back.
func TestResultsFindPastBreaks(t *testing.T) {
	testsize.NeedLong(t, "it builds two releases")
	built := func(name string) build {
		return compile(t, releases[slices.IndexFunc(releases, func(r release) bool { return r.name == name })].checkout(t))
	}
	old, names := built("9d5cd9d"), []string{"api", "search", "commands", "color"}
	then, _ := compareResults(t, old, built("9500cbc"), names...)
	now, _ := compareResults(t, old, build{root, harness.Program()}, names...)
	t.Logf("the current code differs in:\n%s", strings.Join(now, "\n"))
	for change, stays := range map[string]bool{
		"search: user=muller: ids: [1] => *":                                  false,
		"search: find=1042: ids: [2, 1] => *":                                 false,
		"color: speaks=pdf: default: auto => *":                               false,
		"color: speaks=pdf: device pjl: * => [RENDERMODE = GRAYSCALE]":        false,
		"commands: printq printers apply case.csv: exit: 0 => *":              false,
		"commands: printq printers apply site.csv: exit: 0 => *":              false,
		"api: POST /v1/printers/lab/reject #2: body accepting: false => true": true,
	} {
		if !slices.ContainsFunc(then, matches(change)) {
			t.Errorf("not found in 9500cbc: %s", change)
		}
		if found := slices.ContainsFunc(now, matches(change)); found != stays {
			t.Errorf("found in the current code: %t, want %t: %s", found, stays, change)
		}
	}
}
