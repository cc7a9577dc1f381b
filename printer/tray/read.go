package tray

import (
	"bufio"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"printq/printer/device"
	"printq/queue"
)

// A Ledger is the content of a tray's ledger.
type Ledger struct {
	Epoch   string
	Cluster string
	// High is the highest token that was opened, Mark the last page that came out.
	High queue.Token
	Mark device.Mark
	// Pages that came out, in that order.
	Pages []Page
	// Ignored lines do not count. They are in the ledger's order.
	Ignored []Ignored
}

// A Page is a page that came out.
type Page struct {
	Line        int // its line in the ledger, from 1
	Epoch       string
	Token       queue.Token
	Attempt     uint64
	Job         uint64
	Copy, Page  int
	Bytes       int64
	SHA256      [32]byte
	First, Last bool
	// Path is the page's file. It is empty if there is none, which may happen while the tray is printing.
	Path string
}

// An Ignored line does not count. Err is device.ErrStale or device.ErrRefused and says why.
type Ignored struct {
	Line int
	Text string
	// Page is set if the line is a page that did not come out. Token is its token.
	Page  bool
	Token queue.Token
	Err   error
}

// Read reads the ledger of the tray in dir. The tray may be printing meanwhile. If the tray was never opened, the
// error is fs.ErrNotExist.
func Read(dir string) (*Ledger, error) {
	f, err := os.Open(filepath.Join(dir, ledgerName))
	if err != nil {
		return nil, fmt.Errorf("read tray: %w", err)
	}
	defer f.Close()
	paths, err := pagePaths(dir)
	if err != nil {
		return nil, fmt.Errorf("read tray: %w", err)
	}
	l := new(Ledger)
	var s state
	lines := bufio.NewReaderSize(f, 64<<10)
	for n := 1; ; n++ {
		text, err := lines.ReadString('\n')
		if err == io.EOF {
			break
		} else if err != nil {
			return nil, fmt.Errorf("read tray: %w", err)
		}
		l.line(&s, n, strings.TrimSuffix(text, "\n"), paths)
	}
	l.Epoch = s.fence.Epoch
	l.Cluster = s.fence.Cluster
	l.High = s.fence.High
	l.Mark = s.fence.Mark
	return l, nil
}

func (l *Ledger) line(s *state, n int, text string, paths pageFiles) {
	if text == "" { // the newline after a fragment
		return
	}
	r := decode([]byte(text))
	verdict, err := s.apply(r)
	switch {
	case err == nil && verdict == device.Repeats:
		err = fmt.Errorf("%w: the page is out already", device.ErrRefused)
		fallthrough
	case err != nil:
		l.Ignored = append(l.Ignored, Ignored{Line: n, Text: text, Page: r.kind == page, Token: r.token, Err: err})
	case verdict == device.Prints:
		l.Pages = append(l.Pages, Page{
			Line: n, Epoch: s.fence.Epoch, Token: r.token, Attempt: r.attempt, Job: r.job, Copy: r.copy, Page: r.page,
			Bytes: r.bytes, SHA256: r.sha256, First: r.first, Last: r.last,
			Path: paths.of(r),
		})
	}
}

// pageFiles maps the names in pages/ and earlier/, without their extensions, to paths.
type pageFiles map[string][]string

func pagePaths(dir string) (pageFiles, error) {
	paths := pageFiles{}
	for _, sub := range []string{pagesDir, earlierDir} {
		entries, err := os.ReadDir(filepath.Join(dir, sub))
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return nil, err
		}
		for _, e := range entries {
			stem, _, _ := strings.Cut(e.Name(), ".")
			paths[stem] = append(paths[stem], filepath.Join(dir, sub, e.Name()))
		}
	}
	return paths, nil
}

// of returns the path of a page's file, or "". If jobs of the same number have left several, the content decides.
func (f pageFiles) of(r record) string {
	paths := slices.Concat(f[r.stem()], f[r.earlierStem()])
	for i, path := range paths {
		if i == len(paths)-1 {
			return path
		}
		if sum, err := checksum(os.Open(path)); err == nil && sum == r.sha256 {
			return path
		}
	}
	return ""
}

// Verify compares the page's file with the ledger.
func (p Page) Verify() error {
	if p.Path == "" {
		return fmt.Errorf("job %d copy %d page %d: its file is missing", p.Job, p.Copy, p.Page)
	}
	f, err := os.Open(p.Path)
	if err != nil {
		return err
	}
	defer f.Close()
	h := sha256.New()
	n, err := io.Copy(h, f)
	if err != nil {
		return err
	}
	if n != p.Bytes || [32]byte(h.Sum(nil)) != p.SHA256 {
		return fmt.Errorf("%s does not match ledger line %d", p.Path, p.Line)
	}
	return nil
}
