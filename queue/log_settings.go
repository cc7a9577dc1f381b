package queue

import (
	"cmp"
	"time"

	"printq/queue/queuepb"
)

// Defaults and limits of [LogSettings]. There are minimums because notifications and the console need the newest lines.
const (
	defaultLogKeep  = 30 * 24 * time.Hour
	minLogKeep      = time.Hour
	MaxLogKeep      = 10 * 366 * 24 * time.Hour
	defaultLogLines = 1_000_000
	MinLogLines     = 10_000
	MaxLogLines     = 1_000_000_000
)

// A cluster that is created at [usageVersion] or later has these settings instead of the defaults. They keep the previous month's audit
// log lines until the current month is over, which takes up to 62 days, and for another week.
const (
	newLogKeep  = 70 * 24 * time.Hour
	newLogLines = 10_000_000
)

// LogSettings say how long the members keep the lines of the audit log, and whether the lines include job names.
type LogSettings struct {
	// A line is deleted when it is older than Keep, or not among the newest Lines.
	Keep  time.Duration
	Lines uint64
	// JobNames is false if new lines leave out the names of jobs, and the texts that may repeat them.
	JobNames bool
}

// logSettings is the form of LogSettings that the meta record stores. Zero values stand for the defaults.
type logSettings struct {
	keep      int64
	lines     uint64
	hideNames bool
}

// LogSettings returns the settings of the audit log.
func (s *State) LogSettings() LogSettings {
	return LogSettings{
		Keep: cmp.Or(time.Duration(s.log.keep), defaultLogKeep), Lines: cmp.Or(s.log.lines, defaultLogLines), JobNames: !s.log.hideNames,
	}
}

// setLog changes all the settings that a command names, or none.
func (t *transition) setLog(m *queuepb.SetLog) error {
	switch keep := time.Duration(m.Keep); {
	case keep != 0 && (keep < minLogKeep || keep > MaxLogKeep):
		return refuse("log-keep", keep)
	case m.Lines != 0 && (m.Lines < MinLogLines || m.Lines > MaxLogLines):
		return refuse("log-lines", MinLogLines, MaxLogLines, m.Lines)
	}
	before := t.LogSettings()
	t.log.keep, t.log.lines = cmp.Or(m.Keep, t.log.keep), cmp.Or(m.Lines, t.log.lines)
	if m.JobNames != nil {
		t.log.hideNames = !*m.JobNames
	}
	if now := t.LogSettings(); now != before {
		t.begin("log-set", "", 0)
		t.num("keep_ns", uint64(now.Keep))
		t.num("lines", now.Lines)
		t.flag("job_names", now.JobNames)
		t.cause(m.Cause)
		t.end()
	}
	return nil
}

// naming is like str, but omits the field if the log hides job names. It is for a job's name, and for any text that may contain the
// name. Clients often build idempotency keys from file names, and a device's messages may quote the job name.
func (t *transition) naming(field, text string) {
	if !t.log.hideNames {
		t.str(field, text)
	}
}
