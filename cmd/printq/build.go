package main

import (
	"fmt"
	"runtime/debug"
	"strings"
	"time"
)

// A build is what the go command has recorded about this program. What it has not recorded is zero.
type build struct {
	version  string
	commit   string
	time     time.Time // of the commit
	modified bool      // the working tree differed from the commit
}

func thisBuild() build {
	info, _ := debug.ReadBuildInfo()
	return buildOf(version, info)
}

// buildOf combines the linker's version with the build info, which may be nil.
func buildOf(linked string, info *debug.BuildInfo) build {
	b := build{version: linked}
	if info == nil {
		return b
	}
	if linked == unknownVersion && strings.HasPrefix(info.Main.Version, "v") { // else it is "(devel)"
		b.version = info.Main.Version[1:]
	}
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			b.commit = s.Value
		case "vcs.time":
			b.time, _ = time.Parse(time.RFC3339, s.Value)
		case "vcs.modified":
			b.modified = s.Value == "true"
		}
	}
	return b
}

// String returns the version as its first word, and then the commit if it is known.
func (b build) String() string {
	if b.commit == "" {
		return b.version
	}
	details := fmt.Sprintf("commit %.12s", b.commit)
	if !b.time.IsZero() {
		details += ", " + b.time.UTC().Format(time.DateOnly)
	}
	if b.modified {
		details += ", modified"
	}
	return b.version + " (" + details + ")"
}
