// Package compat tests that the current code opens the data of every release. It also joins a cluster of the last
// release, and keeps that release's commands, routes and JSON fields. See "Compatibility" in CHANGELOG.md.
//
// The steps that an administrator takes are in docs/operating/upgrade.md.
package compat
