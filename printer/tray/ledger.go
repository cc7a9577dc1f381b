package tray

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"

	"printq/printer/device"
	"printq/queue"
)

const ledgerName = "ledger.ndjson"

// errLost means that a record was written but is not in the ledger as a line of its own.
var errLost = errors.New("the record is not in the ledger")

// A ledgerFile is the ledger's file and the meaning of what was read of it. Each line is read once. Other processes
// may append lines at any time.
type ledgerFile struct {
	path   string
	root   *os.Root // the tray's directory; nil: it is not open
	disk   syncer
	f      *os.File    // nil: not open
	info   os.FileInfo // of f when it was opened, to notice that path names another file
	state  state
	offset int64 // of the first line that was not read
	ragged bool  // the file may end in the middle of a line, so the next record begins with a newline

	// unsure means that lines we can read may not be durable, because a write or sync failed: ours, or another
	// process's before we opened the file. secure writes them again.
	unsure bool
	// last is the offset of the last line that counts. All before proven is durable, because an owner writes a line
	// only when the line before is durable.
	last, proven int64
	// unplaced holds for each token the last page that counts, if its file may not be in pages/ yet. Only the last
	// can be missing: an owner places each page before it begins the next.
	unplaced map[queue.Token]record
}

// A lineFunc is called with each line that is read, and the reason if it does not count.
type lineFunc func(r record, refusal error)

// refresh reads the lines that were appended since the last call. It returns device.ErrRefused if the ledger is not
// the file that was opened.
func (l *ledgerFile) refresh(line lineFunc) error {
	end, err := l.reopen(0)
	if err != nil {
		return err
	}
	return l.read(end, line)
}

// create is refresh, but creates the file if it does not exist.
func (l *ledgerFile) create() error {
	end, err := l.reopen(os.O_CREATE)
	if err != nil {
		return err
	}
	return l.read(end, nil)
}

// read reads the lines up to the offset end, where the file ends.
func (l *ledgerFile) read(end int64, line lineFunc) error {
	if end < l.offset {
		return fmt.Errorf("read ledger: %w", l.replaced("it has become shorter"))
	}
	lines := bufio.NewReader(io.NewSectionReader(l.f, l.offset, end-l.offset))
	for {
		text, err := lines.ReadBytes('\n')
		if err == io.EOF && l.offset+int64(len(text)) == end {
			l.ragged = len(text) > 0
			return nil
		} else if err != nil {
			return fmt.Errorf("read ledger: %w", err)
		}
		r, refusal := l.apply(text)
		if line != nil {
			line(r, refusal)
		}
	}
}

func (l *ledgerFile) apply(text []byte) (record, error) {
	r := decode(text[:len(text)-1])
	verdict, refusal := l.state.apply(r)
	switch {
	case refusal != nil:
	case r.kind == claim:
		l.last = l.offset
	case r.kind == page || r.kind == closing:
		l.proven, l.last = l.last, l.offset
	}
	if verdict == device.Prints {
		l.unplaced[r.token] = r
	}
	l.offset += int64(len(text))
	return r, refusal
}

// secure makes durable what was read.
func (l *ledgerFile) secure() error {
	if l.f == nil || !l.unsure {
		return nil
	}
	if l.offset > l.proven {
		if err := l.disk.rewrite(l.f, l.proven, l.offset); err != nil {
			return fmt.Errorf("write the ledger's end again: %w", err)
		}
	}
	l.unsure = false
	return nil
}

// reopen makes f the file that path names now, and returns its size.
func (l *ledgerFile) reopen(flag int) (size int64, err error) {
	now, err := os.Stat(l.path)
	switch {
	case err == nil && l.f != nil && os.SameFile(now, l.info):
		return now.Size(), nil
	case err != nil && !errors.Is(err, os.ErrNotExist):
		return 0, fmt.Errorf("look for the ledger: %w", err)
	case flag&os.O_CREATE == 0:
		return 0, fmt.Errorf("open ledger: %w", l.replaced("it is gone, or was replaced"))
	}
	l.close()
	f, err := l.root.OpenFile(ledgerName, os.O_RDWR|os.O_APPEND|flag, 0o600)
	if err != nil {
		return 0, fmt.Errorf("open ledger: %w", err)
	}
	info, err := f.Stat()
	if err == nil {
		err = l.disk.syncDir(l.root.Name())
	}
	if err != nil {
		_ = f.Close()
		return 0, fmt.Errorf("open ledger: %w", err)
	}
	l.f = f
	l.info = info
	l.unsure = true
	return info.Size(), nil
}

// close closes the file and forgets its meaning.
func (l *ledgerFile) close() {
	if l.f != nil {
		_ = l.f.Close()
	}
	*l = ledgerFile{path: l.path, root: l.root, disk: l.disk, unplaced: map[queue.Token]record{}}
}

func (l *ledgerFile) replaced(why string) error {
	l.close()
	return fmt.Errorf("%w: the ledger is not the one that was opened: %s", device.ErrRefused, why)
}

// append writes a record and makes it durable. A refusal says why the record does not count; every process that
// reads it comes to the same result. After any other error the record may be there or not.
func (l *ledgerFile) append(r record) (refusal, err error) {
	for range 3 { // again only if another writer died at this moment and left a fragment in front of the record
		if err := l.write(r); err != nil {
			return nil, err
		}
		found, others := false, false
		err := l.refresh(func(got record, why error) {
			switch {
			case found:
			case got == r:
				refusal, found = why, true
			default:
				others = true
			}
		})
		if err != nil {
			return nil, err
		}
		if found {
			l.unsure = others // lines that others wrote in the meantime may not be durable, and ours depends on them
			return refusal, l.secure()
		}
	}
	return nil, fmt.Errorf("append to ledger: %w", errLost)
}

func (l *ledgerFile) write(r record) error {
	b := r.encode()
	if l.ragged {
		b = append([]byte{'\n'}, b...)
	}
	l.unsure = true
	if _, err := l.f.Write(b); err != nil {
		return fmt.Errorf("append to ledger: %w", err)
	}
	if err := l.disk.sync(l.f); err != nil {
		return fmt.Errorf("sync ledger: %w", err)
	}
	return nil
}
