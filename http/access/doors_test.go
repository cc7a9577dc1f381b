package access_test

import (
	"bytes"
	"io"
	"log/slog"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/http/access"
	"printq/http/lpd"
	"printq/http/raw"
	"printq/http/tcpserver/tcpservertest"
	"printq/queue/queuepb"
)

// talk sends bytes over TCP from a source address, and returns the answer.
func talk(t *testing.T, from, addr, text string) string {
	t.Helper()
	d := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}
	c, err := d.DialContext(t.Context(), "tcp", addr)
	if err != nil {
		t.Skipf("this system has no address %s: %v", from, err)
	}
	defer c.Close()
	_ = c.SetDeadline(time.Now().Add(20 * time.Second))
	if _, err := io.WriteString(c, text); err != nil {
		t.Fatal(err)
	}
	_ = c.(*net.TCPConn).CloseWrite()
	answer, err := io.ReadAll(c)
	if err != nil {
		return "reset"
	}
	return string(answer)
}

// A stranger learns what a printer offers, and that it has to sign in, but not where the device is.
func TestStrangersAttributes(t *testing.T) {
	w := newWorld(t)
	const place = "dial 10.7.7.7"
	w.Commit(&queuepb.Command{Body: &queuepb.Command_Report{Report: &queuepb.Report{Device: 1, Reason: "connecting-to-device", Detail: place}}})
	body, err := operationRequest(goipp.OpGetPrinterAttributes).EncodeBytes()
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"stranger": "basic", "ann": "basic device-uri", "local": "requesting-user-name device-uri"} {
		answer := w.ask(callers[name], "POST", "/", string(body), goipp.ContentType).Body.Bytes()
		if told := bytes.Contains(answer, []byte(place)); told != (name != "stranger") {
			t.Errorf("%s is told what the device reports: %v", name, told)
		}
		var m goipp.Message
		if err := m.DecodeBytes(answer); err != nil {
			t.Fatal(err)
		}
		got := ""
		for _, a := range m.Printer {
			switch a.Name {
			case "uri-authentication-supported":
				got = a.Values.String() + got
			case "device-uri":
				got += " device-uri"
			}
		}
		if got != want {
			t.Errorf("%s gets %q, want %q", name, got, want)
		}
	}
}

func TestStrangersLearnNoReasonForAPause(t *testing.T) {
	w := newWorld(t)
	w.Commit(&queuepb.Command{By: "olaf", Body: &queuepb.Command_PausePrinter{PausePrinter: &queuepb.PausePrinter{Name: "p", Cause: &queuepb.Cause{Why: "toner"}}}})
	body, err := operationRequest(goipp.OpGetPrinterAttributes).EncodeBytes()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range [][2]string{{"stranger", "paused: printq"}, {"ann", "paused by olaf (toner): printq"}} {
		if answer := w.ask(callers[c[0]], "POST", "/", string(body), goipp.ContentType).Body.Bytes(); !bytes.Contains(answer, []byte(c[1])) {
			t.Errorf("%s is not told %q", c[0], c[1])
		}
	}
}

// Over LPD and raw TCP nobody can say who they are. They print, and see and remove only what came from their address for
// the user whom they name.
func TestNamelessProtocols(t *testing.T) {
	n := tcpservertest.New("p")
	gate, err := access.New(access.Options{Node: n, Trial: true, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	spooler, err := lpd.New(lpd.Options{Node: n, Access: gate, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	port, err := raw.New(raw.Options{Node: n, Access: gate, Printer: "p", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	lpdAddr, _ := tcpservertest.Serve(t, spooler.Serve)
	rawAddr, _ := tcpservertest.Serve(t, port.Serve)

	if answer := talk(t, "127.0.0.1", rawAddr, "@PJL JOB NAME=\""+secretName+"\"\r\nx"); answer != "" {
		t.Errorf("raw: %q", answer)
	}
	n.Commit(&queuepb.Command{Body: &queuepb.Command_SetJob{SetJob: &queuepb.SetJob{Job: 1, Name: new(secretName)}}})
	j, err := n.Job(1)
	if err != nil || j.Owner != "" {
		t.Fatalf("%+v, %v", j, err)
	}
	if answer := talk(t, "127.0.0.1", lpdAddr, "\x04p\n"); !strings.Contains(answer, "[job 1]") || strings.Contains(answer, secretName) {
		t.Errorf("lpq: %q", answer)
	}
	n.Commit(&queuepb.Command{From: []byte{10, 1, 2, 3}, Body: &queuepb.Command_CreateJob{CreateJob: &queuepb.CreateJob{Printer: "p", User: j.User}}})
	for _, c := range []struct{ command, want, not string }{
		{"\x04p root 1", "[job 1]", secretName},
		{"\x04p " + j.User, secretName, "[job 2]"},
		{"\x05p root 1", "job 1 not removed", secretName},
		{"\x05p " + j.User + " 2", "job 2 not removed", secretName},
		{"\x05p " + j.User + " " + j.User, "job 1 removed", "job 2"},
	} {
		if answer := talk(t, "127.0.0.1", lpdAddr, c.command+"\n"); !strings.Contains(answer, c.want) || strings.Contains(answer, c.not) {
			t.Errorf("%q: %q", c.command, answer)
		}
	}
}
