package call

import (
	"context"
	nethttp "net/http"
	"strconv"
	"strings"
	"time"
)

// A client may say how many seconds it waits for an answer: "Prefer: wait=3" (RFC 7240 §4.3). So it hears in time what keeps
// this member from answering, and can ask another one.
type preferredKey struct{}

func withPreferredWait(ctx context.Context, r *nethttp.Request) context.Context {
	for preference := range strings.SplitSeq(strings.Join(r.Header.Values("Prefer"), ","), ",") {
		name, value, _ := strings.Cut(strings.TrimSpace(preference), "=")
		if seconds, err := strconv.ParseUint(value, 10, 16); strings.EqualFold(name, "wait") && err == nil && seconds > 0 {
			return context.WithValue(ctx, preferredKey{}, time.Duration(seconds)*time.Second)
		}
	}
	return ctx
}

// WithTimeout limits how long a request waits for the cluster: to limit, or to what the client prefers if that is less.
func WithTimeout(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	if preferred, ok := ctx.Value(preferredKey{}).(time.Duration); ok {
		limit = min(limit, preferred)
	}
	return context.WithTimeout(ctx, limit)
}
