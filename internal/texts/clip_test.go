package texts

import "testing"

func TestUTF8(t *testing.T) {
	for _, c := range []struct {
		s    string
		n    int
		want string
	}{
		{"ward", 9, "ward"}, {"ward", 2, "wa"}, {"ward", 0, ""}, {"Müller", 2, "M"}, {"Müller", 3, "Mü"}, {"病棟", 5, "病"}, {"a\xffb", 9, "ab"},
	} {
		if got := Clip(c.s, c.n); got != c.want {
			t.Errorf("UTF8(%q, %d) = %q, want %q", c.s, c.n, got, c.want)
		}
	}
}
