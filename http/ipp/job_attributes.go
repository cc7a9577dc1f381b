package ipp

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/internal/texts"
	"printq/node"
	"printq/printer/document"
	"printq/printer/ticket"
	"printq/queue"
)

// jobGroup returns the requested attributes of a job.
func (h *Handler) jobGroup(q *request, r requested, j *node.JobStatus) goipp.Group {
	attrs := r.of(attributeGroup{"job-description", h.jobDescription(q.base, j)}, attributeGroup{"job-template", jobTemplate(j)})
	if r["printer-uri"] {
		attrs = asFromCUPS(q.base, j.Job, attrs)
	}
	return goipp.Group{Tag: goipp.TagJobGroup, Attrs: q.withoutSecrets(j, attrs)}
}

// withheld stands for what a client may not know. RFC 8011 §5.3 requires the attributes.
const withheld = "withheld"

// withoutSecrets replaces the names, the owner and the account in the attributes of a job or document if the client may not know them.
func (q *request) withoutSecrets(j *node.JobStatus, attrs []goipp.Attribute) []goipp.Attribute {
	if q.caller.Sees(j.Job) {
		return attrs
	}
	for i, a := range attrs {
		if a.Name == "job-name" || a.Name == "document-name" || a.Name == "job-originating-user-name" || a.Name == ticket.Account {
			attrs[i] = names(a.Name, withheld)
		}
	}
	return attrs
}

// jobTemplate returns what was asked for when the job was made.
func jobTemplate(j *node.JobStatus) []goipp.Attribute {
	attrs := []goipp.Attribute{integers("copies", int(max(j.Copies, 1))), integers("job-priority", int(j.Priority))}
	attrs = append(attrs, holdAttributes(j.Job)...)
	attrs = append(attrs, optionAttributes(queue.ReportedOptions(j.Job))...)
	if ranges := ticket.Attribute(ticket.PageRanges, j.PageRanges); len(ranges.Values) > 0 && find(attrs, ranges.Name) == nil {
		attrs = append(attrs, ranges)
	}
	return attrs
}

func (h *Handler) jobDescription(b base, j *node.JobStatus) []goipp.Attribute {
	id := strconv.FormatUint(j.Id, 10)
	documents := 0
	if j.Bytes != 0 {
		documents = 1 + len(j.Parts)
	}
	attrs := []goipp.Attribute{
		integers("job-id", int(j.Id)), uris("job-uri", b.job(j.Id)), uris("job-printer-uri", b.printer(j.Printer)),
		uris("job-uuid", uuid(h.clusterID(), "job", id)), uris("job-more-info", b.uri("http", "v1", "jobs", id)),
		names("job-name", j.Name), names("job-originating-user-name", cmp.Or(j.OwnerName, j.Owner, j.User)),
		enums("job-state", int(j.State)), keywords("job-state-reasons", jobStateReasons(j.Job)...), textValues("job-state-message", stateMessage(j)),
		documentFormat(j), integers("number-of-documents", documents),
	}
	if j.Reason == queue.HeldForRelease {
		attrs = append(attrs, textValues("job-printer-state-message", stateMessage(j))) // for "lpstat -l"
	}
	attrs = append(attrs, jobTimes(j)...)
	attrs = append(attrs, integers("job-k-octets", kOctets(j)))
	each, completed := impressions(j.Job)
	if each == 0 {
		return append(attrs, outOfBand("job-impressions", goipp.TagNoValue), outOfBand("job-impressions-completed", goipp.TagNoValue),
			outOfBand("job-media-sheets", goipp.TagNoValue), outOfBand("job-media-sheets-completed", goipp.TagNoValue))
	}
	sheets := sheetsOf(j.Job, each)
	sheetsOut := completed/each*sheets + sheetsOf(j.Job, completed%each)
	if j.Planned {
		sheets, sheetsOut = int(j.Units), int(j.Printed)
	}
	return append(attrs, integers("job-impressions", each), integers("job-impressions-completed", completed),
		integers("job-media-sheets", sheets), integers("job-media-sheets-completed", sheetsOut))
}

// stateMessage returns what a job waits for, and its warnings.
func stateMessage(j *node.JobStatus) string {
	sentences := []string{j.Waits}
	for _, w := range j.Warnings {
		sentences = append(sentences, w.Message)
	}
	return texts.Clip(printable(strings.TrimPrefix(strings.Join(sentences, "; "), "; ")), queue.MaxText)
}

// jobStateReasons returns job-state-reasons.
func jobStateReasons(j *queue.Job) (reasons []string) {
	if reason := toKeyword(j.Reason); reason != "" {
		reasons = append(reasons, reason)
	}
	if j.Stopping != 0 && j.Reason != "processing-to-stop-point" {
		reasons = append(reasons, "processing-to-stop-point")
	}
	if queue.JobState(j.State) == queue.Aborted {
		reasons = append(reasons, "aborted-by-system")
	}
	if queue.JobState(j.State) == queue.Completed && queue.OutputOf(j) == "sent" { // RFC 8011 §5.3.8
		reasons = append(reasons, "queued-in-device")
	}
	if reasons == nil {
		reasons = []string{"none"}
	}
	return reasons
}

func documentFormat(j *node.JobStatus) goipp.Attribute {
	if j.Format == "" {
		return mimeTypes("document-format", document.OctetStream)
	}
	return mimeTypes("document-format", j.Format)
}

func kOctets(j *node.JobStatus) int { return int((j.Bytes + 1023) / 1024) }

// impressions returns the printed sides of one copy, and those printed so far of all copies. Both are 0 if the pages of the
// document could not be counted.
func impressions(j *queue.Job) (each, completed int) {
	if j.Pages == 0 {
		return 0, 0
	}
	if j.Planned {
		s, copies := queue.SheetsOf(j), int(max(j.Copies, 1))
		return s.Impressions(int(j.Units)*copies) / copies, s.Impressions(int(j.Printed))
	}
	if g := queue.ProgressOf(j); len(j.Quantities) > 0 && g.Unit == "label" {
		return int(j.Pages), int(g.Out + g.LeftOut)
	}
	// A unit is a page, or the whole document.
	return int(j.Pages), int(uint64(j.Printed) * uint64(j.Pages) / uint64(max(j.Units, 1)))
}

// sheetsOf returns how many sheets the given impressions of one copy take.
func sheetsOf(j *queue.Job, impressions int) int {
	if strings.HasPrefix(queue.OptionValue(j.Options, ticket.Sides), "two-sided") {
		return (impressions + 1) / 2
	}
	return impressions
}

// jobTimes returns when the job was made, began to print and ended.
func jobTimes(j *node.JobStatus) []goipp.Attribute {
	attrs := []goipp.Attribute{integers("job-printer-up-time", upTime(time.Now()))}
	for _, t := range []struct {
		event string
		nanos int64
	}{{"creation", j.Submitted.GetTime()}, {"processing", j.Began}, {"completed", j.Ended}} {
		if t.nanos == 0 {
			attrs = append(attrs, outOfBand("time-at-"+t.event, goipp.TagNoValue), outOfBand("date-time-at-"+t.event, goipp.TagNoValue))
			continue
		}
		at := time.Unix(0, t.nanos)
		attrs = append(attrs, integers("time-at-"+t.event, upTime(at)), dateTime("date-time-at-"+t.event, at))
	}
	return attrs
}
