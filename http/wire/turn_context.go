package wire

import "context"

type (
	linesKey struct{}
	placeKey struct{}
)

// WithLines returns the context for a listener whose connections join s.
func WithLines(ctx context.Context, s *Lines) context.Context {
	return context.WithValue(ctx, linesKey{}, s)
}

// LinesOf returns the lines of a listener's context, or nil.
func LinesOf(ctx context.Context) *Lines {
	s, _ := ctx.Value(linesKey{}).(*Lines)
	return s
}

// WithPlace returns the context for the connection that has the place p.
func WithPlace(ctx context.Context, p *Place) context.Context {
	return context.WithValue(ctx, placeKey{}, p)
}

// PlaceOf returns the place of a connection's context, or nil.
func PlaceOf(ctx context.Context) *Place {
	p, _ := ctx.Value(placeKey{}).(*Place)
	return p
}
