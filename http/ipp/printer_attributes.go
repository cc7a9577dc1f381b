package ipp

import (
	"cmp"
	"context"
	"maps"
	"net/url"
	"slices"
	"strings"
	"unicode"

	"github.com/OpenPrinting/goipp"

	"printq/http/intake"
	"printq/internal/texts"
	"printq/node"
	"printq/printer/ticket"
	"printq/queue"
)

func (h *Handler) getPrinterAttributes(ctx context.Context, q *request, t target) (*response, error) {
	r, err := q.requestedAttributes("all")
	if err != nil {
		return nil, err
	}
	p, err := h.targetPrinter(ctx, t)
	if err != nil {
		return nil, err
	}
	if _, err := q.format(capabilitiesOf(p)); err != nil {
		return nil, err
	}
	group := h.printerGroup(q, r, p)
	q.forBrowsed(group.Attrs)
	return successful(nil, group), nil
}

// targetPrinter returns the printer that the target names. If it names none, that is the default printer, or the only one. It
// never picks one of several, because people must know where their paper comes out.
func (h *Handler) targetPrinter(ctx context.Context, t target) (*node.PrinterStatus, error) {
	if err := cmp.Or(t.checkOwn(), h.barrier(ctx)); err != nil {
		return nil, err
	}
	name := t.printer
	if name == "" {
		var err error
		if name, err = h.node.DefaultPrinter(); err != nil {
			return nil, err
		}
	}
	if name == "" {
		return nil, fail(goipp.StatusErrorNotFound, "no printer is the default: choose one, as ipp://HOST/ipp/print/NAME")
	}
	return h.node.Printer(name)
}

// printerGroup returns the requested attributes of a printer.
func (h *Handler) printerGroup(q *request, r requested, p *node.PrinterStatus) goipp.Group {
	if !q.caller.MayLook() {
		p.Route.Pause = nil
		for _, d := range p.Devices {
			d.Detail = "" // it may say where the device is
		}
	}
	return goipp.Group{Tag: goipp.TagPrinterGroup, Attrs: q.forLibcups(r, p.Name, q.forClient(p.Name, r.of(h.printerAttributes(q.base, p, r)...)))}
}

// forClient says in a printer's attributes whether this client has to sign in, and hides the device from clients that may
// only know what the printer offers.
func (q *request) forClient(printer string, attrs []goipp.Attribute) []goipp.Attribute {
	signsIn := q.caller.Name != "" || !q.caller.MayPrint(printer)
	return slices.DeleteFunc(attrs, func(a goipp.Attribute) bool {
		if a.Name == "uri-authentication-supported" && signsIn {
			for i := range a.Values {
				a.Values[i].V = goipp.String("basic")
			}
		}
		return a.Name == "device-uri" && !q.caller.MayLook()
	})
}

// summaryExtras are what lpstat -p requests besides the state and the identity of each printer. printq has no lists of users.
var summaryExtras = []string{"requesting-user-name-allowed", "requesting-user-name-denied"}

// printerAttributes returns at least the requested attributes. It skips the long lists that have none of them, because
// CUPS-Get-Printers asks for a few attributes of thousands of printers.
func (h *Handler) printerAttributes(b base, p *node.PrinterStatus, r requested) []attributeGroup {
	summary := slices.Concat(printerStatus(p), h.printerIdentity(b, p))
	if r.onlyAmong(summary, summaryExtras) {
		return []attributeGroup{{"printer-description", summary}}
	}
	c := capabilitiesOf(p)
	var supported, subscriptions, database []goipp.Attribute
	if r.whole("printer-description") || slices.ContainsFunc(h.general, func(a goipp.Attribute) bool { return r[a.Name] }) {
		supported, subscriptions = h.printerCapabilities(c), subscriptionCapabilities()
	}
	if r["media-col-database"] {
		database = append(database, c.mediaDatabase())
	}
	description := slices.Concat(
		summary, []goipp.Attribute{textValues("printer-device-id", c.deviceID())}, supported, c.formatAttributes(), c.speeds(), subscriptions,
		printerAlerts(p), printerSupplies(p.Devices), h.classDriverAttributes())
	return []attributeGroup{
		{"printer-description", description},
		{"job-template", fitForPPD(c.templateGroup(r))},
		{"", fitForPPD(database)}, // not part of "all" (PWG 5100.7)
	}
}

// printerIdentity returns the printer's names and addresses.
func (h *Handler) printerIdentity(b base, p *node.PrinterStatus) []goipp.Attribute {
	page := b.uri("http", "v1", "printers", p.Name)
	location := outOfBand("printer-geo-location", goipp.TagUnknown)
	if geo := p.Description.GetGeoLocation(); geo != "" {
		location = uris("printer-geo-location", geo)
	}
	attrs := []goipp.Attribute{
		names("printer-name", p.Name), textValues("printer-info", cmp.Or(p.Description.GetInfo(), p.Name)), textValues("printer-location", p.Description.GetLocation()),
		textValues("printer-make-and-model", makeAndModel(p)), names("printer-dns-sd-name", DNSSDName(p)),
		textValues("printer-organization", p.Description.GetOrganization()),
		textValues("printer-organizational-unit", p.Description.GetOrganizationalUnit()),
		textValues("printer-message-from-operator", p.Description.GetMessage()), location,
		uris("printer-icons", b.uri("http", "icons", "printer-48.png"), b.uri("http", "icons", "printer-128.png"), b.uri("http", "icons", "printer-512.png")),
		uris("printer-more-info", page), uris("printer-supply-info-uri", page),
		uris("printer-uuid", uuid(h.clusterID(), "printer", p.Name)),
		enums("printer-type", h.types.printerType(p)), boolean("printer-is-shared", true),
	}
	attrs = append(attrs, printerURIs(b, p.Name)...)
	if len(p.Settings.Devices) > 0 {
		attrs = append(attrs, uris("device-uri", deviceURI(p.Settings.Devices[0]))) // for "lpstat -v"
	} else if len(p.Devices) > 0 { // of an alias
		attrs = append(attrs, uris("device-uri", deviceURI(p.Devices[0].Uri)))
	}
	return attrs
}

// makeAndModel includes the description, because ERPNext shows nothing else in its list of printers. The attribute is a text(127).
func makeAndModel(p *node.PrinterStatus) string {
	words := strings.FieldsFunc(cmp.Or(p.Description.GetInfo(), p.Name), func(r rune) bool { return r == ' ' || breaksPPD(r) })
	return texts.Clip("printq - "+strings.Join(words, " "), 127)
}

// breaksPPD reports whether a character may end a string or a line of a PPD. CUPS and cups-filters copy the model and the names of
// sizes, trays and media types into the PPD that they generate, and escape nothing.
func breaksPPD(r rune) bool { return r == '"' || r == '\\' || unicode.IsControl(r) }

// fitForPPD leaves out the choices that would break a client's PPD. They cannot be respelled, because the device must get them back.
func fitForPPD(attrs goipp.Attributes) goipp.Attributes {
	fit := make(goipp.Attributes, len(attrs))
	for i, a := range attrs {
		fit[i].Name = a.Name
		for _, v := range a.Values {
			if members, ok := v.V.(goipp.Collection); ok {
				v.V = goipp.Collection(fitForPPD(goipp.Attributes(members)))
			}
			if s, _ := convert[goipp.String](v.V); !strings.ContainsFunc(string(s), breaksPPD) || a.Name == ticket.Account+"-default" {
				fit[i].Values.Add(v.T, v.V)
			}
		}
	}
	return withValues(fit)
}

// deviceURI returns a URI as CUPS's library takes it: not with a question mark after the port.
func deviceURI(s string) string {
	u, err := url.Parse(s)
	if err != nil || u.Port() == "" || u.Path != "" {
		return s
	}
	u.Path = "/"
	return u.String()
}

// printerURIs returns the URI of a printer and how it is secured. It is the one that the client uses, though the port takes
// clients with TLS and without: lp (CUPS 2.4.2) cannot read a list.
func printerURIs(b base, name string) []goipp.Attribute {
	security := "none"
	if b.secure {
		security = "tls"
	}
	return []goipp.Attribute{
		uris("printer-uri-supported", b.printer(name)), keywords("uri-security-supported", security),
		keywords("uri-authentication-supported", "requesting-user-name"),
	}
}

// printerCapabilities returns what this server supports for a printer.
func (h *Handler) printerCapabilities(c *capabilities) []goipp.Attribute {
	maxKOctets := int(min(h.options.MaxDocument/1024, 1<<31-1))
	creation := []string{"job-name", "document-name", "ipp-attribute-fidelity"}
	for _, a := range c.template {
		if !isMediaMember(a.name) {
			creation = append(creation, a.name)
		}
	}
	return []goipp.Attribute{
		enums("operations-supported", h.supported...),
		charsets("charset-configured", "utf-8"), charsets("charset-supported", "utf-8", "us-ascii"),
		languages("natural-language-configured", "en"), languages("generated-natural-language-supported", "en"),
		integers("document-password-supported", 0), // a PDF with a password is refused
		uriSchemes("reference-uri-schemes-supported", intake.FetchSchemes...),
		keywords("compression-supported", compressions...), keywords("pdl-override-supported", "not-attempted"),
		boolean("multiple-document-jobs-supported", true), boolean("job-ids-supported", true),
		boolean("preferred-attributes-supported", false),
		keywords("which-jobs-supported", slices.Sorted(maps.Keys(whichJobs))...),
		keywords("job-creation-attributes-supported", creation...),
		keywords("job-settable-attributes-supported", settableJobAttributes...),
		keywords("printer-settable-attributes-supported", settablePrinterAttributes()...),
		keywords("document-settable-attributes-supported", "document-name"),
		keywords("identify-actions-default", identifyAction), keywords("identify-actions-supported", identifyAction),
		integers("multiple-operation-time-out", int(queue.OpenIdle.Seconds())), keywords("multiple-operation-time-out-action", "abort-job"),
		keywords("ipp-versions-supported", "1.0", "1.1", "2.0", "2.1", "2.2"),
		keywords("ipp-features-supported", "airprint-1.8", "ipp-everywhere", "subscription-object"),
		keywords("printer-get-attributes-supported", "document-format"),
		rangeOfInteger("job-k-octets-supported", 0, maxKOctets), rangeOfInteger("pdf-k-octets-supported", 0, maxKOctets),
		rangeOfInteger("jpeg-k-octets-supported", 0, maxKOctets),
		boolean("color-supported", c.color), c.kind(),
	}
}
