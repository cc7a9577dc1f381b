//go:build unix

package main

import (
	"context"
	"runtime"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/paper"
	"printq/integration/testsize"
)

// The experiments on a small scale, without CUPS.
func TestExperiments(t *testing.T) {
	testsize.NeedFull(t, "starts four clusters")
	ctx, stop := context.WithTimeout(t.Context(), 6*time.Minute) // each new printer has an untried counter, which a failover waits for
	defer stop()
	var out strings.Builder
	ok, err := run(ctx, &out, scale{pageTime: 40 * time.Millisecond, shortPages: 12, longPages: 40}, "off", "")
	t.Log("\n" + out.String())
	if err != nil || !ok {
		t.Errorf("printq did not keep its promises: %v", err)
	}
}

// judge finds every kind of broken promise.
func TestJudge(t *testing.T) {
	e, one := experiment{jobs: 1, pages: 20}, make([]paper.Unit, 1)
	for name, c := range map[string]struct {
		r  result
		ok bool
	}{
		"one page in doubt":        {result{before: paper.Tally{Pages: 10, Lost: 10}, Tally: paper.Tally{Pages: 20}, inDoubt: one}, true},
		"torn":                     {result{Tally: paper.Tally{Pages: 21, Torn: 1}, inDoubt: one}, runtime.GOOS != "linux"},
		"two pages in doubt":       {result{Tally: paper.Tally{Pages: 20}, inDoubt: make([]paper.Unit, 2)}, false},
		"doubled":                  {result{Tally: paper.Tally{Pages: 21, Doubled: 1}}, false},
		"lost":                     {result{Tally: paper.Tally{Pages: 19, Lost: 1}}, false},
		"doubled before resolving": {result{before: paper.Tally{Doubled: 1}, Tally: paper.Tally{Pages: 20}}, false},
		"one sheet too many":       {result{Tally: paper.Tally{Pages: 21}}, false},
	} {
		if c.r.judge(e); (len(c.r.wrong) == 0) != c.ok {
			t.Errorf("%s: judge found %q", name, c.r.wrong)
		}
	}
}

// checkDoubt finds jobs that claim what is not on the paper.
func TestCheckDoubt(t *testing.T) {
	d := paper.Document{Name: "x", Pages: 9}
	jet := emulator.NewJetDirect(emulator.Options{})
	defer jet.Close()
	p := &target{jet: jet, documents: []paper.Document{d}, jobs: []uint64{7}} // no page came out
	for name, c := range map[string]struct {
		job api.Job
		ok  bool
	}{
		"in doubt":      {api.Job{ID: 7, Reason: "in-doubt", InDoubt: &api.Doubt{Copy: 1, From: 1, To: 1}}, true},
		"claims a page": {api.Job{ID: 7, Reason: "in-doubt", Printed: 1, InDoubt: &api.Doubt{Copy: 1, From: 2, To: 2}}, false},
		"not in doubt":  {api.Job{ID: 7, Reason: "held"}, false},
	} {
		var r result
		if r.checkDoubt(p, c.job); (len(r.wrong) == 0) != c.ok {
			t.Errorf("%s: checkDoubt found %q", name, r.wrong)
		}
	}
}
