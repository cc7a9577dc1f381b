// Package decisiontest checks decision tables against all their inputs, and generates their documentation.
package decisiontest

import (
	"fmt"
	"iter"
	"slices"
	"testing"

	"printq/internal/decision"
)

// Check fails the test if:
//   - an input has no row;
//   - a row is never chosen, or can be removed without changing a result;
//   - a row can lose a condition or an exception without changing a result;
//   - a row has no name of its own, or no explanation.
//
// result returns what a verdict means for an input.
func Check[F, V any, R comparable](t testing.TB, table decision.Table[F, V], inputs iter.Seq[F], result func(V, F) R) {
	t.Helper()
	for _, fault := range faults(table, inputs, result) {
		t.Error(fault)
	}
}

// A mutant is a row without one of its conditions or exceptions.
type mutant[F, V any] struct {
	decision.Row[F, V]
	index int
	lost  string
}

func mutantsOf[F, V any](table decision.Table[F, V]) (list []*mutant[F, V]) {
	for index, row := range table {
		for i, c := range row.Conditions {
			m := &mutant[F, V]{row, index, c.Text}
			m.Conditions = slices.Concat(row.Conditions[:i], row.Conditions[i+1:])
			list = append(list, m)
		}
		for i, c := range row.Exceptions {
			list = append(list, &mutant[F, V]{row.Unless(slices.Concat(row.Exceptions[:i], row.Exceptions[i+1:])...), index, c.Text})
		}
	}
	return list
}

// match returns the index of the first matching row that is not before from, or -1.
func match[F, V any](table decision.Table[F, V], from int, facts F) int {
	for i := from; i < len(table); i++ {
		if table[i].Matches(facts) {
			return i
		}
	}
	return -1
}

func faults[F, V any, R comparable](table decision.Table[F, V], inputs iter.Seq[F], result func(V, F) R) (found []string) {
	chosen := make([]bool, len(table))
	needed := make([]bool, len(table))
	mutants := mutantsOf(table)
	for facts := range inputs {
		i := match(table, 0, facts)
		if i < 0 {
			return []string{fmt.Sprintf("no row matches %+v", facts)}
		}
		differs := func(v V) bool { return result(v, facts) != result(table[i].Verdict, facts) }
		if !needed[i] {
			next := match(table, i+1, facts)
			chosen[i], needed[i] = true, next < 0 || differs(table[next].Verdict)
		}
		mutants = slices.DeleteFunc(mutants, func(m *mutant[F, V]) bool { return m.index < i && m.Matches(facts) && differs(m.Verdict) })
	}
	taken := map[string]bool{"": true}
	for i, row := range table {
		switch {
		case taken[row.Name], row.Why == "":
			found = append(found, fmt.Sprintf("row %q needs a name of its own and an explanation", row.Name))
		case !chosen[i]:
			found = append(found, fmt.Sprintf("row %q is never chosen", row.Name))
		case !needed[i]:
			found = append(found, fmt.Sprintf("row %q changes no result", row.Name))
		}
		taken[row.Name] = true
	}
	for _, m := range mutants {
		found = append(found, fmt.Sprintf("row %q does not need %q", m.Name, m.lost))
	}
	return found
}
