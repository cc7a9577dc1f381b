package main

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"time"

	"printq/integration/bench/load"
)

// resultsOf returns the results of printq and etcd with the given values.
func resultsOf(own, peer []float64) []*result {
	a, b := &result{system: &system{name: printq}}, &result{system: &system{name: etcd}}
	for _, v := range own {
		a.samples = append(a.samples, sample{value: v, p99: v / 10})
	}
	for _, v := range peer {
		b.samples = append(b.samples, sample{value: v, p99: v / 10})
	}
	return []*result{a, b}
}

func TestGoals(t *testing.T) {
	for _, c := range []struct {
		name      string
		row       row
		own, peer []float64
		want      string
	}{
		{"limit reached", row{unit: "jobs/s", goals: []goal{{limit: 100}}}, []float64{90, 100, 200}, nil, ">= 100 jobs/s: met"},
		{"limit missed", row{unit: "jobs/s", goals: []goal{{limit: 101}}}, []float64{90, 100, 200}, nil, ">= 101 jobs/s: **missed (100)**"},
		{"lower", row{unit: "ms", lowerIsBetter: true, goals: []goal{{limit: 50}}}, []float64{10, 50, 500}, nil, "<= 50 ms: met"},
		{"lower, missed", row{unit: "ms", lowerIsBetter: true, goals: []goal{{limit: 49}}}, []float64{10, 50, 500}, nil, "<= 49 ms: **missed (50)**"},
		// The medians are 20 and 10, but the median of the ratios is not 2.
		{"run by run", row{unit: "jobs/s", goals: []goal{{etcd, 2}}}, []float64{10, 20, 30}, []float64{10, 11, 5}, ">= 2x etcd: **missed (1.82)**"},
		{"another peer", row{unit: "jobs/s", goals: []goal{{jetStream, 1}}}, []float64{10}, []float64{20}, ">= 1x JetStream: not measured"},
		{"no run of the peer", row{unit: "jobs/s", goals: []goal{{etcd, 1}}}, []float64{10}, nil, ">= 1x etcd: not measured"},
	} {
		if got := judge(c.row, resultsOf(c.own, c.peer)); got != c.want {
			t.Errorf("%s: verdict is %q, want %q", c.name, got, c.want)
		}
	}
}

func TestTable(t *testing.T) {
	var out bytes.Buffer
	results := resultsOf([]float64{3000, 1000, 2000}, []float64{1500, 1000, 2000})
	results[0].samples[1].errors = 2
	results[1].samples[2].failed = errors.New("it fell over")
	results = append(results, &result{system: &system{name: jetStream}})
	tab := table{out: &out}
	tab.row(row{name: "r", title: "work", unit: "jobs/s"}, results)
	tab.footer()
	for _, want := range []string{
		"| work | printq | 2,000 (1,000-3,000) jobs/s; 2 errors |  | -, 200 |",
		"|  | etcd | 1,250 (1,000-1,500) jobs/s; 1 of 3 runs failed | 1.5 (1-2) |",
		"|  | JetStream | failed |",
		"- r, run 2, printq: 2 errors",
		"- r, run 3, etcd: it fell over",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the table lacks %q:\n%s", want, out.String())
		}
	}
	for line := range strings.Lines(out.String()) {
		if strings.HasPrefix(line, "|") && strings.Count(line, "|") != 10 {
			t.Errorf("a line does not have 9 cells: %s", line)
		}
	}
}

func TestGaps(t *testing.T) {
	start := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	at := func(s float64) time.Time { return start.Add(time.Duration(s * float64(time.Second))) }
	gaps := []load.Gap{{Start: at(1), MS: 900}, {Start: at(4.9), MS: 300}, {Start: at(7), MS: 100}}
	for _, c := range []struct{ after, want float64 }{
		{0, 900},
		{1.8, 900}, // the gap had begun before
		{2, 300},
		{5, 300},
		{6, 100},
		{9, 100}, // later gaps were shorter than any that is known
	} {
		if got := longestAfter(gaps, at(c.after)); got != c.want {
			t.Errorf("longest gap after %v s is %v ms, want %v", c.after, got, c.want)
		}
	}
	if got := longestAfter(nil, start); got != 0 {
		t.Errorf("longest of no gaps is %v ms", got)
	}
	if got := longestBefore(gaps, at(6)); got != 900 {
		t.Errorf("longest gap before 6 s is %v ms, want 900", got)
	}
	if got := longestBefore(gaps, at(1.5)); got != 0 {
		t.Errorf("longest gap before 1.5 s is %v ms, want none", got)
	}
}

func TestChoose(t *testing.T) {
	all := []row{{name: "1KiB-1"}, {name: "1KiB-16"}, {name: "kill"}}
	for _, c := range []struct {
		patterns []string
		want     int
	}{{[]string{"*"}, 3}, {[]string{"kill"}, 1}, {[]string{"1KiB-*"}, 2}, {[]string{"1KiB-1", "kill"}, 2}} {
		if got, err := choose(all, c.patterns, row.id); err != nil || len(got) != c.want {
			t.Errorf("%v chooses %d rows, %v, want %d", c.patterns, len(got), err, c.want)
		}
	}
	if _, err := choose(all, []string{"1KiB"}, row.id); err == nil {
		t.Error("a name that no row has was accepted")
	}
}

// Each row has a name of its own, and is measured with the systems that its goals name.
func TestRows(t *testing.T) {
	seen := map[string]bool{}
	for _, r := range rows() {
		if seen[r.name] || r.title == "" || r.unit == "" || r.measure == nil {
			t.Errorf("row %+v is incomplete, or its name is taken", r)
		}
		seen[r.name] = true
		for _, g := range r.goals {
			if g.peer != "" && r.printqOnly {
				t.Errorf("row %s has a goal for %s, with which it is not measured", r.name, g.peer)
			}
		}
	}
}

func TestNumber(t *testing.T) {
	for v, want := range map[float64]string{0: "-", 0.0123: "0.0123", 12.345: "12.3", 123.6: "124", 1234: "1,234", 1234567: "1,234,567"} {
		if got := number(v); got != want {
			t.Errorf("%v is formatted as %q, want %q", v, got, want)
		}
	}
}
