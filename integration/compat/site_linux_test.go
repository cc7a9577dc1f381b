package compat

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// Device URIs are stored, and cannot be changed in the middle of a job. These are valid wherever the data is unpacked.
const (
	here     = "/proc/self/cwd/"
	headAddr = "127.0.86.34:28634"
)

// A site is a cluster of one member and a print head. All their files are in the working directory.
type site struct {
	*harness.Cluster
	ctx    context.Context
	member *harness.Member
	head   *harness.Process
}

// A record is what a release answered before its data was frozen.
type record struct {
	Jobs    map[string]uint64 // IDs by name
	Answers map[string]any    // by path, for what does not change by itself
	Log     []string
	Token   string
	Code    string // a sign-in code for Token
}

const (
	recordFile = "record.json"
	backupFile = "printq.backup" // made when the Answers were
)

// startSite runs a binary on the files in dir, with further flags for the member.
func startSite(t *testing.T, program, dir string, flags ...string) *site {
	t.Setenv("PRINTQ_SECRET", "the-secret-of-the-frozen-test-cluster")
	s := &site{ctx: harness.Within(t, 20*time.Second)}
	s.Cluster = harness.NewCluster(t, "--device-path", here, "--device-secrets", "device-secrets")
	s.member, s.Members, s.Client = s.Members[0], s.Members[:1], s.Members[0].Client
	s.member.Program, s.member.Dir, s.member.Args = program, "data", flags
	t.Chdir(dir)
	s.startHead(program)
	s.Start(s.member)
	t.Cleanup(func() { s.Kill(s.member) }) // before the head gives up its port
	s.Ready(s.ctx, s.member)
	return s
}

// startHead returns once the head listens, so that the member cannot reach another program at headAddr.
func (s *site) startHead(program string) {
	var lock net.PacketConn // as in package freeport
	var err error
	harness.Until(s.ctx, s.T, "no other run of this test uses "+headAddr, func() bool {
		lock, err = net.ListenPacket("udp", headAddr)
		return err == nil
	})
	s.T.Cleanup(func() { lock.Close() })
	output := filepath.Join(s.Dir, "head.log")
	s.head, err = s.Launcher.Start(program, output,
		"head", "--listen", headAddr, "--data", "head", "--secret-file", "head-secret", "--device", "file:"+here+"till")
	check(s.T, err)
	s.T.Cleanup(s.head.Kill)
	harness.Until(s.ctx, s.T, "the head listens", func() bool {
		if !s.head.Running() {
			s.T.Fatalf("the head has exited: %s", readFile(s.T, output))
		}
		return strings.Contains(string(readFile(s.T, output)), "listen="+headAddr)
	})
}

// pages returns the pages of the document with a name.
func pages(name string) (pages []string) {
	count := 3
	if strings.HasPrefix(name, "half") {
		count = 20
	}
	for page := 1; page <= count; page++ {
		lines := 1
		if name == "in doubt" && page == 2 || strings.HasPrefix(name, "half at the") && page == 3 || strings.HasPrefix(name, "large") && page == 2 {
			lines = 100_000 // more than fits in a pipe, or in one log entry
		}
		pages = append(pages, strings.Repeat(fmt.Sprintf("%s, page %d\r\n", name, page), lines)+"\f")
	}
	return pages
}

// openDrawer is the ESC/POS command that opens a cash drawer.
const openDrawer = "\x1bp\x00\x19\x19"

// quantities returns three formats of five labels each. The second does not fit in a pipe.
func quantities() []string {
	return []string{"^XA^FDone^FS^PQ5^XZ", "^XA" + strings.Repeat("^FO9,9^FDtwo^FS", 100_000) + "^PQ5^XZ", "^XA^FDthree^FS^PQ5^XZ"}
}

// text returns the documents with these names, one after the other.
func text(names ...string) (text string) {
	for _, name := range names {
		text += strings.Join(pages(name), "")
	}
	return text
}

// submit submits the document with a name, which is also its idempotency key. Options have the form "name=value".
func (s *site) submit(printer, name string, options ...string) uint64 {
	s.T.Helper()
	return s.makeJob(submission(printer, name, options...))
}

func submission(printer, name string, options ...string) *harness.Request {
	r := (&harness.Document{Printer: printer, Name: name, Key: strings.ReplaceAll(name, " ", "-"), Copies: 1, Data: harness.InMemory([]byte(text(name)))}).Request()
	for _, option := range options {
		key, value, _ := strings.Cut(option, "=")
		r.Query.Set(key, value)
	}
	return r
}

// makeJob sends a request that is answered with a job, and returns the job's ID.
func (s *site) makeJob(r *harness.Request) uint64 {
	s.T.Helper()
	_, body, err := s.Do(s.ctx, r)
	check(s.T, err)
	var job api.Job
	check(s.T, json.Unmarshal(body, &job))
	return job.ID
}

func (s *site) call(method, path string, body any) (answer map[string]any) {
	s.T.Helper()
	check(s.T, s.Call(s.ctx, method, path, body, &answer))
	return answer
}

func (s *site) setDevice(printer, uri string) {
	s.T.Helper()
	s.call(http.MethodPut, "/v1/printers/"+printer, api.PrinterSettings{Device: uri})
}

// tray returns all that came out of a tray.
func (s *site) tray(dir string) (paper string) {
	for _, page := range s.Ledger(dir).Pages {
		check(s.T, page.Verify())
		paper += string(readFile(s.T, page.Path))
	}
	return paper
}

// await waits until a job is in a state.
func (s *site) await(id uint64, state string) *api.Job {
	s.T.Helper()
	job, err := s.WaitJob(s.ctx, id, func(j *api.Job) bool { return j.State == state })
	if err != nil {
		s.T.Fatalf("wait until job %d is %s: %v\n%s", id, state, err, s.Describe([]uint64{id}))
	}
	return job
}

// log returns the lines of the log, after checking their hash chain.
func (s *site) log() (lines []string) {
	for _, line := range s.CompareLogs(s.ctx) {
		lines = append(lines, string(line))
	}
	return lines
}

// ipp sends a request about a job to a printer, and returns the job's ID.
func (s *site) ipp(printer string, op goipp.Op, document string, attributes ...goipp.Attribute) uint64 {
	s.T.Helper()
	answer := askIPP(s.ctx, s.T, s.member, printer, goipp.NewRequest(goipp.DefaultVersion, op, 1), document, attributes...)
	for _, a := range answer.Job {
		if a.Name == "job-id" {
			return uint64(a.Values[0].V.(goipp.Integer))
		}
	}
	s.T.Fatalf("%v: %v: %v", op, goipp.Status(answer.Code), answer.Operation)
	return 0
}

// sendDocument adds the document with a name to a created job.
func (s *site) sendDocument(printer string, id uint64, name string, last bool) {
	s.T.Helper()
	s.ipp(printer, goipp.OpSendDocument, text(name),
		goipp.MakeAttribute("job-id", goipp.TagInteger, goipp.Integer(id)),
		goipp.MakeAttribute("last-document", goipp.TagBoolean, goipp.Boolean(last)))
}
