package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"printq/integration/testsize"
)

// TestDemoDetectsMissingFence checks that the demo can fail. With a device that gets some requests twice and has no fence, it
// must report doubled pages and exit with an error. With a fence, the repeated requests do no harm.
func TestDemoDetectsMissingFence(t *testing.T) {
	testsize.NeedLong(t, "builds two programs and runs six processes")
	for _, c := range []struct {
		tag   string
		fails bool
	}{{"printq_repeats", false}, {"printq_nofence", true}} {
		exe := filepath.Join(t.TempDir(), "printq")
		if out, err := exec.CommandContext(t.Context(), "go", "build", "-tags", c.tag, "-o", exe, ".").CombinedOutput(); err != nil {
			t.Fatalf("build: %v\n%s", err, out)
		}
		var stdout, stderr bytes.Buffer
		cmd := exec.CommandContext(t.Context(), exe, "demo")
		cmd.Stdout, cmd.Stderr = &stdout, &stderr
		cmd.Env = append(os.Environ(), "TMPDIR="+t.TempDir()) // a demo that fails keeps its data
		err := cmd.Run()
		report := stdout.String() + stderr.String()
		if doubled := !strings.Contains(report, " 0 doubled"); (err != nil) != c.fails || doubled != c.fails {
			t.Errorf("with %s: %v\n%s", c.tag, err, report)
		}
		t.Logf("with %s:\n%s", c.tag, report)
	}
}
