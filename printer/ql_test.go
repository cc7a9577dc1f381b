package printer

import (
	"fmt"
	"net"
	"net/http/httptest"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/testsize"
	"printq/printer/agent"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/profile"
	"printq/printer/reach"
	"printq/printer/render/rendertest"
	"printq/printer/stream"
	"printq/queue"
	"printq/queue/queuepb"
)

var smallLabels, addressLabels, redTape = emulator.Roll{Width: 62, Length: 29}, emulator.Roll{Width: 29, Length: 90}, emulator.Roll{Width: 62, Red: true}

func wantNoViolations(t testing.TB, printers ...*emulator.JetDirect) {
	t.Helper()
	for _, p := range printers {
		if dropped, asked := p.Violations(); dropped+asked > 0 {
			t.Errorf("the printer has dropped %d labels, and was asked %d times while it printed", dropped, asked)
		}
	}
}

// networkQL returns a printer on loopback, and a log that renders for it in real time.
func networkQL(t *testing.T, way string) (*emulator.JetDirect, *fakeLog) {
	model := emulator.BrotherQL820NWB
	model.PageTime, model.ClosesAtFIN = 2*time.Second, true // a label that falls between two polls is in doubt
	p := emulator.NewJetDirect(model)
	t.Cleanup(func() { p.Close() })
	must := func(address string, err error) string {
		if err != nil {
			t.Fatal(err)
		}
		return address
	}
	_, port, _ := net.SplitHostPort(must(p.StartSNMP("127.0.0.1:0")))
	uri := "socket://" + must(p.Start()) + "?status=ql&snmp=" + port
	d, err := Opener{Policy: reach.Unlimited()}.Open(uri)
	must("", err)
	x := &route{zebraRig: newFakeLog(t).listen(), way: way, dir: t.TempDir()}
	if way != direct {
		x.startAgentFor(uri, d.(device.Stream))
		t.Cleanup(func() { x.server.Load().Close() })
	}
	switch way {
	case atShop:
		d = agent.AtSite(agent.Site{Name: "shop", Agent: x, URI: uri, Describe: d.(*stream.Device).Describe})
	case behindHead:
		key, _, err := agent.LoadKey(x.dir)
		must("", err)
		s := httptest.NewUnstartedServer(x.server.Load())
		s.TLS = agent.TLSConfig(key)
		s.StartTLS()
		t.Cleanup(s.Close)
		d, uri = agent.New(s.Listener.Addr().String(), "secret", "", reach.Unlimited()), "head://"+s.Listener.Addr().String()
	}
	return p, printAs(t, uri, d, Options{
		Renderer: rendertest.Borrow(t), Dir: t.TempDir(), Poll: 400 * time.Millisecond,
	})
}

func TestQLRendersForItsRoll(t *testing.T) {
	t.Parallel()
	testsize.NeedFull(t, "it prints in real time")
	for _, way := range []string{direct, behindHead, atShop} {
		t.Run(way, func(t *testing.T) {
			p, l := networkQL(t, way)
			offered := func() string {
				l.mu.Lock()
				defer l.mu.Unlock()
				return profile.State(l.state.Device(1)).Drawing.Media
			}
			await(t, offered, "62x29mm")
			if p.ChangeRoll(addressLabels); way != behindHead { // which is not polled
				await(t, offered, "29x90mm")
			}
			l.submitPDF(rendertest.Coded(1, 2), 1)
			l.awaitUnits(1, 2)

			p.ChangeRoll(redTape)
			l.submitPDF(rendertest.Coded(3), 1)
			l.awaitUnits(2, 1)

			l.submitPDF(rendertest.Coded(4), 1, "media=custom_29x90mm_29x90mm")
			await(t, func() string {
				l.mu.Lock()
				defer l.mu.Unlock()
				return l.state.Drive(1).Detail
			}, "the job needs 29x90mm labels, but the printer has 62mm black-and-red tape")
			p.ChangeRoll(addressLabels)
			l.awaitUnits(3, 1)

			got := ""
			for _, page := range p.Pages() {
				picture := emulator.QLPicture(page.Data)
				number, whole := rendertest.ReadCode(picture)
				got += fmt.Sprintf("%d %t %d, ", number, whole && !page.Torn, picture.Rect.Dy())
			}
			expect(t, got, "1 true 991, 2 true 991, 3 true 985, 4 true 991, ")

			p.ChangeRoll(redTape)
			intake := &queuepb.Intake{Edition: queue.Edition(queue.Version)}
			l.submitDocument(&queuepb.Submit{Printer: "p", Format: document.Text, Units: 1, Copies: 1, Intake: intake}, "a text of just one line\n")
			l.awaitUnits(4, 1)
			if rows := emulator.QLPicture(p.Pages()[4].Data).Rect.Dy(); rows > 200 {
				t.Errorf("a line of text takes %d rows: it was laid out for the former roll", rows)
			}
			wantNoViolations(t, p)
		})
	}
}
