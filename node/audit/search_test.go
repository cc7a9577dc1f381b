package audit

import (
	"encoding/json"
	"os"
	"testing"
)

func TestCases(t *testing.T) {
	text, err := os.ReadFile("testdata/cases.json")
	if err != nil {
		t.Fatal(err)
	}
	var cases []struct {
		Name, Query string
		Fields      []string
		Match       bool
	}
	if err := json.Unmarshal(text, &cases); err != nil || len(cases) == 0 {
		t.Fatalf("%d cases, %v", len(cases), err)
	}
	for _, c := range cases {
		if got := ParseSearch(c.Query).Matches(c.Fields...); got != c.Match {
			t.Errorf("%s: %q in %q: got %v", c.Name, c.Query, c.Fields, got)
		}
	}
}
