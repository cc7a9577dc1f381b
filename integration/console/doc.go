// Package console tests the web console of a running cluster in Chromium, with a pointer and by keyboard. axe-core checks
// its accessibility.
package console
