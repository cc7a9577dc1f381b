// Package decision provides ordered decision tables. A table is a list of named cases, and the first case that matches decides.
//
// Package decisiontest checks a table against all its inputs, and generates its documentation.
package decision

import "slices"

// A Condition is a statement about facts of type F.
type Condition[F any] struct {
	Text  string // for the manual, such as "the counter went back"
	Holds func(F) bool
}

// Is returns a condition. holds must be pure, and must accept all facts, including those that an earlier row decides.
func Is[F any](text string, holds func(F) bool) Condition[F] { return Condition[F]{text, holds} }

// A Row is one case. It matches if all of its conditions hold, and none of its exceptions.
type Row[F, V any] struct {
	Name                   string
	Conditions, Exceptions []Condition[F]
	Verdict                V
	Why                    string
}

// When begins a row, as in When(name, a, b).Unless(c).Then(verdict, why).
func When[F, V any](name string, conditions ...Condition[F]) Row[F, V] {
	return Row[F, V]{Name: name, Conditions: conditions}
}

// Unless returns the row with these exceptions.
func (r Row[F, V]) Unless(exceptions ...Condition[F]) Row[F, V] {
	r.Exceptions = exceptions
	return r
}

// Then returns the row with its verdict, and the sentence that justifies it.
func (r Row[F, V]) Then(verdict V, why string) Row[F, V] {
	r.Verdict, r.Why = verdict, why
	return r
}

// Matches reports whether the row applies to the facts.
func (r *Row[F, V]) Matches(facts F) bool {
	holds := func(c Condition[F]) bool { return c.Holds(facts) }
	fails := func(c Condition[F]) bool { return !c.Holds(facts) }
	return !slices.ContainsFunc(r.Conditions, fails) && !slices.ContainsFunc(r.Exceptions, holds)
}

// A Table is a list of rows that covers all facts.
type Table[F, V any] []Row[F, V]

// Decide returns the verdict of the first row that matches. It panics if there is none.
func (t Table[F, V]) Decide(facts F) V {
	for i := range t {
		if t[i].Matches(facts) {
			return t[i].Verdict
		}
	}
	panic("decision: no row matches")
}
