package field

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/printer/codec/pjl"
)

func TestMain(m *testing.M) { os.Exit(harness.Main(m)) }

// A site is a cluster of one member.
type site struct {
	*harness.Cluster
	ctx context.Context
}

// newSite makes the test parallel, and starts a member with further flags of serve.
func newSite(t *testing.T, args ...string) *site {
	t.Helper()
	t.Parallel()
	s := &site{harness.NewCluster(t, args...), harness.Within(t, 2*time.Minute)}
	s.Members = s.Members[:1]
	s.Client = s.ClientOf(s.Members...)
	s.Start(s.Members...)
	s.Ready(s.ctx, s.Members...)
	return s
}

// A queue is a printer of a site.
type queue struct {
	*site
	name string
	file string // its device, if that is a file
	read int    // bytes of the file that output has returned
}

// add creates or changes a printer.
func (s *site) add(t *testing.T, name string, settings api.PrinterSettings) *queue {
	t.Helper()
	if err := s.Call(s.ctx, http.MethodPut, "/v1/printers/"+name, settings, nil); err != nil {
		t.Fatal(err)
	}
	return &queue{site: s, name: name}
}

// addFile creates a printer whose device is a file with options such as "speaks=pcl&pjl=oneway". defaults may be nil.
func (s *site) addFile(t *testing.T, name, options string, defaults map[string]string) *queue {
	t.Helper()
	file := filepath.Join(s.Dir, name+".prn")
	q := s.add(t, name, api.PrinterSettings{Device: "file:" + file + "?" + options, Defaults: defaults})
	q.file = file
	return q
}

// submit sends a document over HTTP, with parameters such as "copies=2&media=A4". The content type may be empty.
func (q *queue) submit(document []byte, contentType, parameters string) (*api.Job, error) {
	query, err := url.ParseQuery(parameters)
	if err != nil {
		return nil, err
	}
	_, body, err := q.Try(q.ctx, q.Members[0].Addr, &harness.Request{
		Method: http.MethodPost, Path: harness.JobsPath(q.name), Query: query, Body: harness.InMemory(document),
		ContentType: cmp.Or(contentType, "application/octet-stream"), Timeout: time.Minute,
	})
	if err != nil {
		return nil, err
	}
	job := new(api.Job)
	return job, json.Unmarshal(body, job)
}

// settled waits until a job has ended or is held.
func (s *site) settled(t *testing.T, id uint64) *api.Job {
	t.Helper()
	job, err := s.WaitJob(s.ctx, id, func(j *api.Job) bool { return harness.Ended(j) || j.State == "held" && j.Reason != "job-incoming" })
	if err != nil {
		t.Fatal(err)
	}
	return job
}

// print submits a document that must print. It returns the completed job, and what the printer's file has received.
func (q *queue) print(t *testing.T, document []byte, parameters string) (*api.Job, []byte) {
	t.Helper()
	job, err := q.submit(document, "", parameters)
	if err != nil {
		t.Fatal(err)
	}
	if job = q.settled(t, job.ID); job.State != "completed" {
		t.Fatalf("job %d is %s: %s %s", job.ID, job.State, job.Reason, job.Failure)
	}
	return job, q.output(t)
}

// printAnyway is like print for a document that is held as a misprint, and released.
func (q *queue) printAnyway(t *testing.T, document []byte, parameters, reason string) (*api.Job, []byte) {
	t.Helper()
	job := q.release(t, q.hold(t, document, parameters, reason))
	if job.State != "completed" {
		t.Fatalf("job %d is %s: %s %s", job.ID, job.State, job.Reason, job.Failure)
	}
	return job, q.output(t)
}

// endOfPJL ends a connection on which printq has begun a PJL job. It may be written after the job has completed.
const endOfPJL = pjl.UEL + "@PJL\r\n" + pjl.UEL

// clearBackground precedes the first ZPL at a new printer, unless the job is raw or has variable fields.
const clearBackground = "^XA^MCY^XZ\n"

// output returns what the printer's file has received since the last call.
func (q *queue) output(t *testing.T) (data []byte) {
	t.Helper()
	harness.Until(q.ctx, t, "the end of the PJL is written", func() bool {
		all, err := os.ReadFile(q.file)
		if err != nil && !os.IsNotExist(err) {
			t.Fatal(err)
		}
		data = all[q.read:]
		return !bytes.Contains(data, []byte(`@PJL JOB NAME="printq/`)) || bytes.HasSuffix(data, []byte(endOfPJL))
	})
	first := q.read == 0
	q.read += len(data)
	if first { // before its first label, a new printer's background is cleared
		data = bytes.TrimPrefix(data, []byte(clearBackground))
	}
	return data
}
