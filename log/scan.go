package log

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"

	"go.etcd.io/raft/v3/raftpb"
)

// scanResult is the result of scanning an unsealed segment.
type scanResult struct {
	table  table
	hard   *raftpb.HardState // nil: none
	end    int64             // the offset at which the valid batches end
	erase  int64             // the bytes from end up to this offset must be erased; 0 if there are none
	marked bool              // the last batch is empty
	synced int64             // the offset up to which the file was synced, according to the last batch
}

// scanner reads the batches of one segment in order. It does not size its buffers by the lengths in the file, which may be corrupt.
type scanner struct {
	seg  *segment
	size int64
	at   int64
	r    *bufio.Reader
	scanResult
}

// errTorn means that the bytes at an offset are not a complete, valid batch.
var errTorn = errors.New("does not check")

const scanBuffer = 256 << 10

// scan reads a segment whose file header is valid. It returns a *DamageError if an invalid batch is known to have been synced.
func scan(s *segment) (scanResult, error) {
	c := &scanner{seg: s, size: s.size, at: fileHeaderSize}
	c.r = bufio.NewReaderSize(io.NewSectionReader(s, c.at, c.size-c.at), scanBuffer)
	for {
		c.end = c.at
		err := c.batch()
		if errors.Is(err, errTorn) {
			break
		}
		if err != nil {
			return scanResult{}, err
		}
	}
	var err error
	c.erase, err = findLaterBatches(s, c.end, c.at)
	return c.scanResult, err
}

// batch reads one batch. It adds the batch's contents to the scan's result only if the whole batch is valid.
func (c *scanner) batch() error {
	begin := c.at
	var head [batchHeaderSize]byte
	if err := c.read(head[:]); err != nil {
		return err
	}
	h, ok := decodeBatchHeader(head[:], c.seg.seed, begin)
	if !ok || int64(h.bytes) > c.size-c.at || int64(h.count)*recordHeaderSize > int64(h.bytes) {
		c.at = begin
		return errTorn
	}
	var entries []placed
	var hard *raftpb.HardState
	var sum uint32
	end := c.at + int64(h.bytes)
	for range h.count {
		record := c.at
		r, data, err := c.record(end)
		if err != nil {
			c.at = record
			return err
		}
		sum = crcOfCRC(sum, r.crc)
		switch r.kind {
		case recordEntry:
			entries = append(entries, placed{r.index, r.term, record})
		case recordHardState:
			hard = decodeHardState(data)
		default: // a seal that was not finished
			c.at = begin
			return errTorn
		}
	}
	if c.at != end || sum != h.sum {
		c.at = begin
		return errTorn
	}
	c.marked, c.synced = h.count == 0, int64(h.synced)
	if hard != nil {
		c.hard = hard
	}
	return c.take(entries)
}

type placed struct {
	index, term uint64
	at          int64
}

func (c *scanner) take(entries []placed) error {
	for _, e := range entries {
		if e.index == 0 || !c.table.empty() && e.index > c.table.last()+1 {
			return c.seg.damage(e.at, "entry leaves a gap")
		}
		c.table.cut(e.index)
		c.table.add(e.index, e.term, e.at)
	}
	return nil
}

// record reads one record, which must end at or before the offset end. It returns the data only for a hard state.
func (c *scanner) record(end int64) (recordHeader, []byte, error) {
	var head [recordHeaderSize]byte
	if end-c.at < recordHeaderSize {
		return recordHeader{}, nil, errTorn
	}
	if err := c.read(head[:]); err != nil {
		return recordHeader{}, nil, err
	}
	h := decodeRecordHeader(head[:])
	if padded(int64(h.bytes)) > end-c.at {
		return h, nil, errTorn
	}
	crc := headerCRC(head[:], c.seg.seed)
	var small [hardStateSize]byte
	data := small[:0]
	if h.kind == recordHardState && h.bytes == hardStateSize {
		data = small[:]
		if err := c.read(data); err != nil {
			return h, nil, err
		}
		crc = UpdateChecksum(crc, data)
	} else if err := c.skip(int64(h.bytes), &crc); err != nil {
		return h, nil, err
	}
	if crc != h.crc || h.kind == recordHardState && h.bytes != hardStateSize {
		return h, nil, errTorn
	}
	return h, data, c.skip(padded(int64(h.bytes))-int64(h.bytes), nil)
}

func (c *scanner) read(p []byte) error {
	n, err := io.ReadFull(c.r, p)
	c.at += int64(n)
	return tornAtEnd(err)
}

// skip reads past n bytes, and adds them to crc unless crc is nil.
func (c *scanner) skip(n int64, crc *uint32) error {
	for n > 0 {
		p, err := c.r.Peek(int(min(n, scanBuffer)))
		if err != nil {
			return tornAtEnd(err)
		}
		if crc != nil {
			*crc = UpdateChecksum(*crc, p)
		}
		n -= int64(len(p))
		c.at += int64(len(p))
		if _, err := c.r.Discard(len(p)); err != nil {
			return err
		}
	}
	return nil
}

// tornAtEnd converts an end of file to errTorn, because a batch that is cut short is torn. Other errors are returned unchanged.
func tornAtEnd(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return errTorn
	}
	return err
}

func crcOfCRC(sum, crc uint32) uint32 {
	var b [4]byte
	binary.LittleEndian.PutUint32(b[:], crc)
	return UpdateChecksum(sum, b[:])
}

// findLaterBatches searches the rest of a segment for valid batch headers. The argument end is the offset at which the unbroken run of
// valid batches stops. If a later header shows that the bytes there had been synced, findLaterBatches returns a *DamageError with the
// offset in the argument bad. Otherwise it returns the offset after the last header that it found, or 0 if it found none.
func findLaterBatches(s *segment, end, bad int64) (last int64, err error) {
	r := bufio.NewReaderSize(io.NewSectionReader(s, end, s.size-end), scanBuffer)
	for at := end; ; at += 8 {
		p, err := r.Peek(batchHeaderSize)
		if errors.Is(err, io.EOF) {
			return last, nil
		}
		if err != nil {
			return 0, err
		}
		if h, ok := decodeBatchHeader(p, s.seed, at); ok {
			if h.synced > uint64(end) {
				return 0, s.damage(bad, "a later batch says that this one had been synced")
			}
			last = at + batchHeaderSize
		}
		if _, err := r.Discard(8); err != nil {
			return 0, err
		}
	}
}
