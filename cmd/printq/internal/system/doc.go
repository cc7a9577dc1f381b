// Package system has what a service needs from the operating system: user accounts, the service manager, a log that never blocks, and timers.
package system
