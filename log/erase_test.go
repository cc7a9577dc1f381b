package log_test

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync"
	"testing"

	"go.etcd.io/raft/v3/raftpb"

	"printq/log"
	"printq/log/logtest"
)

// A spool is a log whose entries are a head of four bytes and some documents.
type spool struct {
	*log.Log
	t     *testing.T
	disk  *logtest.Disk
	opts  log.Options
	base  log.Base
	place map[string]spooled // of the documents that are retained
}

type spooled struct {
	index uint64
	part  log.Part
}

func newSpool(t *testing.T, segmentBytes int64) *spool {
	s := &spool{t: t, disk: logtest.New(), opts: log.Options{SegmentBytes: segmentBytes, CacheBytes: -1}, place: map[string]spooled{}}
	s.reopen()
	return s
}

func (s *spool) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *spool) reopen() {
	s.disk.Kill()
	s.Log = open(s.t, s.disk, s.base, s.opts)
	for _, at := range s.place {
		s.RetainPart(at.index, at.part)
	}
}

// add saves documents in one entry.
func (s *spool) add(documents ...string) {
	last, _ := s.LastIndex()
	s.must(saveDurably(s.Log, nil, []*raftpb.Entry{entryOf(last+1, 1, "head"+strings.Join(documents, ""))}))
	offset := uint32(4)
	for _, d := range documents {
		s.place[d] = spooled{last + 1, log.Part{Offset: offset, Length: uint32(len(d))}}
		s.RetainPart(last+1, s.place[d].part)
		offset += uint32(len(d))
	}
}

func (s *spool) release(document string) {
	s.ReleasePart(s.place[document].index, s.place[document].part)
	delete(s.place, document)
}

func (s *spool) tryErase() error {
	s.must(s.Seal())
	last, _ := s.LastIndex()
	s.base = log.Base{Index: last, Term: 1}
	s.must(s.SetBase(s.base))
	return errors.Join(s.Erase(s.t.Context(), func([]byte) int { return 4 }), s.Seal())
}

// erase erases, and checks that the retained documents can be read.
func (s *spool) erase() {
	s.t.Helper()
	s.must(s.tryErase())
	for d, at := range s.place {
		if got, err := s.read(at); got != d {
			s.t.Fatalf("document %.20q is %.20q, %v", d, got, err)
		}
	}
}

func (s *spool) read(at spooled) (string, error) {
	p := make([]byte, at.part.Length)
	n, err := s.ReadAt(at.index, p, int64(at.part.Offset))
	return string(p[:n]), err
}

// fileOf returns the name of a file that holds a text; empty: none does.
func (s *spool) fileOf(text string) string {
	for name, content := range s.disk.Files() {
		if bytes.Contains(content, []byte(text)) {
			return name
		}
	}
	return ""
}

func label(i int) string { return strings.Repeat(fmt.Sprintf("<label %d>", i), 10) }

// A large document stays where it is while its neighbours go, one after the other.
func TestEraseLeavesLargeDocumentsInPlace(t *testing.T) {
	s := newSpool(t, 64<<10)
	large := strings.Repeat("large", 8000)
	s.add(large)
	for i := 0; i < 20; i += 2 {
		s.add(label(i), label(i+1))
	}
	home := s.fileOf(large)
	for i := range 20 {
		at := s.place[label(i)]
		s.release(label(i))
		s.erase()
		if name := s.fileOf(label(i)); name != "" {
			t.Fatalf("label %d is still in %s", i, name)
		}
		if got, err := s.read(at); !errors.Is(err, log.ErrNotFound) {
			t.Fatalf("label %d reads as %q, %v", i, got, err)
		}
		if _, err := s.ReadParts(at.index, []log.Part{at.part}); !errors.Is(err, log.ErrNotFound) {
			t.Fatalf("the entry of label %d: %v", i, err)
		}
		if name := s.fileOf(large); name != home {
			t.Fatalf("the large document has moved from %s to %s", home, name)
		}
	}
	s.release(large)
	s.erase()
	if st := s.Stats(); st.Bytes > 100 {
		t.Errorf("nothing is retained: %+v", st)
	}
}

func TestEraseChangesNothingInAQuietLog(t *testing.T) {
	s := newSpool(t, 8<<10)
	for i := 0; i < 300; i += 3 {
		s.add(label(i), label(i+1), label(i+2))
		if i%33 == 0 {
			s.release(label(i))
		}
	}
	s.erase()
	before := s.disk.Files()
	for range 3 {
		s.erase()
		s.reopen()
	}
	if after := s.disk.Files(); !maps.EqualFunc(before, after, bytes.Equal) {
		t.Errorf("%d files have become %d others", len(before), len(after))
	}
}

// Each Seal of a trickling log makes a file, and each file is kept open.
func TestEraseKeepsFilesFew(t *testing.T) {
	s := newSpool(t, 1<<20)
	for i := range 200 {
		s.add(label(i))
		s.erase()
	}
	if files := s.disk.Files(); len(files) > 9 {
		t.Errorf("%d files", len(files))
	}
}

func TestEraseBesideDamage(t *testing.T) {
	s := newSpool(t, 64<<10)
	s.add("the damaged one", label(1))
	s.add(label(2), label(3))
	s.add(label(4))
	name := s.fileOf(label(1))
	s.must(s.disk.Flip(name, int64(bytes.Index(s.disk.Files()[name], []byte("damaged"))), 0))
	for _, i := range []int{1, 2, 4} {
		s.release(label(i))
	}
	if _, ok := errors.AsType[*log.DamageError](s.tryErase()); !ok {
		t.Error("the damage is not reported")
	}
	for _, i := range []int{1, 2, 4} {
		if name := s.fileOf(label(i)); name != "" {
			t.Errorf("label %d is still in %s", i, name)
		}
	}
	s.release("the damaged one")
	s.erase()
	if _, ok := s.disk.Files()[name]; ok {
		t.Errorf("%s stays, although nothing in it is needed", name)
	}
}

// Without room for a carry, Erase still overwrites what it can.
func TestEraseOnAFullDisk(t *testing.T) {
	s := newSpool(t, 64<<10)
	s.add(label(1))
	s.add(label(2))
	s.release(label(1))
	s.must(s.Seal())
	s.disk.SetCapacity(s.Stats().Bytes + 40)
	if err := s.tryErase(); err == nil || s.fileOf(label(1)) != "" {
		t.Errorf("error %v, and the label is in %q", err, s.fileOf(label(1)))
	}
	s.disk.SetCapacity(1 << 20)
	s.erase()
}

// A reader gets a document or ErrNotFound, never the zeros that take its place.
func TestReadersBesideErase(t *testing.T) {
	s := newSpool(t, 1<<20)
	s.add(strings.Repeat("large", 100_000))
	const labels = 200
	for i := 0; i < labels; i += 2 {
		s.add(label(i), label(i+1))
	}
	s.erase()
	places := maps.Clone(s.place)
	for i := 0; i < labels; i += 2 {
		done := make(chan struct{})
		var readers sync.WaitGroup
		for n := i; n < i+2; n++ {
			readers.Go(func() {
				for {
					select {
					case <-done:
						return
					default:
					}
					if got, err := s.read(places[label(n)]); got != label(n) && (n != i || !errors.Is(err, log.ErrNotFound)) {
						t.Errorf("label %d is %q, %v", n, got, err)
						return
					}
				}
			})
		}
		s.release(label(i))
		err := s.tryErase()
		close(done)
		readers.Wait()
		s.must(err)
	}
}
