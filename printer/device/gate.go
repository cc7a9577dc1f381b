package device

import "context"

// This file lets a print agent suspend the writing of a unit, while the device continues to watch its printer.

type gateKey struct{}

// WithGate returns a context in which GateClosed calls closed.
func WithGate(ctx context.Context, closed func() bool) context.Context {
	return context.WithValue(ctx, gateKey{}, closed)
}

// GateClosed reports whether the next bytes of a unit must wait. A device calls it before each write, until it returns false or ctx ends.
func GateClosed(ctx context.Context) bool {
	closed, ok := ctx.Value(gateKey{}).(func() bool)
	return ok && closed()
}
