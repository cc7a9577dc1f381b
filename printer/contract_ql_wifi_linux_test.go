package printer

import (
	"bytes"
	"fmt"
	"net"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/testsize"
	"printq/printer/codec/ql"
	"printq/printer/codec/snmp"
	"printq/printer/document"
	"printq/printer/stream"
	"printq/queue/queuepb"
)

// A wifi says how long the next datagram takes to the printer or back. A negative time loses it.
type wifi func(toPrinter bool) time.Duration

// carrySNMP connects a device with a printer's SNMP agent in virtual time.
func (w wifi) carrySNMP(d *stream.Device, printer func() *emulator.JetDirect) {
	agent := (*snmp.Agent)(reflect.ValueOf(d).Elem().FieldByName("p").Elem().FieldByName("Agent").UnsafePointer())
	carry := func(toPrinter bool, arrive func()) {
		if delay := w(toPrinter); delay >= 0 {
			time.AfterFunc(delay, arrive)
		}
	}
	agent.Tap = func(socket net.Conn) net.Conn {
		socket.Close()
		here, there := net.Pipe()
		go func() {
			for buffer := make([]byte, 1500); ; {
				n, err := there.Read(buffer)
				if err != nil {
					return
				}
				request := bytes.Clone(buffer[:n])
				carry(true, func() {
					if answer := printer().SNMPResponse(request); answer != nil {
						carry(false, func() { there.Write(answer) })
					}
				})
			}
		}()
		return here
	}
}

// onWiFi runs a scenario at a QL that begins each label after a moment, with status=ql and without options.
func onWiFi(t *testing.T, name string, labelTime time.Duration, w wifi, scenario func(x *route, submit func(label int))) {
	for i, options := range []string{"status=ql", "pjl=off"} {
		for j, way := range []string{direct, atShop} {
			t.Run(name+"/"+options+"/"+way, func(t *testing.T) {
				testsize.Sample(t, name, 2*i+j, 4)
				const moment = 150 * time.Millisecond
				link := newQLLink(t, "snmp")
				link.uri, link.wifi = strings.Replace(link.uri, "status=ql", options, 1), w
				link.model.PageTime, link.model.Thermal.StartDelays = labelTime, [3]time.Duration{moment, moment, moment}
				link.run(t, way, func(x *route) {
					scenario(x, func(n int) {
						if options == "status=ql" {
							x.submitQL(n, n, 1)
						} else {
							x.submitDocument(&queuepb.Submit{Printer: "p", Format: document.OctetStream, Units: 1, Copies: 1}, driverJob(n, n, ""))
						}
					})
				})
			})
		}
	}
}

func TestContractQLOnWiFi(t *testing.T) {
	t.Parallel()
	const labels = 20
	var sent atomic.Int64
	for name, c := range map[string]struct {
		wifi
		each time.Duration // the limit for a label with status=ql
	}{
		"answers take two seconds": {func(toPrinter bool) time.Duration {
			return map[bool]time.Duration{false: 2 * time.Second}[toPrinter]
		}, 15 * time.Second},
		"datagrams are lost":            {func(bool) time.Duration { return -time.Duration(sent.Add(1) % 7 / 6) }, 5 * time.Second},
		"datagrams overtake each other": {func(bool) time.Duration { return time.Duration(sent.Add(1)*379%1000) * time.Millisecond }, 15 * time.Second},
		"stalls hide whole labels": {func(bool) time.Duration {
			return max(0, 2*time.Second-time.Duration(time.Now().UnixNano())%(2120*time.Millisecond))
		}, ql.StartTime + 15*time.Second},
	} {
		onWiFi(t, name, time.Second, c.wifi, func(x *route, submit func(int)) {
			began := time.Now()
			for n := range labels {
				submit(n + 1)
			}
			for len(x.zebra.Pages()) < labels && time.Since(began) < labels*time.Minute {
				time.Sleep(time.Second)
			}
			each := time.Since(began) / labels
			if x.t.Logf("a label takes %v", each); each > c.each && strings.Contains(x.uri, "status=ql") {
				x.t.Errorf("a label takes %v, want at most %v", each, c.each)
			}
			time.Sleep(time.Minute)
			for n := range uint64(labels) {
				expect(x.t, fmt.Sprint(x.resultOf(n+1), (&shift{route: x}).jobRecord(n+1).Warnings), "sent[]")
			}
			x.wantSheets(labels, 0)
			x.wantNeverStopped()
		})
	}
}

// A printer without power does not close its connection, so only its silence and its uptime tell a power cut from an outage.
func TestContractQLFallsSilent(t *testing.T) {
	t.Parallel()
	for _, silence := range []time.Duration{3 * time.Second, 12 * time.Second} {
		for _, restarts := range []bool{false, true} {
			var away atomic.Bool
			w := func(bool) time.Duration { return map[bool]time.Duration{true: -1}[away.Load()] }
			onWiFi(t, fmt.Sprintf("%v, restart %t", silence, restarts), 2*time.Second, w, func(x *route, submit func(int)) {
				submit(1)
				time.Sleep(time.Second)
				away.Store(true)
				time.Sleep(silence)
				if restarts {
					x.zebra.RestartAgent()
				}
				away.Store(false)
				time.Sleep(2 * time.Minute)
				if inDoubt := x.firstJob().InDoubt != nil; inDoubt != restarts {
					x.t.Errorf("the job is %s", x.shown())
				}
			})
		}
	}
}
