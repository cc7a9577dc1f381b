package clients

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"printq/integration/cups"
	"printq/integration/internal/harness"
)

// A scheduler is a private CUPS scheduler (cupsd) without privileges. Its configuration, spool and log are in a folder
// that is removed after the test.
type scheduler struct {
	t    *testing.T
	addr string
	dir  string
}

// cupsNeeds are the programs that the tests need (Debian: cups-daemon, cups-client).
var cupsNeeds = []string{"cupsd", "lpadmin", "lp", "lpoptions", "lpstat", "cancel", "lpmove", "cupsdisable", "cupsenable", "cupsaccept", "cupsreject"}

const (
	// nobody owns the scheduler if root runs the test, because cupsd refuses to print as root.
	nobody = 65534
)

// startCUPS starts a scheduler, and waits until it answers.
func startCUPS(ctx context.Context, t *testing.T, n harness.Launcher) *scheduler {
	t.Helper()
	for _, name := range cupsNeeds {
		if _, ok := harness.LookPath(name); !ok {
			harness.CUPSMissing(t, name)
		}
	}
	if _, err := os.Stat(filepath.Join(harness.CUPSBinaries, "backend", "ipp")); err != nil {
		harness.CUPSMissing(t, "CUPS's ipp backend")
	}
	dir, err := os.MkdirTemp("", "printq-cups-*") // the user nobody could not enter t.TempDir
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			log, _ := os.ReadFile(filepath.Join(dir, "error_log"))
			t.Logf("cupsd says:\n%s", log[max(0, len(log)-8000):])
		}
		os.RemoveAll(dir)
	})
	c := &scheduler{t, harness.FreeAddrs(t, 1)[0], dir}
	c.configure()
	c.run(n)
	harness.Until(ctx, t, "cupsd answers", func() bool {
		out, err := c.try(ctx, "lpstat", "-r") // it also succeeds if there is no scheduler
		return err == nil && strings.Contains(out, "is running")
	})
	return c
}

func (c *scheduler) configure() {
	c.t.Helper()
	for name, text := range map[string]string{
		"cups-files.conf": fmt.Sprintf("ServerBin %s\nDataDir /usr/share/cups\nServerRoot %[2]s\nDocumentRoot %[2]s\nStateDir %[2]s/state\nCacheDir %[2]s/cache\n"+
			"RequestRoot %[2]s/spool\nTempDir %[2]s/tmp\nAccessLog %[2]s/access_log\nErrorLog %[2]s/error_log\nPageLog %[2]s/page_log\n"+
			"User nobody\nGroup nogroup\nSystemGroup nogroup\n", harness.CUPSBinaries, c.dir),
		// CUPS retries after a broken connection, as docs/printing/clients.md recommends.
		"cupsd.conf": "Listen " + c.addr + "\nBrowsing Off\nWebInterface No\nDefaultAuthType None\nMaxJobs 0\nErrorPolicy retry-current-job\nJobRetryInterval 1\nLogLevel info\n" +
			"<Location />\nOrder allow,deny\nAllow all\n</Location>\n<Policy default>\nJobPrivateAccess all\nJobPrivateValues none\n" +
			"SubscriptionPrivateAccess all\nSubscriptionPrivateValues none\n<Limit All>\nOrder deny,allow\n</Limit>\n</Policy>\n",
	} {
		if err := os.WriteFile(filepath.Join(c.dir, name), []byte(text), 0o644); err != nil {
			c.t.Fatal(err)
		}
	}
	for _, sub := range []string{"state", "cache", "spool", "tmp"} {
		if err := os.Mkdir(filepath.Join(c.dir, sub), 0o755); err != nil {
			c.t.Fatal(err)
		}
	}
	if os.Getuid() != 0 {
		return
	}
	err := filepath.WalkDir(c.dir, func(path string, _ os.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return os.Chown(path, nobody, nobody)
	})
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *scheduler) run(n harness.Launcher) {
	c.t.Helper()
	path, _ := harness.LookPath("cupsd")
	cmd := exec.Command(path, "-f", "-c", filepath.Join(c.dir, "cupsd.conf"), "-s", filepath.Join(c.dir, "cups-files.conf"))
	harness.KillWithParent(cmd)
	if os.Getuid() == 0 {
		cmd.SysProcAttr.Credential = &syscall.Credential{Uid: nobody, Gid: nobody}
	}
	p, err := n.Begin(cmd)
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() {
		p.Terminate() // it ends its backends, too
		<-p.Ended
	})
}

// try runs one of CUPS's commands with this scheduler.
func (c *scheduler) try(ctx context.Context, name string, args ...string) (string, error) {
	path, _ := harness.LookPath(name)
	cmd := exec.CommandContext(ctx, path, args...)
	cmd.Env = append(os.Environ(), "CUPS_SERVER="+c.addr, "HOME="+c.dir, "LC_ALL=C", "CUPS_USER=ann")
	out, err := cmd.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%s %s: %w: %s", name, strings.Join(args, " "), err, out)
	}
	return string(out), err
}

func (c *scheduler) do(ctx context.Context, name string, args ...string) string {
	c.t.Helper()
	out, err := c.try(ctx, name, args...)
	if err != nil {
		c.t.Fatal(err)
	}
	return out
}

func (c *scheduler) addDriverless(ctx context.Context, name, uri string) {
	c.t.Helper()
	if err := (&cups.Scheduler{Dir: c.dir, Addr: c.addr}).AddDriverless(ctx, name, uri); err != nil {
		c.t.Fatal(err)
	}
}

// idle reports whether the scheduler has no jobs left.
func (c *scheduler) idle(ctx context.Context) bool {
	out, err := c.try(ctx, "lpstat", "-W", "not-completed", "-o")
	return err == nil && strings.TrimSpace(out) == ""
}

// file writes a document to a file that the commands can read.
func (c *scheduler) file(name, text string) string {
	c.t.Helper()
	path := filepath.Join(c.t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		c.t.Fatal(err)
	}
	return path
}
