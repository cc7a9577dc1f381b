package detect

import (
	"cmp"
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"printq/printer/device"
	"printq/printer/language"
	"printq/printer/quirk"
	"printq/printer/uri"
	"printq/queue"
)

// An agent is a computer in a shop, and what it proposes becomes a device of the cluster. So the leader passes on only plain text of
// limited length, and URIs that lead to the address that was asked about, at that site.

const (
	// maxItems limits each list, and maxSentences each text that has sentences, in bytes.
	maxItems, maxSentences = 32, 1200
	maxDPI                 = 9600
	maxLabelLength         = 1000 // millimeters
)

// vet returns what may be used of an agent's detection, with the site in each URI. hosts are the devices that the agent was told of.
func (s *Service) vet(said Result, at siteAddress, hosts map[string]string) (Result, error) {
	d := Result{
		Address: at.Address, Found: said.Found, Summary: clean(said.Summary, maxSentences), Model: clean(said.Model, maxText),
		DPI: min(max(said.DPI, 0), maxDPI), Media: clean(said.Media, maxText), InUse: said.InUse, UsedBy: hosts[said.UsedBy],
		LabelLength: min(max(said.LabelLength, 0), maxLabelLength),
		Languages:   []string{}, Candidates: []Candidate{}, Tried: []Probe{},
	}
	for _, language := range firstOf(said.Languages) {
		d.Languages = append(d.Languages, clean(language, maxText))
	}
	for _, p := range firstOf(said.Tried) {
		d.Tried = append(d.Tried, Probe{What: clean(p.What, maxText), Result: clean(p.Result, maxSentences)})
	}
	for _, c := range firstOf(said.Candidates) {
		best := c.Device == said.Device
		if addQuirks(&c, d.Model) && best {
			d.DPI, _ = strconv.Atoi(uri.Get(c.Device, "dpi"))
			d.Media = clean(uri.Get(c.Device, "media"), maxText)
		}
		device := uri.With(c.Device, "site", at.Site)
		if !fits(c, at.Address) || queue.SiteOf(device) != at.Site || s.devices.Check(device) != nil {
			return Result{}, fmt.Errorf("its agent proposes %.100q, which is no valid device at that address: give the device's URI", c.Device)
		}
		if best {
			d.Device, d.Promise = device, c.Promise
		}
		d.Candidates = append(d.Candidates, Candidate{Device: device, Class: c.Class, Promise: c.Promise, Note: clean(c.Note, maxSentences)})
	}
	if said.Ask == askLanguage && len(d.Candidates) > 0 {
		d.Ask = askLanguage
	}
	return d, nil
}

// addQuirks corrects what an agent with an older table proposes for a receipt printer, and reports whether that was needed.
func addQuirks(c *Candidate, model string) bool {
	l := language.Named(cmp.Or(uri.Get(c.Device, "speaks"), uri.Get(c.Device, "status")))
	if l.Paper != language.Receipts {
		return false
	}
	needs, _ := quirk.Needs(model, l.Keyword)
	dev, notes := quirk.Apply(uri.WithAll(c.Device, needs...), model, l.Keyword)
	if dev == c.Device {
		return false
	}
	if !uri.Has(dev, "media") {
		notes = append(notes, rollAssumed)
	}
	c.Device, c.Note = dev, strings.Join(append([]string{device.Promise(c.Promise).Sentence()}, notes...), " ")
	return true
}

func firstOf[T any](list []T) []T { return list[:min(len(list), maxItems)] }

// fits reports whether a candidate is at the host of an address, names no user and no place, and promises what its kind can.
func fits(c Candidate, address string) bool {
	host, _, _ := uri.ParseAddress(address) // the agent has refused a bad one
	u, err := url.Parse(c.Device)
	if err != nil || clean(c.Device, queue.MaxText) != c.Device || strings.ContainsAny(c.Device, "# ") || u.User != nil ||
		canonical(u.Hostname()) != canonical(host) || uri.Has(c.Device, "site") || uri.Has(c.Device, "member") {
		return false
	}
	switch p := device.Promise(c.Promise); u.Scheme {
	case "socket": // behind the agent's print head
		return c.Class == queue.Fenced.String() && (p == device.PromiseExact || p == device.PromiseRelayed)
	case "ipp", "ipps", "lpd":
		return c.Class == queue.WholeJob.String() && p == device.PromiseWholeJob || c.Class == queue.Blind.String() && p == device.PromiseSent
	}
	return false
}
