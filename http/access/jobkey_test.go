package access

import (
	"crypto/rand"
	"testing"
)

func TestShown(t *testing.T) {
	for key, want := range map[string]bool{
		rand.Text(): false,
		"3735928559-48879123-4027445261-912345678": false,
		"lpd/192.0.2.7/9f86d081/0/0":               false,
		"order-1042":                               true,
		"2027-01-15-1042":                          true,
		"0080001042-0000000010-20270115-00000001":  true,
		"01ARZ3NDEKTSV4RRFFQ69G5FAV":               true,
		"7c9e6679-7425-40de-944b-e07fc1f90ae7":     true,
	} {
		if got := ShownKey(key) == key; got != want {
			t.Errorf("%q is shown: %v, want %v", key, got, want)
		}
	}
}

func TestMatches(t *testing.T) {
	for key, want := range map[string]bool{
		"order-1": true, "order-1/12": true, "order-12": false, "order-1/": true, "order-1/return": true, "order-1-return": false, "Order-1": false, "": false,
	} {
		if got := KeyMatches(key, "order-1"); got != want {
			t.Errorf("%q matches: %v, want %v", key, got, want)
		}
	}
}
