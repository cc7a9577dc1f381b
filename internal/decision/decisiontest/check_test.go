package decisiontest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"printq/internal/decision"
)

func TestFaultsAreFound(t *testing.T) {
	when := decision.When[int, string]
	even := decision.Is("even", func(n int) bool { return n%2 == 0 })
	zero := decision.Is("zero", func(n int) bool { return n == 0 })
	nine := decision.Is("nine", func(n int) bool { return n == 9 })
	rest := when("rest").Then("no", "Why.")
	for want, table := range map[string]decision.Table[int, string]{
		``:                             {when("a", even).Unless(zero).Then("yes", "Why."), rest},
		`no row matches 1`:             {when("a", even).Then("yes", "Why.")},
		`row "a" is never chosen`:      {rest, when("a").Then("yes", "Why.")},
		`row "a" changes no result`:    {when("a", zero).Then("yes", "Why."), when("b", even).Then("yes", "Why."), rest},
		`row "a" does not need "even"`: {when("a", even, zero).Then("yes", "Why."), rest},
		`row "a" does not need "nine"`: {when("a", even).Unless(nine).Then("yes", "Why."), rest},

		`row "rest" needs a name of its own and an explanation`: {when("rest", even).Then("yes", "Why."), rest},
	} {
		found := faults(table, slices.Values([]int{0, 1, 2}), func(verdict string, _ int) string { return verdict })
		if got := strings.Join(found, "; "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestCombinations(t *testing.T) {
	var f struct {
		n    int
		a, b bool
	}
	got := fmt.Sprint(slices.Collect(Combinations(&f, OneOf(&f.n, 1, 2), AtMost(1, &f.a, &f.b))))
	if got != "[{1 true false} {2 true false} {1 false true} {2 false true} {1 false false} {2 false false}]" {
		t.Error(got)
	}
}
