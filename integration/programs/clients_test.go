//go:build unix

package programs

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/link"
	"printq/queue"
)

// clientFiles are the clients to copy, by language.
var clientFiles = map[string]string{"python": "printq.py", "js": "printq.mjs"}

func TestManualQuotesClients(t *testing.T) {
	for language, file := range clientFiles {
		if quote := harness.GuideCode(t, root, language, "quote"); quote == "" || !strings.Contains(read(t, "../../clients/"+file), quote) {
			t.Errorf("clients/%s differs from what the manual quotes:\n%s", file, quote)
		}
	}
}

// The clients print and follow the log while a member hangs, and while one is cut off. Then the beginning of the log is deleted.
func TestClients(t *testing.T) {
	t.Parallel()
	need(t, "python3", "node")
	ctx := harness.Within(t, 3*time.Minute)
	c := harness.StartLinkedCluster(ctx, t)
	hung, cut, third := c.Members[0], c.Members[1], c.Members[2]
	servers := func(first, second, last *harness.Member) string {
		return "PRINTQ_SERVER=" + first.Addr + "," + second.Addr + "," + last.Addr
	}
	c.Printer(ctx, "labels", "")
	bin := t.TempDir()
	must(t, os.Symlink(harness.Program(), filepath.Join(bin, "printq")))
	setUp := []string{servers(hung, cut, third), "PATH=" + bin + ":" + os.Getenv("PATH")}
	run(ctx, t, bin, setUp, "sh", "-c", harness.GuideCode(t, root, "sh", "setup")+`echo "$SHOP_TOKEN" > token`)
	guideToken := strings.TrimSpace(read(t, filepath.Join(bin, "token")))

	var shops []*shop
	for language := range clientFiles {
		s := newShop(t, root, language, servers(hung, cut, third), "SHOP_TOKEN="+guideToken)
		s.reads(ctx, s.start(ctx, "print"), "job 1 is completed confirmed\n") // the second language repeats the key
		s.wantRefusal(ctx)
		c.Printer(ctx, language, "")
		s.env = append(s.env, "SHOP_TOKEN="+newToken(ctx, c, language, "submit", "audit"))
		s.env = append(s.env, servers(cut, third, hung))
		s.tail = s.start(ctx, "tail")
		shops = append(shops, s)
	}
	printAll := func(key, servers string) {
		for _, s := range shops {
			s.env = append(s.env, servers)
			s.print = s.printTwo(ctx, key)
		}
		for _, s := range shops {
			s.reads(ctx, s.print, key+" completed confirmed completed confirmed\n")
		}
	}
	hung.Process.Pause(t)
	printAll("hung", servers(hung, cut, third))
	hung.Process.Wake()
	c.Ready(ctx, hung)
	for _, m := range c.Others(cut) {
		c.Network.Link(uint64(m.ID), uint64(cut.ID)).Set(link.Fault{Kind: link.Cut})
		c.Network.Link(uint64(cut.ID), uint64(m.ID)).Set(link.Fault{Kind: link.Cut})
	}
	printAll("cut", servers(cut, third, hung))
	c.Client = c.ClientOf(third, hung)
	lines := logOf(ctx, c, c.LeaderAmong(ctx, third, hung))
	for _, s := range shops {
		s.reads(ctx, s.tail, lines)
		s.tail.stop()
		wantPaper(t, c, s.language, "^XA^CI28^FDhung Łódź^FS^XZ", "^XA^FDhung \xfc\xff^FS^XZ", "^XA^CI28^FDcut Łódź^FS^XZ", "^XA^FDcut \xfc\xff^FS^XZ")
	}
	wantPaper(t, c, "labels", guideLabel)
	c.Network.Heal()

	_, whole, err := c.Do(ctx, &harness.Request{Method: http.MethodGet, Path: "/v1/log"})
	must(t, err)
	rest := deleteFirstLines(ctx, c, third)
	for _, s := range shops {
		s.env = append(s.env, "PRINTQ_SERVER="+third.Addr)
		s.reads(ctx, s.start(ctx, "tail"), " submit\n")
		s.wantGap(ctx, 1, http.StatusGone)
		s.wantGap(ctx, third.Status(ctx).Seq, http.StatusConflict)
	}
	checkExports(ctx, t, string(whole), rest)
}

// wantRefusal submits a large document with a token that is not valid. The member hangs up without reading it.
func (s *shop) wantRefusal(ctx context.Context) {
	submit := map[string]string{
		"python": `client.submit("labels", bytes(12 << 20), key="large")`,
		"js":     `await client.submit("labels", new Uint8Array(12 << 20), { key: "large" });`,
	}[s.language]
	s.env = append(s.env, "SHOP_TOKEN=none")
	e := s.startCode(ctx, "refused", harness.GuideCode(s.t, s.source, s.language, "connect")+submit)
	harness.Until(ctx, s.t, s.language+" is refused", func() bool { return strings.Contains(read(s.t, e.err), "(status 401)") })
}

// printTwo prints a text and bytes, neither in ASCII.
func (s *shop) printTwo(ctx context.Context, key string) *example {
	s.env = append(s.env, "KEY="+key)
	return s.startCode(ctx, key, harness.GuideCode(s.t, s.source, s.language, "connect")+read(s.t, "testdata/two."+s.language+".txt"))
}

// deleteFirstLines makes the log longer than it may be, and returns what m then has left of it.
func deleteFirstLines(ctx context.Context, c *harness.Cluster, m *harness.Member) string {
	must(c.T, c.Call(ctx, http.MethodPost, "/v1/log/settings", api.LogChange{Lines: new(uint64(queue.MinLogLines))}, nil))
	batch := harness.InMemory([]byte(strings.Repeat("--b\r\n\r\nx\r\n", 1000) + "--b--\r\n"))
	for n := 0; m.Status(ctx).Seq < queue.MinLogLines+500; n++ {
		_, _, err := c.Do(ctx, &harness.Request{
			Method: http.MethodPost, Path: "/v1/printers/labels/jobs:batch", Query: url.Values{"hold": {"true"}, "name": {"Łódź"}},
			Key: fmt.Sprint(n), ContentType: "multipart/mixed; boundary=b", Body: batch, Timeout: 30 * time.Second,
		})
		must(c.T, err)
	}
	var lines []byte
	export := func(query url.Values) bool { // fails if lines are deleted during the export
		var err error
		_, lines, err = m.Do(ctx, &harness.Request{Method: http.MethodGet, Path: "/v1/log", Query: query, Timeout: 30 * time.Second})
		return err == nil && !strings.HasPrefix(string(lines), `{"seq":1,`)
	}
	harness.Until(ctx, c.T, "line 1 is deleted", func() bool { return export(url.Values{"limit": {"1"}}) && export(nil) })
	return string(lines)
}

// wantGap resumes after a line with a hash that it never had.
func (s *shop) wantGap(ctx context.Context, seq uint64, status int) {
	resume := fmt.Sprintf(`follow({"seq": %d, "hash": %q})`, seq, strings.Repeat("a", 64))
	e := s.startCode(ctx, fmt.Sprint("gap", status), strings.Replace(s.code("tail"), "follow()", resume, 1))
	harness.Until(ctx, s.t, fmt.Sprint(s.language, " stops at ", status), func() bool {
		said := read(s.t, e.err)
		return strings.Contains(said, "LogGap") && strings.Contains(said, fmt.Sprintf("(status %d)", status))
	})
}

// checkExports runs the manual's check on a whole log, and on one whose beginning is deleted.
func checkExports(ctx context.Context, t *testing.T, whole, rest string) {
	check := harness.ManualCode(t, "operating/audit-log.md", "python", "check")
	first, others, _ := strings.Cut(whole, "\n")
	firstHash := first[len(first)-66 : len(first)-2]
	for _, c := range []struct {
		name, export, hash, want string
		sound                    bool
	}{
		{"whole", whole, "", "the last hash is", true},
		{"without its beginning", rest, "", "is taken on trust", true},
		{"after a known hash", others, firstHash, "the last hash is", true},
		{"after another hash", others, strings.Repeat("a", 64), "breaks at line 2", false},
		{"changed", strings.ReplaceAll(rest, "Łódź", "Lodz"), "", "breaks at line", false},
		{"added to", strings.TrimSuffix(first, "}") + `,"user":"ana"}`, "", "goes on after its hash", false},
		{"empty", "", "", "is empty", false},
	} {
		cmd := command(ctx, t.TempDir(), nil, append([]string{"python3", "-c", check}, strings.Fields(c.hash)...)...)
		cmd.Stdin = strings.NewReader(c.export)
		if out, err := cmd.CombinedOutput(); (err == nil) != c.sound || !strings.Contains(string(out), c.want) {
			t.Errorf("%s: %v: %s, want %q", c.name, err, out, c.want)
		}
	}
}

// A client that has left a silent member stays away from it, and a follower resumes after its last complete line.
func TestClientsLeaveSilentMember(t *testing.T) {
	t.Parallel()
	need(t, "python3", "node")
	for language, impatient := range map[string]string{"python": `"SHOP_TOKEN"], silence=1)`, "js": "SHOP_TOKEN, { silence: 1 })"} {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			ctx := harness.Within(t, 90*time.Second)
			var submits atomic.Int32
			silent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if _, _ = io.Copy(io.Discard, r.Body); r.Method == http.MethodPost {
					submits.Add(1)
				} else if r.FormValue("from") == "beginning" {
					io.WriteString(w, `{"seq":1,"type":"a","hash":"h1"}`+"\n"+`{"seq":2,"name":"`+"\xc5")
					w.(http.Flusher).Flush()
				}
				<-r.Context().Done()
			}))
			t.Cleanup(silent.Close)
			sound := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.Method == http.MethodPost {
					io.WriteString(w, `{"id":1,"state":"completed","output":"sent"}`)
				} else if r.FormValue("from") == "2" && r.FormValue("hash") == "h1" {
					io.WriteString(w, `{"bookmark":1}`+"\n"+`{"seq":2,"type":"b","hash":"h2"}`+"\n")
				}
			}))
			t.Cleanup(sound.Close)
			s := newShop(t, root, language, "PRINTQ_SERVER="+silent.URL+","+sound.URL, "SHOP_TOKEN=none")
			both := s.printTwo(ctx, "key")
			tail := s.startCode(ctx, "tail", strings.NewReplacer(`"SHOP_TOKEN"])`, impatient, "SHOP_TOKEN)", impatient).Replace(s.code("tail")))
			s.reads(ctx, both, "key completed sent completed sent\n")
			if n := submits.Load(); n != 1 {
				t.Errorf("the silent member got %d submits, want 1", n)
			}
			s.reads(ctx, tail, "1 a\n2 b\n")
		})
	}
}
