package field

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// ipp sends an IPP request to the printer.
func (q *queue) ipp(t *testing.T, op goipp.Op, document []byte, job goipp.Attributes, operation ...goipp.Attribute) *goipp.Message {
	t.Helper()
	addr, path := q.Members[0].Addr, "/ipp/print/"+q.name
	m := goipp.NewRequest(goipp.DefaultVersion, op, 1)
	m.Job, m.Operation = job, append(goipp.Attributes{
		goipp.MakeAttr("attributes-charset", goipp.TagCharset, goipp.String("utf-8")),
		goipp.MakeAttr("attributes-natural-language", goipp.TagLanguage, goipp.String("en")),
		goipp.MakeAttr("printer-uri", goipp.TagURI, goipp.String("ipp://"+addr+path)),
	}, operation...)
	data, err := m.EncodeBytes()
	if err == nil {
		_, data, err = q.Try(q.ctx, addr, &harness.Request{
			Method: http.MethodPost, Path: path, ContentType: goipp.ContentType, Body: harness.InMemory(slices.Concat(data, document)), Timeout: time.Minute,
		})
	}
	response := new(goipp.Message)
	if err = cmp.Or(err, response.DecodeBytes(data)); err != nil {
		t.Fatal(err)
	}
	return response
}

// valuesIn returns the values of an attribute; none if it is missing.
func valuesIn(group goipp.Attributes, name string) goipp.Values {
	if i := slices.IndexFunc(group, func(a goipp.Attribute) bool { return a.Name == name }); i >= 0 {
		return group[i].Values
	}
	return nil
}

// lp prints a document with the lp of CUPS, and waits for the job.
func (q *queue) lp(t *testing.T, document []byte, args ...string) *api.Job {
	t.Helper()
	if _, ok := harness.LookPath("lp"); !ok {
		harness.CUPSMissing(t, "lp")
	}
	lp := exec.CommandContext(q.ctx, "lp", append([]string{"-h", q.Members[0].Addr, "-d", q.name, "-t", rand.Text()}, args...)...)
	lp.Stdin = bytes.NewReader(document)
	if said, err := lp.CombinedOutput(); err != nil {
		t.Fatalf("lp %q: %v\n%s", args, err, said)
	}
	return q.settled(t, q.newest(t))
}

// sendTCP writes data to a port, and waits until the member has closed or reset the connection.
func sendTCP(t *testing.T, addr string, data []byte) {
	t.Helper()
	c, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	_ = c.SetDeadline(time.Now().Add(time.Minute))
	_, _ = c.Write(data) // the caller sees a refusal by the missing job
	_ = c.(*net.TCPConn).CloseWrite()
	_, _ = io.Copy(io.Discard, c)
}

// lpdJob returns all that an LPD client sends for a document, whose file is dfA in the lines of the control file.
func lpdJob(printer, lines string, document []byte) []byte {
	control := "J" + rand.Text() + "\n" + lines
	return fmt.Appendf(nil, "\x02%s\n\x02%d cfA\n%s\x00\x03%d dfA\n%s\x00", printer, len(control), control, len(document), document)
}

// newest returns the id of the site's newest job, or 0.
func (s *site) newest(t *testing.T) uint64 {
	t.Helper()
	_, body, err := s.Do(s.ctx, &harness.Request{Method: http.MethodGet, Path: "/v1/jobs", Query: url.Values{"limit": {"1"}}})
	var list api.Jobs
	if err = cmp.Or(err, json.Unmarshal(body, &list)); err != nil {
		t.Fatal(err)
	}
	if len(list.Jobs) == 0 {
		return 0
	}
	return list.Jobs[0].ID
}
