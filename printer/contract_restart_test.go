package printer

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/device"
	"printq/printer/stream"
	"printq/queue"
	"printq/queue/queuepb"
)

// A fakePort refuses the job after a torn one, unless it knows the language. Like a USB port, it is gone while its printer is off.
type fakePort struct {
	*stream.Device
	resets bool
	off    *atomic.Bool
}

func (p fakePort) Ready(ctx context.Context, j device.Job) (device.Readiness, error) {
	switch {
	case p.off.Load():
		return device.Readiness{}, device.ErrUnreachable
	case j.TornFormat != "" && !p.resets:
		return device.Readiness{}, &device.Trouble{Reason: queue.RestartNeeded}
	}
	return p.Device.Ready(ctx, j)
}

// A tornPort is a route whose second job waits for a restart.
type tornPort struct {
	route
	off atomic.Bool
}

func atTornPort(t *testing.T, test func(*tornPort)) {
	x := new(tornPort)
	driveWith(t, 0, func(_ *fakeLog, o *Options) {
		o.Open = func(uri string) (device.Device, error) {
			if uri == spareURI {
				return stream.New("spare", x.spare.dial, withoutPJL), nil
			}
			return fakePort{stream.New("port", x.dial, withoutPJL), strings.Contains(uri, "speaks="), &x.off}, nil
		}
	}, func(l *fakeLog, _ []*fakeDevice) {
		model := emulator.Options{PageTime: time.Second, Buffer: 1 << 10}
		x.zebraRig, x.spare = l.plugIn(model), l.plugIn(model)
		defer x.zebra.Close()
		defer x.spare.zebra.Close()
		x.setDevices(routeURI)
		x.submitPages(20, 0)
		time.Sleep(3 * time.Second)
		x.cancelJob(true)
		x.submitPages(1, 0)
		x.wantReason(queue.RestartNeeded)
		test(x)
		x.wantReason("")
		x.setDevices(x.drive().URI)
		x.submitPages(1, 0)
		x.wantReason("")
		if got := x.job(3); !strings.HasPrefix(got, "completed") {
			x.t.Errorf("the next job is %s", got)
		}
	})
}

func (x *tornPort) setDevices(uris ...string) {
	x.fact(&queuepb.Command{Body: &queuepb.Command_SetPrinter{SetPrinter: &queuepb.SetPrinter{
		Name: "p", Settings: &queuepb.PrinterSettings{Devices: uris},
	}}})
}

func (x *tornPort) confirmRestart() {
	x.mu.Lock()
	number := x.state.Device(1).AwaitsRestart
	x.mu.Unlock()
	x.resume(number)
}

func (x *tornPort) resume(restarted uint64) {
	x.fact(&queuepb.Command{Body: &queuepb.Command_ResumePrinter{ResumePrinter: &queuepb.ResumePrinter{Name: "p", Restarted: restarted}}})
}

func (x *tornPort) wantReason(want string) {
	x.t.Helper()
	time.Sleep(time.Minute)
	expect(x.t, x.drive().Reason, want)
}

func TestContractRestartNeeded(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(*tornPort){
		"resumed before the port is back": func(x *tornPort) {
			x.off.Store(true)
			x.wantReason(queue.Offline)
			x.confirmRestart()
			x.off.Store(false)
		},
		"no job waits": func(x *tornPort) {
			x.callOff(2, false)
			x.lead()
			x.wantReason(queue.RestartNeeded)
			x.confirmRestart()
		},
		"paused": func(x *tornPort) {
			x.fact(&queuepb.Command{Body: &queuepb.Command_PausePrinter{PausePrinter: &queuepb.PausePrinter{Name: "p"}}})
			x.resume(0)
			x.wantReason(queue.RestartNeeded)
			x.confirmRestart()
		},
		"adopted in a pool": func(x *tornPort) {
			x.setDevices(routeURI, spareURI)
			x.fact(&queuepb.Command{Body: &queuepb.Command_AdoptPrinter{AdoptPrinter: &queuepb.AdoptPrinter{Name: "p"}}})
			x.wantReason(queue.RestartNeeded)
			x.confirmRestart()
		},
		"language set in a pool": func(x *tornPort) {
			x.setDevices(routeURI, spareURI)
			x.wantReason(queue.RestartNeeded)
			x.setDevices(routeURI+"?speaks=pcl", spareURI)
		},
		"other option set": func(x *tornPort) {
			x.setDevices(routeURI + "?pjl=off")
			x.wantReason(queue.RestartNeeded)
			x.confirmRestart()
		},
	} {
		t.Run(name, func(t *testing.T) { atTornPort(t, test) })
	}
}
