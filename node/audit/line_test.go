package audit

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

const line = `{"seq":7,"index":9,"term":1,"time":"2026-11-01T23:30:00.000001Z","type":"start","job":12,"name":"a\",\"by\":\"eve\\","why":"x,","standby":"no",` +
	`"from":3,"finished":[4,5],"by_name":"Zoë <z>","of":6}`

func TestFields(t *testing.T) {
	for name, want := range map[string]string{"type": "start", "name": `a","by":"eve\`, "by": "", "by_name": "Zoë <z>", "from": "", "via": ""} {
		if got := Text([]byte(line), name); got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
	for name, want := range map[string]uint64{"job": 12, "of": 6, "name": 0, "after": 0} {
		if got := Number([]byte(line), name); got != want {
			t.Errorf("%s is %d, want %d", name, got, want)
		}
	}
	if got := Numbers([]byte(line), "finished"); !slices.Equal(got, []uint64{4, 5}) {
		t.Errorf("finished is %v", got)
	}
}

func TestRow(t *testing.T) {
	row := Row([]byte(line), time.FixedZone("", 3600))
	want := `["7" "2026-11-02T00:30:00+01:00" "12" "start" "" "" "Zoë <z>" "" "" "" "x," "a\",\"by\":\"eve\\" "" "{\"finished\":[4,5],\"from\":3,\"of\":6,\"standby\":\"no\"}"]`
	if got := fmt.Sprintf("%q", row); got != want || len(row) != len(Header()) {
		t.Error(got)
	}
}
