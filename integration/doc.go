// Package integration tests printq as a whole, with real processes, sockets, disks and signals.
//
// This package tests how a cluster is set up, and which packages may import each other. Every other subject has a
// package below it, which docs/internals/testing.md lists. They all start their clusters with package internal/harness.
//
// With -short only tests of a few seconds run. PRINTQ_LONG=1 runs all tests at full size. -artifacts keeps the
// members' output.
package integration
