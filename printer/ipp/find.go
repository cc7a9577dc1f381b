package ipp

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/printer/device"
	"printq/printer/reach"
	"printq/printer/uri"
)

// usualPaths are where printers answer, the standard path first (PWG 5100.14).
var usualPaths = []string{"/ipp/print", "/ipp/printer", "/ipp", "/ipp/port1", "/ipp/lp", "/printer", "/"}

// maxQueues is how many queues of a print server Find returns.
const maxQueues = 20

// A Found is a printer, or a queue of a print server.
type Found struct {
	URI string
	// Pinned says that the URI trusts the key which the host has presented, because no known authority vouches for it.
	Pinned bool
	// Queue says that the host is a print server, such as CUPS. Model and DeviceID then describe the queue, not the host.
	Queue bool
	// Model, DeviceID and Media are printer-make-and-model, printer-device-id and media-default, as they were sent.
	Model, DeviceID, Media string
	// State has the Class, About, Formats and Drawing that Open would return.
	State device.State
}

// Find returns the printer at HOST:PORT, or the first queues of a print server there. It sends HTTP requests, which a raw port would print,
// so the port must be known to speak HTTP. It uses TLS on port 443, and where nothing else is answered. connect limits each attempt
// to connect. Without an error, an empty result is a host that speaks IPP and shows no printer.
func Find(ctx context.Context, hostPort string, policy *reach.Policy, connect time.Duration) ([]Found, error) {
	_, port, _ := net.SplitHostPort(hostPort)
	f := finder{Address{Host: hostPort, TLS: port == "443"}, policy, Options{Connect: connect}}
	found, err := f.find(ctx)
	if _, unsent := errors.AsType[*dialError](err); len(found) == 0 && !unsent && !f.at.TLS {
		f.at.TLS = true
		if secure, failed := f.find(ctx); failed == nil || isUntrusted(failed) || errors.Is(err, errNeedsTLS) {
			found, err = secure, failed
		}
	}
	if bad, ok := errors.AsType[*tls.CertificateVerificationError](err); ok && len(bad.UnverifiedCertificates) > 0 {
		f.at.Pin = reach.PinOf(bad.UnverifiedCertificates[0])
		return f.find(ctx)
	}
	return found, err
}

// FindTLS returns the URI, without a person's options, by which the printer is best reached. It has TLS if the printer offers that, and
// then the printer's key unless an authority vouches for it. An ipps: URI gets such a key only if trusts is set. The result is empty if
// the printer's own URI settles the matter.
func (p *Printer) FindTLS(ctx context.Context, trusts bool) (string, error) {
	given := p.address
	if given.HTTP && !given.TLS || given.CA != "" || given.User != "" { // a password must not go to whoever answers first
		return "", nil
	}
	f := finder{Address{TLS: true, HTTP: given.HTTP, Host: given.Host}, p.policy, p.options}
	found, err := f.describe(ctx, given.Path)
	if bad, ok := errors.AsType[*tls.CertificateVerificationError](err); ok && len(bad.UnverifiedCertificates) > 0 {
		if given.TLS && given.Pin == nil && !trusts {
			return "", nil
		}
		f.at.Pin = reach.PinOf(bad.UnverifiedCertificates[0])
		found, err = f.describe(ctx, given.Path)
	}
	dial, isNetwork := errors.AsType[*net.OpError](err)
	switch {
	case isNetwork && dial.Op == "dial", errors.Is(err, device.ErrUnreachable) && given.TLS:
		return "", fmt.Errorf("%w: %w", device.ErrUnreachable, err)
	case err != nil && given.TLS:
		return "", nil
	case !given.TLS && (err != nil || found.Queue && found.Pinned): // a print server may get a new key at any time
		return given.printerURI(), nil
	}
	return found.URI, nil
}

func isUntrusted(err error) bool { return errors.As(err, new(*tls.CertificateVerificationError)) }

// A finder asks one port in one way: with TLS or without.
type finder struct {
	at      Address // without a path
	policy  *reach.Policy
	options Options
}

func (f finder) find(ctx context.Context) ([]Found, error) {
	var first error
	for _, path := range usualPaths {
		found, err := f.describe(ctx, path)
		if _, unsent := errors.AsType[*dialError](err); unsent || errors.Is(err, errNeedsTLS) || err != nil && ctx.Err() != nil {
			return nil, cmp.Or(first, err)
		}
		if err == nil {
			if found.Queue { // a server answers for its default queue, which may be another one tomorrow
				if queues := f.queues(ctx); len(queues) > 0 {
					return queues, nil
				}
			}
			return []Found{found}, nil
		}
		if first == nil || statusOf(err) == goipp.StatusErrorNotFound {
			first = err
		}
	}
	if statusOf(first) == goipp.StatusErrorNotFound {
		return f.queues(ctx), nil
	}
	return nil, first
}

func (f finder) printer(path string) *Printer {
	f.at.Path = path
	return New(f.at, f.policy, f.options)
}

func (f finder) describe(ctx context.Context, path string) (found Found, err error) {
	p := f.printer(path)
	defer p.closeConnections()
	c, err := p.getCapabilities(ctx)
	if err != nil {
		return found, err
	}
	found = Found{
		URI: p.address.printerURI(), Pinned: f.at.Pin != nil, State: c.state(),
		Model: c.text("printer-make-and-model"), DeviceID: c.text("printer-device-id"), Media: c.text("media-default"),
	}
	found.State.Class, found.State.About = p.class(c), p.describe(c)
	if found.Pinned {
		found.URI = uri.With(found.URI, "pin", hex.EncodeToString(f.at.Pin))
	}
	own := c.text("printer-uri-supported") // PAPPL does not list the operation, but names its queues so
	found.Queue = c.supports(goipp.OpCupsGetPrinters) || strings.Contains(strings.TrimRight(own, "/"), "/ipp/print/")
	return found, nil
}

// queues returns those that answer. Of their URIs only the paths count: the server must not lead to another host.
func (f finder) queues(ctx context.Context) (queues []Found) {
	p := f.printer("/")
	defer p.closeConnections()
	p.version = goipp.MakeVersion(2, 0)
	c, err := p.connect()
	if err != nil {
		return nil
	}
	m, err := c.query(ctx, request{op: goipp.OpCupsGetPrinters, operation: goipp.Attributes{
		requestingUser(), integer("limit", maxQueues), keywords("requested-attributes", "printer-uri-supported"),
	}})
	if err != nil {
		return nil
	}
	listed := slices.DeleteFunc(m.Groups, func(g goipp.Group) bool { return g.Tag != goipp.TagPrinterGroup })
	for _, g := range listed[:min(len(listed), maxQueues)] {
		u, err := url.Parse(group(g.Attrs).text("printer-uri-supported"))
		if err != nil || u.Host == "" || u.Path == "" || len(u.EscapedPath()) > 512 {
			continue
		}
		if found, err := f.describe(ctx, u.EscapedPath()); err == nil {
			if strings.HasPrefix(found.Model, "printq") { // it lists the paths of a CUPS server only for cups-browsed
				found.URI = strings.Replace(found.URI, "/printers/", "/ipp/print/", 1)
			}
			found.Queue = true
			queues = append(queues, found)
		}
	}
	return queues
}
