package detect

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"printq/integration/emulator"
	"printq/queue"
)

func (r *rig) wantRefused(address, cause string) {
	r.t.Helper()
	if _, err := r.Detect(r.t.Context(), address, nil); !errors.Is(err, queue.ErrInvalid) || !strings.Contains(err.Error(), cause) {
		r.t.Errorf("%s: got %v, want a refusal with %q", address, err, cause)
	}
}

// resolveTo replaces the name service, and returns the number of lookups.
func (r *rig) resolveTo(hosts map[string]string) *atomic.Int64 {
	lookups := new(atomic.Int64)
	r.resolve = func(_ context.Context, _, host string) (ips []netip.Addr, err error) {
		if lookups.Add(1); hosts[host] == "" {
			return nil, &net.DNSError{Err: "no such host", Server: "secret"}
		}
		for _, ip := range strings.Fields(hosts[host]) {
			ips = append(ips, netip.MustParseAddr(ip))
		}
		return ips, nil
	}
	return lookups
}

// The rig has no ports, and fails the test at a lookup.
func TestMistypedAddresses(t *testing.T) {
	r := newRig(t)
	for _, address := range []string{"10.0.1.999", "10.0.1", "010.000.001.021", "10.0,1.21", "1O.0.1.21", ""} {
		r.wantRefused(address, "bad address")
	}
	for _, address := range []string{"224.0.0.1", "255.255.255.255", "0.0.0.0", "[ff02::1]"} {
		r.wantRefused(address, "not the address of one host")
	}
}

func TestNames(t *testing.T) {
	r := newRig(t)
	r.resolveTo(map[string]string{"both.invalid": "127.0.0.1 127.0.0.2"})
	r.wantRefused("both.invalid", "several printers")
	d := r.detect("typo.invalid")
	want(t, "result", fmt.Sprint(d.Found, d.Tried), "false [{name lookup no such host}]")
	wantIn(t, d.Summary, "check its spelling")
}

func TestPolicy(t *testing.T) {
	r := newRig(t)
	r.startRaw(emulator.ZebraZT410)
	ipp, ippPort := r.startTrap()
	lpd, lpdPort := r.startTrap()
	r.Ports.IPP, r.Ports.LPD = ippPort, lpdPort
	r.resolveTo(map[string]string{"here.invalid": "127.0.0.1"})
	r.allow()
	for _, address := range []string{"127.0.0.1", "here.invalid", "[::ffff:127.0.0.1]", at(lpdPort)} {
		r.wantRefused(address, "--device-net")
	}

	r.allow(at(r.Ports.Raw)) // so the agent cannot say that it is a Zebra
	d := r.detect("127.0.0.1")
	want(t, "ask", d.Ask, "language")
	want(t, "ports that were left out", strings.Count(fmt.Sprint(d.Tried), "not tried: printq serve --device-net does not allow it"), 3)
	want(t, "sent", r.sent(), "")
	want(t, "connections", ipp.connections()+lpd.connections(), 0)
}

func TestDeviceInUse(t *testing.T) {
	r := newRig(t)
	ipp, ippPort := r.startTrap()
	raw, rawPort := r.startTrap()
	second, secondPort := r.startTrap()
	r.Ports = Ports{IPP: ippPort, Raw: rawPort}
	lookups := r.resolveTo(map[string]string{"till.invalid": "127.0.0.1", "other.invalid": "127.0.0.2"})
	for uri, addresses := range map[string][]string{
		"socket://" + at(rawPort) + "?status=zpl": {"127.0.0.1", at(rawPort), at(ippPort), "till.invalid", "[::ffff:127.0.0.1]"},
		"ipps://me@TILL.invalid./ipp/print":       {"127.0.0.1", "till.invalid"},
		"socket://" + at(secondPort):              {"127.0.0.1", at(secondPort)},
		"head://127.0.0.1":                        {"127.0.0.1"},
	} {
		r.devices = map[string]string{uri: "till", "socket://other.invalid": "other", "socket://gone.invalid": "gone", "tray:/127.0.0.1": "tray"}
		for _, address := range addresses {
			if d := r.detect(address); !d.InUse || d.UsedBy != "till" || d.Device != "" || len(d.Tried) > 0 {
				t.Errorf("%s beside %s: %+v", address, uri, d)
			}
		}
	}
	want(t, "connections", ipp.connections()+raw.connections()+second.connections(), 0)

	r.devices = map[string]string{"socket://" + at(rawPort): "till", "socket://other.invalid:" + fmt.Sprint(secondPort): "other"}
	before := lookups.Load()
	want(t, "the second port of a print server is in use", r.detect(at(secondPort)).InUse, false)
	want(t, "lookups of known names", lookups.Load()-before, 0)
}

// A slowLeader answers nothing until its context ends.
type slowLeader struct {
	Node
	asked atomic.Int64
}

func (l *slowLeader) Answer(string, func(context.Context, []byte) ([]byte, error)) {}

func (l *slowLeader) AskLeader(ctx context.Context, _ string, _ []byte) ([]byte, error) {
	l.asked.Add(1)
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		leader := new(slowLeader)
		s := NewService(leader, nil, nil, nil)
		ctx, cancel := context.WithTimeout(t.Context(), 2*maxWait)
		defer cancel()
		var all sync.WaitGroup
		var refused atomic.Int64
		for range 600 {
			all.Go(func() {
				if _, err := s.Detect(ctx, "printer.invalid"); errors.Is(err, ErrBusy) {
					refused.Add(1)
				}
			})
		}
		all.Wait()
		want(t, "asked, refused and still running", fmt.Sprint(leader.asked.Load(), refused.Load(), len(s.running)), "32 568 0")
	})
}
