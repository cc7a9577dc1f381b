package access

import (
	"reflect"

	"printq/internal/texts"
)

// redactTokens replaces the tokens in all texts below v, which is in the given field of a command or of one of its messages.
// It names no message, so that it also covers new ones. Unlike protoreflect, package reflect allocates nothing for this.
func (c *Caller) redactTokens(v reflect.Value, message reflect.Type, field int) {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		c.redactTokens(v.Elem(), message, field)
	case reflect.Slice:
		if v.Len() > 0 && v.Index(0).Kind() != reflect.Uint8 {
			for i := range v.Len() {
				c.redactTokens(v.Index(i), message, field)
			}
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if f := v.Field(i); f.CanSet() {
				c.redactTokens(f, v.Type(), i)
			}
		}
	case reflect.String:
		text := texts.RedactTokens(v.String())
		if text == v.String() {
			return
		}
		if name := message.Field(field).Name; c.Name != "" && (name == "User" || name == "For") {
			text = c.Name // CUPS repeats the user name that it signs in with, which may be a token
		}
		v.SetString(text)
	}
}
