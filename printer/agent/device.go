package agent

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"printq/internal/texts"
	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/reach"
	"printq/queue"
)

// A Device is the driver's side of a print head. It is a device.Fenced.
type Device struct {
	base   string
	secret string
	pin    string
	client *http.Client
	site   *Site // nil: the head is dialed

	wasGone  atomic.Bool // a request has got no response since the last Open
	mayReset atomic.Bool // its printer is on the network, and confirms nothing

	mu       sync.Mutex        // guards all below
	expected string            // the identity that the next TLS handshake must find; empty: any
	identity string            // of the head that the last TLS handshake reached
	confirms bool              // as the last Open has returned it
	waiting  string            // the header of the last unit if the head has said that it waits, so that it may have its bytes
	labels   labelReport       // of the last response
	resets   [maxResets]uint64 // the jobs of resetsHeader that were passed on; an array keeps Device comparable
	intake   intake            // of the last response
	answered time.Time         // when the last unit was acknowledged
	reading  reading           // of the head's stopwatch
	readAt   time.Time         // when that arrived; zero: never
}

var _ device.Fenced = (*Device)(nil)

// New returns the head at an address HOST:PORT. If pin is not empty, the head must have that identity. Otherwise
// any head is accepted at first, and the log remembers its identity. No other head gets the secret.
func New(address, secret, pin string, policy *reach.Policy) *Device {
	d := &Device{base: "https://" + address, secret: secret, pin: pin}
	d.client = &http.Client{Transport: &http.Transport{
		DialContext: func(ctx context.Context, _, address string) (net.Conn, error) {
			return policy.Dial(ctx, address, 5*time.Second)
		},
		TLSHandshakeTimeout: 5 * time.Second, ResponseHeaderTimeout: 10 * Patience, MaxConnsPerHost: 2, IdleConnTimeout: time.Minute,
		ExpectContinueTimeout: 10 * Patience,
		TLSClientConfig: &tls.Config{
			MinVersion:         tls.VersionTLS13,
			InsecureSkipVerify: true, // the certificate is self-signed: verifyKey checks the key
			VerifyConnection:   d.verifyKey,
		},
	}, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	return d
}

// Identity returns the identity of a certificate's owner: the SHA-256 of its public key in hex.
func Identity(c *x509.Certificate) string {
	sum := sha256.Sum256(c.RawSubjectPublicKeyInfo)
	return hex.EncodeToString(sum[:])
}

// errOther means that a different head answers. It has not got the secret.
var errOther = errors.New("a different print agent answers")

// verifyKey checks the head's key in the TLS handshake, before anything else is sent.
func (d *Device) verifyKey(state tls.ConnectionState) error {
	got := Identity(state.PeerCertificates[0])
	d.mu.Lock()
	defer d.mu.Unlock()
	d.identity = got
	switch {
	case d.pin != "" && got != d.pin:
		return fmt.Errorf("the print agent's identity is %s, not the pinned %s", got, d.pin)
	case d.expected != "" && got != d.expected:
		return errOther
	}
	return nil
}

// expect sets the identity that handshakes must find from now on. Idle connections to another head are closed.
func (d *Device) expect(identity string) {
	d.mu.Lock()
	other := d.identity != identity
	d.expected = identity
	d.mu.Unlock()
	if other {
		d.client.CloseIdleConnections()
	}
}

// reached returns the identity of the head that the last handshake reached.
func (d *Device) reached() string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.identity
}

// identityPrefix is what a head's identity begins with in the log.
const identityPrefix = "head:"

// Open implements device.Device. A head that is not the known one is not asked anything: Open returns only its identity,
// and the log stops the device.
func (d *Device) Open(ctx context.Context, o device.Opening) (device.State, error) {
	d.expect(strings.TrimPrefix(o.Identity, identityPrefix))
	var s State
	request := Open{Token: tokenOf(o.Token), Cluster: o.Cluster, Adopt: o.Adopt, Renew: o.Renew, Printable: o.Printable, Ending: o.Ending, InFlight: o.InFlight}
	request.TornBytes, request.MayLack = o.TornBytes, o.MayLack
	if wait.Closed(o.Discard) {
		request.Discard = true
		request.Force = o.Force
		request.Hold = o.Hold
		request.Unwanted = o.Unwanted
	}
	err := d.noteReturn(ctx)
	if err == nil {
		err = d.call(ctx, "/v1/open", request, &s)
	}
	s.Epoch, s.Cluster = texts.ClipLine(s.Epoch, maxWord), texts.ClipLine(s.Cluster, maxWord)
	switch identity := d.reached(); {
	case errors.Is(err, errOther):
		return device.State{Class: queue.Fenced, Mark: device.Mark{Closed: true}, Identity: identityPrefix + identity}, nil
	case errors.Is(err, device.ErrStale):
		return device.State{Epoch: s.Epoch, High: s.Token.queue()}, err
	case err != nil:
		return device.State{}, err
	default:
		d.expect(identity)
	}
	if err := d.checkRelease(ctx, &s); err != nil {
		return device.State{}, err
	}
	var state device.State
	if d.site != nil {
		state = d.site.state(&s)
		state.Options.Pulses = s.Pulses
	} else {
		state = description{s.Formats, cmp.Or(s.ColumnDrawing, s.Drawing), s.Options, s.PJL, s.Pulses}.state()
		state.Identity, state.About = identityPrefix+d.reached(), "a print head: "+s.About
	}
	state.Class = queue.Fenced
	state.Mark = s.Mark.device()
	state.Epoch = s.Epoch
	state.Cluster = s.Cluster
	state.High = s.Token.queue()
	state.Relays = true
	state.Confirms = s.Confirms
	state.Drain = s.Drain
	state.NoPaper = s.NoPaper
	state.TakesAhead, state.SharesWindow = s.TakesAhead, s.SharesWindow
	state.Recent = s.Recent
	state.Risk = s.Risk
	state.SlidesLabels = s.SlidesLabels
	state.Unwatched = s.Unwatched != 0 && s.Unwatched == s.NoPaper
	d.mu.Lock()
	defer d.mu.Unlock()
	d.confirms = state.Confirms
	d.mayReset.Store(s.Address != "" && !state.Confirms)
	return state, nil
}

// noteReturn counts it as motion if a head answers again, since its answer to Open may have to wait for a batch. A site's tunnel
// shows that by itself. It returns an error only if the head is still gone.
func (d *Device) noteReturn(ctx context.Context) error {
	if !d.wasGone.Swap(false) {
		return nil
	}
	switch err := d.ping(ctx); {
	case err == nil:
		device.NoteMotion(ctx)
	case d.wasGone.Load():
		return err
	}
	return nil
}

// Close implements device.Fenced.
func (d *Device) Close(ctx context.Context, c device.Closing) (device.Mark, error) {
	var s State
	err := d.call(ctx, "/v1/close", Close{tokenOf(c.Token), c.Epoch, c.Attempt, c.Discard, c.Force, c.Hold, c.Move}, &s)
	return s.Mark.device(), err
}

// Print implements device.Fenced.
func (d *Device) Print(ctx context.Context, u device.Unit) error {
	d.mu.Lock()
	confirmed := d.confirms
	d.mu.Unlock()
	unit := Unit{
		Token: tokenOf(u.Token), Epoch: u.Epoch, Attempt: u.Attempt, Job: u.Job, Copy: u.Copy, Page: u.Page, PerCopy: u.PerCopy,
		Torn: u.Torn, TornBytes: u.TornBytes, TornFormat: u.TornFormat, KeepsTorn: true, Limited: true,
		First: u.First, Last: u.Last, Sides: u.Sides, Format: u.Format, Size: u.Size, Options: u.Options, Confirmed: confirmed, Run: u.Run,
	}
	if unit.inRun() {
		return d.printInRun(ctx, u, unit)
	}
	return d.offer(ctx, u, unit)
}

// Release implements device.Device.
func (d *Device) Release() error {
	d.client.CloseIdleConnections()
	return nil
}

func (d *Device) call(ctx context.Context, path string, ask, answer any) error {
	body, err := json.Marshal(ask)
	if err != nil {
		return fmt.Errorf("encode %s: %w", path, err)
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, d.base+path, bytes.NewReader(body))
	if err != nil {
		return fmt.Errorf("ask the print agent: %w", err)
	}
	return d.do(r, answer)
}

func (d *Device) do(r *http.Request, answer any) error {
	who, where := "print agent", "print agent "+r.URL.Host
	if d.site != nil {
		who, where = "site "+d.site.Name, "site "+d.site.Name
		r.Header.Set(DeviceHeader, d.site.URI)
	} else {
		r.Header.Set("Authorization", "Bearer "+d.secret)
	}
	resp, err := d.client.Do(r)
	if err != nil {
		var cause *url.Error
		if errors.As(err, &cause) {
			err = cause.Err
		}
		switch {
		case r.Context().Err() != nil:
			return r.Context().Err()
		case errors.Is(err, errOther) && r.URL.Path != "/v1/open":
			return fmt.Errorf("%w: %w at %s now", device.ErrRefused, err, r.URL.Host)
		}
		d.wasGone.Store(d.site == nil && !errors.Is(err, errOther))
		return fmt.Errorf("%w: %s: %w", device.ErrUnreachable, where, err)
	}
	defer resp.Body.Close()
	d.readIntake(resp.Header)
	d.readLabels(resp.Header)
	d.readResets(r.Context(), resp.Header)
	d.readStopwatch(resp.Header)
	switch status := resp.StatusCode; {
	case status == http.StatusNoContent && answer == nil:
		return nil
	case status == http.StatusOK && answer != nil:
		if err := read(resp.Body, answer); err != nil {
			return fmt.Errorf("%w: %s: %w", device.ErrUnreachable, where, err)
		}
		return nil
	case status == http.StatusUnauthorized:
		// net/http would read the rest in the background, and the connection could then outlast CloseIdleConnections.
		_, _ = io.CopyN(io.Discard, resp.Body, maxJSON)
		return fmt.Errorf("%w: %s %w: set the right one with --device-secrets", device.ErrUnreachable, where, device.ErrSecret)
	}
	var p Problem
	if err := read(resp.Body, &p); err != nil {
		return fmt.Errorf("%w: %s answered %s: %w", device.ErrUnreachable, where, resp.Status, err)
	}
	if s, ok := answer.(*State); ok && p.State != nil {
		*s = *p.State
	}
	return errorOf(who, p)
}
