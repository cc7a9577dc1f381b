package client

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"printq/http/api"
)

// A Document is what [Client.Submit] prints, from its first byte to its last: an [*os.File], a [*bytes.Reader], a
// [*strings.Reader] or an [*io.SectionReader]. A stream will not do, because each retry reads it again.
type Document interface {
	io.ReaderAt
	io.Seeker
}

// A Ticket says how to print a document. The zero value prints it once, with the printer's defaults.
type Ticket struct {
	// Key is the idempotency key, of at most 255 bytes. A submit with the key of an earlier one by the same user returns that
	// job, until 24 hours after its end. Empty: a random key.
	Key string
	// Name is the job's name, and User the person for whom it is printed.
	Name, User string
	// Format is the document's media type. Empty: it is detected.
	Format string
	// Copies are collated, unless an option says otherwise. Priority is 1 to 100, and higher prints first.
	Copies, Priority int
	// Hold keeps the job from printing until it is released.
	Hold bool
	// TTL aborts the job if it has not started after this time.
	TTL time.Duration
	// Durability says which members have the job when Submit returns: "majority", "zones" or "all".
	Durability string
	// Options are job options such as "media": "A4". See docs/reference/options.md.
	Options map[string]string
}

func (t *Ticket) query() url.Values {
	q := url.Values{}
	for name, value := range t.Options {
		q.Set(name, value)
	}
	set := func(name, value string, given bool) {
		if given {
			q.Set(name, value)
		}
	}
	set("name", t.Name, t.Name != "")
	set("user", t.User, t.User != "")
	set("format", t.Format, t.Format != "")
	set("copies", strconv.Itoa(t.Copies), t.Copies != 0)
	set("priority", strconv.Itoa(t.Priority), t.Priority != 0)
	set("hold", "true", t.Hold)
	set("ttl", t.TTL.String(), t.TTL != 0)
	set("durability", t.Durability, t.Durability != "")
	return q
}

// Submit makes a job of a document, and returns it once the cluster has stored it. However often it has to retry, it makes at
// most one job. If it cannot tell whether it did, the error is an [*UnknownError].
func (c *Client) Submit(ctx context.Context, printer string, doc Document, t Ticket) (*api.Job, error) {
	size, err := doc.Seek(0, io.SeekEnd)
	if err != nil {
		return nil, fmt.Errorf("find the size of the document: %w", err)
	}
	return c.callForJob(ctx, &Request{
		Method: http.MethodPost, Path: PrinterPath(printer) + "/jobs", Query: t.query(), Key: cmp.Or(t.Key, rand.Text()), Repeatable: true,
		Length: size, ContentType: "application/octet-stream",
		Body: func() (io.ReadCloser, error) { return io.NopCloser(io.NewSectionReader(doc, 0, size)), nil },
	}, nil)
}
