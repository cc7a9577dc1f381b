package boltfile

import (
	"bytes"
	"context"
	"errors"
	"io"
	"sync"

	"go.etcd.io/bbolt"
)

// A frozen is the transaction that all reads of a frozen DB share.
type frozen struct {
	ctx context.Context

	mu sync.Mutex // guards tx, which bbolt does not make safe for concurrent use
	tx *bbolt.Tx  // nil: it has ended
}

// Freeze returns a read-only DB that shows the file as it is now, without copying it. That DB must be closed. It ends earlier
// when ctx ends or db is closed, and reads then fail with the cause.
//
// While it lasts, db does not reuse the pages that it shows. A write that needs a larger memory map waits for it to end, and
// all other transactions wait for that write.
func (db *DB) Freeze(ctx context.Context) (*DB, error) {
	tx, err := db.begin(false)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	f := &frozen{ctx: ctx, tx: tx}
	detach := context.AfterFunc(db.open, func() { cancel(context.Cause(db.open)) })
	context.AfterFunc(ctx, f.end)
	return &DB{file: db.file, pageSize: db.pageSize, frozen: f, cancel: func(cause error) { detach(); cancel(cause); f.end() }}, nil
}

func (f *frozen) end() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.tx != nil {
		_ = f.tx.Rollback()
		f.tx = nil
	}
}

func (f *frozen) view(path string, fn func(*bbolt.Tx) error) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err := context.Cause(f.ctx); err != nil {
		return err
	}
	return Guard(path, func() error { return fn(f.tx) })
}

// Content returns the bytes of the file that a frozen DB shows, and their number. Unlike bbolt's WriteTo, it holds no lock
// between two reads, so the DB can end at once, however slow the reader is.
func (db *DB) Content() (content io.Reader, size int64, err error) {
	metas := prefix{limit: 2 * int(db.pageSize)}
	err = db.View(func(tx *bbolt.Tx) error {
		size = tx.Size()
		if _, err := tx.WriteTo(&metas); len(metas.bytes) < metas.limit {
			return err
		}
		return nil
	})
	pages := io.NewSectionReader(db.file, int64(metas.limit), size-int64(metas.limit))
	return io.MultiReader(bytes.NewReader(metas.bytes), frozenPages{db.frozen.ctx, pages}), size, err
}

// A prefix keeps the first bytes that are written to it, and refuses the rest.
type prefix struct {
	bytes []byte
	limit int
}

func (p *prefix) Write(b []byte) (int, error) {
	if len(p.bytes)+len(b) > p.limit {
		return 0, io.ErrShortWrite
	}
	p.bytes = append(p.bytes, b...)
	return len(b), nil
}

// frozenPages reads pages of the file. They are valid only if the frozen DB has not ended by the end of the read.
type frozenPages struct {
	ctx context.Context
	r   io.Reader
}

func (p frozenPages) Read(b []byte) (int, error) {
	n, err := p.r.Read(b)
	if ended := context.Cause(p.ctx); ended != nil {
		return 0, ended
	}
	return n, err
}

// CheckPages checks a frozen DB as [Open] checks a file. It reads all pages, and holds no lock meanwhile.
func (db *DB) CheckPages() error {
	var root uint64
	var size int64
	if err := db.View(func(tx *bbolt.Tx) error { root, size = rootPage(tx), tx.Size(); return nil }); err != nil {
		return err
	}
	err := db.checkTree(root, size)
	if ended := context.Cause(db.frozen.ctx); ended != nil { // the pages may have been reused
		return ended
	}
	return err
}

var errClosed = errors.New("the database was closed")

// Close ends the DBs that were frozen from db, and closes db.
func (db *DB) Close() error {
	db.cancel(errClosed)
	if db.frozen != nil {
		return nil
	}
	return db.DB.Close()
}
