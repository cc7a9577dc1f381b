package detect

import (
	"io"
	"net"
	"testing"

	"printq/integration/emulator"
	"printq/printer/codec/star"
)

// These printers have no SNMP agent.
func TestStarDiscovery(t *testing.T) {
	for _, c := range []struct{ model, commands, want string }{
		{"TSP143IIILAN (STR_T-001)", "STAR", "socket://RAW?status=star&dpi=203 confirmed"},
		{"TSP654 (STR_T-001)", "STAR", "socket://RAW?status=star&speaks=star,starprnt&dpi=203 confirmed"},
		{"TSP143IV (STR-001)", "STAR", "socket://RAW?status=star&speaks=starprnt&dpi=203 confirmed"},
		{"MCP21 (STR-001)", "STAR", "socket://RAW?status=star&speaks=starprnt&dpi=203&media=58mm confirmed"},
		{"TSP654 (ESP-001)", "ESC/POS", "socket://RAW?speaks=escpos&dpi=180 sent"},
		{"SP742 (STR-001)", "STAR", " language"},
	} {
		r := newRig(t)
		r.startRaw(withID(emulator.StarTSP143, ""))
		conn, err := net.ListenPacket("udp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { conn.Close() })
		r.Ports.Star = r.port(conn.LocalAddr().String(), nil)
		go func() {
			answer := make([]byte, 302)
			for at, text := range map[int]string{0: "STR_BCAST", 16: "RS1.0.1", 140: "Star", 172: c.commands, 204: c.model, 268: "PRINTER"} {
				copy(answer[at:], text)
			}
			if n, from, _ := conn.ReadFrom(make([]byte, 100)); n == 28 {
				conn.WriteTo(answer, from)
			}
		}()
		d := r.detect("127.0.0.1")
		want(t, "model", d.Model, "Star "+c.model)
		want(t, c.model, d.Device+" "+d.Promise+d.Ask, c.want)
		want(t, "sent", r.sent(), "")
	}
}

// By default, the agent of a site may not use the discovery port.
func TestStarOnItsRawPort(t *testing.T) {
	const status = "\x23\x86\x00\x00\x00\x00\x00\x00\x00\x00\x00"
	for _, c := range []struct{ greeting, answer, sent, want string }{
		{status, status + "\x1b#*,mC-Print3 Ver2.4\n\x00", star.AskVersion, "Star mC-Print3: socket://RAW?status=star&speaks=starprnt&dpi=203"},
		{status, "\x1b#*,POP10Ver1.0\n\x00", star.AskVersion, "Star POP10: socket://RAW?status=star&speaks=starprnt&dpi=203&media=58mm"},
		{status, "", star.AskVersion, "Star printer: language"},
		{"\x14\x00\x00\x0f", "", "", ": language"},     // ESC/POS
		{"Online          \r\n", "", "", ": language"}, // the e and the spaces have the fixed bits of a status
		{"", "", "", ": language"},
	} {
		r := newRig(t)
		port, number := r.startTrap()
		_, r.Ports.Star = r.startTrap()
		r.Ports.Raw = number
		r.allow(at(number))
		sent := make(chan string, 1)
		go func() {
			conn, err := port.Accept()
			if err != nil {
				return
			}
			defer conn.Close()
			io.WriteString(conn, c.greeting)
			query, _ := io.ReadAll(io.LimitReader(conn, int64(len(star.AskVersion))))
			io.WriteString(conn, c.answer)
			sent <- string(query)
		}()
		d := r.detect("127.0.0.1")
		want(t, "result", d.Model+": "+d.Device+d.Ask, c.want)
		want(t, "sent", <-sent, c.sent)
	}
}

func TestStarWithoutDeviceID(t *testing.T) {
	for description, device := range map[string]string{
		"Star TSP654 (STR_T-001)": "socket://RAW?status=star&speaks=star,starprnt&dpi=203",
		"Star TSP143IIILAN":       "socket://RAW?status=star&dpi=203",
		"Star mC-Print3":          "socket://RAW?status=star&speaks=starprnt&dpi=203",
		"mC-Print3":               "socket://RAW?status=star&speaks=starprnt&dpi=203",
		"Star TSP654":             askLanguage,
		"Star MCP31 (ESP-001)":    askLanguage,
		"Star SP742 (STR-001)":    askLanguage,
		"Acme TSP143":             askLanguage,
	} {
		r := newRig(t)
		r.startRaw(emulator.Options{ID: description})
		r.Ports.SNMP = r.port(r.raw.StartSNMP("127.0.0.1:0"))
		d := r.detect("127.0.0.1")
		want(t, description, d.Device+d.Ask, device)
		want(t, "sent", r.sent(), "")
	}
}
