package printersetting

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"printq/http/api"
	"printq/queue"
	"printq/queue/queuepb"
)

// jsonNames returns the JSON names of the fields of T, without the exceptions, which are separated by spaces.
func jsonNames[T any](exceptions string) (names []string) {
	for _, f := range reflect.VisibleFields(reflect.TypeFor[T]()) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" && !slices.Contains(strings.Fields(exceptions), name) {
			names = append(names, name)
		}
	}
	return names
}

func TestEveryFieldHasARow(t *testing.T) {
	const status = "name device choices state reason pending held processing stopped needs_person warnings status etag created changed " +
		"redirect_to prints_at prints_at_location pause paused_by to_adopt only_holds aliases redirected_from low_supplies held_by operator_message unchecked last_job needs_attention"
	var stored []string
	fields := new(queuepb.PrinterSettings).ProtoReflect().Descriptor().Fields()
	for i := range fields.Len() {
		stored = append(stored, string(fields.Get(i).Name()))
	}
	for _, c := range []struct {
		of     string
		fields []string
		rows   []*Setting
	}{
		{"queuepb.PrinterSettings", stored, Stored},
		{"api.PrinterSettings", jsonNames[api.PrinterSettings]("device for why by"), Stored},
		{"api.Printer", jsonNames[api.Printer](status), Table},
	} {
		for _, name := range c.fields {
			if !slices.Contains(c.rows, Find(name)) {
				t.Errorf("the field %s of %s has no row", name, c.of)
			}
		}
		for _, s := range c.rows {
			if !slices.Contains(c.fields, s.Name) {
				t.Errorf("the row %s has no field in %s", s.Name, c.of)
			}
		}
	}
}

func TestRowsAreComplete(t *testing.T) {
	for _, s := range Table {
		for lack, is := range map[string]bool{
			"a Help with the flag's value in backquotes": s.Kind != State && strings.Count(s.Help, "`") != 2,
			"an Example":          s.Kind != State && s.Kind != Keyword && s.Example == "",
			"two Values":          s.Kind == Keyword && len(s.Values) < 2,
			"a Max and a Default": s.Kind == Duration && (s.Max == 0 || s.Default == ""),
			"an action":           s.Kind == State && s.On == "",
		} {
			if is {
				t.Errorf("%s needs %s", s.Name, lack)
			}
		}
	}
}

// An export of a printer that has only defaults is empty, so applying it pins none of them. Show panics if
// queue.Settings lacks a field.
func TestDefaultsAreEmptyCells(t *testing.T) {
	var p api.Printer
	Show(&p, new(queue.SettingsOf(&queuepb.PrinterSettings{InDoubt: "wait"})))
	for _, s := range Stored {
		if cell := s.Cell(&p); cell != "" {
			t.Errorf("the default of %s is exported as %q", s.Name, cell)
		}
	}
}
