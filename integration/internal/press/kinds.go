package press

import (
	"bytes"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/printer/uri"
	"printq/printer/uri/field"
)

// accidentsOf are those of a printer whose buffers may be lost, or those of one where nobody would know.
func accidentsOf(t *testing.T, p Emulated, power bool) map[string]func(func()) {
	accidents := map[string]func(func()){
		"paper out": func(pause func()) { p.PaperOut(); pause(); p.PaperIn() },
		"hang":      func(pause func()) { p.Hang(true); pause(); p.Hang(false) },
	}
	if power {
		accidents["power"] = func(pause func()) {
			p.PowerOff()
			pause()
			if err := p.PowerOn(); err != nil {
				t.Error(err)
			}
		}
	}
	return accidents
}

// Small is a printer with small buffers, so that an accident meets pages that are half sent.
func Small(o emulator.Options, page time.Duration) emulator.Options {
	o.PageTime, o.Buffer, o.SocketBuffer = page, 4<<10, 8<<10
	return o
}

// Socket starts an emulated raw TCP printer. options is the query of its URI, with the "?". If counted is set, its
// accidents include power failures and connection resets.
func Socket(t *testing.T, name, options string, o emulator.Options, counted bool) *Press {
	t.Helper()
	p, _ := JetDirect(t, name, options, o, counted)
	return p
}

// JetDirect is a Socket with its printer.
func JetDirect(t *testing.T, name, options string, o emulator.Options, counted bool) (*Press, *emulator.JetDirect) {
	t.Helper()
	jet := emulator.NewJetDirect(o)
	t.Cleanup(func() { jet.Close() })
	var key *emulator.Key
	if strings.Contains(options, "tls=on") {
		key = emulator.NewKey()
		options += "&pin=" + key.Pin()
	}
	addr, err := jet.StartTLS(key)
	if err != nil {
		t.Fatal(err)
	}
	p := &Press{
		Name: name, URI: "socket://" + addr + options, Pages: jet.Pages, Printer: jet, Accidents: accidentsOf(t, jet, counted),
		Rests: func() bool { return !jet.Connected() && jet.Status().Display == "00 READY" && servesAll(addr) },
	}
	if counted {
		p.Accidents["reset"] = func(func()) { jet.Reset() }
	}
	return p, jet
}

// Identified allows PJL at a socket whose URI names no language. Without SNMP, printq cannot tell that an emulator is a laser printer.
func Identified(device string) string {
	if field.LeavesLanguageOpen(device) {
		return uri.With(device, "pjl", "auto")
	}
	return device
}

// servesAll reports that a printer has served every connection made before this moment, also those that it had not accepted yet: it
// serves them in turn, so it is enough that it serves one more, without a byte.
func servesAll(addr string) bool {
	conn, err := net.DialTimeout("tcp", addr, time.Second)
	if err != nil {
		return false
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(time.Second))
	if err := conn.(*net.TCPConn).CloseWrite(); err != nil {
		return false
	}
	_, err = io.Copy(io.Discard, conn)
	return err == nil
}

// Label is a label printer that is asked by ~HS. Each page is a label. What it lost with its power was in doubt, so that may go, too.
func Label(t *testing.T, page time.Duration) *Press {
	t.Helper()
	return Socket(t, "labels", "?status=zpl", Small(emulator.Options{HostStatus: true}, page), true).WithLabels()
}

// WithLabels makes each page a ZPL label. It returns p.
func (p *Press) WithLabels() *Press { return p.framed("^XA^FD", "^XZ") }

// WithReceipts makes each page an ESC/POS receipt. It returns p.
func (p *Press) WithReceipts() *Press { return p.framed("\x1b@", "\x1dVB\x00") }

// WithStarReceipts makes each page a StarPRNT receipt. It returns p.
func (p *Press) WithStarReceipts() *Press { return p.framed("\x1b\x1da\x00", "\x1bd3") }

// framed makes Submit put commands around each page, and Pages leave them out. It returns p.
func (p *Press) framed(prefix, suffix string) *Press {
	p.begin, p.end = prefix, suffix
	printed := p.Pages
	p.Pages = func() []emulator.Page {
		pages := printed()
		for i, s := range pages {
			pages[i].Data = bytes.TrimSuffix(bytes.TrimPrefix(s.Data, []byte(prefix)), []byte(suffix))
		}
		return pages
	}
	return p
}

// IPP starts an emulated IPP printer. If power is set, its accidents include power failures.
func IPP(t *testing.T, name string, o emulator.IPPOptions, power bool) *Press {
	printer := emulator.NewIPP(o)
	t.Cleanup(func() { printer.Close() })
	uri, err := printer.Start()
	if err != nil {
		t.Fatal(err)
	}
	return &Press{
		Name: name, URI: uri, Pages: printer.Pages, Printer: printer, Accidents: accidentsOf(t, printer, power),
		Rests: func() bool { return printer.Idle() && printer.Status().Display == "00 READY" },
	}
}

// Tray returns a tray that takes the given time for each page.
func Tray(c *harness.Cluster, page time.Duration) *Press {
	dir := filepath.Join(c.Dir, "press-tray")
	p := &Press{Name: "tray", URI: "tray:" + filepath.ToSlash(dir) + "?delay=" + page.String(), Rests: func() bool { return true }}
	p.Pages = func() (pages []emulator.Page) {
		slips, err := harness.ReadLedger(dir)
		if err != nil {
			c.T.Fatal(err)
		}
		for _, s := range slips {
			r, err := s.Data.Open()
			if err != nil {
				c.T.Fatal(err)
			}
			b, err := io.ReadAll(r)
			r.Close()
			if err != nil {
				c.T.Fatal(err)
			}
			pages = append(pages, emulator.Page{Data: b})
		}
		return pages
	}
	return p
}

// File is a plain file.
func File(c *harness.Cluster) *Press {
	path := filepath.Join(c.Dir, "press-file")
	p := &Press{Name: "file", URI: "file:" + filepath.ToSlash(path), Rests: func() bool { return true }}
	p.Pages = func() []emulator.Page {
		b, err := os.ReadFile(path)
		if err != nil {
			c.T.Fatal(err)
		}
		return sheetsOf(b)
	}
	return p
}

// sheetsOf cuts text at form feeds and before each beginning of a page.
func sheetsOf(text []byte) (pages []emulator.Page) {
	for sheet := range strings.SplitSeq(strings.ReplaceAll(string(text), "=== ", "\f=== "), "\f") {
		if strings.TrimSpace(sheet) != "" {
			pages = append(pages, emulator.Page{Data: []byte(sheet)})
		}
	}
	return pages
}
