package intake

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	nethttp "net/http"
	"net/url"
	"slices"
	"time"
)

// This file reads documents that a request names instead of bringing them (IPP's Print-URI and Send-URI). It reads
// them only from places that the administrator has allowed.
//
// Anybody who can print can make this server request a document. So a caller can rely on the following:
//
//  1. No request goes to a host, port or folder outside the allowed places, not even after a redirect. No proxy is
//     used, and no credentials are sent.
//  2. A fetch ends at the latest with its context, and fails if the document is incomplete. The reader must limit its
//     size.

var (
	// ErrFetchScheme means that the URI's scheme is not one of FetchSchemes.
	ErrFetchScheme = errors.New("unsupported URI scheme")
	// errFetchPlace means that the URI is not in an allowed place.
	errFetchPlace = errors.New("documents may not be fetched from there (see printq serve --fetch-from)")
	// errFetchAccess means that the document could not be read.
	errFetchAccess = errors.New("cannot fetch the document")
)

// A Fetcher fetches documents. It is safe for concurrent use.
type Fetcher struct {
	places []place
	client *nethttp.Client
}

const (
	answerTimeout = 30 * time.Second // for the connection, and for the beginning of the answer
	maxRedirects  = 5
)

// NewFetcher returns a Fetcher for the given places, which are http or https URIs. One that ends with a slash allows
// everything below it. Without places, nothing is fetched.
func NewFetcher(places ...string) (*Fetcher, error) {
	f := &Fetcher{}
	for _, text := range places {
		p, err := parsePlace(text)
		if err != nil {
			return nil, err
		}
		f.places = append(f.places, p)
	}
	f.client = &nethttp.Client{
		// The zero Proxy ignores the environment.
		Transport: &nethttp.Transport{
			DisableKeepAlives: true, DisableCompression: true,
			DialContext: (&net.Dialer{Timeout: answerTimeout}).DialContext, TLSHandshakeTimeout: answerTimeout, ResponseHeaderTimeout: answerTimeout,
		},
		CheckRedirect: func(r *nethttp.Request, via []*nethttp.Request) error {
			if len(via) > maxRedirects {
				return fmt.Errorf("more than %d redirects", maxRedirects)
			}
			_, err := f.parse(r.URL.String())
			return err
		},
	}
	return f, nil
}

// FetchSchemes are the URI schemes that a request may use. RFC 8011 §5.4.27 requires ftp in this list, but no place can
// allow it, so such documents are always refused with errFetchPlace.
var FetchSchemes = []string{"ftp", "http", "https"}

// Check returns ErrFetchScheme or errFetchPlace if the document must not be fetched.
func (f *Fetcher) Check(uri string) error {
	_, err := f.parse(uri)
	return err
}

// parse returns the URL of a document that may be fetched.
func (f *Fetcher) parse(uri string) (*url.URL, error) {
	u, err := url.Parse(uri)
	if err != nil {
		return nil, fmt.Errorf("%w: invalid URI %.256q", errFetchPlace, uri)
	}
	if !slices.Contains(FetchSchemes, u.Scheme) {
		return nil, fmt.Errorf("%w %.64q: use http or https", ErrFetchScheme, u.Scheme)
	}
	if !slices.ContainsFunc(f.places, func(p place) bool { return p.contains(u) }) {
		return nil, fmt.Errorf("%w: %.256q", errFetchPlace, uri)
	}
	return u, nil
}

// Open requests a document. Its errors are those of Check, and errFetchAccess. Reading the document fails when ctx ends.
func (f *Fetcher) Open(ctx context.Context, uri string) (io.ReadCloser, error) {
	u, err := f.parse(uri)
	if err != nil {
		return nil, err
	}
	r, err := nethttp.NewRequestWithContext(ctx, nethttp.MethodGet, u.String(), nil)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errFetchAccess, err)
	}
	answer, err := f.client.Do(r)
	switch {
	case errors.Is(err, errFetchPlace), errors.Is(err, ErrFetchScheme): // a redirect
		return nil, err
	case err != nil:
		return nil, fmt.Errorf("%w: %w", errFetchAccess, err)
	case answer.StatusCode != nethttp.StatusOK:
		answer.Body.Close()
		return nil, fmt.Errorf("%w: %s answers %s", errFetchAccess, u.Host, answer.Status)
	}
	return answer.Body, nil
}
