// Package testsize tells tests which size of test run they are part of:
//
//	go test ./...                  quick
//	PRINTQ_FULL=1 go test ./...    full
//	PRINTQ_LONG=1 go test ./...    long, which includes full
//
// The race detector runs with PRINTQ_FULL=1 and -short. That run leaves out the tests that call [NeedFull], and includes the tests
// that call [SkipQuick].
//
// Call these functions inside a test. The result cache of go test does not notice variables that are read earlier.
package testsize

import (
	"hash/crc32"
	"os"
	"testing"
)

// Quick reports whether this is the default run, in which neither variable is set.
func Quick() bool { return os.Getenv("PRINTQ_FULL") != "1" && !Long() }

// Full reports whether tests run at their full size. It is false with -short.
func Full() bool { return !Quick() && !testing.Short() }

// Long reports whether the campaigns and the largest inputs run, too.
func Long() bool { return os.Getenv("PRINTQ_LONG") == "1" }

// SkipQuick skips the test in the quick run. Use it for slow tests that the race detector should see.
func SkipQuick(t testing.TB, why string) {
	t.Helper()
	if Quick() {
		t.Skip("needs PRINTQ_FULL=1: " + why)
	}
}

// NeedFull skips the test in the quick run and with -short.
func NeedFull(t testing.TB, why string) {
	t.Helper()
	if testing.Short() {
		t.Skip("needs PRINTQ_FULL=1 and no -short: " + why)
	}
	SkipQuick(t, why)
}

// NeedLong skips the test outside the long run.
func NeedLong(t testing.TB, why string) {
	t.Helper()
	if !Long() {
		t.Skip("needs PRINTQ_LONG=1: " + why)
	}
}

// Sample makes the quick run and the race detector test only one of the n variants of a scenario. The test of variant i, counted
// from 0, is skipped unless the scenario's name selects it. The choice is the same in every run. The long run tests all variants.
func Sample(t testing.TB, scenario string, i, n int) {
	t.Helper()
	if !isChosen(scenario, i, n) && !Long() {
		NeedFull(t, "this run tests a sample of these variants")
	}
}

// SampleFull is like [Sample] for the full run. It skips nothing in the other runs.
func SampleFull(t testing.TB, scenario string, i, n int) {
	t.Helper()
	if !isChosen(scenario, i, n) && Full() {
		NeedLong(t, "this run tests a sample of these variants")
	}
}

func isChosen(scenario string, i, n int) bool {
	return int(crc32.ChecksumIEEE([]byte(scenario))%uint32(n)) == i%n
}
