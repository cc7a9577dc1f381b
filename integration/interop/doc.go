// Package interop prints through printer software that others wrote: LPrint, ippeveprinter and p910nd.
//
// Each program writes to a pseudo-terminal in place of a printer port. A test kills the leader in the middle of a job,
// resolves any doubt from that output, and then requires every page of every copy exactly once and in order.
//
// The programs listen on all addresses and advertise themselves, so the tests run in a network namespace that has only
// a loopback interface. That takes Linux and root.
package interop
