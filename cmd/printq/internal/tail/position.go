package tail

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"

	"printq/internal/disk"
	"printq/internal/texts"
)

// A Position is the last line that a reader has handled. Its file holds these fields as the line itself does.
type Position struct {
	Seq  uint64 `json:"seq"`
	Hash string `json:"hash,omitempty"` // empty: not known
}

// ReadPosition returns the position in a file, or nil if there is no such file.
func ReadPosition(path string) (*Position, error) {
	if info, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err == nil && !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s cannot keep a position: it is not a regular file", path)
	}
	text, err := texts.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read the position: %w", err)
	}
	p := &Position{Seq: math.MaxUint64}
	err = json.Unmarshal(text, p)
	if _, errHash := hex.DecodeString(p.Hash); err != nil || p.Seq >= math.MaxInt64 || errHash != nil || p.Hash != "" && len(p.Hash) != len(Start) {
		return nil, fmt.Errorf(`%s holds no position: put the last line that you have into it, or its {"seq":SEQ,"hash":"HASH"}, or delete it to start at --from`, path)
	}
	return p, nil
}

// Save replaces a file. After a crash it holds this position or an earlier one.
func (p Position) Save(path string) error {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	text, _ := json.Marshal(p) // cannot fail: a number and a string
	err := disk.WritePrivate(path, "."+filepath.Base(path)+"-", append(text, '\n'), os.Rename)
	if err == nil {
		err = disk.SyncDir(filepath.Dir(path))
	}
	if err != nil {
		return fmt.Errorf("save the position in %s: %w", path, err)
	}
	return nil
}
