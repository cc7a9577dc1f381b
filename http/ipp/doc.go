// Package ipp is printq's IPP server (RFC 8010, RFC 8011), so that people can print from the dialogs and commands that they
// already have. An IPP job is a printq job, with the same id, state, reasons and progress.
//
// What clients can rely on:
//
//  1. successful-ok to a Print-Job means the same as a 201 in package http: the job is committed. The same holds for every
//     other operation that changes something. A job of Create-Job is held until its document arrives, through any member.
//     Sending the same document for the same job again changes nothing.
//  2. After server-error-service-unavailable, server-error-busy and server-error-temporary-error it is safe to send the request
//     again: nothing was printed for it. After server-error-internal-error the outcome may be unknown, and sending the request
//     again could print twice. So requests with an unknown outcome get this status, after which clients do not retry on their own.
//  3. Reads are linearizable, on every member.
//  4. operations-supported lists exactly the operations that work. An attribute or value that neither the queue nor the device
//     can carry out is returned as unsupported, and with ipp-attribute-fidelity refuses the job.
//  5. A request uses a bounded amount of memory, whatever it contains. It is repaired where cupsd would take it and its
//     meaning is clear. Any other malformed one gets the status that RFC 8011 demands.
//
// Time limits for reading requests are up to the HTTP server. Every member answers for all printers: the host in a URI that names
// a printer or a job is ignored, and the URIs in a response name the host that the client connected to. requesting-user-name is
// recorded for the audit trail. It is not verified and protects nothing.
//
// # Files
//
// Start at the table in operations.go, which names the method for each operation.
//
//	handler.go                  Handler, its options, and how a request is handled
//	message.go request.go       reading a request, and the checks common to all operations
//	repair.go                   what cupsd takes although it is not correct: encodings, syntaxes, groups
//	response.go status.go       writing a response, and the status code for each error
//	attributes.go               attributes by syntax; requested-attributes
//	uri.go                      the target of a request; URIs and UUIDs in a response
//
//	print_job.go ticket.go      Print-Job, Validate-Job and Create-Job; the job that they describe
//	send_document.go            Send-Document and Close-Job
//	delivery.go retried.go      what keeps repeated documents from printing twice
//	print_uri.go                fetching the document of Print-URI and Send-URI
//	receive.go decompress.go    storing a document
//
//	jobs.go job_attributes.go   Get-Jobs and Get-Job-Attributes
//	hold_until.go               job-hold-until: periods and times
//	set_job_attributes.go       Set-Job-Attributes
//	control_jobs.go             holding, suspending and reordering jobs
//	cancel_jobs.go              canceling jobs
//	reprint_job.go              printing ended jobs again
//	documents.go                the documents of a job
//
//	printer_attributes.go       Get-Printer-Attributes
//	printer_status.go           state, reasons and alerts of a printer
//	set_printer_attributes.go   Set-Printer-Attributes
//	control_printers.go         pausing printers, rejecting and holding their new jobs, Identify-Printer
//
//	capabilities.go             what jobs may ask of a printer, from its devices and its settings
//	capabilities_*.go           its formats, its rasters, its paper and its other options
//	job_template.go media.go    the Job Template attributes; media and media-col
//	options.go order.go         the attributes that are job options; those that select and order sheets
//	driverless.go dnssd.go      capabilities in the terms of AirPrint and others; the TXT record of a printer
//	ppd.go                      capabilities as a PPD
//
//	subscriptions.go            subscriptions to events
//	notifications.go            Get-Notifications, from the job log
//	cups.go                     the operations of CUPS, and a workaround for its ipp backend
package ipp
