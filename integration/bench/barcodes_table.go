//go:build unix

package main

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"
)

// A share counts the cases in which something holds.
type share struct{ good, all int }

func (s *share) add(good bool) {
	s.all++
	if good {
		s.good++
	}
}

func (s share) String() string { return fmt.Sprintf("%d of %d", s.good, s.all) }

// A score sums up the labels of a printer. Codes with modules of less than 10 mil count as fine.
type score struct{ read, fineRead, graded, quiet, exact, warned share }

// scoreOf returns the score of the jobs of one shape, or of all jobs if file is empty.
func scoreOf(jobs []labelJob, file string) (s score) {
	for _, j := range jobs {
		if file != "" && j.file != file {
			continue
		}
		s.warned.add(len(j.warnings) > 0)
		for _, r := range j.readings {
			if r.mils >= 10 {
				s.read.add(r.read)
			} else {
				s.fineRead.add(r.read)
			}
			switch r.kind {
			case kindCode128:
				s.graded.add(r.gradeAOrB())
				s.quiet.add(r.quiet)
			case kindDataMatrix:
				s.exact.add(r.read && r.wrong == 0)
			}
		}
	}
	return s
}

// barcodes writes a table of the printers, a table of the shapes, and printq's faults. results has the jobs of each of labelPrinters.
func (t *table) barcodes(shapes []shape, results [][]labelJob) {
	t.printf("| printer | 10 mil or more: read | finer: read | Code 128: grade A or B | Code 128: quiet zones | Data Matrix: no wrong module | jobs with a warning | aims |\n")
	t.printf("|---|--:|--:|--:|--:|--:|--:|---|\n")
	titles := ""
	for i, p := range labelPrinters {
		s := scoreOf(results[i], "")
		aims := fmt.Sprintf("all read: %s; nine in ten A or B: %s", verdicts[s.read.good == s.read.all], verdicts[10*s.graded.good >= 9*s.graded.all])
		if p.name == cupsName {
			aims = ""
		}
		t.printf("| %s | %v | %v | %v | %v | %v | %v | %s |\n", p.title, s.read, s.fineRead, s.graded, s.quiet, s.exact, s.warned, aims)
		titles += " " + p.title + " |"
	}
	t.printf("\n| codes read; Code 128 with A or B |%s\n|---|%s\n", titles, strings.Repeat("--:|", len(results)))
	for _, shape := range shapes {
		t.printf("| %s |", shape.title)
		for _, jobs := range results {
			s := scoreOf(jobs, shape.file)
			t.printf(" %v; %v |", share{s.read.good + s.fineRead.good, s.read.all + s.fineRead.all}, s.graded)
		}
		t.printf("\n")
	}
	t.printf("\n")
	for i, p := range labelPrinters {
		for _, j := range results[i] {
			if faults := j.faults(); p.name != cupsName && len(faults)+len(j.warnings) > 0 {
				t.printf("- %s, %s: %s. Warnings: %s.\n", p.title, filepath.Base(j.path),
					cmp.Or(strings.Join(faults, "; "), "all codes are good"), cmp.Or(strings.Join(j.warnings, ", "), "none"))
			}
		}
	}
}

// faults describes each code that is unread, has a grade below B, or has wrong modules.
func (j labelJob) faults() (faults []string) {
	for _, r := range j.readings {
		name := fmt.Sprintf("%s of %.3g mil", r.kind, r.mils)
		switch {
		case !r.read:
			faults = append(faults, name+" is not read")
		case r.kind == kindCode128 && !r.gradeAOrB():
			faults = append(faults, fmt.Sprintf("%s has grade %s (%.2f)", name, grade(r.decodability), r.decodability))
		case r.kind == kindCode128 && !r.quiet:
			faults = append(faults, name+" lacks a quiet zone")
		case r.wrong > 0:
			faults = append(faults, fmt.Sprintf("%s has wrong modules (%d)", name, r.wrong))
		}
	}
	return faults
}
