package boltfile

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/bbolt"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// fill writes an inline bucket, and one with branches and values of several pages.
func fill(tx *bbolt.Tx) error {
	for _, keys := range []int{2, 40} {
		b, err := tx.CreateBucketIfNotExists(fmt.Append(nil, keys))
		for i := 0; i < keys && err == nil; i++ {
			err = b.Put(fmt.Append(nil, i), make([]byte, i*i))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Damage is harmless or an ErrDamaged, whether it comes before the file is opened or after.
func TestDamage(t *testing.T) {
	const page = 1024
	options := bbolt.Options{NoFreelistSync: true, NoSync: true, NoGrowSync: true, PageSize: page}
	path := filepath.Join(t.TempDir(), "some.db")
	db, err := Open(path, options)
	must(t, err)
	must(t, errors.Join(db.Update(fill), db.Close()))
	whole, err := os.ReadFile(path)
	must(t, err)
	try := func(before []byte, cut int) bool {
		must(t, errors.Join(os.Remove(path), os.WriteFile(path, before, 0o600)))
		db, err := Open(path, options)
		if err == nil {
			must(t, os.Truncate(path, int64(cut)))
			err = errors.Join(db.Update(fill), db.Close())
		}
		if err != nil && (!errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), path)) {
			t.Fatal(err)
		}
		return err != nil
	}
	for size := 1; size < len(whole)-page; size += 257 {
		if !try(whole[:size], size) || !try(whole, size) {
			t.Errorf("%d of %d bytes pass", size, len(whole))
		}
	}
	found, random := 0, rand.New(rand.NewPCG(1, 2))
	for range 1500 {
		damaged := bytes.Clone(whole)
		damaged[random.IntN(len(whole)/page)*page+random.IntN(128)] ^= 1 << random.IntN(8)
		if try(damaged, len(whole)) {
			found++
		}
	}
	if found < 100 || try(whole, len(whole)) {
		t.Errorf("only %d flips are found, or a sound file is refused", found)
	}
}
