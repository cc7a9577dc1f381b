package printer

import (
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"printq/printer/agent"
	"printq/printer/device"
	"printq/printer/ipp"
	"printq/printer/lpd"
	"printq/printer/reach"
	"printq/printer/stream"
	"printq/printer/tray"
	"printq/printer/uri"
	"printq/queue"
)

// ErrURI means that a device URI is not valid. The wrapping error says what is wrong and what to write.
var ErrURI = errors.New("bad device URI")

// common holds the options that every device URI may have.
type common struct {
	member      uint64 // the only member that may drive the device; 0 means any member
	renderFirst bool   // all pages of a document are rendered before the first one is printed
	site        string // the site whose agent reaches the device; empty if the members reach it directly
	noPoll      bool   // the device is not polled
	rewrite     bool   // ZPL labels from printer drivers go through labelrun.Rewrite
	jobs        int    // the most jobs that may be in the printer at once; 0: as many as the device takes
}

// maxJobs is how many jobs the log lets into a printer.
const maxJobs = 8

// An Opener opens devices by their URIs.
type Opener struct {
	// Member is the ID of this member, and Policy says what its devices may use. Both are required.
	Member uint64
	Policy *reach.Policy
	// Sites leads to the agents of sites. If it is nil, the devices there cannot be reached.
	Sites Sites
}

// A scheme is one kind of device. Its open function gets the URI's undecoded text between the colon and the question mark, and all
// options except the common ones. It checks the address against the policy, as far as that is possible without I/O.
type scheme struct {
	name, example string
	open          func(address string, options url.Values, policy *reach.Policy) (device.Device, error)
}

var schemes = []scheme{
	{"tray", "tray:/DIR", func(a string, o url.Values, p *reach.Policy) (device.Device, error) { return tray.Parse(a, o, p) }},
	{"socket", "socket://HOST:9100", func(a string, o url.Values, p *reach.Policy) (device.Device, error) { return stream.Socket(a, o, p) }},
	{"file", "file:/dev/usb/lp0", func(a string, o url.Values, p *reach.Policy) (device.Device, error) { return stream.File(a, o, p) }},
	{"ipp", "ipp://HOST/ipp/print", openIPP("ipp")},
	{"ipps", "ipps://HOST/ipp/print", openIPP("ipps")},
	{"http", "http://HOST:631/ipp/print", openIPP("http")},
	{"https", "https://HOST/ipp/print", openIPP("https")},
	{"lpd", "lpd://HOST/QUEUE", func(a string, o url.Values, p *reach.Policy) (device.Device, error) { return lpd.Parse(a, o, p) }},
	{"head", "head://HOST:8634", func(a string, o url.Values, p *reach.Policy) (device.Device, error) { return agent.Parse(a, o, p) }},
}

func openIPP(scheme string) func(string, url.Values, *reach.Policy) (device.Device, error) {
	return func(address string, options url.Values, policy *reach.Policy) (device.Device, error) {
		return ipp.Open(uri.URI{Scheme: scheme, Address: address, Options: options}.String(), policy)
	}
}

// Open returns the device for a URI:
//
//	tray:DIR              a directory (package tray). DIR is absolute; ?delay=300ms waits before each page.
//	socket://HOST[:9100]  a raw TCP printer, with or without PJL (package stream)
//	file:PATH             a character device, a FIFO or a plain file (package stream)
//	ipp://HOST/PATH       an IPP printer, or ipps: with TLS (package ipp)
//	http://HOST/PATH      the same on port 80, or https: on port 443
//	lpd://HOST/QUEUE      a queue of an LPD server (package lpd)
//	head://HOST[:8634]    a print head (package agent)
//
// With ?member=N, the device is driven only while member N leads, because no other member reaches it.
// With ?site=NAME, the agent of that site reaches the device: socket: and file: through a head, IPP and LPD by forwarding their connections.
// With ?render=first, a document prints only if all of its pages can be drawn.
// With ?render=always, PDFs are rendered even if the device reads PDF.
// With ?poll=off, the device is not asked for its state while it is idle.
// With ?jobs=N, at most N jobs are in the printer at once.
// With ?rewrite=on, ZPL labels from common drivers are rewritten, so that several can be in the printer.
//
// Open does not connect to the device. Its error is ErrURI, or reach.ErrForbidden if this member's flags do not allow the
// device.
func (x Opener) Open(uri string) (device.Device, error) {
	d, _, err := x.parse(uri)
	return d, err
}

// Check returns nil if the URI is valid and this member's policy allows the device. The policy is not checked if ?member=N names
// another member. Check touches neither the disk nor the network. Its errors are those of Open, in one line.
func (x Opener) Check(uri string) error {
	_, o, err := parse(uri, reach.Unlimited())
	if err == nil && (o.member == 0 || o.member == x.Member) {
		_, err = x.Open(uri)
	}
	return err
}

// Open returns the device for a URI, without any policy on addresses or files. It is for URIs that the user of this program has given.
// Members get their URIs from other people, and must use an [Opener].
func Open(uri string) (device.Device, error) {
	d, _, err := parse(uri, reach.Unlimited())
	return d, err
}

// commonOptions returns the common options of a URI, or the zero value if the URI is not valid.
func commonOptions(uri string) common {
	_, o, _ := parse(uri, reach.Unlimited())
	return o
}

func parse(uri string, policy *reach.Policy) (device.Device, common, error) {
	return Opener{Policy: policy}.parse(uri)
}

func (x Opener) parse(text string) (device.Device, common, error) {
	if hasPassword(text) {
		return nil, common{}, fmt.Errorf("%w %q: it contains a password: write only USER@, and the password into the file of "+
			"printq serve --device-secrets (in a path, write @ as %%40)", ErrURI, uri.Redact(text))
	}
	var examples []string
	for _, s := range schemes {
		if uri.Scheme(text) != s.name {
			examples = append(examples, fmt.Sprintf("%s (%s)", s.name, s.example))
			continue
		}
		d, o, err := s.parse(text, x)
		switch {
		case errors.Is(err, reach.ErrForbidden):
			return nil, common{}, fmt.Errorf("device %q: %w", text, err) // it is valid, so it contains no password
		case err != nil:
			return nil, common{}, fmt.Errorf("%w %q: %w", ErrURI, uri.Redact(text), err)
		}
		return d, o, nil
	}
	return nil, common{}, fmt.Errorf("%w %q: the schemes are: %s", ErrURI, uri.Redact(text), strings.Join(examples, ", "))
}

// hasPassword reports whether a URI has a password, USER:PASSWORD@. It also finds those with a / or @ that should have
// been escaped.
func hasPassword(uri string) bool {
	_, rest, _ := strings.Cut(uri, "//")
	at := strings.LastIndex(rest, "@")
	return at >= 0 && strings.Contains(rest[:at], ":")
}

func (s scheme) parse(text string, x Opener) (device.Device, common, error) {
	u, err := uri.Parse(text)
	if err != nil {
		return nil, common{}, err
	}
	o, err := takeCommon(u.Options)
	if err != nil {
		return nil, common{}, err
	}
	var d device.Device
	if o.site != "" {
		d, err = x.openAt(o.site, s, u)
	} else {
		d, err = s.open(u.Address, u.Options, x.Policy)
	}
	if err != nil {
		return nil, common{}, err // not d, which may be a nil pointer in a non-nil interface
	}
	return d, o, nil
}

// takeCommon removes the common options.
func takeCommon(options url.Values) (o common, err error) {
	if options.Has("member") {
		value := options.Get("member")
		if o.member, err = strconv.ParseUint(value, 10, 64); err != nil || o.member == 0 {
			return o, fmt.Errorf("member must be a member's ID, got %q", value)
		}
	}
	if options.Has("render") {
		value := options.Get("render")
		if o.renderFirst = value == "first"; !o.renderFirst && value != "always" {
			return o, fmt.Errorf("render must be first or always, got %q", value)
		}
	}
	if options.Has("poll") {
		if value := options.Get("poll"); value != "off" {
			return o, fmt.Errorf("poll must be off, got %q: the interval is set with printq serve --poll", value)
		}
		o.noPoll = true
	}
	if options.Has("rewrite") {
		value := options.Get("rewrite")
		if o.rewrite = value == "on"; !o.rewrite && value != "off" {
			return o, fmt.Errorf("rewrite must be on or off, got %q", value)
		}
	}
	if options.Has("jobs") {
		value := options.Get("jobs")
		if o.jobs, err = strconv.Atoi(value); err != nil || o.jobs < 1 || o.jobs > maxJobs {
			return o, fmt.Errorf("jobs must be 1 to %d, got %q", maxJobs, value)
		}
	}
	o.site = options.Get("site")
	if options.Has("site") {
		if err := queue.CheckSiteName(o.site); err != nil {
			return o, err
		}
		if o.member != 0 {
			return o, errors.New("site and member contradict each other: every member reaches a site")
		}
	}
	options.Del("site")
	options.Del("poll")
	options.Del("jobs")
	options.Del("rewrite")
	options.Del("member")
	options.Del("render")
	return o, nil
}
