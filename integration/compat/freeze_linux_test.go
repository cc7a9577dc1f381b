package compat

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/http/access/ldap/ldaptest"
	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

var freeze = flag.String("freeze", "", "let the release with this `name` write testdata/NAME.zip")

// TestFreeze writes the data that TestFrozenData opens, with the backup that TestFrozenBackups restores. It needs slapd, and a
// release with cluster version 12 or later.
func TestFreeze(t *testing.T) {
	if *freeze == "" || *freeze == legacy.name {
		t.Skip("runs only with -freeze and the name of a release")
	}
	testsize.NeedFull(t, "it builds a release")
	i := slices.IndexFunc(releases, func(r release) bool { return r.name == *freeze })
	if i < 0 {
		t.Fatalf("-freeze: %q is not in releases", *freeze)
	}
	target, err := filepath.Abs(filepath.Join("testdata", *freeze+".zip"))
	check(t, err)
	source, dir := releases[i].checkout(t), t.TempDir()
	advanceClock(t, source)
	// From 0.13 on, agents store the real path of a file device, which would name the temporary folder.
	switch version := releases[i].version; {
	case version >= 15:
		patch(t, filepath.Join(source, "printer", "stream", "internal", "transport", "turn.go"), "filepath.EvalSymlinks(", "filepath.Abs(")
	case version >= 13:
		patch(t, filepath.Join(source, "printer", "stream", "turn.go"), "filepath.EvalSymlinks(", "filepath.Abs(")
	}
	writeFile(t, filepath.Join(dir, "head-secret"), "secret-of-the-head\n")
	writeFile(t, filepath.Join(dir, "device-secrets"), "head://"+headAddr+" secret-of-the-head\n")
	directory := ldaptest.Start(t)
	s := startSite(t, compile(t, source).program, dir, directory.Flags()...)

	r := &record{Jobs: map[string]uint64{}}
	s.makeRestingJobs(r.Jobs)
	token := s.call(http.MethodPost, "/v1/tokens", api.NewToken{Name: "ward", Roles: []string{"submit:office"}})
	r.Token = token["token"].(string)
	if releases[i].version >= firstWithCodes {
		r.Code = s.makeSignInCode(token["id"])
		s.makeReceipt(r.Jobs)
	}
	s.makeDoubt(r.Jobs)
	s.makeDoubtInQuantity(r.Jobs)
	s.makeRoutedJobs(r.Jobs)
	agent := s.joinAgent(r.Jobs)
	s.makeJobOfPerson(r.Jobs, directory)
	s.signOut(r.Token)
	stop(s.ctx, s.Cluster, s.member) // so that these jobs are in the state file, and the next ones in the write-ahead log
	s.Start(s.member)
	s.Ready(s.ctx, s.member)
	r.Answers = s.answers(r.Jobs)
	for _, path := range []string{"/v1/people", "/v1/groups"} {
		r.Answers[path] = s.call(http.MethodGet, path, nil)
	}
	mustRun(t, "", s.member.Program, "backup", backupFile, "--server", s.member.Addr)
	s.makeJobsAtAgent(r.Jobs, agent)
	s.makeJobAtHead(r.Jobs)
	s.makeJobsAtTrays(r.Jobs)
	r.Log = s.log()
	s.Kill(s.member)
	if s.tray("slow") == text("half in the tray") {
		t.Fatal("the tray finished its job before the member was killed: try again")
	}
	r.freeze(t, target)
}

// freeze writes the record, and packs it with all else in the working directory.
func (r *record) freeze(t *testing.T, target string) {
	encoded, err := json.MarshalIndent(r, "", "\t")
	check(t, err)
	writeFile(t, recordFile, string(encoded))
	writeFile(t, target, pack(t))
}

// advanceClock makes a release stamp its entries 70 years ahead, so that no job, document or key expires in later tests.
func advanceClock(t *testing.T, source string) {
	patch(t, filepath.Join(source, "node", "loop.go"), "Wall: t.Round(0)", "Wall: t.Round(0).AddDate(70, 0, 0)")
}

// patch replaces the only occurrence of a text in a file.
func patch(t *testing.T, path, from, to string) {
	code := string(readFile(t, path))
	if n := strings.Count(code, from); n != 1 {
		t.Fatalf("%s has %q %d times, want once", path, from, n)
	}
	writeFile(t, path, strings.Replace(code, from, to, 1))
}

func (s *site) makeRestingJobs(jobs map[string]uint64) {
	s.setDevice("office", "tray:"+here+"office")
	jobs["completed"] = s.await(s.submit("office", "completed"), "completed").ID
	s.Post(s.ctx, "/v1/printers/office/pause")
	jobs["aborted"] = s.await(s.submit("office", "aborted", "ttl=1s"), "aborted").ID
	jobs["canceled"] = s.submit("office", "canceled")
	s.Post(s.ctx, jobPath(jobs["canceled"])+"/cancel")
	jobs["held"] = s.await(s.submit("office", "held", "hold=true"), "held").ID
	jobs["pending"] = s.await(s.submit("office", "pending"), "pending").ID
	jobs["urgent"] = s.submit("office", "urgent", "priority=90", "copies=2")
	jobs["incoming"] = s.ipp("office", goipp.OpCreateJob, "")
}

// makeRoutedJobs leaves jobs that wait for one paused tray: by an alias, by a redirect, and one of two documents.
func (s *site) makeRoutedJobs(jobs map[string]uint64) {
	s.setDevice("shared", "tray:"+here+"shared")
	s.setDevice("broken", "tray:"+here+"broken")
	s.call(http.MethodPut, "/v1/printers/letterhead", api.PrinterSettings{AliasOf: "shared"})
	s.call(http.MethodPost, "/v1/printers/broken/redirect", api.Redirect{To: "shared", Force: true})
	s.Post(s.ctx, "/v1/printers/shared/pause")
	jobs["by alias"], jobs["redirected"] = s.submit("letterhead", "by alias"), s.submit("broken", "redirected")
	id := s.ipp("shared", goipp.OpCreateJob, "")
	s.sendDocument("shared", id, "first of two", false)
	s.sendDocument("shared", id, "second of two", true)
	jobs["first of two"], jobs["second of two"] = id, id+1
}

// makeJobOfPerson leaves a job that waits for its owner, whose role comes from a group. Another person is blocked.
func (s *site) makeJobOfPerson(jobs map[string]uint64, directory *ldaptest.Server) {
	const password = "a-password-for-this-test"
	directory.AddPerson("zoe", "Zoë Martin", password, "Nurses")
	directory.AddPerson("mary", "Mary O'Brien", password, "Nurses")
	s.call(http.MethodPost, "/v1/groups/roles", api.ChangeGroupRole{Group: "nurses", Role: "submit:priv*"})
	s.Post(s.ctx, "/v1/people/mary/block")
	s.call(http.MethodPut, "/v1/printers/private", api.PrinterSettings{AliasOf: "shared", HoldForRelease: "8h"})
	url := "http://zoe:" + password + "@" + s.member.Addr + "/v1/printers/private/jobs"
	resp, err := s.HTTP.Post(url, "text/plain", strings.NewReader(text("for release")))
	check(s.T, err)
	defer resp.Body.Close()
	var job api.Job
	if err := json.NewDecoder(resp.Body).Decode(&job); err != nil || job.Reason != "job-held-for-release" || job.OwnerName != "Zoë Martin" {
		s.T.Fatalf("the job does not wait for its owner: %s, %+v, %v", resp.Status, job, err)
	}
	jobs["for release"] = job.ID
}

// makeSignInCode returns an unused sign-in code for an access token.
func (s *site) makeSignInCode(token any) string {
	link := s.call(http.MethodPost, fmt.Sprint("/v1/tokens/", token, "/codes"), api.NewSignInCode{Server: "https://print.example.org"})["url"].(string)
	_, code, _ := strings.Cut(link, "?code=")
	return code
}

// makeReceipt leaves a job with text-only at a paused receipt printer, whose operators may reprint.
func (s *site) makeReceipt(jobs map[string]uint64) {
	writeFile(s.T, "receipts", "")
	s.call(http.MethodPut, "/v1/printers/receipts", api.PrinterSettings{Device: "file:" + here + "receipts?speaks=escpos", ReprintBy: "operators"})
	s.Post(s.ctx, "/v1/printers/receipts/pause")
	r := submission("receipts", "text only", "text-only=true")
	r.Body = harness.InMemory([]byte("a note" + openDrawer + "\n"))
	jobs["text only"] = s.makeJob(r)
}

// signOut starts a session with an access token, and ends it.
func (s *site) signOut(bearer string) {
	for _, method := range []string{http.MethodPost, http.MethodDelete} {
		r, err := http.NewRequestWithContext(s.ctx, method, "http://"+s.member.Addr+"/v1/session", nil)
		check(s.T, err)
		r.Header.Set("Authorization", "Bearer "+bearer)
		resp, err := s.HTTP.Do(r)
		check(s.T, err)
		var session api.Session
		_ = json.NewDecoder(resp.Body).Decode(&session) // a sign-out has no body
		resp.Body.Close()
		if resp.StatusCode >= 300 {
			s.T.Fatalf("%s /v1/session: %s", method, resp.Status)
		}
		bearer = session.Pass
	}
}

// answers returns the jobs and their printers' settings, without sentences for people.
func (s *site) answers(jobs map[string]uint64) map[string]any {
	answers := map[string]any{}
	for _, id := range jobs {
		job := s.call(http.MethodGet, jobPath(id), nil)
		delete(job, "waits")
		if doubt, ok := job["in_doubt"].(map[string]any); ok {
			delete(doubt, "why")
		}
		path := "/v1/printers/" + job["printer"].(string)
		var settings api.PrinterSettings
		check(s.T, s.Call(s.ctx, http.MethodGet, path, nil, &settings))
		answers[jobPath(id)], answers[path] = job, settings
	}
	return answers
}

// makeDoubt disconnects a blind printer during page 2.
func (s *site) makeDoubt(jobs map[string]uint64) {
	port, first := s.pipe("labels"), pages("in doubt")[0]
	s.setDevice("labels", "file:"+here+"labels")
	jobs["in doubt"] = s.submit("labels", "in doubt")
	s.disconnect(port, first, jobs["in doubt"])
}

// disconnect closes a port during a job's second unit, and leaves a file with the first in its place.
func (s *site) disconnect(port *os.File, first string, id uint64) {
	_, err := io.CopyN(io.Discard, port, int64(len(first))+1)
	check(s.T, err)
	check(s.T, os.Remove(port.Name()))
	writeFile(s.T, port.Name(), first)
	check(s.T, port.Close())
	if job := s.await(id, "held"); job.InDoubt == nil {
		s.T.Fatalf("the job is not in doubt: %+v", job)
	}
}

// makeDoubtInQuantity disconnects a blind printer during the second of three formats with quantities.
func (s *site) makeDoubtInQuantity(jobs map[string]uint64) {
	port, formats := s.pipe("zebra"), quantities()
	s.setDevice("zebra", "file:"+here+"zebra?speaks=zpl")
	r := submission("zebra", "quantities")
	r.Body = harness.InMemory([]byte(strings.Join(formats, "")))
	jobs["quantities"] = s.makeJob(r)
	_, err := io.CopyN(io.Discard, port, int64(len("^XA^MCY^XZ\n"))) // from 0.17 on, this precedes the first format at a new device
	check(s.T, err)
	s.disconnect(port, formats[0], jobs["quantities"])
}

// makeJobAtHead kills the head during page 3. Only its store knows that this page was begun.
func (s *site) makeJobAtHead(jobs map[string]uint64) {
	port, out := s.pipe("till"), strings.Join(pages("half at the head")[:2], "")
	s.setDevice("till", "head://"+headAddr)
	id := s.submit("till", "half at the head")
	_, err := io.CopyN(io.Discard, port, int64(len(out))+1)
	check(s.T, err)
	s.head.Kill()
	l, err := net.Listen("tcp", headAddr) // the member keeps dialing it
	check(s.T, err)
	s.T.Cleanup(func() { l.Close() })
	jobs["half at the head"] = s.await(id, "stopped").ID
	check(s.T, os.Remove("till"))
	writeFile(s.T, "till", out)
}

// makeJobsAtTrays leaves one job stopping, and one printing.
func (s *site) makeJobsAtTrays(jobs map[string]uint64) {
	s.setDevice("stuck", "tray:"+here+"stuck?delay=1h")
	jobs["stopping"] = s.await(s.submit("stuck", "stopping"), "processing").ID
	s.setDevice("slow", "tray:"+here+"slow?delay=50ms")
	s.call(http.MethodPost, jobPath(jobs["stopping"])+"/move", api.Move{Printer: "office"})
	jobs["half in the tray"] = s.submit("slow", "half in the tray")
	_, err := s.Out(s.ctx, jobs["half in the tray"], 3)
	check(s.T, err)
	if job := s.call(http.MethodGet, jobPath(jobs["stopping"]), nil); job["stopping"] != "move" {
		s.T.Fatalf("the job is not stopping: %v", job)
	}
}

// pipe makes a FIFO that stands for a printer's port.
func (s *site) pipe(name string) *os.File {
	check(s.T, syscall.Mkfifo(name, 0o600))
	port, err := os.OpenFile(name, os.O_RDWR, 0)
	check(s.T, err)
	s.T.Cleanup(func() { port.Close() })
	deadline, _ := s.ctx.Deadline()
	check(s.T, port.SetReadDeadline(deadline))
	return port
}

// pack returns a ZIP archive of the regular files in the working directory, which must not depend on its location.
func pack(t *testing.T) string {
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	check(t, filepath.WalkDir(".", func(path string, entry os.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		data := readFile(t, path)
		if bytes.Contains(data, []byte(t.Name())) { // as all temporary folders do
			t.Fatalf("%s names a temporary folder", path)
		}
		file, err := w.Create(path)
		if err == nil {
			_, err = file.Write(data)
		}
		return err
	}))
	check(t, w.Close())
	return archive.String()
}
