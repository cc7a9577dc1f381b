package queue

import (
	"maps"
	"time"

	"printq/queue/queuepb"
)

// This file accounts for disk space, and decides what can be deleted early when space is short (R33).

// A Footprint is what the jobs of one printer keep on each member's disk.
type Footprint struct {
	// Jobs counts the jobs that have not ended. Bytes is the size of their documents and of open uploads. A reprint shares the
	// document of its original job, so it adds no bytes.
	Jobs, Bytes int64
	// KeptJobs and KeptBytes count the ended jobs whose documents are still kept.
	KeptJobs, KeptBytes int64
	// Removed is set if the printer no longer exists.
	Removed bool
}

// Footprint returns the disk usage of a printer, which may have been removed.
func (s *State) Footprint(printer string) Footprint {
	f := s.footprintOfJobs(printer)
	for _, u := range s.uploads {
		if u.Printer == printer {
			f.Bytes += int64(u.Bytes)
		}
	}
	return f
}

func (s *State) footprintOfJobs(printer string) (f Footprint) {
	if p := s.printers[printer]; p != nil {
		f.Jobs, f.Bytes = int64(p.live()), p.bytes
	} else {
		f.Removed = true
	}
	if i, found := s.ended.find(printer); found {
		f.KeptJobs, f.KeptBytes = s.ended.byPrinter[i].kept, s.ended.byPrinter[i].keptBytes
	}
	return f
}

// Footprints returns the disk usage of all printers that use any space, keyed by name.
func (s *State) Footprints() map[string]Footprint {
	all := s.footprints(s.footprintOfJobs)
	for _, u := range s.uploads {
		if f, ok := all[u.Printer]; ok {
			f.Bytes += int64(u.Bytes)
			all[u.Printer] = f
		}
	}
	maps.DeleteFunc(all, func(_ string, f Footprint) bool { return f.Jobs+f.Bytes+f.KeptJobs == 0 })
	return all
}

// footprints collects the result of the given function for each printer that exists or has ended jobs.
func (s *State) footprints(of func(printer string) Footprint) map[string]Footprint {
	all := map[string]Footprint{}
	for name := range s.printers {
		all[name] = of(name)
	}
	for _, p := range s.ended.byPrinter {
		all[p.printer] = of(p.printer)
	}
	return all
}

// Live returns the number of jobs that have not ended.
func (s *State) Live() int { return s.live }

// ownBytes returns the size of a job's document, or 0 if the job shares the document of an earlier job.
func ownBytes(j *Job) int64 {
	if j.Of != 0 {
		return 0
	}
	return int64(j.Bytes)
}

// abandonedAfter replaces the timeout UploadIdle while space is short. Uploads are then often refused halfway, and each of them leaves
// its chunks behind.
const abandonedAfter = time.Minute

// Dispensable returns what the leader should propose to drop if space is short: the documents of at most limit canceled jobs, and
// abandoned uploads. It returns nil if there is nothing.
func (s *State) Dispensable(now time.Time, limit int) *queuepb.Expire {
	m := &queuepb.Expire{ForSpace: true, Documents: appendDue(nil, &s.ended.canceled, limit, func(*finished) bool { return true })}
	for _, u := range s.idleUploads(func(start, _ int64) bool { return now.UnixNano()-start >= int64(abandonedAfter) }) {
		m.Uploads = append(m.Uploads, u.Id)
	}
	if len(m.Documents)+len(m.Uploads) == 0 {
		return nil
	}
	return m
}
