package ipp

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/printer/device"
	"printq/printer/reach"
)

// Options are the timeouts of a Printer. A field that is zero has the default that is named there.
type Options struct {
	// PollMin and PollMax bound the time between two requests for a job's state: PollMin (200 ms) while it changes, up
	// to PollMax (5 s) while it does not.
	PollMin, PollMax time.Duration
	// Stall is how long the transfer of a document may make no progress while the printer gives no reason. Default: 5
	// min.
	Stall time.Duration
	// Patience is how long a job may wait for a document that another process was sending, without any change. Default:
	// 15 s.
	Patience time.Duration
	// Grace is how long a transfer may go on after the caller has stopped waiting for the job. Default: 3 s.
	Grace time.Duration
	// Connect limits making a connection, with its TLS handshake (5 s); Request limits a request without a document (30
	// s).
	Connect, Request time.Duration
}

func (o Options) withDefaults() Options {
	o.PollMin = cmp.Or(o.PollMin, 200*time.Millisecond)
	o.PollMax = cmp.Or(o.PollMax, 5*time.Second)
	o.Stall = cmp.Or(o.Stall, 5*time.Minute)
	o.Patience = cmp.Or(o.Patience, 15*time.Second)
	o.Grace = cmp.Or(o.Grace, 3*time.Second)
	o.Connect = cmp.Or(o.Connect, 5*time.Second)
	o.Request = cmp.Or(o.Request, 30*time.Second)
	return o
}

// A Printer is an IPP printer as a device. It takes one call at a time.
type Printer struct {
	address      Address
	policy       *reach.Policy
	options      Options
	client       *client       // nil until the first request
	capabilities *capabilities // as the printer reported them last; nil: to be asked for
	deliveries   []*delivery   // of the jobs of the last calls, the latest last
	capacity     capacity
	reasons      reasonHistory
	hasCounted   bool          // the pages of a job, which may have left its history since
	version      goipp.Version // of IPP, found together with the capabilities
	term         uint64        // of the last Open
}

var (
	_ device.Spooler = (*Printer)(nil)
	_ device.Stream  = (*Printer)(nil)
)

// A delivery is what this process knows about how a job's document reached the printer. It only adds certainty: after a
// restart it is empty, and more jobs end in doubt.
type delivery struct {
	id, title string
	began     time.Time    // when this process created or found the job; zero: it did neither
	created   bool         // Create returned the job in this term, and the printer has taken no document for it
	offered   bool         // a transfer has reached the printer
	refusal   goipp.Status // with which the printer rejected the document's format or content; 0: none
	accepted  bool         // the printer acknowledged the whole document
	size      int64        // of the document that was sent, in bytes; 0: none was, -1: not known
	broken    bool         // the transfer broke off
	unclear   bool         // the whole document was sent, and the response was lost
	processed bool         // the printer was seen processing the job
}

// New returns the printer at an address. It makes no connection. The policy applies to each one, and to the file
// Address.CA.
func New(a Address, policy *reach.Policy, o Options) *Printer {
	return &Printer{address: a, policy: policy, options: o.withDefaults()}
}

// Open returns the printer for a URI, as Parse describes it. It makes no connection, but checks what the policy can tell
// without one, and takes the user's password from there.
func Open(uri string, policy *reach.Policy) (*Printer, error) {
	a, err := Parse(uri)
	if err != nil {
		return nil, err
	}
	if err := policy.CheckHost(a.Host); err != nil {
		return nil, err
	}
	if a.CA != "" {
		if err := policy.CheckFile(a.CA); err != nil {
			return nil, err
		}
	}
	if a.User != "" {
		if a.Password, err = policy.Secret(a.scheme(), a.User, a.Host); err != nil {
			return nil, err
		}
	}
	return New(a, policy, Options{}), nil
}

// Release implements device.Device.
func (p *Printer) Release() error {
	p.closeConnections()
	p.client = nil
	return nil
}

func (p *Printer) closeConnections() {
	if p.client != nil {
		p.client.http.CloseIdleConnections()
	}
}

// deliveryOf returns what is known about a job: nothing, unless one of the last calls was about it.
func (p *Printer) deliveryOf(id, title string) *delivery {
	d := &delivery{id: id, title: title}
	if i := slices.IndexFunc(p.deliveries, func(d *delivery) bool { return d.id == id && d.title == title }); i >= 0 {
		d = p.deliveries[i]
		p.deliveries = slices.Delete(p.deliveries, i, i+1)
	}
	p.deliveries = append(p.deliveries[max(0, len(p.deliveries)-2*maxWindow):], d)
	return d
}

// newDelivery forgets what was known about a job, and returns its ID.
func (p *Printer) newDelivery(id int, j device.Job, created bool) string {
	d := p.deliveryOf(strconv.Itoa(id), j.Title())
	*d = delivery{id: d.id, title: d.title, began: time.Now(), created: created}
	return d.id
}
