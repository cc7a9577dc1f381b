// Package boltfile opens bbolt files so that damage is an error. bbolt trusts its pages: it panics or faults on a file that is
// truncated or corrupt. Values have no checksum there, so callers must check their own.
package boltfile

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"runtime/debug"
	"syscall"

	"go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"

	"printq/internal/disk"
)

// ErrDamaged is wrapped by errors that the content of a file causes. They name the file.
var ErrDamaged = errors.New("damaged")

// Damaged returns an ErrDamaged.
func Damaged(path string, cause error) error {
	return fmt.Errorf("%s is %w: %w", path, ErrDamaged, cause)
}

// A DB is a bbolt.DB whose View and Update return ErrDamaged instead of panicking.
type DB struct {
	*bbolt.DB
	file     *os.File
	pageSize int64

	open   context.Context // ends at Close
	cancel context.CancelCauseFunc
	frozen *frozen // nil unless Freeze has made this DB
}

// Open is bbolt.Open for a private file, after a check of its pages. A missing or empty file is a new database.
func Open(path string, o bbolt.Options) (*DB, error) {
	if info, err := os.Stat(path); err == nil && info.Size() > 0 {
		// To open a file for writing, bbolt walks it in a goroutine of its own, whose panic nobody can recover.
		db, err := open(path, bbolt.Options{ReadOnly: true, Timeout: o.Timeout})
		if err != nil {
			return nil, err
		}
		if err := errors.Join(db.View(db.checkPages), db.Close()); err != nil {
			return nil, err
		}
	}
	return open(path, o)
}

func open(path string, o bbolt.Options) (*DB, error) {
	db := new(DB)
	db.open, db.cancel = context.WithCancelCause(context.Background())
	o.OpenFile = func(name string, flag int, mode fs.FileMode) (_ *os.File, err error) {
		db.file, err = os.OpenFile(name, flag, mode)
		return db.file, err
	}
	err := Guard(path, func() (err error) {
		db.DB, err = bbolt.Open(path, 0o600, &o)
		if _, system := errors.AsType[syscall.Errno](err); err != nil && o.ReadOnly && !system && !errors.Is(err, berrors.ErrTimeout) {
			return Damaged(path, err)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	db.pageSize = int64(db.Info().PageSize)
	return db, nil
}

// Missing reports whether the file was deleted, renamed or replaced since it was opened.
func (db *DB) Missing() bool { return disk.Missing(db.file) }

// Guard calls fn, which interprets the content of a file, and turns a panic or a memory fault into ErrDamaged.
func Guard(path string, fn func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		switch x := recover().(type) {
		case nil:
		case interface{ Addr() uintptr }:
			err = Damaged(path, errors.New("a page of it cannot be read"))
		default:
			err = Damaged(path, fmt.Errorf("%v", x))
		}
	}()
	return fn()
}

// View calls fn in a transaction that only reads.
func (db *DB) View(fn func(*bbolt.Tx) error) error {
	if db.frozen != nil {
		return db.frozen.view(db.file.Name(), fn)
	}
	return db.transact(false, fn)
}

// ViewBucket is View for one bucket. It does not call fn if there is no such bucket.
func (db *DB) ViewBucket(name []byte, fn func(*bbolt.Bucket) error) error {
	return db.View(func(tx *bbolt.Tx) error {
		if b := tx.Bucket(name); b != nil {
			return fn(b)
		}
		return nil
	})
}

// Update calls fn in a transaction, and commits that unless fn fails.
func (db *DB) Update(fn func(*bbolt.Tx) error) error { return db.transact(true, fn) }

func (db *DB) begin(write bool) (*bbolt.Tx, error) {
	// Begin reads the meta pages under a lock that a panic would never release.
	if valid, err := db.validMetas(); err == nil && valid == 0 {
		return nil, Damaged(db.file.Name(), errors.New("its meta pages are missing or corrupt"))
	}
	return db.Begin(write)
}

// transact avoids bbolt's Update, which walks the whole file after a panic.
func (db *DB) transact(write bool, fn func(*bbolt.Tx) error) error {
	tx, err := db.begin(write)
	if err != nil {
		return err
	}
	return Guard(db.file.Name(), func() error {
		defer func() { _ = tx.Rollback() }()                             // fails after Commit
		if err := fn(tx); errors.Is(err, berrors.ErrIncompatibleValue) { // a bucket has lost its flag
			return Damaged(db.file.Name(), err)
		} else if err != nil || !write {
			return err
		}
		db.AllocSize = int(min(tx.Size(), 16<<20)) // a small file grows in small steps, even if its memory map is large
		return tx.Commit()
	})
}
