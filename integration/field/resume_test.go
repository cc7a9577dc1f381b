package field

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"printq/http/api"
	"printq/integration/emulator"
)

// A label printer loses its power, and with it the stored format, during the third label. A person counts two labels.
func TestLabelsAfterPowerLoss(t *testing.T) {
	for options, labels := range map[string][]int{"": {1, 2, 3}, "copies=3&collate=false&reverse": {3, 3, 3, 2, 2, 2, 1, 1, 1}} {
		t.Run(options, func(t *testing.T) { labelsAfterPowerLoss(t, options, labels) })
	}
}

func labelsAfterPowerLoss(t *testing.T, options string, labels []int) {
	s, jet, template := newSite(t), emulator.NewJetDirect(emulator.Options{HostStatus: true}), Input(t, "labels/template.zpl")
	addr, err := jet.Start()
	if err != nil {
		t.Fatal(err)
	}
	defer jet.Close()
	q := &queue{site: s, name: "labels", file: filepath.Join(s.Dir, "wire")}
	s.add(t, q.name, api.PrinterSettings{Device: "socket://" + tap(t, addr, q.file) + "?status=zpl"})
	q.print(t, []byte("^XA^MD9^XZ"), "") // it completes, although no label comes out
	off := make(chan struct{})
	jet.DuringPage(3, func() { jet.PowerOff(); close(off) })
	job, err := q.submit(template, "", options)
	if err != nil {
		t.Fatal(err)
	}
	select {
	case <-off:
	case <-s.ctx.Done():
	}
	if err := jet.PowerOn(); err != nil {
		t.Fatal(err)
	}
	if job = s.settled(t, job.ID); job.InDoubt == nil || job.InDoubt.From != 3 || job.Pages != 3 {
		t.Fatalf("the job is %+v, want label 3 of 3 in doubt", job)
	}
	q.output(t)
	if err := s.Call(s.ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/resolve", job.ID), api.Resolve{Printed: new(uint32(2))}, nil); err != nil {
		t.Fatal(err)
	}
	s.settled(t, job.ID)
	wantSamePages(t, zebra(t, q.output(t), 400, 200), zebra(t, template, 400, 200), labels[2:]...)
}

// tap returns an address that leads to a printer, one connection at a time, and writes what the printer is sent to a file.
func tap(t *testing.T, printer, file string) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	wire, errFile := os.Create(file)
	if err = cmp.Or(err, errFile); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close(); wire.Close() })
	go func() {
		for from, err := l.Accept(); err == nil; from, err = l.Accept() {
			if to, err := net.Dial("tcp", printer); err == nil {
				go func(from net.Conn) { _, _ = io.Copy(from, to); from.Close() }(from)
				_, _ = io.Copy(to, io.TeeReader(from, wire))
				to.Close()
			}
			from.Close()
		}
	}()
	return l.Addr().String()
}
