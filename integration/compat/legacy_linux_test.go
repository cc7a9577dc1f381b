package compat

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/queue"
)

// TestLegacyData is TestFrozenData for da0f913. The directory also has what a conversion leaves when it is killed.
func TestLegacyData(t *testing.T) {
	dir := harness.Unzip(t, readFile(t, "testdata", legacy.name+".zip"))
	check(t, os.CopyFS(filepath.Join(dir, "data", "log-1"), os.DirFS(filepath.Join(dir, "data", "log-0"))))
	writeFile(t, filepath.Join(dir, "data", "state-1.db"), "half written")
	s := startSite(t, harness.Program(), dir)
	r := s.awaitConverted()
	for path, answer := range r.Answers {
		wantKept(t, leaves(path, answer), leaves(path, s.call(http.MethodGet, path, nil)))
	}
	if kept, next := s.subscriptions(), s.subscribe(60); !slices.Equal(kept, []int{2, 4}) || next != 5 {
		t.Errorf("the subscriptions are %v and the next is %d, want 2, 4 and 5", kept, next)
	}
	for _, printer := range histories {
		s.checkKeys(printer, r.Jobs)
		s.finishHistory(printer, r.Jobs)
	}
	s.finishInterruptedJobs(r.Jobs)
	s.finishRestingJobs(r.Jobs)
	s.wantLog(r)

	s.Kill(s.member)
	s.Start(s.member)
	s.Ready(s.ctx, s.member)
	s.wantLog(r)
}

// awaitConverted waits until the members have the current cluster version, and returns what was recorded with their data.
func (s *site) awaitConverted() (r record) {
	check(s.T, json.Unmarshal(readFile(s.T, recordFile), &r))
	s.Ready(s.ctx, s.Members...)
	awaitVersion(s.ctx, s.Cluster, queue.Version)
	return r
}

// wantLog checks that all members have the same log, and that it begins with what da0f913 has served.
func (s *site) wantLog(r record) {
	s.T.Helper()
	log := s.log()
	for i, want := range r.Log {
		if i >= len(log) || log[i] != want {
			s.T.Fatalf("the log lacks the line\n%s\nand has\n%s", want, log[min(i, len(log)-1)])
		}
	}
}

// checkKeys repeats requests. Clients of da0f913 did not say who they are, and one that does now makes another request.
func (s *site) checkKeys(printer string, jobs map[string]uint64) {
	for _, name := range []string{"office", printer, printer + "-brief"} {
		s.call(http.MethodPost, "/v1/printers/"+name+"/networks", api.AllowNetwork{Network: "127.0.0.0/8"})
	}
	anonymous := harness.NewClient(s.member.Addr)
	anonymous.HTTP.Transport = withoutToken{anonymous.HTTP.Transport}
	for name, request := range keyedRequests(printer, jobs, "for") {
		want, client := jobs[printer+" "+name], anonymous
		if name == "reprint" { // it takes the owner of the original, whoever asks
			client = s.Client
		} else if _, _, err := s.Do(s.ctx, request); !isProblem(err, api.ProblemKeyReused) {
			s.T.Errorf("an administrator repeats the request of job %d (%s %s): %v", want, printer, name, err)
		}
		_, body, err := client.Do(s.ctx, request)
		var job api.Job
		if name == "deleted" {
			if !isProblem(err, api.ProblemJobGone) {
				s.T.Errorf("the request of the deleted job %d is answered with %v", want, err)
			}
		} else if err := errors.Join(err, json.Unmarshal(body, &job)); err != nil || job.ID != want {
			s.T.Errorf("the request of job %d (%s %s) is answered with job %d: %v", want, printer, name, job.ID, err)
		}
	}
}

func isProblem(err error, kind string) bool {
	var p *api.Problem
	return errors.As(err, &p) && p.Type == kind
}

type withoutToken struct{ http.RoundTripper }

func (w withoutToken) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Del("Authorization")
	return w.RoundTripper.RoundTrip(r)
}

// finishHistory prints the jobs that makeHistory has left.
func (s *site) finishHistory(printer string, jobs map[string]uint64) {
	s.Post(s.ctx, "/v1/printers/"+printer+"/resume")
	s.await(jobs[printer+" by IPP"], "completed")
	s.Post(s.ctx, jobPath(jobs[printer+" large"])+"/release")
	s.await(jobs[printer+" large"], "completed")
	original, moved := printer+" original", printer+" moved"
	want := text(original, moved, moved) + strings.Join(pages(original)[1:], "") + text("large by IPP", "large "+printer)
	if got := s.tray(printer); got != want {
		s.T.Errorf("printer %s has printed pages that begin with %.30q", printer, strings.Split(got, "\f"))
	}
}

// newLegacyCluster returns three members, not started, whose files are in dir.
func newLegacyCluster(t *testing.T, program, dir string, args ...string) *site {
	s := &site{ctx: harness.Within(t, time.Minute), Cluster: harness.NewCluster(t, append(args, "--device-path", here)...)}
	for _, m := range s.Members {
		m.Program, m.Dir = program, fmt.Sprint("member-", m.ID)
	}
	t.Chdir(dir)
	return s
}

func frozenCluster(t *testing.T) *site {
	return newLegacyCluster(t, harness.Program(), harness.Unzip(t, readFile(t, "testdata", legacy.name+"-cluster.zip")))
}

// TestLegacyCluster converts three members that were killed at different indexes. TestFreezeLegacyCluster shows how.
func TestLegacyCluster(t *testing.T) {
	t.Run("all members", func(t *testing.T) {
		s := frozenCluster(t)
		before := files(t, ".")
		s.Start(s.Members[:2]...)
		for _, m := range s.Members[:2] {
			awaitOutput(s.ctx, t, m.Output, "waiting to hear from member 3")
		}
		s.Kill(s.Members[:2]...)
		wantUnchanged(t, before)

		s.Start(s.Members...)
		r := s.awaitConverted()
		s.Kill(s.Members[1]) // the others have its documents by now
		s.finishCluster(r)
		s.Start(s.Members[1])
		s.Ready(s.ctx, s.Members...)
		s.wantLog(r)
	})
	t.Run("without the leader", func(t *testing.T) {
		s := frozenCluster(t)
		missing := s.Members[1]
		late := s.ServeArgs(missing)
		s.Members = s.Others(missing)
		s.Start(s.Members...)
		r := s.awaitConverted()
		s.finishCluster(r)
		s.wantLog(r)

		before := files(t, missing.Dir)
		harness.WantFailure(t, harness.Command(s.ctx, t, late...), 1, "without this data directory", "printq member add")
		wantUnchanged(t, before)
	})
	t.Run("no member alone", func(t *testing.T) {
		s := frozenCluster(t)
		s.Members = s.Members[:1]
		harness.WantFailure(t, harness.Command(s.ctx, t, s.ServeArgs(s.Members[0])...), 1, "at least 2 of the 3 members")
	})
	t.Run("damaged document", func(t *testing.T) {
		s := frozenCluster(t)
		damage(t, "member-2/log-1/*.carry", "large, page 2")
		before := files(t, ".")
		s.Start(s.Others(s.Members[1])...)
		harness.WantFailure(t, harness.Command(s.ctx, t, s.ServeArgs(s.Members[1])...), 1, "copy the documents", "without this one")
		wantUnchanged(t, before)
	})
}

func (s *site) finishCluster(r record) {
	s.await(r.Jobs["last"], "completed")
	s.Post(s.ctx, jobPath(r.Jobs["large"])+"/release")
	s.await(s.submit("office", "new"), "completed")
	s.wantPaper(s.tray("office"), "completed", "half in the tray", "last", "large", "new")
}

// TestLegacyDamagedDocument converts a single member, which has nobody to take its place. Only the damaged job is held.
func TestLegacyDamagedDocument(t *testing.T) {
	s := frozenCluster(t)
	s.Members = s.Members[1:2]
	s.Client = s.Members[0].Client
	// Only this frozen member has a carry segment, whose damage is found when a document is read. Make it the only member.
	patch(t, "member-2/MANIFEST", `"members": {`, `"members": {"2": "127.0.0.1:1"}, "former": {`)
	damage(t, "member-2/log-1/*.carry", "large, page 3")
	s.Start(s.Members...)
	r := s.awaitConverted()
	awaitOutput(s.ctx, t, s.Members[0].Output, "entries with documents are damaged")
	s.Post(s.ctx, jobPath(r.Jobs["large"])+"/release")
	s.await(s.submit("office", "new"), "completed")
	if job := s.await(r.Jobs["large"], "held"); job.Reason != "document-damaged" {
		t.Errorf("the job is held for %s", job.Reason)
	}
	s.wantPaper(s.tray("office"), "completed", "half in the tray", "last", "new")
}

// TestLegacyDamagedState flips a bit in the state of a single member.
func TestLegacyDamagedState(t *testing.T) {
	s := newLegacyCluster(t, harness.Program(), harness.Unzip(t, readFile(t, "testdata", legacy.name+".zip")))
	s.Members = s.Members[:1]
	s.Members[0].Dir = "data"
	damage(t, "data/state-0.db", "ward 3")
	before := files(t, ".")
	harness.WantFailure(t, harness.Command(s.ctx, t, s.ServeArgs(s.Members[0])...), 1, "the state file is damaged", "unchanged")
	wantUnchanged(t, before)
	if left, _ := filepath.Glob("data/*-1*"); len(left) > 0 {
		t.Errorf("the conversion has left %q", left)
	}
}

// damage flips a bit wherever a text begins in the only file that matches a pattern.
func damage(t *testing.T, pattern, text string) {
	paths, err := filepath.Glob(pattern)
	if err != nil || len(paths) != 1 || !bytes.Contains(readFile(t, paths[0]), []byte(text)) {
		t.Fatalf("want one file %s with %q, got %q: %v", pattern, text, paths, err)
	}
	writeFile(t, paths[0], strings.ReplaceAll(string(readFile(t, paths[0])), text, string(text[0]^1)+text[1:]))
}

// files returns the contents of all files below a folder.
func files(t *testing.T, dir string) map[string]string {
	contents := map[string]string{}
	check(t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			contents[path] = string(readFile(t, path))
		}
		return err
	}))
	return contents
}

func wantUnchanged(t *testing.T, before map[string]string) {
	t.Helper()
	for _, path := range slices.Sorted(maps.Keys(before)) {
		if string(readFile(t, path)) != before[path] {
			t.Errorf("%s was changed", path)
		}
	}
}
