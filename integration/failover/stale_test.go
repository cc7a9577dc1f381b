package failover

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// TestStaleReads runs every reading command at the one member that is left, before and after it is restarted alone.
func TestStaleReads(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 3*time.Minute)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "")
	pausePrinter(ctx, c, "office", true)
	survivor := c.Members[0]
	printq := func(server, line string) harness.Outcome {
		return harness.Command(ctx, t, append(strings.Fields(line), "--server", server)...)
	}
	want := func(server, line, text string) {
		t.Helper()
		if out := printq(server, line); out.Code != 0 || !strings.Contains(out.Stdout+out.Stderr, text) {
			t.Errorf("printq %s: want %q, got %+v", line, text, out)
		}
	}
	ask := func(token, method, path string) int {
		t.Helper()
		r, err := http.NewRequestWithContext(ctx, method, "http://"+survivor.Addr+path, strings.NewReader("Dear Bob"))
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer "+strings.TrimSpace(token))
		resp, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		return resp.StatusCode
	}
	ann, boss := printq(survivor.Dir, "token new ann").Stdout, printq(survivor.Dir, "token new boss --role admin").Stdout
	if status := ask(ann, http.MethodPost, "/v1/printers/office/jobs"); status != http.StatusCreated {
		t.Fatalf("submit: %d", status)
	}
	label := filepath.Join(t.TempDir(), "label.zpl")
	if err := os.WriteFile(label, []byte("^XA^FDparcel^FS^XZ"), 0o600); err != nil {
		t.Fatal(err)
	}
	// While there is a quorum, --stale does not get a reader past the audit log.
	want(survivor.Dir, "job document 1 --stale --why curious", "Dear Bob")
	want(survivor.Dir, "log", `"why":"curious"`)

	c.Kill(c.Others(survivor)...)
	harness.Until(ctx, t, "the survivor knows no leader", func() bool { return survivor.Health(ctx) == http.StatusServiceUnavailable })
	all := strings.Join([]string{c.Members[1].Addr, c.Members[2].Addr, survivor.Addr}, ",")
	readAll := func() {
		t.Helper()
		for line, text := range map[string]string{
			"jobs": "office", "job show 1": "office", "job events 1": `"submit"`, "job document 1 --why rescue": "Dear Bob",
			"printers": "office", "printer show office": "office", "render -p office " + label: "parcel",
			"token list": "ann", "whoami": "administrator", "ca": "CERTIFICATE",
			"status": "office", "member list": survivor.Addr, "log": `"submit"`,
		} {
			want(all, line+" --stale", text)
		}
		want(survivor.Dir, "job document 1 --stale --why rescue", "Dear Bob")
		want(survivor.Dir, "log --verify --stale", "lines verified")
		harness.WantFailure(t, printq(all, "render -p nowhere --stale "+label), 3, "nowhere")
		harness.WantFailure(t, printq(survivor.Addr, "printers --timeout 5s"), 6, "--stale")
		if status := ask(ann, http.MethodGet, "/v1/jobs/1/document?consistency=stale"); status != http.StatusOK {
			t.Errorf("the owner gets %d", status)
		}
		if status := ask(boss, http.MethodGet, "/v1/jobs/1/document?consistency=stale&why=rescue"); status != http.StatusServiceUnavailable {
			t.Errorf("a token with the role admin gets %d, though the log cannot name it", status)
		}
	}
	readAll()
	if said := harness.TailOf(survivor.Output, 1000); !strings.Contains(said, "why=rescue") {
		t.Errorf("the member does not say who has read the document:\n%s", said)
	}

	c.Kill(survivor)
	c.Start(survivor)
	harness.Until(ctx, t, "the survivor has read its log", func() bool { v := survivor.Status(ctx); return v != nil && v.Seq > 0 })
	readAll()
}
