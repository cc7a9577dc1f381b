package interop

import (
	"bufio"
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// Detection tries the standard ports, so each printer has a loopback address of its own, in this test's network namespace.
func TestEuropeanPrintersAreAddedByAddress(t *testing.T) {
	harness.NeedIsolation(t)
	ctx, dir := harness.Within(t, 3*time.Minute), t.TempDir()
	program := filepath.Join(dir, "testprinter")
	if out, err := exec.CommandContext(ctx, "go", "build", "-o", program, "printq/integration/testprinter").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	c := harness.StartSingle(ctx, t)
	printq := func(args ...string) harness.Outcome {
		return harness.Command(ctx, t, append(args, "--server", c.Members[0].Addr)...)
	}
	says := func(want string, args ...string) {
		t.Helper()
		out := printq(args...)
		if t.Logf("%s\n%s%s", args, out.Stdout, out.Stderr); out.Code != 0 || !strings.Contains(out.Stdout, want) {
			t.Fatalf("exit code %d, want %q", out.Code, want)
		}
	}
	refuses := func(code int, want string, args ...string) {
		t.Helper()
		out := printq(args...)
		if t.Logf("%s\n%s", args, out.Stderr); out.Code != code || !strings.Contains(out.Stderr, want) {
			t.Errorf("exit code %d, want %d and %q", out.Code, code, want)
		}
	}
	label, receipt := filepath.Join(dir, "label.zpl"), filepath.Join(dir, "receipt.txt")
	for name, content := range map[string]string{label: "^XA^FDAnn^FS^XZ", receipt: "Tea\n"} {
		if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	startTestPrinter(ctx, t, program, "eu-zebra", "127.0.91.1")
	says("does not wait for the paper", "printer", "add", "labels", "127.0.91.1", "--dry-run") // of its IPP service
	says("socket://127.0.91.1\n", "printer", "add", "labels", "127.0.91.1")
	says("confirmed", "submit", label, "-p", "labels", "--wait")
	says("socket://127.0.91.1:9143?tls=on&pin=", "printer", "show", "labels")
	harness.WantFailure(t, printq("printer", "add", "again", "127.0.91.1:9100"), 5, "prints there already")

	startTestPrinter(ctx, t, program, "eu-epson-tls", "127.0.91.2")
	says("socket://127.0.91.2\n", "printer", "add", "till", "127.0.91.2")
	says("confirmed", "submit", receipt, "-p", "till", "--wait")
	says("socket://127.0.91.2:9143?tls=on&pin=", "printer", "show", "till")

	startTestPrinter(ctx, t, program, "eu-epson", "127.0.91.3")
	refuses(1, "Turn off Secure Printing", "printer", "add", "mute", "127.0.91.3", "--kind", "receipt")

	// Without IPPS, only a person knows that it is a Zebra.
	startTestPrinter(ctx, t, program, "eu-zebra", "127.0.91.4")
	refuses(2, "--kind zebra", "printer", "add", "dock", "127.0.91.4:9143")
	says("&status=zpl&count=on&rewrite=on&media=100x50mm", "printer", "add", "dock", "127.0.91.4:9143", "--kind", "zebra", "--paper", "100x50mm")

	spooler := emulator.NewIPP(emulator.ZebraIPP)
	t.Cleanup(func() { spooler.Close() })
	if err := spooler.StartAt(net.JoinHostPort("127.0.91.5", "631")); err != nil {
		t.Fatal(err)
	}
	says("ip.tcp.enable", "printer", "add", "spooler", "127.0.91.5")
	says(" sent", "submit", label, "-p", "spooler", "--wait")
	if pages := spooler.Pages(); len(pages) != 1 {
		t.Errorf("the Zebra with only IPP has printed %d labels", len(pages))
	}
}

// startTestPrinter returns when the printer listens.
func startTestPrinter(ctx context.Context, t *testing.T, program, kind, host string) {
	t.Helper()
	cmd := exec.CommandContext(ctx, program, "-kind", kind, "-host", host, "-out", t.TempDir(), "-sheet-time", "10ms")
	cmd.Stderr = os.Stderr
	harness.KillWithParent(cmd)
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	if line, _ := bufio.NewReader(out).ReadString('\n'); !strings.HasSuffix(line, " "+host+"\n") {
		t.Fatalf("the test printer says %q", line)
	}
}
