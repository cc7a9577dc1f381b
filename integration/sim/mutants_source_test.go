package sim

import (
	"encoding/json"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/integration/testsize"
	"printq/queue/queuepb"
)

// A sourceBug is a bug in the source of production code, for what no seam reaches. All of them are built into one copy
// of this test's program, each behind a condition (go build -overlay). That program then looks for a seed on which the
// bug is found.
type sourceBug struct {
	name string
	// old is a piece of production code that occurs only once. new replaces it; PLANTED in it is true when the bug is
	// active.
	old, new string
	focus    []Kind
	// plan replaces the random plans, which have too few of the events that the bug needs.
	plan func(seed uint64) Plan
	// text is part of the violation's message.
	text string
	// historiesOnly disables all checks but that of client histories.
	historiesOnly bool
	// decide is the driver's part in the bug, if it has one.
	decide func(*simDriver, *queuepb.Command) []*queuepb.Command
}

var sourceBugs = slices.Concat(clusterBugs, clockBugs, floodBugs, unfitBugs, outageBugs, usageBugs, renameBugs, siteBugs, policyBugs, pieceBugs, announceBugs, slideBugs, aheadBugs, runBugs, followBugs, askBugs, laserBugs, discardBugs, pulseBugs, receiptBugs, wardBugs, waveBugs)

var clusterBugs = []sourceBug{
	{
		name:  "no-tag-in-the-queue",
		old:   `if c.Term != t.entry.Term {`,
		new:   `if c.Term != t.entry.Term && !PLANTED {`,
		focus: []Kind{StaleDecision, Kill},
	},
	{
		name: "chunks-cleared-at-a-term-change",
		old: `	t.term = t.entry.Term
	t.clockDoubt = clockDoubt{}
`,
		new: `	t.term = t.entry.Term
	t.clockDoubt = clockDoubt{}
	for _, u := range t.uploads {
		if PLANTED {
			t.dropUpload(u)
		}
	}
`,
		focus: []Kind{Submit, Submit, Submit, Kill, LoseFrames},
	},
	{
		name:  "attempt-not-compared",
		old:   `|| attempt != d.Attempt:`,
		new:   `|| attempt != d.Attempt && !PLANTED:`,
		focus: []Kind{SlowGoroutines, StaleDecision, Hang},
	},
	{
		name:  "history-not-compared",
		old:   `m.Mark.GetAttempt() > t.lastAttempt(d, m.Identity) {`,
		new:   `m.Mark.GetAttempt() > t.lastAttempt(d, m.Identity) && !PLANTED {`,
		focus: []Kind{RestoreDisks},
	},
	{
		name:  "device-not-reserved",
		old:   `&& keepsPlace && j.Reserved == 0 {`,
		new:   `&& keepsPlace && j.Reserved == 0 && !PLANTED {`,
		focus: []Kind{CutMidUnit, Submit, Submit},
	},
	{
		name:  "jobs-inside-not-named",
		old:   `addInside(&j.Job, others)`,
		new:   `if !PLANTED { addInside(&j.Job, others) }`,
		focus: []Kind{CutMidUnit, Submit, Submit},
	},
	{
		name:  "action-ignores-its-key",
		old:   `if c.Key == "" {`,
		new:   `if c.Key == "" || PLANTED {`,
		focus: []Kind{CutMidUnit, CutMidUnit},
	},
	{
		name:  "stale-answer-counts",
		old:   `case j.InDoubt.Id != doubt:`,
		new:   `case j.InDoubt.Id != doubt && !PLANTED:`,
		focus: []Kind{CutMidUnit, CutMidUnit},
	},
	{
		name: "order-by-submission-only",
		old:  `{ return sortKey{^j.Priority, j.place()} }`,
		new:  `{ if PLANTED { return sortKey{0, j.place()} }; return sortKey{^j.Priority, j.place()} }`,
	},
	{
		name: "answer-before-save",
		old: `	c.send(before)
`,
		new: `	if PLANTED {
		before, after = append(before, after...), nil
	}
	c.send(before)
`,
		focus: []Kind{PowerAt, PowerAt, RestartAll},
	},
	{
		name: "applied-before-save",
		old: `	err := c.save(rd)
`,
		new: `	if PLANTED {
		if err := c.apply(rd.CommittedEntries); err != nil {
			return err
		}
	}
	err := c.save(rd)
`,
	},
	{
		name: "vote-not-synced",
		old:  `		if err := c.log.Sync(); err != nil {`,
		new:  `		if err := func() error { if PLANTED && len(rd.Entries) == 0 { return nil }; return c.log.Sync() }(); err != nil {`,
	},
	{
		name:  "result-of-an-older-term",
		old:   `&& op.leadership == c.leadership `,
		new:   `&& (op.leadership == c.leadership || PLANTED) `,
		focus: []Kind{Transfer, Hang},
	},
	{
		name:  "failed-sync-not-written-back",
		old:   `if err := o.rewrite(a); err != nil {`,
		new:   `if err := map[bool]func(*segment) error{false: o.rewrite, true: func(a *segment) error { return o.syncFile(a.file) }}[PLANTED](a); err != nil {`,
		focus: []Kind{FailSync, Power},
	},
	{
		name: "stamps-by-a-clock-that-jumped",
		old:  `max(c.timestamp(), `,
		new:  `max(map[bool]int64{false: c.timestamp(), true: c.now.Wall.UnixNano()}[PLANTED], `,
	},
	{
		name:  "wiped-member-adopts-the-cluster",
		old:   `case !bytes.Equal(key, p.Key):`,
		new:   `case !bytes.Equal(key, p.Key) && !PLANTED:`,
		focus: []Kind{Wipe},
	},
	{
		name: "request-carried-out-twice",
		old: `case known:
		out =`,
		new: `case known && !PLANTED:
		out =`,
		focus:         []Kind{SetPrinter, SetPrinter, Read, DuplicateFrames, DelayFrames, Transfer},
		historiesOnly: true,
	},
	{
		name: "intent-not-awaited",
		old:  `	if !outdated &&`,
		new: `	if PLANTED {
		w.Intended = to
	}
	if !outdated &&`,
	},
	{
		name: "evidence-without-what-was-taken-whole",
		old:  `c.pages > c.pagesIn(f.Arrived)`,
		new:  `c.pages > c.pagesIn(f.Arrived) && !PLANTED`,
	},
	{
		name:   "remote-id-the-last-wins",
		old:    `case d.Remote != "":`,
		new:    `case d.Remote != "" && !PLANTED:`,
		focus:  []Kind{Forget, SlowGoroutines},
		decide: twoRemotes,
	},
	{
		name: "completed-though-not-known",
		old:  `e.End == device.Completed && e.Known,`,
		new:  `e.End == device.Completed && (e.Known || PLANTED),`,
		plan: policyPlan(Spooler, "", Step{Kind: CutMidUnit, B: int(torn) - 1}, Step{Kind: Submit, B: 2, C: 1}), // an even job would be aborted
	},
	{
		name:   "given-back-after-an-intent",
		old:    `|| d.Intended > a.From ||`,
		new:    `|| d.Intended > a.From && !PLANTED ||`,
		decide: givesBack,
	},
	{
		name:  "votes-before-it-has-caught-up",
		old:   `return c.onTrack(id) && c.ticks-c.lead.keepsUp[id] >= keepUpTicks`,
		new:   `return c.onTrack(id) && (c.ticks-c.lead.keepsUp[id] >= keepUpTicks || PLANTED)`,
		focus: []Kind{AddMember, ReplaceMember},
	},
	{
		name: "removed-id-returns",
		old: `	t.nextMember++
`,
		new: `	t.nextMember++
	for _, left := range t.memberList() {
		if PLANTED && left.Left != 0 {
			x.Id = left.Id
		}
	}
`,
		focus: []Kind{AddMember, ReplaceMember},
	},
	{
		name:  "left-before-the-others-know",
		old:   `case c.confIsStored():`,
		new:   `case c.confIsStored() || PLANTED:`,
		focus: []Kind{ReplaceMember, RemoveMember},
	},
	{
		name:  "leader-ends-its-own-vote",
		old:   `if i := slices.Index(drop, c.id); i >= 0 {`,
		new:   `if i := slices.Index(drop, c.id); i >= 0 && !PLANTED {`,
		focus: []Kind{ReplaceMember},
	},
	{
		name:  "joint-configuration-left-by-a-leader-that-leaves",
		old:   `		if c.IsVoter(c.id) {`,
		new:   `		if c.IsVoter(c.id) || PLANTED {`,
		focus: []Kind{ReplaceMember, ReplaceMember, Kill, Isolate},
	},
	{
		name:  "promises-not-checked",
		old:   `x.GetMember() == c.id && !c.keeps(p)`,
		new:   `x.GetMember() == c.id && !c.keeps(p) && !PLANTED`,
		focus: []Kind{RollBack, Kill},
		text:  "had acknowledged",
	},
	{
		name:  "heartbeat-not-checked",
		old:   `m.GetCommit() > c.lastEntry().Index {`,
		new:   `m.GetCommit() > c.lastEntry().Index && !PLANTED {`,
		focus: []Kind{RollBack},
		text:  "tocommit",
	},
	{
		name:  "pre-vote-taken-for-a-promise",
		old:   `case kind == raftpb.MsgVoteResp:`,
		new:   `case kind == raftpb.MsgVoteResp || kind == raftpb.MsgPreVoteResp && PLANTED:`,
		focus: []Kind{Isolate, Kill},
		text:  "was not rolled back",
	},
	{
		name: "promise-of-entries-that-a-leader-has-not-saved",
		old:  `p.index = m.GetCommit()`,
		new: `p.index = m.GetCommit()
		if PLANTED {
			p.index = m.GetIndex() + uint64(len(m.GetEntries()))
		}`,
		focus: []Kind{PowerAt, PowerAt},
		text:  "was not rolled back",
	},
	{
		name: "hashes-not-compared",
		old:  `seq, chain := h.GetSeq(), c.queue.Chain()`,
		new: `seq, chain := h.GetSeq(), c.queue.Chain()
	if PLANTED {
		return false
	}`,
		focus: []Kind{Fork},
		text:  "a snapshot of another history",
	},
	{
		name:  "new-leader-not-questioned",
		old:   `m.GetTerm() > p.led {`,
		new:   `m.GetTerm() > p.led && !PLANTED {`,
		focus: []Kind{Fork},
		text:  "another history",
	},
	{
		name:  "append-below-the-commit-index-answered",
		old:   `&& p.confirmed < p.committed:`,
		new:   `&& p.confirmed < p.committed && !PLANTED:`,
		focus: []Kind{Fork, Power, Stall},
		text:  "another history",
	},
	{
		name:  "majority-not-heeded",
		old:   `against[s] > len(c.conf.GetVoters())/2 {`,
		new:   `against[s] > len(c.conf.GetVoters())/2 && !PLANTED {`,
		focus: []Kind{Fork},
		text:  "is not quarantined",
	},
	{
		name:  "commit-index-not-recorded",
		old:   `case rd.HardState != nil:`,
		new:   `case rd.HardState != nil && !PLANTED:`,
		focus: []Kind{Kill},
		text:  "after a restart",
	},
}

// givesBack yields an attempt as soon as a window of it has been announced.
func givesBack(s *simDriver, c *queuepb.Command) []*queuepb.Command {
	i := c.GetIntent()
	if i == nil {
		return []*queuepb.Command{c}
	}
	s.m.after(s.w.between(0, 200*time.Millisecond), func() {
		s.propose(c.Term, &queuepb.Command{Term: c.Term, Body: &queuepb.Command_Yield{Yield: &queuepb.Yield{
			Device: i.Device, Token: i.Token, Attempt: i.Attempt, Reason: "other",
		}}})
	})
	return []*queuepb.Command{c}
}

// twoRemotes commits a second id for the job a little later, like a driver that has created it twice.
func twoRemotes(s *simDriver, c *queuepb.Command) []*queuepb.Command {
	r := c.GetRemote()
	if r == nil {
		return []*queuepb.Command{c}
	}
	p := s.w.trayOfDevice(r.Device).plain
	id := p.jobs.duplicate(r.Id)
	s.m.after(s.w.between(0, 200*time.Millisecond), func() {
		s.propose(c.Term, &queuepb.Command{Term: c.Term, Body: &queuepb.Command_Remote{Remote: &queuepb.Remote{
			Device: r.Device, Token: r.Token, Attempt: r.Attempt, Id: id,
		}}})
	})
	return []*queuepb.Command{c}
}

// active is the bug that this process has, or empty. Only the program that plant builds has any.
var active = flag.String("planted", "", "the bug to look for (used by TestMutantsInSource)")

// TestMutantsInSource shows that the checks find bugs in production code.
func TestMutantsInSource(t *testing.T) {
	testsize.NeedFull(t, "it builds a program")
	if *active != "" {
		t.Skip("builds a program")
	}
	t.Parallel()
	program, missing := plant(t)
	child := func(t *testing.T, bug string, args ...string) {
		t.Parallel()
		cmd := exec.Command(program, append(args, "-test.v", "-planted="+bug, fmt.Sprint("-update=", *update))...)
		cmd.Env = append(os.Environ(), "PLANTED="+bug)
		out, err := cmd.CombinedOutput()
		t.Logf("%.1000s", out)
		if err != nil {
			t.Error(err)
		}
	}
	t.Run("none", func(t *testing.T) { child(t, "none", "-test.run=^TestSeeds$", "-seeds=1:20") })
	for _, b := range slices.Concat(sourceBugs, backupBugs) {
		t.Run(b.name, func(t *testing.T) {
			if missing[b.name] {
				t.Fatalf("this is no longer in the source exactly once, so choose another place for the bug: %s", b.old)
			}
			child(t, b.name, "-test.run=^TestActiveBug$")
		})
	}
}

// TestActiveBug runs in the program that plant builds.
func TestActiveBug(t *testing.T) {
	searchBackupBug(t)
	for _, b := range sourceBugs {
		if b.name == *active {
			search(t, b.name, func(seed uint64) *Violation {
				p := PlanOf(seed, b.focus...)
				if b.plan != nil {
					p = b.plan(seed)
				}
				v := run(t, p, Mutant{HistoriesOnly: b.historiesOnly, Decide: b.decide}).Violation
				if v == nil || !strings.Contains(v.Text, b.text) {
					return nil
				}
				return v
			})
		}
	}
}

// plantedSource tells a package that has a bug which one is active.
const plantedSource = `package %s

import "os"

var activeBug = os.Getenv("PLANTED")

func planted(name string) bool { return activeBug == name }
`

var packageClause = regexp.MustCompile(`(?m)^package (\w+)`)

// TestPlacesOfBugs checks, in the quick run, that the source text which each planted bug replaces still exists.
func TestPlacesOfBugs(t *testing.T) {
	_, missing := plantedSources(t)
	for name := range missing {
		t.Errorf("the code that %s replaces is no longer in the source exactly once: choose another place for the bug", name)
	}
}

// plantedSources returns the files that the bugs change, and the bugs whose place in the source is gone.
func plantedSources(t *testing.T) (changed map[string]string, missing map[string]bool) {
	t.Helper()
	sources, changed := productionSources(t), map[string]string{}
	missing = map[string]bool{}
	for _, b := range slices.Concat(sourceBugs, backupBugs) {
		var file string
		n := 0
		for name, text := range sources {
			if c := strings.Count(text, b.old); c > 0 {
				file, n = name, n+c
			}
		}
		if n != 1 {
			missing[b.name] = true
			continue
		}
		sources[file] = strings.Replace(sources[file], b.old, strings.ReplaceAll(b.new, "PLANTED", fmt.Sprintf("planted(%q)", b.name)), 1)
		changed[file] = sources[file]
		changed[filepath.Join(filepath.Dir(file), "planted.go")] = fmt.Sprintf(plantedSource, packageClause.FindStringSubmatch(sources[file])[1])
	}
	return changed, missing
}

// plant builds this test's program with the bugs in it. It also returns the bugs whose place in the source is gone.
func plant(t *testing.T) (program string, missing map[string]bool) {
	t.Helper()
	changed, missing := plantedSources(t)
	dir, replaced := t.TempDir(), map[string]string{}
	for file, source := range changed {
		replaced[file] = filepath.Join(dir, fmt.Sprint(len(replaced), ".go"))
		write(t, replaced[file], []byte(source))
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replaced})
	if err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(dir, "overlay.json"), overlay)
	program = filepath.Join(dir, "sim.test")
	build := exec.Command("go", "test", "-c", "-ldflags=-s -w", "-overlay", filepath.Join(dir, "overlay.json"), "-o", program, ".")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build the mutants: %v\n%s", err, out)
	}
	return program, missing
}

// productionSources returns the source files in which bugs are planted.
func productionSources(t *testing.T) map[string]string {
	t.Helper()
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	sources := map[string]string{}
	for _, dir := range []string{"log", "node", "printer", "queue", "internal/decision"} {
		err := filepath.WalkDir(filepath.Join(root, dir), func(path string, _ fs.DirEntry, err error) error {
			if err != nil || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") {
				return err
			}
			b, err := os.ReadFile(path)
			sources[path] = string(b)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return sources
}
