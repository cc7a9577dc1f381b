//go:build unix

package node

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/node/consensus"
)

func moveAway(path string) error { return os.Rename(path, path+".moved") }

func replaceByCopy(path string) error {
	if b, err := os.ReadFile(path); err == nil {
		return errors.Join(moveAway(path), os.WriteFile(path, b, 0o600))
	}
	return errors.Join(moveAway(path), os.CopyFS(path, os.DirFS(path+".moved")))
}

func TestOnlyMemberLosesFiles(t *testing.T) {
	for name, tc := range map[string]struct {
		pattern  string
		accident func(path string) error
		next     int // bytes of the next document; 0: the member is idle
	}{
		"directory deleted":                      {".", os.RemoveAll, 1},
		"directory deleted before a new segment": {".", os.RemoveAll, 8 << 10},
		"directory moved while idle":             {".", moveAway, 0},
		"directory replaced":                     {".", replaceByCopy, 1},
		"oldest segment deleted":                 {"log-*/*.seg", os.Remove, 1},
		"state replaced":                         {"state-*.db", replaceByCopy, 1},
		"manifest deleted":                       {"MANIFEST", os.Remove, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t)
				c.list, c.opts = map[uint64]string{1: addr(1)}, func(o *Options) { o.SegmentBytes = 8 << 10 }
				c.all()
				defer c.stop[1]() // it returns an error if the log has failed
				n := c.h.nodes[1]
				if _, err := n.Propose(t.Context(), setPrinter("p", "tray:/a"), nil); err != nil {
					t.Fatal(err)
				}
				c.print(n, "p", make([]byte, 8<<10))
				c.print(n, "p", []byte("begins a segment"))
				// The next change must give the directories another time, although the member's clock is virtual.
				for _, dir := range []string{c.data(1), n.dir.logs(n.manifest.Generation)} {
					if err := os.Chtimes(dir, time.Time{}, time.Now().Add(-time.Hour)); err != nil {
						t.Fatal(err)
					}
				}
				last := c.print(n, "p", []byte("x"))
				synctest.Wait()
				paths, _ := filepath.Glob(filepath.Join(c.data(1), tc.pattern))
				if err := tc.accident(paths[0]); err != nil {
					t.Fatal(err)
				}
				if doc := make([]byte, tc.next); tc.next > 0 {
					if _, err := n.Propose(t.Context(), submit("p", doc), doc); err == nil {
						t.Fatal("a job was acknowledged")
					}
				}
				time.Sleep(2 * time.Second)
				if alarms := n.Cluster().Alarms; len(alarms) != 1 || !strings.Contains(alarms[0], paths[0]) || !errors.Is(n.Ready(), consensus.ErrAllDataLost) {
					t.Fatalf("alarms %q, ready: %v", alarms, n.Ready())
				}
				var backup bytes.Buffer
				if err := n.Backup(t.Context(), &backup); err != nil {
					t.Fatal(err)
				}
				if saved, err := Verify(&backup); err != nil || saved.LastJob != last {
					t.Errorf("the backup has %+v: %v", saved, err)
				}
			})
		})
	}
}

func TestFollowerWithoutFilesMakesNoMajority(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.all()
		defer c.end()
		leader := c.leader()
		lost := leader.cfg.ID%3 + 1
		if err := errors.Join(c.stop[lost%3+1](), moveAway(c.data(lost))); err != nil {
			t.Fatal(err)
		}
		if _, err := leader.Propose(t.Context(), setPrinter("p", "tray:/a"), nil); err == nil {
			t.Error("a command was committed")
		}
	})
}
