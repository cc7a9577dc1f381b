package ipp

import (
	"bufio"
	"cmp"
	"context"
	"io"
	"net/url"
	"slices"

	"github.com/OpenPrinting/goipp"

	"printq/internal/texts"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// cupsGetDefault answers with the default printer, or the only one.
func (h *Handler) cupsGetDefault(ctx context.Context, q *request, _ target) (*response, error) {
	return h.getPrinterAttributes(ctx, q, target{})
}

// cupsGetPrinters lists the printers by name, starting at first-printer-name. Their URIs have the form of a CUPS server's,
// because cups-browsed ignores any other (found_cups_printer in utils/cups-browsed.c of cups-filters 1.28).
func (h *Handler) cupsGetPrinters(ctx context.Context, q *request, _ target) (*response, error) {
	r, errRequested := q.requestedAttributes("all")
	first, errFirst := textOf(q.operation, "first-printer-name")
	limit, errLimit := q.limit()
	if err := cmp.Or(errRequested, errFirst, errLimit); err != nil {
		return nil, err
	}
	if err := h.barrier(ctx); err != nil {
		return nil, err
	}
	all, err := h.node.Printers()
	if err != nil {
		return nil, err
	}
	a := successful(nil)
	for i := range all {
		if all[i].Name >= first && len(a.groups) < limit {
			group := h.printerGroup(q, r, &all[i])
			if uri := find(group.Attrs, "printer-uri-supported"); uri != nil {
				*uri = uris(uri.Name, q.base.uri("ipp", "printers", url.PathEscape(all[i].Name)))
			}
			a.groups.Add(group)
		}
	}
	if a.groups == nil {
		return nil, fail(goipp.StatusErrorNotFound, "there is no printer: add one with printq printer add")
	}
	return a, nil
}

// cupsGetClasses lists no classes: a printer with several devices is an ordinary printer here.
func (h *Handler) cupsGetClasses(context.Context, *request, target) (*response, error) {
	return successful(nil), nil
}

// cupsMoveJob moves the target job, or all jobs of the target printer that have not ended, to job-printer-uri.
func (h *Handler) cupsMoveJob(ctx context.Context, q *request, t target) (*response, error) {
	uri, given, err := valueOf[goipp.String](q.job, "job-printer-uri", goipp.TagURI)
	if err != nil {
		return nil, err
	}
	if !given {
		return nil, badRequest("job-printer-uri is missing: it says where to move the job")
	}
	to, err := parsePrinterURI(string(uri))
	if err != nil {
		return nil, err
	}
	if to.printer == "" {
		return nil, badRequest("job-printer-uri names no printer: use ipp://HOST/ipp/print/NAME")
	}
	to.printer = h.options.Access.PrinterNamed(to.printer)
	move := func(id uint64, c *queuepb.Cause) *queuepb.Command {
		return &queuepb.Command{Body: &queuepb.Command_Move{Move: &queuepb.Move{Job: id, Printer: to.printer, Cause: c}}}
	}
	if t.job != 0 {
		return h.changeJob(ctx, q, t, move)
	}
	if t.printer == "" {
		return nil, badRequest("the request names no job or printer: job-uri or printer-uri is missing")
	}
	f := &jobFilter{JobFilter: node.JobFilter{Printer: t.printer, States: whichJobs["not-completed"], Limit: maxJobs}}
	return h.changeJobs(ctx, q, f, move)
}

// cupsGetDocument answers with a document of a job, as long as it is kept.
func (h *Handler) cupsGetDocument(ctx context.Context, q *request, t target) (*response, error) {
	d, err := h.targetDocument(ctx, q, t, 1)
	if err != nil {
		return nil, err
	}
	document, err := h.openDocument(ctx, d.prints)
	if err != nil {
		return nil, err
	}
	group := h.jobGroup(q, requested{"document-format": true, "job-name": true}, d.prints)
	group.Add(integers("document-number", d.number))
	a := successful(nil, group)
	a.document = document
	return a, nil
}

// forLibcups gives libcups the printer's own URI as device-uri when it looks up a destination, which it alone does by asking
// for printer-defaults too. On any connection but the one to its default server, it sends the destination's jobs with that
// as printer-uri (cupsCopyDestInfo in cups/dest-options.c). "lpstat -v" asks separately, and is told the device.
func (q *request) forLibcups(r requested, printer string, attrs []goipp.Attribute) []goipp.Attribute {
	if !r["device-uri"] || !r["printer-defaults"] {
		return attrs
	}
	attrs = slices.DeleteFunc(attrs, func(a goipp.Attribute) bool { return a.Name == "device-uri" })
	return append(attrs, uris("device-uri", q.base.printer(printer)))
}

// bannerFile matches what CUPS's tools send as a test page: a few lines that tell a filter of cupsd what to draw.
var bannerFile = texts.LazyRegexp(`^#(PDF|CUPS)-BANNER\r?\n`)

// takeCUPSTestPage reports whether the document is a test page of CUPS, and consumes it if so.
func takeCUPSTestPage(body *bufio.Reader, compression string) (bool, error) {
	if compression != "none" {
		return false, nil
	}
	head, err := body.Peek(1)
	if string(head) == "#" {
		head, err = body.Peek(body.Size())
	}
	if err != io.EOF {
		return false, err
	}
	if !bannerFile().Match(head) {
		return false, nil
	}
	_, err = body.Discard(len(head))
	return true, err
}

// backendAttributes is what CUPS's ipp backend requests when it asks for the state of its job (jattrs in backend/ipp.c). As
// far as is known, no other client asks for exactly these.
var backendAttributes = []string{
	"job-id", "job-impressions-completed", "job-media-sheets-completed", "job-name", "job-originating-user-name", "job-state", "job-state-reasons",
}

// backendMustResend reports whether CUPS's ipp backend asks for a job whose document did not arrive. It then gets
// server-error-busy.
//
// If the connection breaks during Send-Document, libcups 2.4.2 keeps the successful status of Create-Job (cupsGetResponse in
// cups/request.c). The backend believes that the document was sent, asks for the job's state, and calls its own job completed
// whatever the answer is, with one exception: if the job is held or has ended, and the status is server-error-busy, it sends
// the whole job again. It asks the same while it is still sending, but ignores the status then.
//
// The backend also asks after most refusals of a Send-Document. Such a job was closed without a document, and must not come again.
func backendMustResend(q *request, j *node.JobStatus) bool {
	if !j.Created || j.Bytes != 0 || queue.JobState(j.State) == queue.Canceled || j.Reason == "no-document" {
		return false
	}
	return q.asksExactly(backendAttributes)
}

// asksExactly reports whether the request asks for these attributes and no others, in this order.
func (q *request) asksExactly(names []string) bool {
	asked, err := valuesOf[goipp.String](q.operation, "requested-attributes", goipp.TagKeyword)
	return err == nil && slices.EqualFunc(asked, names, func(a goipp.String, b string) bool { return string(a) == b })
}

// browsedAttributes is what cups-browsed requests before it hands over a job (on_job_state in utils/cups-browsed.c of cups-filters 1.28).
var browsedAttributes = []string{"printer-name", "printer-state", "printer-is-accepting-jobs"}

// forBrowsed tells cups-browsed that the printer is idle. In any other state, cups-browsed keeps the job on the desktop, and if the
// printer stays stopped, CUPS aborts the job after 25 minutes.
func (q *request) forBrowsed(attrs goipp.Attributes) {
	if state := find(attrs, "printer-state"); state != nil && q.asksExactly(browsedAttributes) {
		*state = enums(state.Name, printerIdle)
	}
}
