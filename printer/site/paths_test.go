package site

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
)

func TestPathsOfAnotherSystem(t *testing.T) {
	policy, err := Options{Dir: "data"}.policy()
	if err != nil {
		t.Fatal(err)
	}
	own, foreign := []string{"file:/dev/ttyUSB0"}, []string{"file:COM3", "file:/com256", "file:/usb/04b8-0202/X1"}
	if runtime.GOOS == "windows" {
		own, foreign = foreign, own
	}
	h := newHeads("data", "shop", policy, "")
	for _, uri := range own {
		if _, err := h.open(uri); err != nil { // which does not connect
			t.Errorf("%s: %v", uri, err)
		}
	}
	for _, uri := range foreign {
		if _, err := h.open(uri); !strings.Contains(fmt.Sprint(err), "the site's computer") {
			t.Errorf("%s: %v", uri, err)
		}
	}
}
