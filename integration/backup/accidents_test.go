package backup

import (
	"bytes"
	"context"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"printq/integration/internal/harness"
)

func save(t *testing.T, content []byte) (file string) {
	t.Helper()
	file = filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func load(t *testing.T, file string) []byte {
	t.Helper()
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func newKey(t *testing.T) (recipient, file string) {
	//lint:ignore SA1019 Most owners have such keys.
	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	return key.Recipient().String(), save(t, []byte(key.String()+"\n"))
}

// waitingJobs returns a cluster whose printer office is paused with these documents.
func waitingJobs(ctx context.Context, t *testing.T, documents ...*harness.Document) *harness.Cluster {
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "")
	c.MustSubmit(ctx, c.Client, harness.Label("office", 0, 100))
	c.Settle(ctx, c.Acknowledged())
	c.Post(ctx, "/v1/printers/office/pause")
	for _, d := range documents {
		c.MustSubmit(ctx, c.Client, d)
	}
	return c
}

// printAll prints what a restored cluster holds, and compares it with what was sent.
func printAll(ctx context.Context, c *harness.Cluster) {
	heldJobs(ctx, c)
	administer(ctx, c, "job", "release", "--restored")
	administer(ctx, c, "printer", "adopt", "office")
	c.Post(ctx, "/v1/printers/office/resume")
	c.Audit(ctx)
}

// TestBadBackups tries one directory again after each error, and in the end restores into it.
func TestBadBackups(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	c := waitingJobs(ctx, t, harness.Opaque("office", "large", 5<<20, 1), harness.TextOf("office", "letter", 3, 2))
	recipient, key := newKey(t)
	_, otherKey := newKey(t)
	plain, encrypted := backUp(ctx, c), backUp(ctx, c, "-r", recipient)
	authority := administer(ctx, c, "ca")
	if status := administer(ctx, c, "status"); !strings.Contains(status, "just now") && !strings.Contains(status, " minute") {
		t.Errorf("the status lacks the backup:\n%s", status)
	}
	harness.WantFailure(t, harness.Command(ctx, t, "backup", key, "--server", c.Members[0].Addr), 2, "is not a backup")
	c.Kill(c.Members...)
	before := load(t, plain)
	harness.WantFailure(t, harness.Command(ctx, t, "backup", plain, "--server", c.Members[0].Addr, "--timeout", "1s"), 6)
	if beside, _ := os.ReadDir(filepath.Dir(plain)); !bytes.Equal(load(t, plain), before) || len(beside) != 1 {
		t.Errorf("a failed backup has changed the last one, or left files: %v", beside)
	}

	dir := filepath.Join(c.Dir, "restored")
	refused := func(words string, args ...string) {
		t.Helper()
		harness.WantFailure(t, harness.Command(ctx, t, slices.Concat([]string{"backup", "verify"}, args)...), 1, words)
		harness.WantFailure(t, harness.Command(ctx, t, slices.Concat([]string{"restore", "--data", dir}, args)...), 1, words, "nothing was restored")
		for _, pattern := range []string{"MANIFEST", "state-*", "log-*"} {
			if left, _ := filepath.Glob(filepath.Join(dir, pattern)); len(left) > 0 {
				t.Errorf("%s: %q is left", words, left)
			}
		}
	}
	for _, file := range []string{plain, encrypted} {
		whole := load(t, file)
		for _, at := range []int{5000, len(whole) / 2, len(whole) - 1} {
			flipped := bytes.Clone(whole)
			flipped[at] ^= 4
			refused("corrupt", save(t, flipped), "-i", key)
			refused("corrupt", save(t, whole[:at]), "-i", key)
		}
	}
	refused("give its key", encrypted)
	refused("not to this key", encrypted, "-i", otherKey)
	harness.WantFailure(t, harness.Command(ctx, t, "restore", plain, "--data", c.Members[1].Dir), 4, "not empty", "printq recover")

	killRestore(ctx, t, dir, load(t, plain))
	t.Log(run(ctx, t, "backup", "verify", encrypted, "-i", key))
	if report := run(ctx, t, "restore", encrypted, "-i", key, "--data", dir); strings.Contains(report, "new certificate authority") {
		t.Errorf("the report of an encrypted backup:\n%s", report)
	}
	c.Members[0].Dir = dir
	goOnWith(ctx, c, c.Members[0])
	if administer(ctx, c, "ca") != authority {
		t.Error("the certificate authority has changed")
	}
	printAll(ctx, c)
}

// killRestore kills a restore that has written its state, and waits for the rest of its documents.
func killRestore(ctx context.Context, t *testing.T, dir string, file []byte) {
	cmd := exec.CommandContext(ctx, harness.Program(), "restore", "-", "--data", dir)
	stdin, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	if _, err := io.Copy(stdin, bytes.NewReader(file[:len(file)-1000])); err != nil {
		t.Fatal(err)
	}
	harness.Until(ctx, t, "the restore writes documents", func() bool {
		begun, _ := filepath.Glob(filepath.Join(dir, "log-*", "*.tmp"))
		return len(begun) > 0
	})
	cmd.Process.Kill()
	cmd.Wait()
	harness.WantFailure(t, harness.Command(ctx, t, "serve", "--data", dir), 2, "is empty")
}

// TestPlainBackup checks what the report says about tokens and the certificate authority.
func TestPlainBackup(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, time.Minute)
	c := waitingJobs(ctx, t)
	administer(ctx, c, "token", "new", "ann", "--role", "operate")
	administer(ctx, c, "site", "add", "shop")
	authority := administer(ctx, c, "ca")
	file := save(t, []byte(administer(ctx, c, "backup", "-")))
	if bytes.Contains(load(t, file), []byte("PRIVATE KEY")) {
		t.Error("a plain backup has a private key")
	}
	administer(ctx, c, "token", "revoke", "ann")
	report := restore(ctx, c, file)
	for _, want := range []string{"may have been revoked since", "token confirm", "1 ann operate", "new certificate authority", "printq login", "printq site list", "printq site renew"} {
		if !strings.Contains(report, want) {
			t.Errorf("the report lacks %q:\n%s", want, report)
		}
	}
	if administer(ctx, c, "ca") == authority {
		t.Error("the certificate authority is the old one")
	}
}

// TestAge lets the age command make the key, and decrypt a backup.
func TestAge(t *testing.T) {
	t.Parallel()
	if _, ok := harness.LookPath("age-keygen"); !ok {
		harness.Missing(t, "PRINTQ_AGE", "age is not installed")
	}
	ctx := harness.Within(t, time.Minute)
	tool := func(args ...string) []byte {
		out, err := exec.CommandContext(ctx, args[0], args[1:]...).Output()
		if err != nil {
			t.Fatalf("%q: %v", args, err)
		}
		return out
	}
	key := save(t, tool("age-keygen"))
	file := backUp(ctx, waitingJobs(ctx, t), "-R", save(t, tool("age-keygen", "-y", key)))
	run(ctx, t, "backup", "verify", file, "-i", key)
	run(ctx, t, "backup", "verify", save(t, tool("age", "--decrypt", "-i", key, file)))
}
