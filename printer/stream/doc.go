// Package stream drives printers that take a stream of bytes: raw TCP printers (AppSocket, JetDirect, port 9100),
// character devices, FIFOs and plain files. All of them are one [Device], which is a device.Stream; they differ in how
// they are opened.
//
//	socket://HOST[:9100]   a raw TCP printer; with tls=on and pin=SHA256, over TLS
//	file:PATH              a character device such as /dev/usb/lp0, a FIFO, or a plain file, which is appended to
//
// Options follow a question mark. docs/reference/device-uris.md lists them.
//
// # Packages
//
// This package has the exported API, parses the options, and chooses a protocol in newDriver. The rest is below internal:
//
//	transport         connections, and how they have ended
//	compose           the bytes around a unit
//	send              what was written and reported, and the interfaces that a protocol implements
//	status, labels    parts that several protocols share
//	laser             PJL, and printers without status
//	zebra             status=zpl
//	tsc               status=tspl
//	receipt           status=escpos and status=star
//	brother           status=ql
//
// No protocol imports another. printer/README.md explains how to add one.
//
// # What the package promises
//
// A printer that answers PJL's ECHO and INFO PAGECOUNT has the class counted. Open waits until the printer is idle, so that its
// counter includes what an older connection sent. Most printers serve one connection at a time, so an answer also shows that the older
// connection has ended.
//
// A page is out when the printer reports it: by a page status, at the end of the job or by its counter. A document with an unknown
// number of pages is out when at least one page is out, and the printer reports the end of the job or is idle again. If a document
// asks for copies itself, Send also waits until the printer has stayed idle.
//
// If the job is canceled at the printer, or its pages do not add up, Send returns device.ErrUnclear. Open then reports no counter
// until the next Ready, so the rest of the window is in doubt. A counter may lose pages when its printer restarts. So Open checks
// whether the printer was ever silent for long enough to restart, and if so asks its SNMP agent for the uptime.
//
// A label printer with count=on is counted, too. If the only evidence for a unit is a counter that may include another host's pages,
// Send sets Sent.NoPaper.
//
// Any other printer is blind. A unit is out when the printer's network stack has acknowledged its last byte; with
// status=zpl, when the printer has said twice that it has nothing left to print; with status=escpos, when it has
// returned the unit's ID.
//
// If the printer can answer, no byte of a unit is sent before it has answered on the same connection. Every failure
// after the first byte is device.ErrUnclear. A printer without paper is not a failure: it is waited for until the
// context ends.
//
// # What it cannot know
//
// The package cannot see into the printer's own buffer: if a blind printer loses data that its network stack has acknowledged, nobody
// notices. Nor can it tell whose pages a counter counts: it relies on nobody else printing there in the middle of a job.
package stream
