package node

import (
	"bytes"
	"fmt"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/bbolt"

	"printq/queue"
)

// clusterWithLines returns a cluster whose lines are on disk only, in several groups, and those lines.
func clusterWithLines(t *testing.T) (*cluster, []queue.Line) {
	c := newCluster(t)
	c.all()
	for i := range 4 {
		_, err := c.h.nodes[1].Propose(t.Context(), setPrinter(fmt.Sprint("ward", i), fmt.Sprint("tray:/tray", i)), nil)
		noError(t, err)
		time.Sleep(2 * time.Second)
	}
	c.restart()
	time.Sleep(5 * time.Second)
	lines, err := c.h.nodes[1].currentStore().Lines(1, 1000)
	noError(t, err)
	return c, lines
}

// rewriteGroups replaces each group of lines. A group's number counts from 0.
func rewriteGroups(t *testing.T, s *boltStore, change func(number int, key, record []byte) []byte) {
	t.Helper()
	noError(t, s.db.Update(func(tx *bbolt.Tx) error {
		var groups [][2][]byte
		b := tx.Bucket([]byte(queue.Lines))
		for key, record := b.Cursor().First(); key != nil; key, record = b.Cursor().First() {
			groups = append(groups, [2][]byte{bytes.Clone(key), bytes.Clone(record)})
			noError(t, b.Delete(key))
		}
		for i, g := range groups {
			noError(t, b.Put(g[0], change(i, g[0], g[1])))
		}
		return nil
	}))
}

func damageText(_ int, _, record []byte) []byte {
	return bytes.ReplaceAll(record, []byte(`"type"`), []byte(`"typo"`))
}

func wantLines(t *testing.T, s *boltStore, want []queue.Line) {
	t.Helper()
	if got, err := s.Lines(1, len(want)); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %d lines, want the %d from before: %v", len(got), len(want), err)
	}
}

func TestDamagedLinesAreRepaired(t *testing.T) {
	for name, damage := range map[string]func(int, []byte, []byte) []byte{
		"every group": damageText,
		"older release": func(i int, key, record []byte) []byte {
			record, _ = cutChecksum(record)
			return damageText(i, key, record)
		},
		"key": func(i int, key, record []byte) []byte {
			if i == 1 {
				key[7]--
			}
			return record
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, lines := clusterWithLines(t)
				defer c.end()
				n := c.h.nodes[1]
				c.h.cutAll(true)
				rewriteGroups(t, n.currentStore(), damage)
				_ = n.CheckLines(t.Context())
				time.Sleep(5 * time.Second)
				if n.lineDamage() == nil {
					t.Error("no alarm while no other member answers")
				}
				c.h.cutAll(false)
				time.Sleep(15 * time.Second)
				wantLines(t, n.currentStore(), lines)
				noError(t, n.lineDamage())
			})
		})
	}
}

// The receiver has the only sound copy.
func TestSnapshotSpreadsNoDamagedLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, lines := clusterWithLines(t)
		defer c.end()
		rewriteGroups(t, c.h.nodes[1].currentStore(), damageText)
		rewriteGroups(t, c.h.nodes[2].currentStore(), damageText)
		n := c.h.nodes[3]
		_, err := n.fetchSnapshot(t.Context(), 1)
		noError(t, err)
		wantLines(t, n.staging.store, lines)
	})
}
