package printer

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"printq/printer/device"
	"printq/printer/reach"
	"printq/printer/site/tunnel"
	"printq/queue"
	"printq/queue/queuepb"
)

type fakeSites struct{ down atomic.Bool }

func (s *fakeSites) Reaches(string) bool { return !s.down.Load() }

func (*fakeSites) Expect(string) {}

func (*fakeSites) RoundTrip(string, *http.Request) (*http.Response, error) {
	return nil, errors.ErrUnsupported
}

// A distantDevice is behind the tunnel of fakeSites.
type distantDevice struct {
	polledDevice
	sites *fakeSites
}

var errNoTunnel = errors.Join(device.ErrUnreachable, tunnel.ErrNotConnected)

func (d distantDevice) Open(ctx context.Context, o device.Opening) (device.State, error) {
	if d.sites.down.Load() {
		return device.State{}, errNoTunnel
	}
	return d.polledDevice.Open(ctx, o)
}

func (d distantDevice) Print(ctx context.Context, u device.Unit) error {
	if d.sites.down.Load() {
		return errNoTunnel
	}
	return d.polledDevice.Print(ctx, u)
}

func (d distantDevice) Close(ctx context.Context, c device.Closing) (device.Mark, error) {
	if d.sites.down.Load() {
		return device.Mark{}, errNoTunnel
	}
	return d.polledDevice.Close(ctx, c)
}

func (l *fakeLog) joinShop() {
	code := make([]byte, sha256.Size)
	l.fact(&queuepb.Command{Body: &queuepb.Command_InviteSite{InviteSite: &queuepb.InviteSite{Name: "shop", Sha256: code, Expires: 1 << 62}}})
	l.fact(&queuepb.Command{Body: &queuepb.Command_JoinSite{JoinSite: &queuepb.JoinSite{Sha256: code, Key: code}}})
}

// driveAtSite runs a test with the printer till at the site shop.
func driveAtSite(t *testing.T, test func(*fakeLog, *fakeSites, *fakeDevice, *panel)) {
	sites, p := new(fakeSites), &panel{level: 80}
	d := &fakeDevice{fence: device.NewFence("e", "c")}
	driveWith(t, 0, func(_ *fakeLog, o *Options) {
		o.Sites, o.Poll = sites, pollEvery
		o.Open = func(string) (device.Device, error) { return distantDevice{polledDevice{d, p, t}, sites}, nil }
	}, func(l *fakeLog, _ []*fakeDevice) {
		settle()
		l.joinShop()
		l.printer("till", "socket://192.0.2.1?site=shop")
		settle()
		test(l, sites, d, p)
	})
}

// A job ends without its site only if this claim's driver knows that nothing of it was sent.
func TestCancelWhileTheLineIsDown(t *testing.T) {
	for name, c := range map[string]struct {
		sent, newTerm bool
	}{"nothing was sent": {}, "a unit got no answer": {sent: true}, "an earlier leader has sent a unit": {sent: true, newTerm: true}} {
		t.Run(name, func(t *testing.T) {
			driveAtSite(t, func(l *fakeLog, sites *fakeSites, d *fakeDevice, _ *panel) {
				sites.down.Store(!c.sent)
				d.failWith(device.ErrUnreachable)
				l.submit("till", "a\f")
				settle()
				d.failWith(nil)
				if c.newTerm { // the device is opened, and the line breaks before the next unit
					l.lead()
					time.Sleep(time.Millisecond) // for the claim
					synctest.Wait()
				}
				sites.down.Store(true)
				settle()
				l.fact(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: 1}}})
				time.Sleep(2 * maxRetry)
				settle()
				if ended := strings.HasPrefix(l.job(1), "canceled"); ended == c.sent {
					t.Errorf("while the line is down, the job is %s", l.job(1))
				}
				expect(t, l.reason(1), queue.WaitsForSite)

				sites.down.Store(false)
				l.driver.SiteArrived("shop")
				settle()
				expect(t, l.reason(1), "")
				l.submit("till", "b\f")
				settle()
				expect(t, d.paper.String(), "b\fb\f")
			})
		})
	}
}

// An agent that fails after each start never lets its site become absent. Its printer gets the alarm instead.
func TestSiteThatKeepsLosingItsConnection(t *testing.T) {
	driveAtSite(t, func(l *fakeLog, sites *fakeSites, _ *fakeDevice, _ *panel) {
		alarms := func() int {
			l.mu.Lock()
			defer l.mu.Unlock()
			return len(l.state.Alarms("till"))
		}
		sites.down.Store(true)
		l.submit("till", "a\f")
		for range maxOutages {
			time.Sleep(20 * time.Second)
			expect(t, fmt.Sprint(alarms()), "0")
			l.driver.SiteArrived("shop")
		}
		settle()
		expect(t, fmt.Sprint(alarms()), "1")
		sites.down.Store(false)
		l.driver.SiteArrived("shop")
		settle()
		expect(t, fmt.Sprint(alarms()), "0")

		sites.down.Store(true) // the job has printed, so the count begins again
		l.submit("till", "b\f")
		settle()
		expect(t, fmt.Sprint(l.reason(1), " ", alarms()), queue.WaitsForSite+" 0")
	})
}

func TestLineToASite(t *testing.T) {
	driveAtSite(t, func(l *fakeLog, sites *fakeSites, d *fakeDevice, p *panel) {
		l.expectAfter(2*pollEvery, 1, "Black 80")

		sites.down.Store(true)
		d.failWith(device.ErrUnreachable)
		p.set(10, "media-empty") // nobody can know
		l.expectAfter(10*pollEvery, 1, "Black 80")
		l.submit("till", "a\f")
		time.Sleep(10 * time.Minute)
		synctest.Wait()
		expect(t, l.reason(1), queue.WaitsForSite)
		expect(t, l.warned.String(), "")
		if tries := l.driver.Stats()[0].Errors; tries > 40 {
			t.Errorf("%d tries in ten minutes", tries)
		}

		p.set(80, "")
		d.failWith(nil)
		sites.down.Store(false)
		l.driver.SiteArrived("shop")
		time.Sleep(time.Millisecond) // for the one entry that resumes the device
		synctest.Wait()
		expect(t, d.paper.String(), "a\fa\f")
		settle()
		expect(t, l.reason(1), "")
	})
}

func TestPrinterThatIsOffNamesItsSite(t *testing.T) {
	driveAtSite(t, func(l *fakeLog, _ *fakeSites, d *fakeDevice, _ *panel) {
		d.failWith(device.ErrUnreachable)
		l.submit("till", "a\f")
		settle()
		l.mu.Lock()
		defer l.mu.Unlock()
		expect(t, l.state.Device(1).Detail, "at site shop: device cannot be reached")
	})
}

func TestURIsAtSites(t *testing.T) {
	policy, _ := reach.New(reach.Options{Nets: []string{"10.0.0.1"}, Secrets: map[string]string{
		"ipps://a@till:631": "of the cluster's own", "ipps://b@till:631?site=shop": "of the shop's",
	}})
	for uri, want := range map[string]string{
		"socket://127.0.0.1?site=shop":       "", // the agent decides
		"file:/dev/usb/lp0?site=shop":        "",
		"ipp://127.0.0.1/p?site=shop":        "",
		"lpd://127.0.0.1/lp?site=shop":       "",
		"ipps://b@till/p?site=shop":          "",
		"ipps://b@till/p?site=other":         `"ipps://b@till:631?site=other PASSWORD"`,
		"ipps://a@till/p?site=shop":          "its password is missing",
		"ipps://till/p?site=shop&ca=/etc/ca": "--device-path", // a file of the member
		"socket://till?site=shop&nonsense=1": "unknown option",
		"socket://till?site=shop&member=1":   "contradict",
		"socket://till?site=":                "site",
		"socket://till?site=A%20b":           "site",
		"tray:/tmp/x?site=shop":              "cannot be at a site",
		"head://till?site=shop":              "cannot be at a site",
	} {
		err := Opener{Member: 1, Policy: policy}.Check(uri)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", uri, err, want)
		}
	}
}
