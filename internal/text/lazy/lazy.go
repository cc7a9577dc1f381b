// Package lazy compiles regular expressions at their first use. Package-level expressions would otherwise take a third of
// the CPU time of every printq command.
package lazy

import (
	"regexp"
	"sync"
	"testing"
)

// A Regexp returns a compiled expression. Any goroutine may call it.
type Regexp func() *regexp.Regexp

// Compile returns the Regexp for expr, which panics if expr is not valid. In a test, Compile itself panics, so that an
// expression that is rarely used is checked too.
func Compile(expr string) Regexp {
	compiled := sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expr) })
	if testing.Testing() {
		compiled()
	}
	return compiled
}
