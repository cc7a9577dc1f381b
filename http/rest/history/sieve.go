package history

import (
	"hash/crc32"
	"slices"
	"sync"

	"printq/node/audit"
	"printq/queue"
)

const (
	// blockLines is how many lines share one entry of an index. Block n begins at the seq n*blockLines.
	blockLines = 512
	// maxTerms bounds an index to 16 MiB. Each block counts blockOverhead terms more than it has.
	maxTerms, blockOverhead = 4 << 20, 16
	// maxNewBlocks is how many blocks one skip may add to an index. The search then reads on, and can report its progress.
	maxNewBlocks = 256
)

// An index has the sorted terms of each block that a search has passed. A term stands for some jobs or some names. The index
// is never stored, and never out of date, because committed lines do not change.
type index struct {
	mu     sync.Mutex // guards the fields below
	blocks map[uint64][]uint32
	size   int
}

func (x *index) get(n uint64) []uint32 {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.blocks[n]
}

func (x *index) put(n uint64, terms []uint32) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.blocks == nil || x.size > maxTerms { // this also drops the blocks whose lines are deleted
		x.blocks, x.size = map[uint64][]uint32{}, 0
	}
	x.blocks[n] = terms
	x.size += len(terms) + blockOverhead
}

// jobTerm is shared by neighboring jobs, which keeps the index small. Their lines are mostly in the same blocks.
func jobTerm(id uint64) uint32 { return uint32(id / 16) }

func nameTerm(name string) uint32 { return crc32.ChecksumIEEE([]byte(audit.Fold(name))) }

// A Sieve skips the blocks of lines that cannot matter to a search. The search must still check each line that it gets.
// A nil Sieve skips nothing.
type Sieve struct {
	log    *Reader
	index  *index
	wanted []uint32
	// appendTerms appends the terms of a line.
	appendTerms func(terms []uint32, l queue.Line) []uint32
}

// JobSieve returns a Sieve that keeps the lines about a job, and those that [Reprints] or [Deletes] report for it.
func (r *Reader) JobSieve(id uint64) *Sieve {
	return &Sieve{r, &r.log.jobs, []uint32{jobTerm(id)}, func(terms []uint32, l queue.Line) []uint32 {
		switch audit.Type(l.JSON) {
		case "reprint":
			terms = append(terms, jobTerm(audit.Number(l.JSON, "of")))
		case "expire":
			for _, id := range audit.Numbers(l.JSON, "finished") {
				terms = append(terms, jobTerm(id))
			}
		}
		if l.Job == 0 {
			return terms
		}
		return append(terms, jobTerm(l.Job))
	}}
}

// Next returns the seq from which a search of [from, to) must read on. If it skips lines, the result is below to.
func (s *Sieve) Next(from, to uint64) uint64 {
	for budget := maxNewBlocks; (from/blockLines+1)*blockLines < to && s.skips(from/blockLines, &budget); {
		from = (from/blockLines + 1) * blockLines
	}
	return from
}

// previous is Next for a search that reads backward. It returns the new end of the range.
func (s *Sieve) previous(from, to uint64) uint64 {
	for budget := maxNewBlocks; (to-1)/blockLines*blockLines > from && s.skips((to-1)/blockLines, &budget); {
		to = (to - 1) / blockLines * blockLines
	}
	return to
}

// skips reports whether block n has no wanted term. It takes one from the budget if it has to read the block.
func (s *Sieve) skips(n uint64, budget *int) bool {
	if s == nil || n*blockLines < s.log.Oldest || (n+1)*blockLines > s.log.End {
		return false
	}
	terms := s.index.get(n)
	if terms == nil && *budget > 0 {
		*budget--
		terms = s.add(n)
	}
	return terms != nil && !slices.ContainsFunc(s.wanted, func(term uint32) bool {
		_, found := slices.BinarySearch(terms, term)
		return found
	})
}

// add adds block n to the index, and returns its terms. It returns nil for a block with damage, deleted lines or the gap of a
// restore, which the search itself must see.
func (s *Sieve) add(n uint64) []uint32 {
	if !s.log.AwaitTurn() {
		return nil
	}
	lines, err := s.log.log.node.Lines(n*blockLines, blockLines)
	if err != nil || len(lines) < blockLines || lines[blockLines-1].Seq != (n+1)*blockLines-1 {
		return nil
	}
	var all []uint32
	for _, l := range lines {
		all = s.appendTerms(all, l)
	}
	if !s.log.AwaitTurn() { // the client has left, or a lookup has failed and terms may be missing
		return nil
	}
	slices.Sort(all)
	terms := append([]uint32{}, slices.Compact(all)...) // never nil, and without spare capacity
	s.index.put(n, terms)
	return terms
}
