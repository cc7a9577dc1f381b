package main

import (
	"runtime/debug"
	"testing"
)

func TestBuild(t *testing.T) {
	clone := func(version, modified string) *debug.BuildInfo {
		return &debug.BuildInfo{Main: debug.Module{Version: version}, Settings: []debug.BuildSetting{
			{Key: "vcs.revision", Value: "0123456789abcdef0123"}, {Key: "vcs.time", Value: "2026-03-04T23:00:00Z"}, {Key: "vcs.modified", Value: modified},
		}}
	}
	for want, b := range map[string]build{
		"dev":   buildOf("dev", &debug.BuildInfo{Main: debug.Module{Version: "(devel)"}}),
		"1.0.0": buildOf("1.0.0", nil),
		"1.0.0 (commit 0123456789ab, 2026-03-04)":                 buildOf("1.0.0", clone("v0.9.0", "false")),
		"0.9.0+dirty (commit 0123456789ab, 2026-03-04, modified)": buildOf("dev", clone("v0.9.0+dirty", "true")),
	} {
		if b.String() != want {
			t.Errorf("got %s, want %s", b, want)
		}
	}
}
