package main

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/datadriven"

	"printq/cmd/printq/internal/cli"
	printqhttp "printq/http"
	"printq/http/nodetest"
	"printq/printer"
	"printq/queue/queuepb"
)

// A site is a real API in front of a member that drives no devices.
type site struct {
	t    *testing.T
	node *nodetest.Node
	url  string
	lan  *lan
}

// newSite starts one. Each request goes through via, which may be nil.
func newSite(t *testing.T, via func(w http.ResponseWriter, r *http.Request, next http.Handler)) *site {
	return newSiteOf(t, nodetest.New(), via)
}

func newSiteOf(t *testing.T, n *nodetest.Node, via func(w http.ResponseWriter, r *http.Request, next http.Handler)) *site {
	s, err := printqhttp.New(printqhttp.Options{
		Node: n, Member: 1, Insecure: true, Access: nodetest.Open(n), Logger: slog.New(slog.DiscardHandler),
		CheckDevice: func(uri string) error { _, err := printer.Open(uri); return err }, // which does not connect
	})
	if err != nil {
		t.Fatal(err)
	}
	lan := &lan{next: s.Handler()}
	var handler http.Handler = lan
	if via != nil {
		handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { via(w, r, lan) })
	}
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	return &site{t, n, server.URL, lan}
}

// printq returns all that a command line prints, and its exit code unless that is 0.
func (s *site) printq(line, stdin string) string {
	var out bytes.Buffer
	a := &cli.App{Stdin: strings.NewReader(stdin), Stdout: &out, Stderr: &out, Getenv: func(name string) string {
		return map[string]string{"PRINTQ_SERVER": s.url}[name]
	}}
	if code := run(s.t.Context(), a, split(line)); code != 0 {
		fmt.Fprintf(&out, "exit %d\n", code)
	}
	return out.String()
}

// TestFleet runs the scripts in internal/fleet/testdata, each against a cluster of its own. The directives are:
//
//	file name=N     Write the input to a file.
//	printq          Run the command line in the input.
//	at address=A    Let detection find the JSON in the input at an address. Without input, the printer there is switched off.
//	                An address at a site is ADDRESS@SITE.
//	site name=S     Add a site.
//	asked           List the addresses that detection was asked for since the last time.
//	job printer=P   Give a printer a waiting job.
//	roundtrip       Check that the export changes nothing here, and makes the same printers in an empty cluster with the same sites.
func TestFleet(t *testing.T) {
	datadriven.Walk(t, "internal/fleet/testdata/scripts", func(t *testing.T, path string) {
		path, err := filepath.Abs(path)
		if err != nil {
			t.Fatal(err)
		}
		t.Chdir(t.TempDir())
		datadriven.RunTest(t, path, newSite(t, nil).do)
	})
}

func (s *site) do(t *testing.T, d *datadriven.TestData) (name string) {
	switch d.Cmd {
	case "file":
		d.ScanArgs(t, "name", &name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, []byte(d.Input), 0o600)); err != nil {
			t.Fatal(err)
		}
	case "printq":
		return s.printq(d.Input, "")
	case "at":
		d.ScanArgs(t, "address", &name)
		s.lan.put(name, d.Input)
	case "site":
		d.ScanArgs(t, "name", &name)
		if said := s.printq("site add "+name, ""); strings.Contains(said, "\nexit ") {
			t.Fatal(said)
		}
	case "asked":
		return s.lan.takeAsked()
	case "job":
		d.ScanArgs(t, "printer", &name)
		s.node.Commit(&queuepb.Command{Body: &queuepb.Command_CreateJob{CreateJob: &queuepb.CreateJob{Printer: name}}})
	case "roundtrip":
		export, before, other := s.printq("printers export", ""), s.node.Applied(), newSite(t, nil)
		said := s.printq("printers apply -", export)
		for _, x := range s.node.Access().Sites().All() {
			other.printq("site add "+x.Name, "")
		}
		other.printq("printers apply -", export)
		if copied := other.printq("printers export", ""); copied != export || s.node.Applied() != before {
			t.Errorf("the log went from %v to %v, and the copy of\n%s is\n%s", before, s.node.Applied(), export, copied)
		}
		return said
	default:
		d.Fatalf(t, "no directive %q", d.Cmd)
	}
	return ""
}

func TestApplyDoesNotOverwrite(t *testing.T) {
	var s *site
	s = newSite(t, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.Method == http.MethodPatch && strings.HasSuffix(r.URL.Path, "/a") {
			s.node.SetPrinter("a", &queuepb.PrinterSettings{Devices: []string{"tray:/theirs"}})
		}
		next.ServeHTTP(w, r)
	})
	s.node.SetPrinter("a", &queuepb.PrinterSettings{Devices: []string{"tray:/old"}})
	said := s.printq("printers apply -", "name,device\na,tray:/mine\nb,tray:/b")
	export := s.printq("printers export", "")
	if !strings.Contains(said, "-:2: a: ") || !strings.HasSuffix(said, "exit 5\n") || !strings.Contains(export, "a,tray:/theirs") || !strings.Contains(export, "b,tray:/b") {
		t.Errorf("%s%s", said, export)
	}
}

func TestApplyAfterFailures(t *testing.T) {
	var lost, down atomic.Bool
	down.Store(true)
	s := newSite(t, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		switch {
		case r.Method == http.MethodPatch && !lost.Swap(true): // carried out, but the response is lost
			next.ServeHTTP(httptest.NewRecorder(), r)
			panic(http.ErrAbortHandler)
		case strings.HasSuffix(r.URL.Path, "/pause") && down.Load():
			w.WriteHeader(http.StatusInternalServerError)
		default:
			next.ServeHTTP(w, r)
		}
	})
	const file = "name,device,paused\na,tray:/a,\nb,tray:/a,yes\nc,tray:/a,"
	if said := s.printq("printers apply -", file); !strings.Contains(said, "run the command again") {
		t.Errorf("while it fails: %s", said)
	}
	down.Store(false)
	if said := s.printq("printers apply -", file); !strings.Contains(said, "~ b\n    paused: no -> yes\n") || strings.Contains(said, "exit") {
		t.Errorf("the second time: %s", said)
	}
	if said := s.printq("printers apply -", file); !strings.Contains(said, "3 unchanged") {
		t.Errorf("the third time: %s", said)
	}
}

func TestWarningsNameTheirPrinters(t *testing.T) {
	s := newSite(t, nil)
	for n, want := range map[int]string{3: "-:1: q1, q2 and q3: quotas", 60: "q49, q50 and 10 more (-o json names all): quotas"} {
		file := ""
		for i := range n {
			file += fmt.Sprintf("<Printer q%d>\nDeviceURI socket://127.0.0.%[1]d\nPageLimit 1\n</Printer>\n", i+1)
		}
		if said := s.printq("printers apply - --dry-run", file); !strings.Contains(said, want) {
			t.Errorf("nothing says %q: %s", want, said)
		}
		if said := s.printq("printers apply - --dry-run -o json", file); strings.Count(said, `"quotas are`) != n {
			t.Errorf("%d printers as JSON: %s", n, said)
		}
	}
}

func TestApplyOfADirectory(t *testing.T) {
	if said := newSite(t, nil).printq("printers apply .", ""); !strings.Contains(said, "printers.conf") || !strings.HasSuffix(said, "exit 2\n") {
		t.Error(said)
	}
}
