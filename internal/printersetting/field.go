package printersetting

import (
	"cmp"
	"reflect"
	"strings"

	"printq/http/api"
	"printq/queue"
	"printq/queue/queuepb"
)

// fields has the index of a setting's field in each struct that has one.
type fields map[reflect.Type][]int

// complete fills in the names that rows leave out, and finds their fields: alias_of is AliasOf, and ttl is TTL or Ttl.
func complete(table []*Setting) []*Setting {
	for _, s := range table {
		s.Column = cmp.Or(s.Column, s.Name)
		s.Flag = cmp.Or(s.Flag, strings.ReplaceAll(s.Name, "_", "-"))
		s.fields = fields{}
		goName := strings.ReplaceAll(s.Name, "_", "")
		for _, v := range []any{(*api.PrinterSettings)(nil), (*queuepb.PrinterSettings)(nil), (*queue.Settings)(nil), (*api.Printer)(nil)} {
			if f, ok := reflect.TypeOf(v).Elem().FieldByNameFunc(func(name string) bool { return strings.EqualFold(name, goName) }); ok {
				s.fields[reflect.TypeOf(v)] = f.Index
			}
		}
	}
	return table
}

// field returns the setting's field in the struct that v points to.
func (s *Setting) field(v any) reflect.Value {
	index, ok := s.fields[reflect.TypeOf(v)]
	if !ok {
		panic(reflect.TypeOf(v).String() + " has no field for the printer setting " + s.Name)
	}
	return reflect.ValueOf(v).Elem().FieldByIndex(index)
}

// get returns the value of the setting's field. T may be the underlying type of the field's.
func get[T any](s *Setting, from any) T {
	return s.field(from).Convert(reflect.TypeFor[T]()).Interface().(T)
}

func (s *Setting) set(in, value any) { s.field(in).Set(reflect.ValueOf(value)) }
