package compat

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
	"printq/queue"
)

// The first releases whose archives have these contents.
const (
	firstWithPeople = 6  // also routed jobs and a backup
	firstWithSites  = 12 // also quantities of labels
	firstWithCodes  = 16 // a sign-in code, and a job with text-only
)

// TestFrozenData runs the current binary on the data directory, trays and agents' data that each release left behind when
// it was killed. TestFreeze shows how the jobs got into their states.
func TestFrozenData(t *testing.T) {
	harness.InQuickRun(t)
	for _, release := range releases {
		t.Run(release.name, func(t *testing.T) {
			if release != newest {
				testsize.NeedFull(t, "the quick run opens only the data of the newest release")
			}
			s := startSite(t, harness.Program(), harness.Unzip(t, readFile(t, "testdata", release.name+".zip")))
			var r record
			check(t, json.Unmarshal(readFile(t, recordFile), &r))
			awaitVersion(s.ctx, s.Cluster, queue.Version)
			s.checkRemembered(r)
			s.finishInterruptedJobs(r.Jobs)
			s.finishRestingJobs(r.Jobs)
			if release.version >= firstWithPeople {
				s.finishRoutedJobs(r.Jobs)
			}
			if release.version >= firstWithSites {
				s.finishQuantities(r.Jobs["quantities"])
				s.finishJobsAtAgent(r.Jobs)
			}
			if release.version >= firstWithCodes {
				s.checkSignInCode(r.Code)
				s.finishReceipt(r.Jobs["text only"])
			}
			if log := s.log(); len(log) < len(r.Log) || !slices.Equal(log[:len(r.Log)], r.Log) {
				t.Errorf("the log does not begin with the lines in %s:\n%s", recordFile, strings.Join(log, "\n"))
			}
		})
	}
}

// TestFrozenBackups restores the backup that each release made, beside its trays, and follows docs/operating/restore.md.
func TestFrozenBackups(t *testing.T) {
	testsize.NeedFull(t, "it runs printq")
	for _, release := range releases {
		if release.version < firstWithPeople { // its archive has no backup
			continue
		}
		t.Run(release.name, func(t *testing.T) {
			dir := harness.Unzip(t, readFile(t, "testdata", release.name+".zip"))
			check(t, os.RemoveAll(filepath.Join(dir, "data")))
			mustRun(t, dir, harness.Program(), "backup", "verify", backupFile)
			mustRun(t, dir, harness.Program(), "restore", backupFile, "--data", "data")
			s := startSite(t, harness.Program(), dir)
			var r record
			check(t, json.Unmarshal(readFile(t, recordFile), &r))
			maps.DeleteFunc(r.Answers, func(_ string, answer any) bool { // a restore holds these jobs
				state, isJob := answer.(map[string]any)["state"].(string)
				return isJob && !api.Ended(state)
			})
			s.checkRemembered(r)
			if release.version >= firstWithSites { // the certificate authority is new, so the agent needs a new code
				s.enroll("/v1/sites/shop/renew", api.SiteCodeRequest{Addresses: []string{s.member.Addr}})
				s.startAgent()
			}
			if out := harness.Command(s.ctx, t, "job", "document", "1", "--server", s.member.Addr); !strings.Contains(out.Stderr, "printq token confirm") {
				t.Errorf("the restored token must wait for the confirmation: %+v", out)
			}
			t.Setenv("PRINTQ_TOKEN", "")
			mustRun(t, "", harness.Program(), "token", "confirm", "--yes", "--server", s.member.Addr)
			mustRun(t, "", harness.Program(), "job", "release", "--restored", "--unconfirmed", "--server", s.member.Addr)
			mustRun(t, "", harness.Program(), "printer", "adopt", "--all", "--server", s.member.Addr)
			s.finishRoutedJobs(r.Jobs)
			s.Post(s.ctx, "/v1/printers/office/resume")
			s.await(r.Jobs["pending"], "completed")
			s.wantPaper(s.tray("office"), "completed", "urgent", "urgent", "pending")
			if release.version >= firstWithSites {
				s.await(s.submit("counter", "restored"), "completed")
				s.wantPaper(string(readFile(t, "counter")), "completed in the shop", "restored")
			}
		})
	}
}

// checkRemembered checks jobs, printer settings, idempotency keys and the access token.
func (s *site) checkRemembered(r record) {
	for path, answer := range r.Answers {
		wantKept(s.T, leaves(path, answer), leaves(path, s.call(http.MethodGet, path, nil)))
	}
	for _, name := range []string{"completed", "canceled", "pending"} {
		if id := s.submit("office", name); id != r.Jobs[name] {
			s.T.Errorf("the key of job %d (%s) made job %d", r.Jobs[name], name, id)
		}
	}
	s.T.Setenv("PRINTQ_TOKEN", r.Token)
	if out := harness.Command(s.ctx, s.T, "whoami", "--server", s.member.Addr); !strings.Contains(out.Stdout, "submit:office") {
		s.T.Errorf("the access token has lost its role: %+v", out)
	}
}

func (s *site) finishInterruptedJobs(jobs map[string]uint64) {
	s.await(jobs["half in the tray"], "completed")
	s.wantPaper(s.tray("slow"), "half in the tray")

	s.resolve(jobs["in doubt"], 2)
	s.wantPaper(string(readFile(s.T, "labels")), "in doubt")
	s.resolve(jobs["half at the head"], 3)
	s.wantPaper(string(readFile(s.T, "till")), "half at the head")

	s.await(jobs["stopping"], "pending")
	s.wantPaper(s.tray("stuck"))
}

// finishQuantities answers a doubt in formats, as the release has counted them. They print with their quantities unchanged.
func (s *site) finishQuantities(id uint64) {
	s.resolve(id, 2)
	if got := string(readFile(s.T, "zebra")); got != strings.Join(quantities(), "") {
		s.T.Errorf("want each format once and unchanged, got formats that begin with %.30q", strings.SplitAfter(got, "^XZ"))
	}
}

func (s *site) checkSignInCode(code string) {
	answer := s.call(http.MethodPost, "/v1/sign-in/code/check", api.UseSignInCode{Code: code, Nonce: "a-nonce-for-this-test"})
	if answer["name"] != "ward" {
		s.T.Errorf("the sign-in code has lost its token: %v", answer)
	}
}

// finishReceipt prints a job with text-only, whose document contains a command.
func (s *site) finishReceipt(id uint64) {
	s.Post(s.ctx, "/v1/printers/receipts/resume")
	s.await(id, "completed")
	if got := string(readFile(s.T, "receipts")); got == "" || strings.Contains(got, openDrawer) {
		s.T.Errorf("want a receipt that does not open the drawer, got %.80q", got)
	}
}

// resolve expects a job to be in doubt from a page on, and lets it finish from there.
func (s *site) resolve(id uint64, page uint32) {
	s.T.Helper()
	if job := s.await(id, "held"); job.InDoubt == nil || job.InDoubt.From != page {
		s.T.Fatalf("job %d is held (%s) with doubt %+v, want page %d in doubt", id, job.Reason, job.InDoubt, page)
	}
	s.call(http.MethodPost, jobPath(id)+"/resolve", api.Resolve{Printed: new(page - 1)})
	s.await(id, "completed")
}

func (s *site) finishRestingJobs(jobs map[string]uint64) {
	s.wantPaper(s.tray("office"), "completed")
	s.Post(s.ctx, "/v1/printers/office/resume")
	s.await(jobs["stopping"], "completed")
	s.Post(s.ctx, jobPath(jobs["held"])+"/release")
	s.sendDocument("office", jobs["incoming"], "incoming", true)
	s.call(http.MethodPost, jobPath(jobs["completed"])+"/reprint", api.Cause{Why: "a test"}) // jobs of da0f913 have no owner
	s.await(s.submit("office", "new"), "completed")
	s.wantPaper(s.tray("office"), "completed", "urgent", "urgent", "pending", "stopping", "held", "incoming", "completed", "new")
}

func (s *site) finishRoutedJobs(jobs map[string]uint64) {
	s.Post(s.ctx, "/v1/printers/shared/resume")
	s.await(jobs["second of two"], "completed")
	if job := s.await(jobs["for release"], "held"); job.Reason != queue.HeldForRelease {
		s.T.Errorf("job %d is held as %s, want it to wait for its owner", job.ID, job.Reason)
	}
	s.call(http.MethodPost, jobPath(jobs["for release"])+"/release", api.Release{At: "private"})
	s.await(jobs["for release"], "completed")
	s.wantPaper(s.tray("shared"), "by alias", "redirected", "first of two", "second of two", "for release")
}

// wantPaper checks that paper is exactly the documents with these names.
func (s *site) wantPaper(paper string, names ...string) {
	s.T.Helper()
	if paper != text(names...) {
		s.T.Errorf("want the documents %q, got pages that begin with %.30q", names, strings.Split(paper, "\f"))
	}
}

// leaves lists the values in decoded JSON with their paths.
func leaves(path string, v any) (facts []string) {
	switch v := v.(type) {
	case map[string]any:
		for key, child := range v {
			facts = append(facts, leaves(path+" "+key, child)...)
		}
	case []any:
		for i, child := range v {
			facts = append(facts, leaves(fmt.Sprint(path, " ", i), child)...)
		}
	default:
		return []string{fmt.Sprintf("%s = %#v", path, v)}
	}
	return facts
}
