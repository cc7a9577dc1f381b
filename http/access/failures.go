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

// expired records the use of a token that has expired, and returns the refusal. Other failures do not keep its name out of the log.
func (f *failures) expired(c *Caller, token string) error {
	f.count.WithLabelValues("expired").Inc()
	f.logAs("token "+token, "sign-in failed", "reason", "expired", "from", c.Addr, "via", c.Via, "token", token)
	return refuse(ErrSignIn, "the access token of %s has expired: an administrator makes a new one with printq token new %[1]s --rotate", token)
}

// ProviderFailed counts a sign-in at an OpenID provider that has failed, and logs some of them with the attributes.
func (g *Gate) ProviderFailed(c *Caller, reason string, attrs ...any) {
	g.failures.count.WithLabelValues(reason).Inc()
	g.failures.log("sign-in failed", append([]any{"reason", reason, "from", c.Addr, "via", c.Via}, attrs...)...)
}

// log writes a warning, unless there has been one with this message just now. The message must be a constant.
func (f *failures) log(message string, attrs ...any) { f.logAs(message, message, attrs...) }

// logAs is log for warnings that are told apart by a key, which strangers must not be able to choose.
func (f *failures) logAs(key, message string, attrs ...any) {
	f.mu.Lock()
	defer f.mu.Unlock()
	last := f.warnings[key]
	if now := time.Now(); now.Sub(last.logged) >= logEvery {
		f.logger.Warn(message, append(attrs, "more_since_last", last.silent)...)
		last = warning{logged: now}
	} else {
		last.silent++
	}
	f.warnings[key] = last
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
