package printersetting

import (
	"reflect"
	"strings"
)

// field returns the setting's field in the struct that v points to: alias_of is AliasOf, and ttl is TTL or Ttl.
func (s *Setting) field(v any) reflect.Value {
	at := reflect.ValueOf(v).Elem()
	index, known := s.indexes.Load(at.Type())
	if !known {
		f, ok := at.Type().FieldByNameFunc(func(name string) bool { return strings.EqualFold(name, strings.ReplaceAll(s.Name, "_", "")) })
		if !ok {
			panic(at.Type().String() + " has no field for the printer setting " + s.Name)
		}
		index = f.Index
		s.indexes.Store(at.Type(), index)
	}
	return at.FieldByIndex(index.([]int))
}

// get returns the value of the setting's field. T may be the underlying type of the field's.
func get[T any](s *Setting, from any) T {
	return s.field(from).Convert(reflect.TypeFor[T]()).Interface().(T)
}

func (s *Setting) set(in, value any) { s.field(in).Set(reflect.ValueOf(value)) }
