package clients

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// ippMessage returns a request about a printer, as CUPS's client sends it.
func ippMessage(op goipp.Op, printer string, attrs ...goipp.Attribute) []byte {
	m := goipp.NewRequest(goipp.MakeVersion(2, 0), op, 1)
	m.Operation = append(goipp.Attributes{
		goipp.MakeAttr("attributes-charset", goipp.TagCharset, goipp.String("utf-8")),
		goipp.MakeAttr("attributes-natural-language", goipp.TagLanguage, goipp.String("en")),
		goipp.MakeAttr("printer-uri", goipp.TagURI, goipp.String("ipp://cluster/printers/"+printer)),
		goipp.MakeAttr("requesting-user-name", goipp.TagName, goipp.String("ann")),
	}, attrs...)
	raw, err := m.EncodeBytes()
	if err != nil {
		panic(err) // the attributes are constants of these tests
	}
	return raw
}

// ippAsk sends a request over a connection of its own.
func ippAsk(ctx context.Context, addr string, raw []byte, document io.Reader) (*goipp.Message, error) {
	var conn net.Conn
	transport := &http.Transport{DialContext: func(ctx context.Context, network, addr string) (c net.Conn, err error) {
		conn, err = (&net.Dialer{}).DialContext(ctx, network, addr)
		return conn, err
	}}
	defer transport.CloseIdleConnections()
	body := io.Reader(bytes.NewReader(raw))
	if document != nil {
		body = io.MultiReader(body, document)
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+addr+"/ipp/print", body)
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", goipp.ContentType)
	harness.AsAdministrator(r)
	resp, err := (&http.Client{Transport: transport}).Do(r)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	answer := new(goipp.Message)
	if err := answer.Decode(resp.Body); err != nil {
		return nil, err
	}
	if _, err := io.Copy(io.Discard, resp.Body); err != nil {
		return nil, err
	}
	if err := conn.Close(); err != nil {
		return nil, err
	}
	if s := goipp.Status(answer.Code); s > goipp.StatusOkEventsComplete {
		return answer, errors.New(s.String())
	}
	return answer, nil
}

func ippCreate(ctx context.Context, t *testing.T, m *harness.Member, d *harness.Document) uint64 {
	t.Helper()
	a, err := ippAsk(ctx, m.Addr, ippMessage(goipp.OpCreateJob, d.Printer, goipp.MakeAttr("job-name", goipp.TagName, goipp.String(d.Name))), nil)
	if err != nil {
		t.Fatalf("Create-Job: %v", err)
	}
	for _, attr := range a.Job {
		if attr.Name == "job-id" {
			return uint64(attr.Values[0].V.(goipp.Integer))
		}
	}
	t.Fatalf("Create-Job gives no job: %v", a.Job)
	return 0
}

func ippSend(d *harness.Document, job uint64) []byte {
	return ippMessage(goipp.OpSendDocument, d.Printer,
		goipp.MakeAttr("job-id", goipp.TagInteger, goipp.Integer(job)),
		goipp.MakeAttr("document-format", goipp.TagMimeType, goipp.String("application/octet-stream")),
		goipp.MakeAttr("last-document", goipp.TagBoolean, goipp.Boolean(true)))
}

// ippDocument sends the document of a job.
func ippDocument(ctx context.Context, m *harness.Member, d *harness.Document, job uint64) error {
	r, err := d.Data.Open()
	if err != nil {
		return err
	}
	defer r.Close()
	_, err = ippAsk(ctx, m.Addr, ippSend(d, job), r)
	return err
}

// TestSendDocumentElsewhere kills a member in the middle of a document. The client sends the document for the same job
// to another member and, as if that answer had been lost, to a third. It must be printed once.
func TestSendDocumentElsewhere(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "")
	for i, leads := range []bool{true, false} { // whether the member that dies leads
		for _, d := range []*harness.Document{harness.TextOf("office", "letter", 5, 1), harness.PDFLike("office", "large.pdf", 6<<20, uint64(i))} {
			dies := c.Leader(ctx)
			if !leads {
				dies = c.Others(dies)[0]
			}
			others := c.Others(dies)
			job := ippCreate(ctx, t, others[0], d)
			half := &harness.Halfway{At: d.Data.Size / 2, Then: func() { c.Kill(dies) }}
			broken := *d
			broken.Data = half.Watch(d.Data)
			if err := ippDocument(ctx, dies, &broken, job); err == nil {
				t.Error("a member that was killed answered")
			}
			harness.Until(ctx, t, "the document to be taken", func() bool { return ippDocument(ctx, others[1], d, job) == nil })
			if err := ippDocument(ctx, others[0], d, job); err != nil {
				t.Errorf("the same document once more: %v", err)
			}
			taken(ctx, c, d, job)
			c.Start(dies)
			c.Ready(ctx, dies)
		}
	}
	c.Audit(ctx)
}

// taken checks that the cluster has the document as that job's, and remembers it for the audit.
func taken(ctx context.Context, c *harness.Cluster, d *harness.Document, job uint64) {
	c.T.Helper()
	j, err := c.WaitJob(ctx, job, func(*api.Job) bool { return true })
	if err == nil {
		err = d.Acknowledged(j)
	}
	if err != nil {
		c.T.Fatal(err)
	}
	c.Remember(d)
}

// TestPrintJobRate measures Print-Job with documents of 64 KiB from 16 clients at a time.
func TestPrintJobRate(t *testing.T) {
	testsize.NeedLong(t, "it only measures")
	ctx := harness.Within(t, 3*time.Minute)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "")
	if err := c.Call(ctx, http.MethodPost, "/v1/printers/office/pause", struct{}{}, nil); err != nil {
		t.Fatal(err)
	}
	var addrs []string
	for _, m := range c.Members {
		addrs = append(addrs, m.Addr)
	}
	const path = "/ipp/print/office"
	t.Logf("different documents at three members: %.0f/s", printJobRate(ctx, t, path, false, addrs...))
	t.Logf("identical documents at one member: %.0f/s", printJobRate(ctx, t, path, true, c.Leader(ctx).Addr))
	// These jobs look like retries of each other, so most of them need a second commit.
	t.Logf("identical documents at three members: %.0f/s", printJobRate(ctx, t, path, true, addrs...))
}

// printJobRate sends documents with Print-Job, and returns how many were accepted per second.
func printJobRate(ctx context.Context, t *testing.T, path string, identical bool, addrs ...string) float64 {
	t.Helper()
	const clients, each = 16, 100
	raw := ippMessage(goipp.OpPrintJob, "office", goipp.MakeAttr("document-format", goipp.TagMimeType, goipp.String("application/vnd.cups-raw")))
	raw = append(raw, bytes.Repeat([]byte("\x00printq\xff"), 64<<10/8)...)
	errs := make(chan error, clients)
	began := time.Now()
	for i := range clients {
		go func() {
			transport := &http.Transport{}
			defer transport.CloseIdleConnections()
			client := &http.Client{Transport: transport}
			for n := range each {
				request := raw
				if !identical {
					request = fmt.Append(bytes.Clone(raw), i, n)
				}
				if err := printJob(ctx, client, addrs[i%len(addrs)]+path, request); err != nil {
					errs <- err
					return
				}
			}
			errs <- nil
		}()
	}
	for range clients {
		if err := <-errs; err != nil {
			t.Error(err)
		}
	}
	return clients * each / time.Since(began).Seconds()
}

func printJob(ctx context.Context, client *http.Client, at string, raw []byte) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+at, bytes.NewReader(raw))
	if err != nil {
		return err
	}
	r.Header.Set("Content-Type", goipp.ContentType)
	harness.AsAdministrator(r)
	resp, err := client.Do(r)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	var answer goipp.Message
	if err := answer.Decode(resp.Body); err != nil {
		return err
	}
	if s := goipp.Status(answer.Code); s != goipp.StatusOk {
		return errors.New(s.String())
	}
	_, err = io.Copy(io.Discard, resp.Body)
	return err
}

// ippSuites is where Debian's cups-ipp-utils installs the suites of ipptool.
const ippSuites = "/usr/share/cups/ipptool"

// servesDocuments serves a document over HTTP and returns the folder that it is in.
func servesDocuments(t *testing.T) string {
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { _, _ = io.WriteString(w, "one\n\ftwo\n") }))
	t.Cleanup(web.Close)
	return web.URL + "/"
}

// TestIPPSuites runs the PWG's suites with ipptool against new printers. No test may fail. Five are skipped because
// they look for a printer attribute print-quality, which does not exist (the standard has print-quality-supported).
// Five more run only if ipptool is given the address of a document.
func TestIPPSuites(t *testing.T) {
	testsize.NeedFull(t, "it prints every kind of document")
	t.Parallel()
	tool, err := exec.LookPath("ipptool")
	tests, _ := filepath.Glob(filepath.Join(ippSuites, "*.test"))
	if err != nil || len(tests) == 0 {
		if os.Getenv("PRINTQ_CUPS") == "required" {
			t.Fatal("ipptool is not installed (Debian: cups-ipp-utils)")
		}
		t.Skip("ipptool is not installed (Debian: cups-ipp-utils)")
	}
	ctx := harness.Within(t, 120*time.Second)
	folder := servesDocuments(t)
	c := harness.StartCluster(ctx, t, "--fetch-from", folder, "--insecure") // the suites' clients do not sign in
	dir := t.TempDir()
	for _, name := range tests {
		body, err := os.ReadFile(name)
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, filepath.Base(name)), body, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for name, body := range map[string]string{
		"document.txt": "a page\n\fanother\n", "document-a4.pdf": "%PDF-1.4\n", "document-letter.pdf": "%PDF-1.4\n",
		"document-a4.ps": "%!PS-Adobe-3.0\n", "document-letter.ps": "%!PS-Adobe-3.0\n", "color.jpg": "\xff\xd8\xff", "gray.jpg": "\xff\xd8\xff",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(body), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	rasterSamples(t, filepath.Join(dir, "ipp-everywhere.test"))
	for i, s := range []struct {
		version, suite string
		least          int
		document       string
	}{
		{"1.1", "ipp-1.1", 56, ""},
		{"2.0", "ipp-2.0", 57, ""},
		{"2.1", "ipp-2.1", 58, ""},
		{"2.2", "ipp-2.2", 59, ""},
		{"2.0", "ipp-everywhere", 490, ""},
		{"2.1", "ipp-2.1", 63, folder + "named.txt"},
		{"2.2", "ipp-2.2", 64, folder + "named.txt"},
	} {
		name := fmt.Sprintf("%s-%d", s.suite, i)
		c.Printer(ctx, name, "?delay=300ms")
		uri := "ipp://" + c.Members[i%harness.ClusterSize].Addr + "/ipp/print/" + name
		args := []string{"-V", s.version, "-T", "30", "-t", "-f", filepath.Join(dir, "document.txt"), uri, filepath.Join(dir, s.suite+".test")}
		if s.document != "" {
			args = append([]string{"-d", "document-uri=" + s.document}, args...)
		}
		t.Run(name, func(t *testing.T) { // in parallel, because they mostly wait for jobs
			t.Parallel()
			out, err := exec.CommandContext(t.Context(), tool, args...).CombinedOutput()
			// The exit code is 0 even if an included file has failures, so the lines are counted.
			passed, failed := bytes.Count(out, []byte("[PASS]\n")), bytes.Count(out, []byte("[FAIL]\n"))
			skipped := regexp.MustCompile(`(?m)^ *(.*\S) +\[SKIP\]$`).FindAllSubmatch(out, -1)
			t.Logf("%d passed, %d failed, %d left out (%v)", passed, failed, len(skipped), err)
			for _, test := range skipped {
				t.Logf("left out: %s", test[1])
			}
			if failed > 0 || passed < s.least {
				t.Errorf("want %d passed at least, and none failed:\n%s", s.least, out)
			}
		})
	}
}
