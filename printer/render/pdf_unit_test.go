package render

import "testing"

func FuzzUserUnit(f *testing.F) {
	for saved, want := range map[string]float64{
		"": 1, "/UserUnit 2.5>>": 2.5, "/UserUnit .5/A": 0.5, "/UserUnit 0>>": 1, "/UserUnit 75001>>": 1, "/UserUnit 1.2.3": 1,
		"/UserUnit 7 0 R >>\n17 0 obj\n3\n7 0 obj\n 10\n": 10, "/UserUnit 7 0 R >>": 1,
	} {
		if got := userUnit([]byte(saved)); got != want {
			f.Errorf("%q has the unit %v, want %v", saved, got, want)
		}
		f.Add([]byte(saved))
	}
	f.Fuzz(func(t *testing.T, saved []byte) {
		if unit := userUnit(saved); !(0 < unit && unit <= maxUnit) {
			t.Errorf("got %v", unit)
		}
	})
}
