package printer

import (
	"errors"
	"net"
	"net/http"
	"os"
	"runtime"
	"syscall"
	"testing"

	"printq/printer/reach"
)

func TestProbe(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	x, at, dir := Opener{Member: 1, Policy: reach.Unlimited()}, l.Addr().String(), t.TempDir()
	for uri, want := range map[string]bool{
		"socket://" + at: true, "IPP://u@" + at + "/ipp/print": true, "lpd://" + at + "/q": true, "head://" + at: true, "tray:" + dir: true,
		"socket://" + at + "?member=1": true, "socket://" + at + "?member=2": false, "socket://" + at + "?site=shop": false, "file:" + dir + "/lp0": false,
	} {
		if err := x.Probe(t.Context(), uri, false); (err == nil) != want {
			t.Errorf("%s: %v", uri, err)
		}
	}
	if made, _ := os.ReadDir(dir); len(made) > 0 {
		t.Errorf("probing has made %v", made)
	}
	if err := x.Probe(t.Context(), "file:"+dir+"/lp0", false); !errors.Is(err, syscall.ENOENT) {
		t.Errorf("the cause is lost: %v", err)
	}
}

func TestPrinterDoesNotSeeAProbe(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux can withhold the end of a handshake")
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	const probes = 40
	for range probes {
		if err := (Opener{Policy: reach.Unlimited()}).Probe(t.Context(), "socket://"+l.Addr().String(), true); err != nil {
			t.Fatal(err)
		}
	}
	job, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer job.Close()
	for range probes / 2 { // the kernel completes the handshake of a probe that is kept from running for 200 ms
		c, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		c.Close()
		if c.RemoteAddr().String() == job.LocalAddr().String() {
			return
		}
	}
	t.Error("the printer has accepted the probes")
}

type silentSites struct{}

func (silentSites) Reaches(string) bool { return true }

func (silentSites) Expect(string) {}

func (silentSites) RoundTrip(string, *http.Request) (*http.Response, error) {
	return nil, os.ErrDeadlineExceeded
}

func TestProbeOfASilentTunnel(t *testing.T) {
	x := Opener{Policy: reach.Unlimited(), Sites: silentSites{}}
	if err := x.Probe(t.Context(), "socket://till?site=shop", false); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("got %v", err)
	}
}
