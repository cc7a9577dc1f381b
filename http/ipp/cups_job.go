package ipp

import (
	"slices"

	"github.com/OpenPrinting/goipp"

	"printq/queue"
)

// asFromCUPS adapts the attributes of a job for a client that asks for printer-uri. That is no job attribute in IPP, so the client was
// written for cupsd, which also gives each job a single reason. Odoo stores that reason in a field with a fixed list of values.
func asFromCUPS(b base, j *queue.Job, attrs goipp.Attributes) goipp.Attributes {
	for i, a := range attrs {
		if a.Name == "job-state-reasons" {
			attrs[i] = keywords(a.Name, singleReason(j))
		}
	}
	return append(attrs, uris("printer-uri", b.printer(j.Printer)))
}

// commonReasons are those of printq's reasons that such clients know.
var commonReasons = []string{
	"aborted-by-system", "document-format-error", "job-canceled-at-device", "job-canceled-by-operator", "job-canceled-by-user",
	"job-completed-successfully", "job-hold-until-specified", "job-incoming", "job-printing", "printer-stopped",
	"processing-to-stop-point", "queued-in-device",
}

// singleReason prefers a later reason, since that qualifies the first.
func singleReason(j *queue.Job) string {
	if j.Reason == "job-completed-with-warnings" { // pages may be missing
		return "job-completed-with-errors"
	}
	for _, reason := range slices.Backward(jobStateReasons(j)) {
		if slices.Contains(commonReasons, reason) {
			return reason
		}
	}
	return "none"
}
