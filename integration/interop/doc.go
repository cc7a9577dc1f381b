// Package interop tests printq with printing software that others wrote, on either side of it.
//
// Behind printq are LPrint, ippeveprinter and p910nd. Each program writes to a pseudo-terminal in place of a printer port. A test
// kills the leader in the middle of a job, resolves any doubt from that output, and then requires every page of every copy exactly
// once and in order.
//
// In front of printq are the clients of a CUPS server: a driverless queue, python3-cups, Samba, Java, npm's ipp, LibreOffice and GTK.
// They print on emulated printers, and a test reads size, tray, sides and copies from the paper.
//
// The programs listen on all addresses and advertise themselves, so the tests run in a network namespace that has no
// route to the machine's. That takes Linux and root.
package interop
