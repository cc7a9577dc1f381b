//go:build unix

package programs

import (
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// The large document does not fit into jobs:json, and the small one looks like a body for that route.
func TestClientsSendBytesUnchanged(t *testing.T) {
	t.Parallel()
	need(t, "python3", "node")
	ctx := harness.Within(t, 2*time.Minute)
	c := harness.StartSingle(ctx, t)
	c.Printer(ctx, "labels", "")
	for language, code := range map[string]string{
		"python": `
for data in bytearray(b"^XA^FX" + b"x" * (20 << 20) + b"^FS^XZ"), b'{"text":"a"}':
    job = client.submit("labels", data, key=f"py{len(data)}", name="Łódź & Co", hold=True, copies=2, ttl=None, options={"job-account-id": "a b"})
    print(job["state"], job["bytes"], job["name"], job["copies"], job["options"]["job-account-id"])`,
		"js": `
for (const data of [Buffer.from("^XA^FX" + "x".repeat(20 << 20) + "^FS^XZ"), Buffer.from('{"text":"a"}')]) {
  const fields = { key: "js" + data.length, name: "Łódź & Co", hold: true, copies: 2, ttl: undefined, options: { "job-account-id": "a b" } };
  const job = await client.submit("labels", data, fields);
  console.log(job.state, job.bytes, job.name, job.copies, job.options["job-account-id"]);
}`,
	} {
		s := newShop(t, root, language, "PRINTQ_SERVER="+c.Members[0].Addr, "SHOP_TOKEN="+newToken(ctx, c, language, "submit"))
		got := s.runCode(harness.GuideCode(t, root, language, "connect") + code)
		if want := fmt.Sprintf("held %d Łódź & Co 2 a b\nheld 12 Łódź & Co 2 a b\n", 20<<20+12); got != want {
			t.Errorf("%s prints %q, want %q", language, got, want)
		}
	}
}

// runCode runs a program to its end, and returns its output and its warnings.
func (s *shop) runCode(code string) string {
	args := map[string][]string{"python": {"python3", "-X", "dev", "-c"}, "js": {"node", "--input-type=module", "-e"}}[s.language]
	return run(harness.Within(s.t, time.Minute), s.t, s.dir, s.env, append(args, code)...)
}

func TestPythonKeepsConnection(t *testing.T) {
	t.Parallel()
	need(t, "python3")
	var connections atomic.Int32

	member := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/hang-up": // after a response that promises to keep the connection
			conn, _, _ := http.NewResponseController(w).Hijack()
			io.WriteString(conn, "HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\n0")
			conn.Close()
		case "/v1/log":
			io.WriteString(w, `{"seq":1,"hash":"h"}`+"\n"+`{"seq":2,"hash":"h"}`+"\n")
		default:
			fmt.Fprint(w, connections.Load())
		}
	}))
	member.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			connections.Add(1)
		}
	}
	member.StartTLS()
	t.Cleanup(member.Close)
	trusted := write(t, t.TempDir(), "ca.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: member.Certificate().Raw})))
	got := newShop(t, root, "python", "PRINTQ_SERVER="+member.URL, "SSL_CERT_FILE="+trusted).runCode(`
import os, ssl, printq
contexts, create = [], ssl.create_default_context
ssl.create_default_context = lambda: contexts.append(create()) or contexts[-1]
def client(): return printq.Client(os.environ["PRINTQ_SERVER"])
def report(when): print(when, client().call("GET", "/connections"))
report("first")
report("again")
client().call("GET", "/hang-up")
report("hung up")
if not os.fork():
    report("child")
    os._exit(0)
os.wait()
report("parent")
next(client().follow())
report("unread")
print("contexts", len(contexts))`)
	if want := "first 1,again 1,hung up 2,child 3,parent 3,unread 4,contexts 1,"; strings.ReplaceAll(got, "\n", ",") != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
