package members

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// TestWrongUse starts members with wrong flags or data. Each must say in one line what is wrong and what to do, and
// must have changed nothing.
func TestWrongUse(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	c := harness.StartCluster(ctx, t)
	down := c.Others(c.Leader(ctx))[0]
	c.Kill(down)
	up := c.Others(down)[0]
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	fresh := filepath.Join(c.Dir, "fresh")
	cluster := fmt.Sprintf("%d=%s", down.ID, down.Peer)
	// serve returns a correct command line with changes.
	serve := func(changes ...string) []string {
		args := []string{"serve", "--id", fmt.Sprint(down.ID), "--data", fresh, "--http", down.Addr, "--peer", down.Peer, "--exit-with-stdin"}
		return append(args, changes...)
	}
	for _, u := range []struct {
		name  string
		args  []string
		code  int
		words []string
	}{
		{"the port for clients is taken", serve("--cluster", cluster, "--http", taken.Addr().String()), 1, []string{"--http", "another port"}},
		{"the port for members is taken", serve("--cluster", cluster, "--peer", taken.Addr().String()), 1, []string{"--peer", "another port"}},
		{"the directory of another member", serve("--data", down.Dir, "--id", "9"), 1, []string{"--data", "--id"}},
		{"the directory of a member that runs", serve("--data", up.Dir), 1, []string{"in use", "--data"}},
		{"an empty directory and no --cluster", serve(), 1, []string{"--cluster"}},
		{"a list without this member", serve("--cluster", "7="+down.Peer), 1, []string{"--cluster", "must name this member"}},
		{"a list that is none", serve("--cluster", "host:1"), 2, []string{"--cluster", "ID=HOST:PORT"}},
		{"an unknown flag", serve("--clutser", cluster), 2, []string{"--clutser", "--help"}},
		{"an unknown command", []string{"sevre"}, 2, []string{"sevre", "--help"}},
		{"no --id", []string{"serve", "--data", fresh}, 2, []string{"--id"}},
		{"no --data", []string{"serve", "--id", "1"}, 2, []string{"--data"}},
		{"the port for raw documents is taken", serve("--cluster", cluster, "--raw", taken.Addr().String()+"=labels"), 1, []string{"--raw", "another port"}},
		{"the port for lpd is taken", serve("--cluster", cluster, "--lpd", taken.Addr().String()), 1, []string{"--lpd", "another port"}},
		{"raw documents for no printer", serve("--cluster", cluster, "--raw", "127.0.0.1:0"), 2, []string{"--raw", "HOST:PORT=PRINTER"}},
		{"raw documents for a printer without a name", serve("--cluster", cluster, "--raw", "127.0.0.1:0="), 2, []string{"--raw", "names no printer"}},
		{"the port for ipp is taken", serve("--cluster", cluster, "--ipp", taken.Addr().String()), 1, []string{"--ipp", "another port"}},
		{"a certificate without a key", serve("--cluster", cluster, "--tls-cert", "a"), 2, []string{"--tls-cert", "--tls-key"}},
		{"a certificate that is none", serve("--cluster", cluster, "--tls-cert", "a", "--tls-key", "b"), 2, []string{"--tls-cert", "no such file"}},
		{"documents from no place", serve("--cluster", cluster, "--fetch-from", "docs.example"), 2, []string{"--fetch-from", "http://HOST/FOLDER/"}},
		{"a log level that is none", serve("--cluster", cluster, "--log-level", "loud"), 2, []string{"--log-level"}},
	} {
		t.Run(u.name, func(t *testing.T) {
			before := snapshotOf(t, down.Dir)
			harness.WantFailure(t, harness.Command(ctx, t, u.args...), u.code, u.words...)
			if _, err := os.Stat(fresh); err == nil {
				t.Errorf("it made %s: %s", fresh, snapshotOf(t, fresh))
				os.RemoveAll(fresh)
			}
			if after := snapshotOf(t, down.Dir); after != before {
				t.Errorf("it touched the directory:\n%s\nbefore:\n%s", after, before)
			}
		})
	}
	c.Start(down)
	c.Audit(ctx)
}

// TestOtherCluster starts a member with the data directory of another cluster, whose members had the same addresses.
func TestOtherCluster(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 40*time.Second)
	c := harness.StartCluster(ctx, t)
	stranger := c.Members[2]
	c.Kill(c.Members...)
	kept := filepath.Join(c.Dir, "kept")
	if err := os.Rename(stranger.Dir, kept); err != nil {
		t.Fatal(err)
	}
	for _, m := range c.Others(stranger) {
		if err := os.RemoveAll(m.Dir); err != nil {
			t.Fatal(err)
		}
	}
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	c.Kill(stranger)
	if err := os.Rename(stranger.Dir, stranger.Dir+"-own"); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(kept, stranger.Dir); err != nil {
		t.Fatal(err)
	}
	before := snapshotOf(t, stranger.Dir)
	harness.WantFailure(t, harness.Command(ctx, t, c.ServeArgs(stranger)...), 1, "cluster", "--data")
	if after := snapshotOf(t, stranger.Dir); after != before {
		t.Errorf("it touched the directory:\n%s\nbefore:\n%s", after, before)
	}
}

// snapshotOf returns the names, sizes and checksums of all files below a directory.
func snapshotOf(t *testing.T, dir string) string {
	t.Helper()
	var b strings.Builder
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || d.Type() == fs.ModeSocket {
			return err
		}
		content, err := os.ReadFile(path)
		fmt.Fprintf(&b, "%s %d %x\n", path, len(content), sha256.Sum256(content))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return b.String()
}
