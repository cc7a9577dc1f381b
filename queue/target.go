package queue

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

// A Target is a webhook or a list of mail recipients. Its record also tracks which notifications have been delivered.
//
// Each event of a webhook, with its id, is a function of one audit log line. The id contains the line's hash, which differs after a
// restore. The leader records its progress after sending, at most once a second. Pauses after a failure live only in the leader's memory,
// so a failover ends them. A mail counts as told once one recipient has it.
type Target = queuepb.Target

// Limits of targets.
const (
	maxTargets = 32
	// maxTargetPrinters is the maximum number of names and prefixes in a target's list of printers.
	maxTargetPrinters = 256
	// maxTargetBytes is the maximum size of a target's encoded settings.
	maxTargetBytes = 64 << 10
	// MaxTold is the maximum number of open problems that a target remembers as already reported.
	MaxTold = 20_000
)

// ErrNoTarget is the kind of [Refusal] for a target that does not exist.
var ErrNoTarget = errors.New("no such notification target")

type target struct {
	record
	Target
	shared *Target // a copy for Targets; nil after a change
}

func (x *target) bucket() Bucket { return Targets }

func (x *target) key() []byte { return []byte(x.Settings.GetName()) }

// addTarget adds a target, which is notified of events from now on. The target's URL and secret are not written to the audit log.
func (t *transition) addTarget(m *queuepb.AddTarget) error {
	s := m.GetSettings()
	if err := t.checkTarget(s); err != nil {
		return err
	}
	t.begin("target-added", "", 0)
	t.str("name", s.Name)
	t.str("address", s.Address)
	t.strs("printers", s.Printers)
	t.strs("recipients", s.Mail.GetTo())
	t.cause(m.Cause)
	t.end()
	x := &target{Target: Target{Id: t.seq, Settings: proto.CloneOf(s), By: t.origin.By, Made: t.time, Cursor: t.seq}}
	t.targets[s.Name] = x
	t.touch(x)
	return nil
}

// checkTarget validates a target's settings. It does not parse addresses, because members that were built with different libraries
// could disagree about them.
func (t *transition) checkTarget(s *queuepb.TargetSettings) error {
	switch {
	case !isTokenName(s.GetName()):
		return refuse("target-name", s.GetName(), maxTokenName)
	case len(s.Printers) > maxTargetPrinters || proto.Size(s) > maxTargetBytes:
		return refuse("target-too-large", maxTargetPrinters, maxTargetBytes)
	case t.targets[s.Name] != nil:
		return refuse("target-exists", s.Name)
	case len(t.targets) >= maxTargets:
		return refuse("too-many-targets", len(t.targets))
	}
	for _, name := range s.Printers {
		if !strings.HasSuffix(name, "*") && t.printers[name] == nil {
			return refuse("no-printer", name)
		}
	}
	return nil
}

func (t *transition) removeTarget(m *queuepb.RemoveTarget) error {
	x := t.targets[m.Name]
	if x == nil {
		return refuse("no-target", m.Name)
	}
	delete(t.targets, m.Name)
	t.erase(x)
	t.begin("target-removed", "", 0)
	t.str("name", m.Name)
	t.cause(m.Cause)
	t.end()
	return nil
}

// resumeTarget makes the leader end the pause that follows a failed delivery. The request goes through the log, so that it reaches
// whichever member is the leader.
func (t *transition) resumeTarget(m *queuepb.ResumeTarget) error {
	x := t.targets[m.Name]
	if x == nil {
		return refuse("no-target", m.Name)
	}
	x.Resumed++
	x.shared = nil
	t.touch(x)
	return nil
}

// notified records how far the leader has got in notifying a target. It writes no audit log line, because each new line would advance
// every webhook's position in that log (Target.Cursor), and cause another Notified command. A void command also writes a line, so
// notified succeeds even if the target has been removed in the meantime.
func (t *transition) notified(m *queuepb.Notified) error {
	x := t.targets[m.Name]
	if x == nil || x.Id != m.Id {
		return nil
	}
	x.Cursor = max(x.Cursor, min(m.Cursor, t.seq))
	x.FailingSince, x.Failure = m.FailingSince, m.Failure
	if len(m.Began)+len(m.Ended) > 0 {
		ended := sortedSet(m.Ended)
		told := slices.DeleteFunc(sortedSet(append(x.Told, m.Began...)), func(key string) bool {
			_, found := slices.BinarySearch(ended, key)
			return found
		})
		x.Told = told[:min(len(told), MaxTold)]
	}
	x.shared = nil
	t.touch(x)
	return nil
}

func (l *loader) target(key, value []byte) error {
	x := &target{}
	l.targets[string(key)] = x
	return l.read(x, key, value)
}

// Targets returns all targets, sorted by name. The records are shared, and must not be changed.
func (s *State) Targets() []*Target {
	list := make([]*Target, 0, len(s.targets))
	for _, name := range slices.Sorted(maps.Keys(s.targets)) {
		x := s.targets[name]
		if x.shared == nil {
			x.shared = proto.CloneOf(&x.Target)
		}
		list = append(list, x.shared)
	}
	return list
}

// Covers reports whether a target receives notifications about a printer.
func Covers(s *queuepb.TargetSettings, printer string) bool {
	return len(s.Printers) == 0 || slices.ContainsFunc(s.Printers, func(pattern string) bool { return Matches(pattern, printer) })
}

// Matches reports whether pattern is the printer's name, or a prefix of that name followed by *.
func Matches(pattern, printer string) bool {
	prefix, many := strings.CutSuffix(pattern, "*")
	return pattern == printer || many && strings.HasPrefix(printer, prefix)
}
