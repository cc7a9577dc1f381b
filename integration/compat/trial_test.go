package compat

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// A trial runs one scenario on a new cluster of one member, and notes the results. A refusal is a result like any other.
type trial struct {
	*harness.Cluster
	ctx      context.Context
	member   *harness.Member
	head     string // the address for a print agent
	lpd, raw string // the member's ports; raw prints at "office"
	bearer   string // the access token of HTTP requests; empty: an administrator's
	results  results
	jobs     map[uint64]string // the step that made each job
}

// results has the normalized outcome of each step, as decoded JSON.
type results map[string]any

type object = map[string]any

func startTrial(t *testing.T, b build) *trial {
	addrs := harness.FreeAddrs(t, 3)
	r := &trial{
		Cluster: harness.NewCluster(t), ctx: harness.Within(t, time.Minute),
		head: addrs[0], lpd: addrs[1], raw: addrs[2], results: results{}, jobs: map[uint64]string{},
	}
	r.member, r.Members, r.Client = r.Members[0], r.Members[:1], r.Members[0].Client
	r.member.Program = b.program
	r.member.Args = []string{"--poll", "0", "--lpd", r.lpd, "--raw", r.raw + "=office", "--device-secrets", r.file("secrets", "head://"+r.head+" secret-of-the-head\n")}
	r.Start(r.member)
	r.Ready(r.ctx, r.member)
	return r
}

// file writes a file in the trial's folder, and returns its path.
func (r *trial) file(name, content string) string {
	path := filepath.Join(r.Dir, name)
	writeFile(r.T, path, content)
	return filepath.ToSlash(path)
}

// note records the result of a step. Steps of the same name are numbered.
func (r *trial) note(step string, result any) {
	encoded, err := json.Marshal(result)
	check(r.T, err)
	name := step
	for n := 2; r.results[name] != nil; n++ {
		name = fmt.Sprintf("%s #%d", step, n)
	}
	r.results[name] = normalize(decode(bytes.ReplaceAll(encoded, []byte(filepath.ToSlash(r.Dir)), []byte("DIR"))))
}

// send makes a request such as "GET /v1/jobs", without noting it. Headers have the form "Name: value".
func (r *trial) send(request, body string, headers ...string) object {
	method, path, _ := strings.Cut(request, " ")
	req, err := http.NewRequestWithContext(r.ctx, method, "http://"+r.member.Addr+path, strings.NewReader(body))
	check(r.T, err)
	harness.AsAdministrator(req)
	if r.bearer != "" {
		req.Header.Set("Authorization", "Bearer "+r.bearer)
	}
	if strings.HasPrefix(body, "{") {
		req.Header.Set("Content-Type", "application/json")
	}
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		req.Header.Set(name, value)
	}
	resp, err := r.HTTP.Do(req)
	check(r.T, err)
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	check(r.T, err)
	return object{"status": resp.StatusCode, "type": resp.Header.Get("Content-Type"), "location": resp.Header.Get("Location"), "body": decode(data)}
}

// request notes the response to a request, and returns its body if that is a JSON object.
func (r *trial) request(request, body string, headers ...string) object {
	response := r.send(request, body, headers...)
	r.note(request, response)
	fields, _ := response["body"].(object)
	return fields
}

// setPrinter creates a printer, and waits until its device has answered, because that decides what the printer accepts.
func (r *trial) setPrinter(name string, settings api.PrinterSettings) {
	check(r.T, r.Call(r.ctx, http.MethodPut, "/v1/printers/"+name, settings, nil))
	harness.Until(r.ctx, r.T, "the device of "+name+" has answered", func() bool {
		var p api.Printer
		check(r.T, r.Call(r.ctx, http.MethodGet, "/v1/printers/"+name, nil, &p))
		return len(p.Status) > 0 && p.Status[0].Resumed
	})
}

// submit submits a document, and returns the job's ID, or 0 if it is refused. It notes only a refusal: a job is about to change.
func (r *trial) submit(step, printer, query, document string) uint64 {
	response := r.send("POST "+harness.JobsPath(printer)+"?"+query, document)
	id, accepted := response["body"].(object)["id"].(float64)
	if !accepted {
		r.note(step, response)
		return 0
	}
	r.jobs[uint64(id)] = step
	return uint64(id)
}

// settle notes a job once it has ended or is held.
func (r *trial) settle(step string, id uint64) {
	if _, err := r.WaitJob(r.ctx, id, func(j *api.Job) bool { return harness.Ended(j) || j.State == "held" }); err != nil {
		r.T.Fatalf("%s: %v\n%s", step, err, r.Describe([]uint64{id}))
	}
	r.note(step, r.send("GET "+jobPath(id), ""))
}

// command runs the build's own command line. It notes the exit code, and the output if that is for programs.
func (r *trial) command(line string) {
	cmd := exec.CommandContext(r.ctx, r.member.Program, append(strings.Fields(line), "--server", r.member.Addr)...)
	cmd.Dir = r.Dir
	out, err := cmd.Output()
	if cmd.ProcessState == nil || r.ctx.Err() != nil {
		r.T.Fatalf("printq %s: %v", line, err)
	}
	result := object{"exit": cmd.ProcessState.ExitCode()}
	if strings.HasSuffix(line, "-o json") {
		result["output"] = decode(out)
	}
	r.note("printq "+line, result)
}

// ipp sends a request to a printer, and returns the status and the groups of the response, without noting them.
func (r *trial) ipp(printer string, op goipp.Op, document string, operation goipp.Attributes, job ...goipp.Attribute) object {
	m := goipp.NewRequest(goipp.DefaultVersion, op, 1)
	m.Job = job
	answer := askIPP(r.ctx, r.T, r.member, printer, m, document, operation...)
	result := object{"status": goipp.Status(answer.Code).String()}
	for _, g := range answer.Groups {
		name := strings.TrimSuffix(g.Tag.String(), "-attributes-tag")
		groups, _ := result[name].([]object)
		result[name] = append(groups, attributesOf(g.Attrs))
	}
	return result
}

func attributesOf(attributes goipp.Attributes) object {
	values := object{}
	for _, a := range attributes {
		values[a.Name] = fmt.Sprint(a.Values[0].T, " ", a.Values)
	}
	return values
}

// noteUsage notes the usage report by printer. It leaves out the days, because a trial may pass midnight.
func (r *trial) noteUsage() {
	report := r.send("GET /v1/usage?since=1d&by=printer", "")["body"].(object)
	rows, _ := report["rows"].([]any)
	for _, row := range rows {
		r.note(fmt.Sprint(row.(object)["key"], ": usage"), row)
	}
}

// noteLog notes the audit log: for each job or printer, the lines by type, and the order of the types.
func (r *trial) noteLog() {
	subjects := map[string]object{}
	for _, raw := range r.CompareLogs(r.ctx) {
		line := decode(raw).(object)
		kind, subject := line["type"].(string), fmt.Sprint(cmp.Or(line["printer"], "the cluster"))
		if timedLine.MatchString(kind) && line["doubt"] == nil {
			continue
		}
		if id, ok := line["job"].(float64); ok {
			subject = cmp.Or(r.jobs[uint64(id)], fmt.Sprint("job ", id))
		}
		if subjects[subject] == nil {
			subjects[subject] = object{"types": ""}
		}
		s := subjects[subject]
		lines, _ := s[kind].([]object)
		s[kind], s["types"] = append(lines, line), strings.TrimSpace(fmt.Sprint(s["types"], " ", kind))
	}
	for subject, lines := range subjects {
		r.note(subject+": log", lines)
	}
}
