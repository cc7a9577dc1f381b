package ipp

import (
	"slices"
	"strings"

	"github.com/OpenPrinting/goipp"
)

// A CUPS server is no printer. Its impressions are the pages that its filters have made. Where no filter runs, as in a raw queue, its
// backend reports one for each copy of the file. Only the backend for IPP waits for the printer, and passes its count on.

// isCUPS also goes by an operation, since cupsd does not count its version among the printer-description attributes.
func (c *capabilities) isCUPS() bool {
	return c.text("cups-version") != "" || c.supports(goipp.OpCupsAddModifyClass)
}

// isRaw reports whether a CUPS queue has no driver.
func (c *capabilities) isRaw() bool {
	model := c.text("printer-make-and-model")
	return model == "Local Raw Printer" || model == "Remote Printer"
}

// isPAPPL reports whether this is a printer application such as LPrint. It counts a page when it has written its bytes.
// A ZT411's IPP service has PAPPL's private attributes under a firmware name of its own. That name also counts, because a printer need
// not include private attributes in printer-description.
func (c *capabilities) isPAPPL() bool {
	return c.has("printer-firmware-name", "PAPPL") || c.has("printer-firmware-name", "Zebra Printer") ||
		slices.ContainsFunc(c.group, func(a goipp.Attribute) bool { return strings.HasPrefix(a.Name, "smi55357-") })
}

// forwardsBlindly reports whether this is a print server that may complete a job when it has sent it.
func (c *capabilities) forwardsBlindly() bool { return c.isPAPPL() || c.isBlindCUPS() }

// isBlindCUPS reports whether this is a CUPS queue that does not pass on its printer's count.
func (c *capabilities) isBlindCUPS() bool {
	uri := c.text("device-uri")
	scheme, _, _ := strings.Cut(uri, ":")
	switch scheme {
	case "", "ipp", "ipps", "http", "https", "implicitclass":
		return c.isCUPS() && c.isRaw()
	}
	return c.isCUPS() && (c.isRaw() || !strings.Contains(uri, "._ipp")) // dnssd:
}

// countsFiles reports whether the job's impressions may be copies of its file, whatever their pages.
func (m *monitor) countsFiles(s *jobStatus) bool {
	copies, _ := remaining(m.remote.Job)
	return m.capabilities.isBlindCUPS() && s.impressions <= copies
}

// showsPaper reports whether a completed job is the printer's word that paper came out. It is not if the printer counts 0 pages.
func (m *monitor) showsPaper(s *jobStatus) bool {
	counted := s.hasOutput() || s.impressions < 0 && s.sheets < 0
	return counted && !m.lacksTextPages(s) && !s.hasReason("queued-in-device") && !m.capabilities.forwardsBlindly()
}
