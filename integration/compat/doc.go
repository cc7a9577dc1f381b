// Package compat tests that the current code is compatible with every release: it opens their data, joins their
// clusters, and keeps their commands, routes, JSON fields and Go API. See "Compatibility" in CHANGELOG.md.
package compat
