package connect

import "context"

// A LogReader hears from a client's Tail how reading goes. Any field may be nil.
type LogReader struct {
	// Reached gets the position from which to resume, whenever the lines that have arrived are handled. An error ends Tail.
	Reached func(from uint64, hash string) error
	// Interrupted is told why a followed log has stopped. Since somebody is told, Tail then outlasts any outage.
	Interrupted func(error)
	// Connected is told of each server that begins to send.
	Connected func(server string)
}

type logReaderKey struct{}

// WithLogReader returns a context for Tail.
func WithLogReader(ctx context.Context, r LogReader) context.Context {
	return context.WithValue(ctx, logReaderKey{}, r)
}

// LogReaderOf returns what WithLogReader was given, or the zero LogReader.
func LogReaderOf(ctx context.Context) LogReader {
	r, _ := ctx.Value(logReaderKey{}).(LogReader)
	return r
}
