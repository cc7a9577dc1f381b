package emulator

import (
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gosnmp/gosnmp"
)

// A till is a host with a thermal printer that takes a second for each page, in virtual time.
type till struct {
	*JetDirect
	t    *testing.T
	conn net.Conn
}

func withTill(t *testing.T, name string, o Options, test func(*till)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			o.PageTime = time.Second
			h := &till{JetDirect: NewJetDirect(o), t: t}
			defer h.Close()
			h.connect()
			test(h)
		})
	})
}

func (h *till) connect() {
	host, printer := net.Pipe()
	h.conn = host
	h.serving.Go(h.begin(printer, func() bool { return true }).run)
}

func (h *till) reconnect() { h.conn.Close(); synctest.Wait(); h.connect() }

func (h *till) restart() { h.PowerOff(); h.PowerOn(); h.reconnect() }

// ask sends a text, and compares what comes back at once.
func (h *till) ask(text, want string) {
	h.t.Helper()
	if text != "" {
		write(h.t, h.conn, text)
	}
	h.conn.SetReadDeadline(time.Now().Add(time.Millisecond))
	if got, _ := io.ReadAll(h.conn); string(got) != want {
		h.t.Errorf("after %q came %q, want %q", text, got, want)
	}
}

// paperIs compares the paper after a minute. A torn page has an exclamation mark in front.
func (h *till) paperIs(want ...string) {
	h.t.Helper()
	time.Sleep(time.Minute)
	var got []string
	for _, p := range h.Pages() {
		got = append(got, strings.Repeat("!", bit(p.Torn))+string(p.Data))
	}
	if fmt.Sprintf("%q", got) != fmt.Sprintf("%q", want) {
		h.t.Errorf("the paper is %q, want %q", got, want)
	}
}

func getvar(name string) string { return `! U1 getvar "` + name + "\"\r\n" }

func TestZebra(t *testing.T) {
	const one, three = "^XA^FDa^XZ", "^XA^FDb^PQ3^XZ"
	count := getvar("odometer.total_label_count")
	left := func(formats, partial, labels int) string {
		return fmt.Sprintf("\x02030,0,0,1245,%03d,0,0,%d,000,0,0,0\x03\r\n\x02000,0,0,0,1,2,4,0,%08d,1,000\x03\r\n\x021234,0\x03\r\n", formats, partial, labels)
	}
	withTill(t, "answers on arrival", ZebraZT410, func(h *till) {
		h.ask(three+one+count, `"0"`)
		time.Sleep(time.Second)
		h.reconnect()
		h.ask("~HS"+count, left(1, 0, 2)+`"1"`)
		h.paperIs(three, three, three, one)
		h.ask("~HS"+count+getvar("other")+"~HI", left(0, 0, 0)+`"4""?"`+"\x02ZT410-200dpi,V75.20.01Z,8,8192KB\x03\r\n")
	})
	withTill(t, "torn format", ZebraZT410, func(h *till) {
		h.ask("^XA^FDto", "")
		h.reconnect()
		h.ask("~HS"+count+"~JX"+one, left(0, 1, 0))
		h.paperIs(one)
	})
	withTill(t, "restart", ZebraZT410, func(h *till) {
		create := func(value string) string {
			return `! U1 setvar "device.user_vars.create" "A.b:STRING:0-9:` + value + "\"\r\n"
		}
		both := getvar("device.user_vars.a_b") + getvar("device.uptime")
		h.ask(create("x")+create("y")+both+three, `"x""00 days 01 hours 00 mins 00 secs"`)
		h.restart()
		h.ask(both, `"?""00 days 00 hours 00 mins 00 secs"`)
		h.paperIs("!" + three)
	})
	withTill(t, "errors", ZebraZT410, func(h *till) {
		h.LoadRoll(2)
		h.DuringPage(1, func() { h.OpenCover(); h.CloseCover() })
		h.ask(three, "")
		h.paperIs("!"+three, three)
		h.ask("~HS"+count, `"1"`)
		h.PaperIn()
		h.DuringPage(3, h.PaperOut)
		h.ask("^XA^JZN^XZ"+one, "")
		time.AfterFunc(time.Minute/2, h.PaperIn)
		h.paperIs("!"+three, three, three, three, "!"+one)
	})
	// The count during the first and the second of three labels, after them and a spoiled one, after a feed, and after a restart.
	for want, change := range map[string]func(*Options){
		"0 1 4 4 4":    func(*Options) {},
		"7 8 11 11 11": func(o *Options) { o.Thermal.Count = 7 },
		"1 2 5 5 5":    func(o *Options) { o.Thermal.CountsAtStart = true },
		"0 0 4 4 4":    func(o *Options) { o.Thermal.CountsBatches = true },
		"0 1 5 5 5":    func(o *Options) { o.Thermal.CountsSpoiled = true },
		"0 1 4 5 5":    func(o *Options) { o.Thermal.CountsFeeds = true },
		"0 1 4 4 3":    func(o *Options) { o.SavesEvery = 3 },
		"0 0 3 3 3":    func(o *Options) { o.CounterLag = 57 * time.Second },
		"? ? ? ? ?":    func(o *Options) { o.Thermal.NoCount = true },
	} {
		o := ZebraZT410
		o.Thermal.LineEnd = true
		change(&o)
		withTill(t, want, o, func(h *till) {
			h.DuringPage(4, func() { h.PaperOut(); h.PaperIn() })
			h.ask(three+one, "")
			steps := []func(){func() {}, func() { time.Sleep(time.Second) }, func() { time.Sleep(time.Minute) }, h.Feed, h.restart}
			for i, n := range strings.Fields(want) {
				steps[i]()
				h.ask(count, `"`+n+"\"\r\n")
			}
		})
	}
	withTill(t, "clone", Options{Thermal: Thermal{Language: "ZPL", PrintsQueries: true}}, func(h *till) {
		h.ask(count, "")
		h.paperIs(strings.TrimSuffix(count, "\n"))
	})
}

func TestReceiptPrinter(t *testing.T) {
	const receipt, confirm, confirmed = "tea\n\x1dVB\x00", processID + "abcd", "\x37\x22abcd\x00"
	const image = "\x1dv0\x00\x04\x00\x01\x00" // four bytes follow
	withTill(t, "confirms after printing", EpsonTMT88V, func(h *till) {
		h.LoadRoll(0)
		h.ask("\x1da\x0e"+receipt+confirm+"\x1dr\x01", "\x10\x00\x00\x00\x18\x00\x0f\x00")
		h.OpenCover()
		h.ask("\x10\x04\x01\x10\x04\x02\x10\x04\x03\x10\x04\x04", "\x38\x00\x0f\x00\x1a\x36\x12\x7e")
		h.paperIs()
		h.PaperIn()
		h.CloseCover()
		h.ask("", "\x38\x00\x00\x00\x10\x00\x00\x00")
		h.paperIs(receipt)
		h.ask("", confirmed+"\x00")
		h.LoseAnswer()
		h.ask(confirm+confirm, confirmed)
	})
	withTill(t, "torn image", EpsonTMT88V, func(h *till) {
		h.ask(image+"x", "")
		h.reconnect()
		h.ask("\x10\x04\x01"+receipt, "\x12")
		h.paperIs("!" + image + "x\x10\x04\x01" + receipt)
		h.ask(image, "")
		h.restart()
		h.ask(confirm, confirmed)
	})
	withTill(t, "old", Options{Thermal: Thermal{Language: "ESCPOS", Old: true}}, func(h *till) {
		h.ask(confirm+"\x10\x04\x02", "\x12")
		h.reconnect()
		h.paperIs()
	})
	withTill(t, "early", Options{Thermal: Thermal{Language: "ESCPOS", ConfirmsEarly: true}}, func(h *till) {
		h.PaperOut()
		h.ask(receipt+confirm, confirmed)
		h.paperIs()
	})
	withTill(t, "clone", Options{Thermal: Thermal{Language: "ESCPOS", PrintsQueries: true}, NoStatus: true}, func(h *till) {
		h.ask("\x10\x04\x02"+confirm, "")
		h.reconnect()
		h.paperIs("\x10\x04\x02" + confirm)
	})
}

func TestTSPL(t *testing.T) {
	const label, both = "CLS\r\nBITMAP 0,0,3,3,0,\nPRINT 9\n\r\nPRINT 1,2\r\n", "\x1b!S\x1b!?"
	withTill(t, "state", TSCTE210, func(h *till) {
		h.ask(label+both, "\x02P@@@\x03\r\n\x20")
		h.paperIs(label, label)
		h.ask(both, "\x02@@@@\x03\r\n\x00")
		h.PaperOut()
		h.ask(both, "\x02E@@A\x03\r\n\x04")
	})
	withTill(t, "old", Options{Thermal: Thermal{Language: "TSPL", Old: true}}, func(h *till) { h.ask(both, "\x00") })
}

func TestServesTwo(t *testing.T) {
	p, first := startJetDirect(t, Options{ServesTwo: true})
	write(t, first, "1\f")
	waitPages(t, &p.Engine, 1)
	write(t, dial(t, first.RemoteAddr().String()), "2\f")
	waitPages(t, &p.Engine, 2)
	write(t, first, "3\f")
	if paper := waitPages(t, &p.Engine, 3); paper[0].Job != paper[2].Job || paper[0].Job == paper[1].Job {
		t.Errorf("the second connection has not printed within the job of the first: %+v", paper)
	}
}

func TestSNMP(t *testing.T) {
	p := NewJetDirect(TSCTE210)
	defer p.Close()
	addr, err := p.StartSNMP("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	udp, _ := net.ResolveUDPAddr("udp", addr)
	manager := gosnmp.GoSNMP{Target: "127.0.0.1", Port: uint16(udp.Port), Community: "public", Timeout: time.Minute}
	if err := manager.Connect(); err != nil {
		t.Fatal(err)
	}
	defer manager.Conn.Close()
	got, err := manager.Get([]string{".1.3.6.1.2.1.1.3.0", ".1.3.6.1.4.1.2699.1.2.1.2.1.1.3.1"})
	if err != nil || got.Variables[0].Value.(uint32) < 360_000 || string(got.Variables[1].Value.([]byte)) != TSCTE210.DeviceID {
		t.Errorf("%+v, %v", got, err)
	}
	if got, err := manager.Get([]string{".1.3.6.1.2.1.1.5.0"}); err != nil || got.Error != gosnmp.NoSuchName {
		t.Errorf("an unknown object: %+v, %v", got, err)
	}
}
