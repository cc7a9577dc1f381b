//go:build unix

package programs

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// guideLabel is what the guide prints in Python and JavaScript.
const guideLabel = "^XA^CI28^FO50,50^A0N,40^FDMüller^FS^PQ3^XZ"

const labels = "^XA^FD1^FS^PQ3^XZ^XA^FD2^FS^PQ3^XZ^XA^FD3^FS^PQ3^XZ^XA^FD4^FS^PQ3^XZ^XA^FD5^FS^PQ3^XZ"

// A shop runs the examples of one language, as a user and with a printer of its own.
type shop struct {
	t                    *testing.T
	source               string // the folder with the manual and the clients
	language, dir, built string
	env                  []string
	zebra                *emulator.JetDirect
	receiver             string
	print, tail, webhook *example
}

// An example is a running program.
type example struct {
	stdin io.Writer
	out   string // the file of its standard output
	err   string
	stop  func()
}

// newShop returns a shop whose folder has the client of its language.
func newShop(t *testing.T, source, language string, env ...string) *shop {
	s := &shop{t: t, source: source, language: language, dir: t.TempDir(), env: append([]string{"no_proxy=*", "PYTHONUNBUFFERED=1", "PYTHONUTF8=1"}, env...)}
	if file := clientFiles[language]; file != "" {
		write(t, s.dir, file, read(t, filepath.Join(source, "clients", file)))
	}
	if language == "js" { // as npm install links a folder
		clients, err := filepath.Abs(filepath.Join(source, "clients"))
		must(t, err)
		must(t, os.Mkdir(filepath.Join(s.dir, "node_modules"), 0o700))
		must(t, os.Symlink(clients, filepath.Join(s.dir, "node_modules", "printq")))
	}
	return s
}

// code returns the source of an example.
func (s *shop) code(name string) string {
	if name == "print" && clientFiles[s.language] != "" {
		return harness.GuideCode(s.t, s.source, s.language, "connect", "print")
	}
	return harness.GuideCode(s.t, s.source, s.language, examples[name]...)
}

func (s *shop) start(ctx context.Context, name string) *example {
	return s.startCode(ctx, name, s.code(name))
}

// startCode runs a program. One in Go has been built already.
func (s *shop) startCode(ctx context.Context, name, code string) *example {
	t := s.t
	args := []string{s.built, name}
	if s.language != "go" {
		runner := map[string][2]string{"sh": {"sh", ".sh"}, "python": {"python3", ".py"}, "js": {"node", ".mjs"}}[s.language]
		args = []string{runner[0], write(t, s.dir, name+runner[1], code)}
	}
	e := &example{out: filepath.Join(s.dir, name+".out"), err: filepath.Join(s.dir, name+".err")}
	cmd := command(context.WithoutCancel(ctx), s.dir, s.env, args...)
	stdout, err := os.Create(e.out)
	must(t, err)
	defer stdout.Close()
	stderr, err := os.Create(e.err)
	must(t, err)
	defer stderr.Close()
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = stdout, stderr, &syscall.SysProcAttr{Setpgid: true}
	e.stdin, err = cmd.StdinPipe()
	must(t, err)
	must(t, cmd.Start())
	e.stop = sync.OnceFunc(func() {
		syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		cmd.Wait()
	})
	t.Cleanup(func() {
		if e.stop(); t.Failed() {
			t.Logf("%s %s:\n%s\n%s", s.language, name, harness.TailOf(e.out, 5), harness.TailOf(e.err, 15))
		}
	})
	return e
}

func (s *shop) reads(ctx context.Context, e *example, text string) {
	harness.Until(ctx, s.t, fmt.Sprintf("%s prints %q", s.language, text), func() bool { return strings.Contains(read(s.t, e.out), text) })
}

// paper returns the digit on each complete label.
func (s *shop) paper() (digits string) {
	for _, label := range s.zebra.Pages() {
		if _, text, _ := strings.Cut(string(label.Data), "^FD"); !label.Torn {
			digits += text[:1]
		}
	}
	return digits
}

// openShop sets up a paused printer that will lose its power in the fifth label, and starts the examples.
func openShop(ctx context.Context, c *harness.Cluster, source, language string, env []string) *shop {
	t := c.T
	s := newShop(t, source, language, env...)
	s.receiver = harness.FreeAddrs(t, 1)[0]
	s.zebra = emulator.NewJetDirect(emulator.Options{HostStatus: true, PageTime: time.Millisecond})
	s.zebra.DuringPage(5, func() { s.zebra.PowerOff(); s.zebra.PowerOn() })
	addr, err := s.zebra.Start()
	must(t, err)
	t.Cleanup(func() { s.zebra.Close() })
	must(t, c.Call(ctx, http.MethodPut, "/v1/printers/"+language, api.PrinterSettings{Device: "socket://" + addr + "?status=zpl"}, nil))
	c.Post(ctx, "/v1/printers/"+language+"/pause")
	write(t, s.dir, "label.zpl", labels)
	_, port, _ := net.SplitHostPort(s.receiver)
	s.env = append(s.env, "SHOP_TOKEN="+newToken(ctx, c, language, "submit:"+language, "audit"), "PRINTQ_PRINTER="+language,
		"PORT="+port, "NAME="+language, "RECEIVER_URL=http://"+s.receiver)
	if language == "go" {
		s.built, s.env = buildGo(ctx, t, source), append(s.env, "SSL_CERT_FILE=") // the token names the authority
	}
	if language != "sh" {
		s.env = append(s.env, "WEBHOOK_SECRET="+strings.TrimSpace(run(ctx, t, s.dir, s.env, "sh", "-c", harness.GuideCode(t, source, "sh", "target"))))
		s.webhook = s.start(ctx, "webhook")
	}
	s.tail = s.start(ctx, "tail")
	return s
}

// Each language submits under its key. The member that it talks to dies before it answers, and then each printer fails.
func TestGuide(t *testing.T) {
	t.Parallel()
	need(t, "curl", "jq", "python3", "node")
	harness.WithBothManuals(t, root, testGuide)
}

func testGuide(t *testing.T, source string) {
	ctx := harness.Within(t, 90*time.Second)
	c := harness.StartCluster(ctx, t)
	leader := c.Leader(ctx)
	servers := "https://" + leader.Addr
	for _, m := range c.Others(leader) {
		servers += ",https://" + m.Addr
	}
	ca := write(t, t.TempDir(), "printq.pem", harness.Command(ctx, t, "ca", "--server", leader.Addr).Stdout)
	env := []string{
		"PRINTQ_SERVER=" + servers, "CURL_CA_BUNDLE=" + ca, "SSL_CERT_FILE=" + ca, "NODE_EXTRA_CA_CERTS=" + ca,
		"ADMIN_TOKEN=" + newToken(ctx, c, "admin", "admin"),
	}
	var shops []*shop
	for _, language := range []string{"go", "sh", "python", "js"} {
		shops = append(shops, openShop(ctx, c, source, language, env))
	}
	var list api.Jobs
	for i, s := range shops {
		s.print = s.startCode(ctx, "print", strings.NewReplacer(guideLabel, labels, `"labels"`, `"`+s.language+`"`).Replace(s.code("print")))
		harness.Until(ctx, t, s.language+" has submitted", func() bool { return c.Call(ctx, "GET", "/v1/jobs", nil, &list) == nil && len(list.Jobs) > i })
		s.reads(ctx, s.tail, " submit\n")
	}
	c.Kill(leader)
	for _, s := range shops {
		c.Post(ctx, "/v1/printers/"+s.language+"/resume")
	}
	for i, s := range shops {
		s.reads(ctx, s.print, "How many came out? Count each complete label of the job")
		fmt.Fprintln(s.print.stdin, len(s.paper()))
		end := "\n"
		if clientFiles[s.language] != "" {
			end = " sent\n"
		}
		s.reads(ctx, s.print, fmt.Sprintf("job %d is completed%s", i+1, end))
		if got, want := s.paper(), "111222333444555"; got != want {
			t.Errorf("%s: the labels are %s, want %s", s.language, got, want)
		}
	}
	if must(t, c.Call(ctx, "GET", "/v1/jobs", nil, &list)); len(list.Jobs) != len(shops) {
		t.Errorf("%d jobs, want %d", len(list.Jobs), len(shops))
	}
	want := logOf(ctx, c, c.Leader(ctx))
	for _, s := range shops {
		s.reads(ctx, s.tail, want)
		if s.webhook != nil {
			s.checkWebhook(ctx)
		}
	}
}

// logOf returns what a follower has printed once it has all of the leader's lines.
func logOf(ctx context.Context, c *harness.Cluster, leader *harness.Member) (want string) {
	last := leader.Status(ctx).Seq
	err := c.ReadLog(ctx, 1, func(l harness.LogLine, _ []byte) error {
		if want += fmt.Sprintln(l.Seq, l.Type); l.Seq == last {
			return harness.ErrEnough
		}
		return nil
	})
	if !errors.Is(err, harness.ErrEnough) {
		c.T.Fatal(err)
	}
	return want
}

func (s *shop) checkWebhook(ctx context.Context) {
	s.reads(ctx, s.webhook, `"type":"job.in_doubt"`)
	s.reads(ctx, s.webhook, `"job":4,"printer":"js","state":"completed"`)
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+s.receiver, strings.NewReader("{}"))
	must(s.t, err)
	r.Header = http.Header{"Webhook-Id": {"a"}, "Webhook-Timestamp": {fmt.Sprint(time.Now().Unix())}, "Webhook-Signature": {"v1," + strings.Repeat("A", 43) + "="}}
	resp, err := http.DefaultClient.Do(r)
	must(s.t, err)
	if resp.Body.Close(); resp.StatusCode != http.StatusUnauthorized {
		s.t.Errorf("%s answers a wrong signature with %s", s.language, resp.Status)
	}
}
