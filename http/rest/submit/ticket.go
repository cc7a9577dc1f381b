package submit

import (
	"errors"
	"io"
	nethttp "net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"printq/http/api"
	"printq/http/intake"
	"printq/http/rest/call"
	"printq/http/rest/jobs"
	"printq/node"
	"printq/printer/document"
	"printq/printer/printersetting"
	"printq/printer/ticket"
	"printq/queue"
	"printq/queue/queuepb"
)

// submitParameters are the parameters of a submit, given in the query or as fields of a form.
var submitParameters = append([]string{"name", "user", "copies", "priority", "hold", "ttl", "wait", "until", "format", "durability"}, api.JobOptions...)

// A submission holds what a submit says about its document.
type submission struct {
	printer, key, name, user string
	intake.Request
	priority   uint32
	hold       bool
	ttl        time.Duration
	durability queue.Durability
	// to is the printer, once it has been looked up.
	to *intake.Printer
	// ifUsed excuses the refusal of a request whose key has made a job. It is set together with to, except for a preview.
	ifUsed func(key string, refusal error) error
	// store takes the document instead of the log, unless it is nil.
	store func(io.Reader) (*node.Document, error)
	wait  jobs.Wait
}

func newSubmission(r *nethttp.Request) (*submission, error) {
	t := &submission{printer: r.PathValue("printer"), key: r.Header.Get(api.HeaderKey), priority: queue.DefaultPriority}
	t.Strict = true
	if err := call.CheckText("the printer's name", t.printer); err != nil {
		return nil, err
	}
	if err := call.CheckKey(t.key); err != nil {
		return nil, err
	}
	values, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return nil, call.Invalid("the query is not well formed: %v", err)
	}
	names := make([]string, 0, 8)
	for name := range values {
		names = append(names, name)
	}
	slices.Sort(names) // two of them may set the same option
	for _, name := range names {
		if n := len(values[name]); n > 1 {
			return nil, call.Invalid("%s is given %d times: give it once", name, n)
		}
		if err := t.set(name, values.Get(name)); err != nil {
			return nil, err
		}
	}
	return t, nil
}

// useKey sets the idempotency key. Under a key, a request that the printer refuses may still be a retry.
func (t *submission) useKey(key string) {
	t.key, t.Excuse = key, nil
	if key != "" && t.ifUsed != nil {
		t.Excuse = func(refusal error) error { return t.ifUsed(key, refusal) }
	}
}

// set sets one parameter.
func (t *submission) set(name, value string) (err error) {
	var n uint64
	switch name {
	case "name":
		t.name, err = value, call.CheckText(name, value)
	case "user":
		t.user, err = value, call.CheckText(name, value)
	case "format":
		if strings.EqualFold(value, ticket.Raw) {
			return t.Set(ticket.Raw, "")
		}
		t.Declared = value
		if formatOf(value) == "" && document.Canonical(value) != document.OctetStream {
			err = call.Invalid("format must be a media type such as application/pdf, got %q", value)
		}
	case "copies":
		n, err = call.ParseNumber(name, value, 1, queue.MaxCopies)
		t.Copies = uint32(n)
	case "priority":
		n, err = call.ParseNumber(name, value, 1, 100)
		t.priority = uint32(n)
	case "hold":
		t.hold, err = call.ParseFlag(name, value)
	case "ttl":
		t.ttl, err = call.ParseDuration(name, value, 10*365*24*time.Hour)
	case "durability":
		value, err = printersetting.Find(name).ParseKeyword(value)
		t.durability, err = queue.Durability(value), call.AsInvalid(err)
	case "wait":
		t.wait.Longest, err = call.ParseDuration(name, value, call.MaxWait)
	case "until":
		t.wait.Until, err = jobs.ParseUntil(value)
	default:
		// Generated clients write an object in the style deepObject of OpenAPI.
		if option, ok := strings.CutPrefix(name, "options["); ok && strings.HasSuffix(option, "]") {
			return t.setOption(strings.TrimSuffix(option, "]"), value, api.JobOptions)
		}
		err = t.setOption(name, value, submitParameters)
	}
	return err
}

// setOption sets a job option. If there is none of that name, the error lists the known names.
func (t *submission) setOption(name, value string, known []string) error {
	err := t.Set(name, value)
	if errors.Is(err, ticket.ErrUnknown) {
		return call.UnknownParameter(name, known)
	} else if err != nil {
		return call.Invalid("%v", err)
	}
	return nil
}

// declare takes the document's media type from a header, unless a parameter has named it.
func (t *submission) declare(contentType string) {
	if t.Declared == "" || strings.EqualFold(t.Declared, document.OctetStream) {
		t.Declared = contentType
	}
}

// formatOf returns the document format for a media type, or "" if the media type does not name one.
func formatOf(mediaType string) string {
	format := document.Canonical(mediaType)
	switch {
	case format == document.OctetStream, format == "application/x-www-form-urlencoded", len(format) > 255, !strings.Contains(format, "/"):
		return ""
	}
	for _, c := range []byte(format) {
		if c <= ' ' || c >= 0x7f {
			return ""
		}
	}
	return format
}

// command returns the command that submits doc.
func (t *submission) command(doc *intake.Document) (*queuepb.Command, error) {
	m, err := t.to.Submit(&t.Request, doc)
	if err != nil {
		return nil, err
	}
	m.Key = t.key
	m.Name = t.name
	m.User = t.user
	m.Priority = t.priority
	m.Hold = t.hold
	m.Ttl = int64(t.ttl)
	m.Durability = string(t.durability)
	return &queuepb.Command{Body: &queuepb.Command_Submit{Submit: m}}, nil
}
