package legacy

import (
	"io"

	"printq/log"
)

// unchanged is a directory of log files that drops all writes. The log repairs its end when it is opened, but does not read
// the repairs back.
type unchanged struct{ log.FS }

func (u unchanged) Open(name string) (log.File, error) {
	f, err := u.FS.Open(name)
	if err != nil {
		return nil, err
	}
	return unchangedFile{f}, nil
}

func (unchanged) Create(string) (log.File, error) { return unchangedFile{}, nil }
func (unchanged) Rename(_, _ string) error        { return nil }
func (unchanged) Remove(string) error             { return nil }
func (unchanged) SyncDir() error                  { return nil }

// An unchangedFile is a file that drops all writes. Without a file it is empty.
type unchangedFile struct{ file log.File }

func (unchangedFile) WriteAt(p []byte, _ int64) (int, error) { return len(p), nil }
func (unchangedFile) Truncate(int64) error                   { return nil }
func (unchangedFile) Sync() error                            { return nil }

func (f unchangedFile) ReadAt(p []byte, off int64) (int, error) {
	if f.file == nil {
		return 0, io.EOF
	}
	return f.file.ReadAt(p, off)
}

func (f unchangedFile) Size() (int64, error) {
	if f.file == nil {
		return 0, nil
	}
	return f.file.Size()
}

func (f unchangedFile) Close() error {
	if f.file == nil {
		return nil
	}
	return f.file.Close()
}
