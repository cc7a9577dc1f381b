package access

import (
	"cmp"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// logEvery is the least time between two warnings with the same message.
const logEvery = 10 * time.Second

// failures counts failed sign-ins, and logs some of them on this member. They never reach the replicated log, which
// strangers could fill.
type failures struct {
	count  *prometheus.CounterVec
	logger *slog.Logger

	mu       sync.Mutex         // guards warnings
	warnings map[string]warning // by message, so that wrong passwords do not hide an outage of the directory
}

// A warning says when a message was last logged, and how often it has been left out since.
type warning struct {
	logged time.Time
	silent int
}

func newFailures(logger *slog.Logger) *failures {
	return &failures{logger: logger, warnings: map[string]warning{}, count: prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "printq_sign_in_failures_total", Help: "Requests with an access token, a password or a session that does not count, by reason.",
	}, []string{"reason"})}
}

// add records a failed sign-in and returns err.
func (f *failures) add(c *Caller, reason string, err error) error {
	f.count.WithLabelValues(reason).Inc()
	attrs := []any{"reason", reason, "from", c.Addr, "via", c.Via}
	if r, ok := errors.AsType[*refusal](err); ok && r.kind == ErrUnavailable {
		attrs = append(attrs, "error", r.cause)
	}
	f.log("sign-in failed", attrs...)
	return err
}

// ProviderFailed counts a sign-in at an OpenID provider that has failed, and logs some of them with the attributes.
func (g *Gate) ProviderFailed(c *Caller, reason string, attrs ...any) {
	g.failures.count.WithLabelValues(reason).Inc()
	g.failures.log("sign-in failed", append([]any{"reason", reason, "from", c.Addr, "via", c.Via}, attrs...)...)
}

// log writes a warning, unless there has been one with this message just now. The message must be a constant.
func (f *failures) log(message string, attrs ...any) {
	f.mu.Lock()
	defer f.mu.Unlock()
	last := f.warnings[message]
	if now := time.Now(); now.Sub(last.logged) >= logEvery {
		f.logger.Warn(message, append(attrs, "more_since_last", last.silent)...)
		last = warning{logged: now}
	} else {
		last.silent++
	}
	f.warnings[message] = last
}

// failed counts and logs the error of a person's sign-in, and returns it. It does nothing if err is nil. The user name is not logged,
// since people type their password there by mistake.
func (g *Gate) failed(c *Caller, err error) error {
	if _, refused := errors.AsType[*refusal](err); !refused {
		return err
	}
	return g.failures.add(c, cmp.Or(Code(err), "expired"), err)
}

// Collector returns the number of failed sign-ins as a metric.
func (g *Gate) Collector() prometheus.Collector { return g.failures.count }
