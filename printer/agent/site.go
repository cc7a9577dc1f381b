package agent

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"time"

	"printq/internal/texts"
	"printq/printer/device"
	"printq/printer/site/tunnel"
	"printq/queue"
)

// DeviceHeader has the URI of the printer in each request to the agent of a site.
const DeviceHeader = "Printq-Device"

// A Site says how to reach the head of one printer at a site.
type Site struct {
	// Name is the site's, and Agent leads there.
	Name  string
	Agent http.RoundTripper
	// URI is the printer's at the site, without the options that only the cluster knows.
	URI string
	// Describe returns what follows from the URI and from what the head has found out, as stream.Device.Describe does. So the agent, which
	// is not trusted, has no say in how pages are rendered. Only Open needs it.
	Describe func(formats []string, learned string) device.State
}

// AtSite returns the head of a printer at a site.
func AtSite(s Site) *Device {
	return &Device{base: "http://" + tunnel.Host, site: &s, client: &http.Client{
		Transport: s.Agent, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
}

// freshAnswer is how long an acknowledged unit shows that the line works. Jobs that follow each other thus need no extra round trip.
const freshAnswer = time.Second

// Ping waits until the agent answers, unless it has just done so. It does nothing for a head that is at no site.
func (d *Device) Ping(ctx context.Context) error {
	d.mu.Lock()
	fresh := time.Since(d.answered) < freshAnswer
	d.mu.Unlock()
	if d.site == nil || fresh {
		return nil
	}
	return d.ping(ctx)
}

func (d *Device) ping(ctx context.Context) error { return d.call(ctx, "/v1/ping", struct{}{}, nil) }

// ping fails if the agent has restarted and its printer is off. The driver then keeps its claim, under which it can end a job that it has
// not sent. A new claim would tie the job to the printer until that answers.
func (s *Server) ping(ctx context.Context, uri string) error {
	s.mu.Lock()
	restarted := s.options.Open != nil && !s.claimed && s.store.record.Begun == nil
	s.mu.Unlock()
	if !restarted {
		return nil
	}
	defer s.noteUse()
	return s.settle(ctx, Open{}, uri)
}

// StoreName returns the name of the store of a printer at a site. It is the same for all spellings and options of the URI.
func StoreName(uri string) (string, error) {
	endpoint, _, err := queue.DeviceEndpoint(uri)
	sum := sha256.Sum256([]byte(endpoint))
	return hex.EncodeToString(sum[:16]), err
}

// state returns what an answer to Open says about the printer. The identity does not depend on the agent: a new one is the same device
// with another epoch, and none can pass for the device of another site.
func (s *Site) state(answer *State) device.State {
	learned := texts.ClipLine(answer.Learned, maxWord)
	state := s.Describe(answer.Formats, learned)
	store, _ := StoreName(s.URI) // the log has taken the URI
	state.Identity, state.Learned = "site:"+s.Name+"/"+store, learned
	state.Address = texts.ClipLine(answer.Address, queue.MaxText)
	state.About = texts.ClipLine("at site "+s.Name+": "+answer.About, queue.MaxText)
	return state
}
