package decisiontest

import "iter"

// A Choice gives a variable each of its values in turn, and calls next for each. It stops, and returns false, once next does.
type Choice func(next func() bool) bool

// Combinations yields the value of facts for every combination of the choices, which change its fields.
func Combinations[F any](facts *F, choices ...Choice) iter.Seq[F] {
	return func(yield func(F) bool) {
		next := func() bool { return yield(*facts) }
		for _, choose := range choices {
			inner := next
			next = func() bool { return choose(inner) }
		}
		next()
	}
}

// OneOf tries each of the values.
func OneOf[T any](variable *T, values ...T) Choice {
	return func(next func() bool) bool {
		for _, *variable = range values {
			if !next() {
				return false
			}
		}
		return true
	}
}

// Flags tries every combination of the flags.
func Flags(flags ...*bool) Choice { return AtMost(len(flags), flags...) }

// AtMost tries every combination in which at most n of the flags are set.
func AtMost(n int, flags ...*bool) Choice {
	return func(next func() bool) bool { return setFlags(n, flags, next) }
}

func setFlags(n int, flags []*bool, next func() bool) bool {
	if len(flags) == 0 {
		return next()
	}
	*flags[0] = true
	if n > 0 && !setFlags(n-1, flags[1:], next) {
		return false
	}
	*flags[0] = false
	return setFlags(n, flags[1:], next)
}
