package texts

import (
	"regexp"
	"sync"
	"testing"
)

// This file compiles regular expressions at their first use. Package-level expressions would otherwise take a third of
// the CPU time of every printq command.

// A Regexp returns a compiled expression. Any goroutine may call it.
type Regexp func() *regexp.Regexp

// LazyRegexp returns the Regexp for expr, which panics if expr is not valid. In a test, LazyRegexp itself panics, so that an
// expression that is rarely used is checked too.
func LazyRegexp(expr string) Regexp {
	compiled := sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expr) })
	if testing.Testing() {
		compiled()
	}
	return compiled
}
