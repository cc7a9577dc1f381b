package queue

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"printq/queue/queuepb"
)

func TestClearNewer(t *testing.T) {
	command := func(pool, value string) *queuepb.Command {
		return setPrinter("p", &queuepb.PrinterSettings{Pool: pool, Offers: []*queuepb.Option{{Name: "n", Value: value}}})
	}
	for field, want := range map[protoreflect.FullName]*queuepb.Command{
		"printq.queue.v1.Command.set_printer":  {},
		"printq.queue.v1.PrinterSettings.pool": command("", "v"),
		"printq.queue.v1.Option.value":         command("ordered", ""),
	} {
		since[field] = 7
		before, after := command("ordered", "v"), command("ordered", "v")
		clearNewer(before.ProtoReflect(), 6)
		clearNewer(after.ProtoReflect(), 7)
		delete(since, field)
		if !proto.Equal(before, want) || !proto.Equal(after, command("ordered", "v")) {
			t.Errorf("%s: {%v} before its version, {%v} in it", field, before, after)
		}
	}
}

// TestSchema fixes the commands, fields and keywords of each cluster version. One that was added without a version
// shows up in the first.
func TestSchema(t *testing.T) {
	for version := uint32(firstVersion); version <= Version; version++ {
		name, got := fmt.Sprintf("testdata/schema-v%d.txt", version), addedIn(version)
		if *write && version == Version {
			must(t, os.WriteFile(name, []byte(strings.Join(got, "\n")+"\n"), 0o644))
		}
		text, err := os.ReadFile(name)
		must(t, err)
		want := strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' })
		for _, line := range slices.Concat(got, want) {
			if !slices.Contains(want, line) {
				t.Errorf("version %d does not have %s: give it a new version in since or keywords", version, line)
			} else if !slices.Contains(got, line) {
				t.Errorf("version %d has lost %s", version, line)
			}
		}
	}
	// Records hold a command's options as they came, so an older program would store a field that a newer one clears.
	if new(queuepb.Option).ProtoReflect().Descriptor().Fields().Len() != 2 || new(queuepb.Warning).ProtoReflect().Descriptor().Fields().Len() != 3 {
		t.Error("Option and Warning cannot get a new field")
	}
}

// addedIn lists what a version added to the commands.
func addedIn(version uint32) []string {
	var before map[string]bool
	if version > firstVersion {
		before = schema(version - 1)
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(schema(version))), func(line string) bool { return before[line] })
}

func schema(version uint32) map[string]bool {
	lines := map[string]bool{}
	var walk func(protoreflect.MessageDescriptor)
	walk = func(m protoreflect.MessageDescriptor) {
		for i := range m.Fields().Len() {
			if f := m.Fields().Get(i); since[f.FullName()] <= version {
				lines[fmt.Sprintf("%s.%s = %d %s %s", m.Name(), f.Name(), f.Number(), f.Cardinality(), f.Kind())] = true
				if f.Message() != nil {
					walk(f.Message())
				}
			}
		}
	}
	walk(new(queuepb.Batch).ProtoReflect().Descriptor())
	for setting, values := range keywords {
		for value := range values {
			if (&State{version: version}).knows(setting, value) {
				lines[fmt.Sprintf("keyword %s %q", setting, value)] = true
			}
		}
	}
	return lines
}

func TestVersionIsHeld(t *testing.T) {
	w := newWorldAt(t, firstVersion)
	hold := func(hold bool) {
		w.must(&queuepb.Command{Body: &queuepb.Command_HoldVersion{HoldVersion: &queuepb.HoldVersion{Hold: hold}}})
	}
	hold(true)
	w.drain()
	// This program would end here, since it does not know the version.
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_RaiseVersion{RaiseVersion: &queuepb.RaiseVersion{Version: Version + 1}}}))
	if !w.VersionHeld() || w.Version() != firstVersion {
		t.Errorf("version %d, held %v", w.Version(), w.VersionHeld())
	}
	hold(false)
	if last := w.lines[len(w.lines)-1]; w.VersionHeld() || !strings.Contains(last, `"type":"version-released"`) {
		t.Errorf("held %v, and the last line is %s", w.VersionHeld(), last)
	}
}
