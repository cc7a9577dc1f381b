package profile

import (
	"cmp"
	"slices"
	"strings"

	"printq/printer/language"
	"printq/printer/uri"
	"printq/printer/uri/field"
	"printq/queue"
)

// This file combines what the leader has found out about a printer with the options that a person has given, which take precedence.

// URI returns the URI by which a device's next job is driven.
func URI(d *queue.Device) string {
	switch {
	case !queue.IsDetected(d.Uri, d.Detection):
		return d.Uri
	case d.Detection.Uri == d.Uri:
		return d.Detection.Effective
	}
	return Settle(d.Uri, d.Detection, Finding{}).Effective
}

// An Inquiry asks what printer a device is.
type Inquiry struct {
	// URI is the device's, as a person gave it.
	URI string `json:"uri"`
	// Learned is the device's device.State.Learned. It may show that the printer knows a query.
	Learned string `json:"learned,omitempty"`
	// Name, if set, ends the inquiry as soon as the printer turns out to have this Finding.Name.
	Name string `json:"name,omitempty"`
	// OnlyName also ends it if the printer gives no name, because the printer may be in the middle of a job.
	OnlyName bool `json:"only_name,omitempty"`
	// GetsZPL says that a ZPL document is waiting or has just been sent. A printer that does not say what it is may then be asked in ZPL.
	GetsZPL bool `json:"gets_zpl,omitempty"`
	// IgnoresZPL says that a Zebra has stopped answering in ZPL. If it gives no name, it is asked whether it is a receipt printer now.
	IgnoresZPL bool `json:"ignores_zpl,omitempty"`
	// MayBeBusy says that the printer has ignored a query. If it gives no name, an empty connection shows whether it is busy.
	MayBeBusy bool `json:"may_be_busy,omitempty"`
	// Trusts allows to remember the key of an ipps: printer that no authority vouches for.
	Trusts bool `json:"-"`
}

// ReceiptPrinter is the Finding.Name of a printer that was identified only by its answer to an ESC/POS query (see Inquiry.IgnoresZPL).
// Having a name makes the leader repeat that query, which is the only way to notice that this printer has been replaced.
const ReceiptPrinter = "ESC/POS: receipt printer"

// LostName reports whether a printer that had a name no longer says anything about itself.
func (q Inquiry) LostName(f Finding) bool { return q.Name != "" && f.Nameless() }

// A Finding is what one contact with a printer has shown.
type Finding struct {
	// Model is the printer's make and model, and URI describes the printer. Both are empty if the contact has shown nothing new.
	Model, URI string
	// Name is what the printer calls itself in a protocol that cannot print, or "".
	Name string
	// Learned is the device's device.State.Learned, if that was the reason for the contact or has guided it.
	Learned string
	// Busy says that the printer has not closed an empty connection. See Inquiry.MayBeBusy.
	Busy bool
	// OwnAddress says that the printer has reported the device's IP address as its own.
	OwnAddress bool
	// NewKey accepts another TLS key than the one that was found before.
	NewKey bool
	// Anew drops the earlier result, even if the contact has shown nothing.
	Anew bool
	// Inherited says that the device's URI is from a release that wrote the detected resolution into it.
	Inherited bool
}

// Nameless reports whether the printer has said nothing about itself.
func (f Finding) Nameless() bool { return f.Name == "" && f.URI == "" }

// Settle returns the detection of a device that follows from a finding. earlier may be nil, or be that of another address.
func Settle(given string, earlier *queue.Detection, f Finding) *queue.Detection {
	if dpi := uri.Get(given, "dpi"); f.Inherited && dpi != "" && uri.Get(given, "status") == "zpl" {
		earlier = &queue.Detection{Uri: given, Effective: given, Found: uri.Base(given) + "?speaks=zpl&dpi=" + dpi}
	}
	found := f.URI
	next := &queue.Detection{Uri: given, Model: f.Model, Learned: f.Learned, Name: f.Name, OwnAddress: f.OwnAddress}
	if queue.IsDetected(given, earlier) && !f.Anew {
		renamed := f.Name != "" && earlier.Name != "" && f.Name != earlier.Name
		if found == "" && !renamed {
			found, next.Model, next.Learned = earlier.Found, earlier.Model, cmp.Or(f.Learned, earlier.Learned)
			next.OwnAddress = earlier.OwnAddress
			kindChanged := field.Language(given).Keyword != field.Language(earlier.Uri).Keyword
			if earlier.Name != ReceiptPrinter || !kindChanged {
				next.Name = cmp.Or(f.Name, earlier.Name)
			}
		} else if uri.Has(earlier.Found, "pin") && !f.NewKey {
			found = withKey(found, earlier.Found)
		}
	}
	if dpi := field.Resolution(f.Learned); dpi != "" && f.URI == "" {
		found = uri.With(cmp.Or(found, uri.Base(given)+"?speaks=zpl"), "dpi", dpi)
	}
	if media := uri.Get(earlier.GetFound(), "media"); media != "" && !uri.Has(found, "media") && bothForLabels(found, earlier.Found) {
		found = uri.With(uri.Without(found, "length"), "media", media) // a replacement gets the same labels
	}
	own := given
	if earlier != nil {
		own = update(given, earlier, found)
	}
	if f.NewKey && uri.Has(found, "pin") && uri.Has(own, "pin") && uri.Get(own, "pin") != "any" {
		own = uri.With(own, "pin", uri.Get(found, "pin"))
	}
	next.Found, next.Effective = found, complete(own, found)
	if _, err := describe(next.Effective, new(queue.Device)); err != nil { // the person's options contradict the printer
		next.Effective = given
	}
	return next
}

func bothForLabels(a, b string) bool {
	return field.Language(a).NeedsLabelSize() && field.Language(b).NeedsLabelSize()
}

// update returns a person's URI without what only described a printer that has been replaced. An option that the person has changed
// since the earlier detection always stays.
func update(given string, earlier *queue.Detection, found string) string {
	unchanged := func(name string) bool {
		return uri.Has(given, name) && uri.Get(given, name) == uri.Get(earlier.Uri, name)
	}
	repeated := func(name string) bool {
		return unchanged(name) && uri.Get(earlier.Effective, name) == uri.Get(earlier.Found, name)
	}
	said, was, is := field.Language(given), field.Language(earlier.Found), field.Language(found)
	own := given
	otherKind := said.Keyword != "" && is.Keyword != "" && said.Dialect != is.Dialect
	if otherKind && said.Keyword == field.Language(earlier.Uri).Keyword && was.Keyword != "" && field.Language(earlier.Effective).Keyword == was.Keyword {
		own, _ = field.Change(own, map[string]string{"language": "", "dpi": ""}) // a device with a language has these settings
	}
	for _, name := range []string{"dpi", "pin"} {
		if uri.Has(own, name) && uri.Has(found, name) && repeated(name) {
			own = uri.With(own, name, uri.Get(found, name))
		}
	}
	otherPaper := was.Paper != "" && is.Paper != "" && was.Paper != is.Paper
	for _, name := range []string{"media", "length"} {
		if unchanged(name) && (otherPaper || uri.Get(earlier.Effective, name) != uri.Get(given, name)) {
			own = uri.Without(own, name)
		}
	}
	return own
}

// withKey returns a URI with the scheme, port and key of an encrypted one.
func withKey(device, secure string) string {
	device = uri.Base(secure) + strings.TrimPrefix(device, uri.Base(device))
	for _, name := range []string{"tls", "pin"} {
		if uri.Has(secure, name) {
			device = uri.With(device, name, uri.Get(secure, name))
		}
	}
	return device
}

// complete adds to own what it leaves open.
func complete(own, found string) string {
	said, is := field.Language(own), field.Language(found)
	switch {
	case uri.IsIPP(uri.Scheme(own)) && (found == "" || uri.Has(own, "pin") || uri.Has(own, "ca")):
		return own
	case uri.IsIPP(uri.Scheme(own)):
		return withKey(own, found)
	case found == "" && field.LeavesLanguageOpen(own):
		return uri.With(own, "pjl", "off") // an unknown printer might print the query
	case said.Paper != "" && said.Paper != is.Paper:
		return own
	}
	has := func(name string) bool { return uri.Has(own, name) }
	settled := []string{"tls", "pin"}
	counting := []string{"count", "confirm", "window"}
	sameQueries := said.Paper == "" || strings.EqualFold(uri.Get(own, "status"), uri.Get(found, "status"))
	if said.Paper != "" {
		settled = append(settled, "speaks", "status", "poll")
	}
	if said.Paper == language.Receipts { // the driver follows the model by itself
		settled = append(settled, "dpi", "media", "images")
	}
	if !sameQueries {
		settled = append(settled, "rewrite")
	}
	if !sameQueries || has("count") || has("confirm") || has("unit") || has("window") && !strings.EqualFold(uri.Get(own, "window"), "auto") {
		settled = append(settled, counting...)
	}
	if has("media") || has("length") {
		settled = append(settled, "media", "length")
	}
	effective := own
	if sameQueries && uri.Has(found, "tls") && !has("pin") {
		effective = withKey(own, found)
	}
	for _, name := range uri.Names(found) {
		if !has(name) && !slices.Contains(settled, name) {
			effective = uri.With(effective, name, uri.Get(found, name))
		}
	}
	return effective
}
