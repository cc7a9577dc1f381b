package walk

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/http/api"
	"printq/integration/internal/harness"
)

const shortTTL = time.Second

func (w *walk) submit(printer string) {
	d := w.someDocument(printer)
	d.copies = one(w, 1, 1, 1, 2, 3)
	w.send(d, printer, one(w, "50", "50", "20", "80"), one(w, 0, 0, 0, shortTTL))
}

// send submits a document, and returns its job. Its id is 0 if it was refused.
func (w *walk) send(d *document, printer, priority string, ttl time.Duration) (j api.Job) {
	q := url.Values{"name": {d.Name}, "copies": {fmt.Sprint(d.copies)}, "priority": {priority}}
	if ttl != 0 {
		q.Set("ttl", ttl.String())
	}
	answer := w.do(&harness.Request{
		Method: http.MethodPost, Path: harness.JobsPath(printer), Query: q, ContentType: "application/octet-stream",
		Body: harness.InMemory(w.encode(d, printer)),
	}, q.Encode())
	if ttl != 0 {
		d.deadline = time.Now().Add(ttl)
	}
	if answer != nil {
		w.must(json.Unmarshal(answer, &j))
	}
	return j
}

// submitParts sends several documents as one IPP job. Like lp, it gives up at the first error.
func (w *walk) submitParts() {
	printer, parts := one(w, w.printers()...).Name, one(w, 2, 3)
	id := w.ipp(goipp.OpCreateJob, printer, nil)
	for n := 1; n <= parts && id != 0; n++ {
		id = w.ipp(goipp.OpSendDocument, printer, w.encode(w.someDocument(printer), printer),
			goipp.MakeAttr("job-id", goipp.TagInteger, id),
			goipp.MakeAttr("document-format", goipp.TagMimeType, goipp.String("application/octet-stream")),
			goipp.MakeAttr("last-document", goipp.TagBoolean, goipp.Boolean(n == parts)))
	}
}

// ipp sends an IPP request, and returns the job-id of the answer, or 0.
func (w *walk) ipp(op goipp.Op, printer string, data []byte, attrs ...goipp.Attribute) goipp.Integer {
	m := goipp.NewRequest(goipp.DefaultVersion, op, 1)
	m.Operation = append(goipp.Attributes{
		goipp.MakeAttr("attributes-charset", goipp.TagCharset, goipp.String("utf-8")),
		goipp.MakeAttr("attributes-natural-language", goipp.TagLanguage, goipp.String("en")),
		goipp.MakeAttr("printer-uri", goipp.TagURI, goipp.String("ipp://cluster/printers/"+printer)),
	}, attrs...)
	raw, err := m.EncodeBytes()
	w.must(err)
	r := &harness.Request{Method: http.MethodPost, Path: "/ipp/print", ContentType: goipp.ContentType, Body: harness.InMemory(append(raw, data...))}
	var answer goipp.Message
	w.must(answer.Decode(bytes.NewReader(w.do(r, fmt.Sprint(op, " ", printer)))))
	w.note("the IPP status is %v", goipp.Status(answer.Code))
	for _, a := range answer.Job {
		if a.Name == "job-id" {
			return a.Values[0].V.(goipp.Integer)
		}
	}
	return 0
}

// someJob returns a random job, and prefers those that are at a device. Its id is 0 if there is none.
func (w *walk) someJob() api.Job {
	jobs := w.jobs()
	busy := only(jobs, func(j api.Job) bool { return bound(j.State) })
	if one(w, false, true, true) && len(busy) > 0 {
		jobs = busy
	}
	return one(w, jobs...)
}

func (w *walk) heldJob(inDoubt bool) api.Job {
	return one(w, only(w.jobs(), func(j api.Job) bool { return j.State == "held" && (j.Reason == "in-doubt") == inDoubt })...)
}

// jobAt returns the job that is at a device, or has reserved it.
func (w *walk) jobAt(d *device) api.Job {
	w.readLog()
	return one(w, only(w.jobs(), func(j api.Job) bool {
		id := j.Reserved
		if bound(j.State) {
			id = j.Attempts[len(j.Attempts)-1].Device
		}
		return w.history.devices[id] == d.uri
	})...)
}

// act posts an action to a job, if there is one, and reports whether it was carried out.
func (w *walk) act(j api.Job, action string, body any) bool {
	return j.ID != 0 && w.ask(http.MethodPost, fmt.Sprintf("/v1/jobs/%d/%s", j.ID, action), body)
}

// end cancels, holds or moves a job.
func (w *walk) end(j api.Job, action string, force bool) bool {
	body := map[string]any{}
	if force {
		body["force"] = true
	}
	if action == "move" {
		body["printer"] = w.sibling(j.Printer)
	}
	return w.act(j, action, body)
}
