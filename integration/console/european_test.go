package console

import (
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// startEuropean returns the address of a printer. Detection tries the standard ports, so each has a loopback address of its own.
func startEuropean(t *testing.T, model emulator.Options, start func(*emulator.European, *emulator.JetDirect) error) string {
	host, p := fmt.Sprintf("127.91.%d.%d", rand.N(256), 1+rand.N(254)), emulator.NewJetDirect(model)
	e := &emulator.European{Listen: func(port int) (net.Listener, error) {
		return net.Listen("tcp", net.JoinHostPort(host, fmt.Sprint(port)))
	}}
	t.Cleanup(func() {
		p.Close()
		e.Close()
	})
	if err := start(e, p); err != nil {
		t.Skipf("the standard ports are not available: %v", err)
	}
	return host
}

func TestConsoleAddsEuropeanPrinters(t *testing.T) {
	t.Parallel()
	epson := func(answers bool) string {
		return startEuropean(t, emulator.EuropeanEpson, func(e *emulator.European, p *emulator.JetDirect) error { return e.StartEpson(p, answers) })
	}
	addresses := map[string]string{"labels": startEuropean(t, emulator.ZebraZT410, (*emulator.European).StartZebra), "till": epson(true)}
	silent := epson(false)
	ctx, b, h := atConsole(t)
	lookFor := func(name, address string) {
		b.open("#/")
		b.press("Add a printer")
		b.sees("dialog[open] [name=address]")
		b.run(chromedp.KeyEvent(name))
		b.fill("Address", address)
	}
	for name, address := range addresses {
		lookFor(name, address)
		b.reads("printq remembers the key")
		b.choose("Add")
		b.reads("Connect a computer")
		var p api.Printer
		harness.Until(ctx, t, name+" is detected", func() bool {
			h.must(ctx, http.MethodGet, "/v1/printers/"+name, nil, &p)
			return p.Status[0].EffectiveURI != ""
		})
		if effective := p.Status[0].EffectiveURI; p.Device != "socket://"+address || !strings.HasPrefix(effective, p.Device+":9143?tls=on&pin=") {
			t.Errorf("%s has the device %s, and is driven as %s", name, p.Device, effective)
		}
	}
	lookFor("mute", silent)
	b.reads("Turn off Secure Printing on the printer's web page")
}
