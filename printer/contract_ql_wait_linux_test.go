package printer

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"printq/printer/codec/ql"
	"printq/printer/document"
	"printq/queue/queuepb"
)

// editedOption changes the URI of a printer of onURI, which keeps its device.
const editedOption = "&timeout=9s"

// atLateQL runs a scenario at a QL that begins its first label late, with and without an agent.
func atLateQL(t *testing.T, options string, late time.Duration, scenario func(*route)) {
	t.Parallel()
	for _, way := range []string{direct, atShop} {
		t.Run(way, func(t *testing.T) {
			link := newQLLink(t, "usb")
			link.uri, link.model.Thermal.StartDelays[0] = stationSocket+options+"&snmp=off", late
			link.run(t, way, scenario)
		})
	}
}

// Each document of a driver begins with a reset, which printq passes on if it does not know the printer.
func TestContractUnknownQLKeepsLabels(t *testing.T) {
	atLateQL(t, "pjl=off", 1500*time.Millisecond, func(x *route) {
		for _, data := range []string{driverJob(1, 20, ""), driverJob(21, 21, ""), driverJob(22, 23, "")} {
			x.submitDocument(&queuepb.Submit{Printer: "p", Format: document.OctetStream, Units: 1, Copies: 1}, data)
		}
		x.shows("sent")
		x.wantSheets(23, 0)
		x.wantNeverStopped()
	})
}

// atSlowUnknownQL submits two documents to a QL without options. It answers SNMP, and takes five times as long as the estimate.
func atSlowUnknownQL(t *testing.T, scenario func(*route)) {
	t.Parallel()
	for _, way := range []string{direct, atShop} {
		t.Run(way, func(t *testing.T) {
			link := newQLLink(t, "snmp")
			link.uri, link.model.PageTime = strings.Replace(link.uri, "status=ql", "pjl=off", 1), 5*time.Second
			link.run(t, way, func(x *route) {
				for _, data := range []string{driverJob(1, 15, ""), driverJob(16, 17, "")} {
					x.submitDocument(&queuepb.Submit{Printer: "p", Format: document.OctetStream, Units: 1, Copies: 1}, data)
				}
				time.Sleep(2 * time.Second)
				scenario(x)
			})
		})
	}
}

func TestContractSlowUnknownQLKeepsLabels(t *testing.T) {
	atSlowUnknownQL(t, func(x *route) {
		time.Sleep(3 * time.Minute)
		x.shows("sent")
		x.wantSheets(17, 0)
		x.wantNeverStopped()
	})
}

func TestContractSlowUnknownQLWaitsAfterDoubt(t *testing.T) {
	atSlowUnknownQL(t, func(x *route) {
		x.cancelJob(true)
		time.Sleep(3 * time.Minute)
		x.wantSheets(17, 0)
	})
}

func TestContractUnknownQLRunsOut(t *testing.T) {
	atSlowUnknownQL(t, func(x *route) {
		x.zebra.LoadRoll(6)
		time.Sleep(50 * time.Second)
		if x.zebra.PaperIn(); x.firstJob().InDoubt == nil {
			x.t.Errorf("the job is %s", x.shown())
		}
	})
}

func TestContractUnknownQLStartsLate(t *testing.T) {
	t.Parallel()
	link := newQLLink(t, "snmp")
	link.uri, link.model.Thermal.StartDelays[0] = strings.Replace(link.uri, "status=ql", "pjl=off", 1), 20*time.Second
	link.run(t, direct, func(x *route) {
		for _, data := range []string{driverJob(1, 2, ""), driverJob(3, 3, "")} {
			x.submitDocument(&queuepb.Submit{Printer: "p", Format: document.OctetStream, Units: 1, Copies: 1}, data)
		}
		x.shows("sent")
		x.wantSheets(3, 0)
	})
}

func TestContractUnknownQLWaitsForItsCover(t *testing.T) {
	atSlowUnknownQL(t, func(x *route) {
		time.Sleep(3 * time.Minute)
		x.zebra.OpenCover()
		x.submitDocument(&queuepb.Submit{Printer: "p", Format: document.OctetStream, Units: 1, Copies: 1}, driverJob(18, 18, ""))
		time.Sleep(10 * time.Minute)
		x.zebra.CloseCover()
		time.Sleep(time.Minute)
		expect(x.t, x.resultOf(3), "sent")
		x.wantSheets(18, 0)
	})
}

func TestContractUnknownQLLetsJobsExpire(t *testing.T) {
	for name, interrupt := range map[string]func(*route){
		"open cover": func(x *route) { time.Sleep(3 * time.Minute); x.zebra.OpenCover() },
		"doubt":      func(x *route) { x.callOff(2, false); x.cancelJob(true) },
	} {
		t.Run(name, func(t *testing.T) {
			atSlowUnknownQL(t, func(x *route) {
				interrupt(x)
				x.submitDocument(&queuepb.Submit{Printer: "p", Format: document.OctetStream, Units: 1, Copies: 1, Ttl: int64(20 * time.Second)}, driverJob(18, 18, ""))
				time.Sleep(time.Minute)
				x.zebra.CloseCover()
				time.Sleep(3 * time.Minute)
				if got := x.job(3); !strings.HasPrefix(got, "aborted") {
					x.t.Errorf("the job is %s", got)
				}
			})
		})
	}
}

// A forced cancel frees the device while it prints, as the policy hold does.
func TestContractUnknownQLWaitsAfterDoubt(t *testing.T) {
	atLateQL(t, "pjl=off", time.Second, func(x *route) {
		for _, data := range []string{driverJob(1, 20, ""), driverJob(21, 21, "")} {
			x.submitDocument(&queuepb.Submit{Printer: "p", Format: document.OctetStream, Units: 1, Copies: 1}, data)
		}
		time.Sleep(2 * time.Second)
		x.cancelJob(true)
		time.Sleep(3 * time.Minute)
		expect(x.t, x.resultOf(2), "sent")
		x.wantSheets(21, 0)
	})
}

func TestContractQLCancelAwaitsLateLabel(t *testing.T) {
	atLateQL(t, "status=ql", 25*time.Second, func(x *route) {
		x.submitQL(1, 5, 1)
		time.Sleep(2 * time.Second)
		x.cancelJob(false)
		x.shows("canceled")
		expect(x.t, fmt.Sprint(x.firstJob().Printed), "1")
		x.wantSheets(1, 0)
	})
}

func TestContractQLWaitsAfterEdit(t *testing.T) {
	atLateQL(t, "status=ql&confirm=off", 0, func(x *route) {
		x.submitQL(1, 1, 1)
		time.Sleep(5 * time.Second)
		x.printer("p", x.uri+editedOption)
		x.submitQL(2, 2, 1)
		time.Sleep(ql.StartTime - 5*time.Second)
		x.wantSheets(1, 0)
		x.shows("sent")
		x.wantSheets(2, 0)
		x.wantNeverStopped()
	})
}

// awaitReset leaves job 2 in the wait before a reset.
func (x *route) awaitReset() {
	x.zebra.LoadRoll(0)
	x.submitQL(1, 1, 1)
	time.Sleep(time.Minute)
	x.zebra.PaperIn()
	x.cancelJob(false)
	time.Sleep(time.Minute)
	x.submitQL(1, 1, 1)
	time.Sleep(5 * time.Second)
}

func TestContractQLHandoverBeforeReset(t *testing.T) {
	atLateQL(t, "status=ql&confirm=off", time.Second, func(x *route) {
		x.awaitReset()
		x.stepAside()
		x.lead()
		time.Sleep(2 * time.Minute)
		expect(x.t, x.resultOf(2), "sent")
		x.wantSheets(1, 0)
	})
}

func TestContractQLCancelBeforeReset(t *testing.T) {
	atLateQL(t, "status=ql&confirm=off", time.Second, func(x *route) {
		x.awaitReset()
		x.callOff(2, false)
		time.Sleep(time.Minute)
		expect(x.t, x.resultOf(2), "canceled at 0")
		x.wantSheets(0, 0)
	})
}
