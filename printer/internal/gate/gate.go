// Package gate lets a print agent suspend the writing of a unit, while the device continues to watch its printer.
package gate

import "context"

type key struct{}

// With returns a context in which Closed calls closed.
func With(ctx context.Context, closed func() bool) context.Context {
	return context.WithValue(ctx, key{}, closed)
}

// Closed reports whether the next bytes of a unit must wait. A device calls it before each write, until it returns false or ctx ends.
func Closed(ctx context.Context) bool {
	closed, ok := ctx.Value(key{}).(func() bool)
	return ok && closed()
}
