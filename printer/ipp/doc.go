// Package ipp drives printers that speak the Internet Printing Protocol (RFC 8010, RFC 8011): the devices ipp:// and
// ipps://.
//
// IPP is a request and a response over HTTP. A client can send a document in a single Print-Job request. Or it creates
// a job with Create-Job, sends the document with Send-Document, and asks with Get-Job-Attributes until the job has
// ended. A printer that supports the second way is a [device.Spooler]: after a failure, its own record of the job tells
// what happened. Any other printer is a blind [device.Stream]. [Printer.Open] finds out which.
//
// # What the package promises
//
//  1. Create-Job prints nothing. The job's name begins with [device.Job.Title], by which it is found again if the
//     response was lost.
//     A job is touched only if both its id and its name match, because a printer may reuse ids after a reboot.
//  2. A document is sent only to a job that has none: a job that Create returned in this term, or one that the
//     printer reports as empty. It is sent with last-document=true, so the printer refuses a second one.
//  3. A job whose document broke off is canceled, and is never reported as known to be complete.
//  4. [device.Untouched] is reported only if no document was ever sent, or if the printer never processed the job.
//  5. [device.Completed] is known to be complete only if the printer says so, something confirms it, and nothing
//     contradicts it. It is confirmed if the printer acknowledged the whole document (to this process, or to another
//     that recorded it in the log: device.RemoteJob.Delivered), or if job-impressions-completed is at least the number
//     of sides in all copies of a PDF. Too few impressions or octets, a second document and an error contradict it, as do
//     no impressions at all from a printer that counts those of other jobs. A complete job-k-octets does not confirm
//     it, because the last, partial KiB could be missing.
//  6. The progress of a job that ended early is known if its units are pages, one copy was left to print, and the
//     printer counts impressions. Unless the document is a PDF, the printer must also have acknowledged it.
//  7. While the printer cannot be reached, Follow and Cancel keep asking until their context ends. They return
//     [device.ErrUnreachable] only if no byte of a document was sent.
//  8. It offers room for further jobs (device.Sent.Room) only behind a job whose whole document was acknowledged, and that
//     is pending or processing. A printer that is seen to drop ended jobs gets no more at once than it lists.
//
// No connection outlives a call. The size of responses, the time and the number of requests are bounded.
//
// # What it cannot know
//
// What a printer makes of a document that broke off: it may print nothing, the part that it received, or take that part
// for the whole, because it cannot tell a lost connection from the end of the document.
//
// What happens behind the printer: a job with the reason queued-in-device was passed on to something that does not
// report back. It counts as completed and only sent, with that reason as its detail. Jobs at PAPPL servers and at most CUPS
// queues are only sent, too.
package ipp
