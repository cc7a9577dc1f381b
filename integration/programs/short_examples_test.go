//go:build unix

package programs

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// The guide's first commands create a token, with which each client prints the same order.
func TestFirstExample(t *testing.T) {
	t.Parallel()
	need(t, "python3", "node")
	harness.WithBothManuals(t, root, testFirstExample)
}

func testFirstExample(t *testing.T, source string) {
	ctx, dir := harness.Within(t, time.Minute), t.TempDir()
	c := harness.StartSingle(ctx, t)
	c.Printer(ctx, "labels", "")
	must(t, os.Symlink(harness.Program(), filepath.Join(dir, "printq")))
	server := "PRINTQ_SERVER=" + c.Members[0].Addr
	setUp := harness.GuideCode(t, source, "sh", "setup") + `echo "$SHOP_TOKEN" > token`
	run(ctx, t, dir, []string{server, "PATH=" + dir + ":" + os.Getenv("PATH")}, "sh", "-c", setUp)
	token := strings.TrimSpace(read(t, filepath.Join(dir, "token")))
	for language := range clientFiles {
		s := newShop(t, source, language, server, "SHOP_TOKEN="+token)
		s.reads(ctx, s.start(ctx, "print"), "job 1 is completed confirmed\n")
	}
	wantPaper(t, c, "labels", guideLabel)
}

func TestPHPExample(t *testing.T) {
	t.Parallel()
	need(t, "php")
	harness.WithBothManuals(t, root, testPHPExample)
}

func testPHPExample(t *testing.T, source string) {
	ctx, dir := harness.Within(t, 90*time.Second), t.TempDir()
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "labels", "")
	leader := c.Leader(ctx)
	env := []string{
		"PRINTQ_SERVER=https://" + leader.Addr + ",https://" + c.Others(leader)[0].Addr, "no_proxy=*",
		"CURL_CA_BUNDLE=" + write(t, dir, "printq.pem", harness.Command(ctx, t, "ca", "--server", leader.Addr).Stdout),
		"SHOP_TOKEN=" + newToken(ctx, c, "shop", "submit:labels"),
	}
	script := write(t, dir, "shop.php", harness.GuideCode(t, source, "php", "submit"))
	c.Kill(leader)
	for range 2 {
		if got, want := run(ctx, t, dir, env, "php", script), "job 1 is completed confirmed\n"; got != want {
			t.Errorf("the example prints %q, want %q", got, want)
		}
	}
	wantPaper(t, c, "labels", guideLabel)
	if out, err := command(ctx, dir, append(env, "SHOP_TOKEN=none"), "php", script).CombinedOutput(); err == nil || !strings.Contains(string(out), "token") {
		t.Errorf("with a wrong token: %v: %s", err, out)
	}
}

func TestHTMLExample(t *testing.T) {
	t.Parallel()
	need(t, "chromium", "pdfinfo", "pdftotext")
	ctx, dir := harness.Within(t, 3*time.Minute), t.TempDir()
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "labels", "")
	must(t, os.Symlink(harness.Program(), filepath.Join(dir, "printq")))
	write(t, dir, "label.html", harness.GuideCode(t, root, "html", "label"))
	// The test may run as root, and the browser must stay off the network.
	const browser = `chromium() { command chromium --no-sandbox --user-data-dir=profile --no-proxy-server --host-resolver-rules='MAP * ~NOTFOUND' "$@"; }` + "\n"
	env := []string{"PRINTQ_SERVER=" + c.Leader(ctx).Addr, "PATH=" + dir + ":" + os.Getenv("PATH")}
	out := run(ctx, t, dir, env, "sh", "-ec", browser+harness.GuideCode(t, root, "sh", "html")+"pdfinfo label.pdf; pdftotext label.pdf -")
	out = strings.Join(strings.Fields(out), " ")
	for _, want := range []string{"completed 1/1", "Page size: 28", " x 14", "Order 1042 Anna Müller"} { // 100 x 50 mm is 283 x 142 points
		if !strings.Contains(out, want) {
			t.Errorf("the output lacks %q: %s", want, out)
		}
	}
}
