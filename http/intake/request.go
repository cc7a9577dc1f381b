package intake

import (
	"cmp"
	"errors"
	"io"
	"mime"
	"slices"
	"strings"

	"printq/node"
	"printq/printer/document"
	"printq/printer/document/recode"
	"printq/printer/ticket"
	"printq/queue"
)

// A Request says how a document is to be printed.
type Request struct {
	// Declared is the document's media type as it was sent, with its parameters; "": none.
	Declared string
	// Copies is 0 or 1 for one copy.
	Copies  uint32
	Options ticket.Options
	// Usual are the defaults that the client was told, and may have sent back unasked. They cause no warning.
	Usual ticket.Options
	// Warnings name what the server has already left out.
	Warnings []ticket.Warning
	// Resubmitted says that the copies and options are those of an earlier job, and include what its PJL header asked for.
	Resubmitted bool
	// TestPage says that the document is a [TestPage]. It never opens a cash drawer, because the till may be unattended.
	TestPage bool
	// IsUTF8 says that a text is UTF-8, whatever the printer's default.
	IsUTF8 bool
	// Recoded is set by Receive if it has dealt with the charset of a label or receipt. The stored document may then have another size.
	Recoded bool
	// PIN says that an option has asked for one, which refuses the job with [ErrPIN].
	PIN bool
	// Strict says that the sender sees a refusal. Otherwise the job prints without the option, and has a warning.
	Strict bool
	// Fidelity says that an IPP client has set ipp-attribute-fidelity, so it means every value that it sends.
	Fidelity bool
	// Excuse is asked about a refusal. It returns nil if the request may be a retry, and otherwise the error to answer with.
	// Nil: no refusal is excused.
	Excuse func(refusal error) error
	// Refused is an excused refusal. The request can no longer make a job, so its document needs no more than a [Digest].
	Refused error
}

// Set sets an option from any of its spellings.
func (r *Request) Set(name, typed string) error {
	if r.Options == nil {
		r.Options = ticket.Options{}
	}
	return r.Options.Set(name, typed)
}

// Try sets an option, or adds a warning that says why it cannot.
func (r *Request) Try(name, typed string) {
	if AsksForPIN(name, typed) {
		r.PIN = true
	} else if err := r.Set(name, typed); err != nil {
		r.Ignore(name, err)
	}
}

// Ignore adds a warning about an option that is left out.
func (r *Request) Ignore(name string, why error) {
	message := name + " is ignored: " + why.Error()
	if errors.Is(why, ticket.ErrUnknown) {
		message = name + " is ignored: printq has no such option"
	}
	if len(r.Warnings) < queue.MaxWarnings/2 { // leave room for those about the options that printq knows
		r.Warnings = append(r.Warnings, ticket.Warning{Option: name, Code: ticket.Ignored, Message: message})
	}
}

// implied returns the options that the declared media type implies.
func (r *Request) implied() (implied Request) {
	if strings.HasPrefix(strings.ToLower(r.Declared), "application/vnd.cups-raw") {
		implied.Try(ticket.Raw, "")
	}
	if strings.Contains(r.Declared, ";") {
		if _, parameters, _ := mime.ParseMediaType(r.Declared); parameters["charset"] != "" {
			implied.Try(ticket.Charset, parameters["charset"])
		}
	}
	return implied
}

func (r Request) isEmpty() bool { return len(r.Options)+len(r.Warnings) == 0 }

// A Document was received completely.
type Document struct {
	*node.Document
	document.Found
	head head // if the request has options or copies
}

// Receive passes a document to store as it arrives, and finds out what it is. Of the request it needs the declared type and
// the options raw, text-only and charset. Its errors are a [document.ReadError], node.ErrFormat and those of store.
func (p *Printer) Receive(r *Request, body io.Reader, store func(io.Reader) (*node.Document, error)) (*Document, error) {
	implied := r.implied().Options
	option := func(name string) string { return cmp.Or(r.Options[name], implied[name], p.Defaults[name]) }
	hints := document.Hints{
		Edition: p.Edition, Declared: r.Declared, Raw: option(ticket.Raw) == "true", Speaks: p.speaks,
		Framed: slices.ContainsFunc(p.Devices, Device.frames), TextOnly: option(ticket.TextOnly) == "true",
	}
	if !r.IsUTF8 { // the printer's default is only for plain text
		hints.Charset = cmp.Or(r.Options[ticket.Charset], implied[ticket.Charset])
	}
	var err error
	body, r.Recoded, err = recode.ToUTF8(body, hints)
	if errors.Is(err, document.ErrUnreadable) {
		return nil, refusal{node.ErrFormat, err.Error()}
	} else if err != nil {
		return nil, err
	}
	if !r.IsUTF8 {
		hints.Charset = option(ticket.Charset)
	}
	var beginning head
	if len(r.Options) > 0 || r.Copies > 1 {
		body = io.TeeReader(body, &beginning)
	}
	var again *replay
	if r.Excuse != nil {
		again = &replay{body: body, store: store}
		body, store = again, again.keep
	}
	stored, found, err := document.Read(body, hints, store)
	if errors.Is(err, document.ErrUnreadable) {
		if err = r.Refuse(refusal{node.ErrFormat, err.Error()}); err == nil {
			stored, found, err = again.identify(r.Declared)
		}
	}
	if err != nil {
		return nil, err
	}
	return &Document{stored, found, beginning}, nil
}

// A head keeps the beginning of a document, where its settings are.
type head []byte

const maxHead = 64 << 10

func (h *head) Write(p []byte) (int, error) {
	*h = append(*h, p[:min(len(p), maxHead-len(*h))]...)
	return len(p), nil
}

// beginning returns the head of the document, as far as it was kept. Options may have come after it.
func (d *Document) beginning() []byte {
	if d.head == nil && d.Document != nil {
		return d.Inline[:min(len(d.Inline), maxHead)]
	}
	return d.head
}

// A refusal is an error of a kind that all servers know, with a message of its own.
type refusal struct {
	kind    error
	message string
}

func (r refusal) Error() string { return r.message }
func (r refusal) Unwrap() error { return r.kind }

// Unprintable reports whether err refuses a document for its content, size or options, so that sending it again cannot help.
func Unprintable(err error) bool {
	return errors.Is(err, node.ErrFormat) || errors.Is(err, node.ErrTooLarge) || errors.Is(err, node.ErrEmpty) || errors.Is(err, queue.ErrInvalid)
}
