// Package wine runs Windows builds of printq and of its tests under Wine, on Linux.
//
// Each test gets a prefix of its own, so tests can install the same service at the same time. The package's TestMain must call
// harness.Main or harness.IsolatedMain. Tests skip if Wine or MinGW is missing, and fail instead with PRINTQ_WINE=required.
package wine
