// Package winservice installs and runs this program as a Windows service. It also provides what systemd provides on Linux:
// a private directory, a log, a status line and a watchdog.
//
// The package is empty on other systems.
package winservice
