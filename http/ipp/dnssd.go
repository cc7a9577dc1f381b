package ipp

import (
	"net/url"
	"slices"
	"strings"

	"github.com/OpenPrinting/goipp"

	"printq/internal/texts"
	"printq/node"
)

// maxTXT is the longest string in a TXT record, in bytes (RFC 1035 §3.3).
const maxTXT = 255

// DNSSDName returns the name under which a printer is advertised (printer-dns-sd-name). It is the same on every member.
func DNSSDName(p *node.PrinterStatus) string { return texts.Clip(p.Name, 63) }

// TXT returns the strings of a printer's DNS-SD TXT record, for clients that reach this server at host, which includes the
// port, and have to sign in or not. The keys are those of the Bonjour Printing Specification 1.2.1 and AirPrint.
func (h *Handler) TXT(p *node.PrinterStatus, host string, secure, signIn bool) []string {
	var attrs goipp.Attributes
	for _, g := range h.printerAttributes(base{host: host, secure: secure}, p, requested{"all": true}) {
		attrs = append(attrs, g.attrs...)
	}
	values := func(name string) []string { return textsIn(attrs, name) }
	text := func(name string) string { return strings.Join(values(name), ",") }
	air := "none" // AirPrint's word for how clients sign in
	if signIn {
		air = "username,password"
	}
	path := "ipp/print/" + p.Name
	if u, err := url.Parse(values("printer-uri-supported")[0]); err == nil {
		path = strings.TrimPrefix(u.Path, "/")
	}
	record := []string{
		"txtvers=1", "qtotal=1",
		"rp=" + path, "ty=printq", "product=(printq)",
		"note=" + text("printer-location"), "pdl=" + text("document-format-supported"), "adminurl=" + text("printer-more-info"),
		"priority=50", "UUID=" + strings.TrimPrefix(text("printer-uuid"), "urn:uuid:"),
		"Color=" + flag(text("color-supported") == "true"), "Duplex=" + flag(slices.Contains(values("sides-supported"), "two-sided-long-edge")),
		"Copies=" + flag(find(attrs, "copies-supported") != nil), "air=" + air,
		"kind=" + text("printer-kind"), "TLS=1.2",
	}
	if urf := text(urfSupported); urf != "" {
		record = append(record, "URF="+urf)
	}
	if h.options.ClaimMopria {
		record = append(record, "mopria-certified="+mopriaVersion)
	}
	for i, s := range record {
		record[i] = truncateList(s)
	}
	return record
}

func flag(set bool) string {
	if set {
		return "T"
	}
	return "F"
}

// truncateList leaves out the last values of a list that is too long for a TXT record.
func truncateList(s string) string {
	if len(s) <= maxTXT {
		return s
	}
	s = texts.Clip(s, maxTXT)
	if comma := strings.LastIndexByte(s, ','); comma > 0 {
		return s[:comma]
	}
	return s
}
