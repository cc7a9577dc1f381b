package node

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/node/consensus"
)

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Groups of older releases have no checksum, so only the hash chain tells.
func TestDamagedLineOfAnOlderRelease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.all()
		defer c.end()
		n := c.h.nodes[1]
		_, err := n.Propose(t.Context(), setPrinter("office", "tray:/tray"), nil)
		noError(t, err)
		time.Sleep(2 * time.Second)
		rewrite := func(old, text string) *bytes.Buffer {
			rewriteGroups(t, n.currentStore(), func(_ int, _, record []byte) []byte {
				record, _ = cutChecksum(record)
				return bytes.ReplaceAll(record, []byte(old), []byte(text))
			})
			backup := new(bytes.Buffer)
			noError(t, n.serveSnapshot(t.Context(), backup, func() {}))
			return backup
		}
		_, err = Verify(rewrite("office", "office"))
		noError(t, err)

		backup := rewrite("office", "offica")
		if _, err := Verify(bytes.NewReader(backup.Bytes())); !errors.Is(err, consensus.ErrDamagedLine) {
			t.Errorf("verify: %v", err)
		}
		if err := n.Backup(t.Context(), new(bytes.Buffer)); !errors.Is(err, consensus.ErrDamagedLine) {
			t.Errorf("backup: %v", err)
		}
		if alarms := strings.Join(n.Cluster().Alarms, "\n"); !strings.Contains(alarms, "breaks the hash chain") {
			t.Errorf("alarms: %s", alarms)
		}
		_, err = Restore(t.TempDir(), backup, nil)
		noError(t, err)
	})
}

// Whatever has happened to a file, a member runs or says what to do.
func TestStartWithDamagedFiles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.all()
		_, err := c.h.nodes[1].Propose(t.Context(), setPrinter("office", "tray:/tray"), nil)
		noError(t, err)
		for range 10 {
			c.print(c.h.nodes[1], "office", []byte("text"))
			time.Sleep(200 * time.Millisecond)
		}
		c.end()
		random, refused := rand.New(rand.NewPCG(3, 5)), 0
		for i := range 80 {
			dir := filepath.Join(c.dir, "copy")
			noError(t, errors.Join(os.RemoveAll(dir), os.CopyFS(dir, os.DirFS(c.data(1)))))
			files, _ := filepath.Glob(filepath.Join(dir, []string{"state-*.db", "log-*/*.seg"}[i%2]))
			path := files[random.IntN(len(files))]
			content, err := os.ReadFile(path)
			noError(t, err)
			at := random.IntN(len(content))
			for content[at] == 0 {
				at = random.IntN(len(content))
			}
			if content[at] ^= 1 << random.IntN(8); i%5 == 0 {
				content = content[:at]
			}
			noError(t, os.WriteFile(path, content, 0o600))
			n, err := New(Options{ID: 1, Dir: dir, SegmentBytes: 64 << 10})
			noError(t, err)
			ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
			err = n.Run(ctx, hubTransport{c.h, 1}, quietDriver{})
			if cancel(); err == nil {
				continue
			}
			if refused++; !strings.Contains(err.Error(), filepath.Base(path)) || !strings.Contains(err.Error(), "printq member replace 1") {
				t.Errorf("byte %d of %s: %v", at, path, err)
			}
		}
		if refused == 0 {
			t.Error("no damage is found")
		}
	})
}
