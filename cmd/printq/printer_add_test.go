package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/iotest"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/queue/queuepb"
)

// A lan answers detections in place of the leader, so that no test dials the addresses of its examples.
type lan struct {
	next http.Handler

	mu    sync.Mutex // guards all below
	at    map[string]string
	asked []string
}

func (l *lan) put(address, answer string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.at == nil {
		l.at = map[string]string{}
	}
	l.at[address] = answer
}

func (l *lan) takeAsked() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	asked := l.asked
	l.asked = nil
	slices.Sort(asked)
	return cmp.Or(strings.Join(asked, " "), "none")
}

func (l *lan) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path != "/v1/printers:detect" {
		l.next.ServeHTTP(w, r)
		return
	}
	var what api.Detect
	var problem api.Problem
	_ = json.NewDecoder(r.Body).Decode(&what) // a bad request shows as an empty address
	l.mu.Lock()
	defer l.mu.Unlock()
	if what.Site != "" {
		what.Address += "@" + what.Site
	}
	l.asked = append(l.asked, what.Address)
	answer := cmp.Or(l.at[what.Address], `{"summary":"Nothing answers.","tried":[{"what":"port 9100","result":"no answer"}]}`)
	_ = json.Unmarshal([]byte(answer), &problem) // the client reports bad JSON
	if problem.Status != 0 {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(problem.Status)
	}
	io.WriteString(w, answer)
}

const (
	openPort = `{"address":"192.0.2.7","found":true,"ask":"language","candidates":[{"device":"socket://192.0.2.7?pjl=off"}]}`
	laser    = `{"address":"192.0.2.9","found":true,"model":"Laser","device":"ipp://192.0.2.9/ipp/print"}`
)

func TestAddAsksThePerson(t *testing.T) {
	for typed, want := range map[string]string{
		"1\n":                  "socket://192.0.2.7?speaks=pcl,",
		"4\n\n":                "socket://192.0.2.7?speaks=zpl&poll=off,",
		"2\n100 × 50 mm\n":     "socket://192.0.2.7?status=zpl&media=100x50mm,",
		"10\n":                 "socket://192.0.2.7?status=escpos&dpi=180,",
		"99\nTSPL\nbig\n\n":    "socket://192.0.2.7?speaks=tspl,",
		" 6 \r\n":              "socket://192.0.2.7?speaks=escpos&dpi=180,",
		"":                     "",
		"2\nbig\n10\n100x50\n": "",
	} {
		s := newSite(t, nil)
		s.lan.put("192.0.2.7", openPort)
		var out bytes.Buffer
		a := &cli.App{Stdin: iotest.OneByteReader(strings.NewReader(typed)), Stdout: &out, Stderr: &out, Terminal: true, Getenv: cli.NoEnvironment}
		code := run(t.Context(), a, split("printer add new 192.0.2.7 --server "+s.url))
		_, row, added := strings.Cut(s.printq("printers export", ""), "\nnew,")
		if !strings.HasPrefix(row, want) || added != (want != "") || added != (code == 0) || !strings.Contains(out.String(), "a receipt printer") {
			t.Errorf("%q: exit %d and the row %q, want %q\n%s", typed, code, row, want, &out)
		}
	}
}

func TestAddLabelPrinter(t *testing.T) {
	s := newSite(t, nil)
	s.lan.put("192.0.2.7", openPort)
	s.lan.put("192.0.2.9", `{"found":true,"languages":["zpl"],"label_length_mm":25.4,"device":"socket://192.0.2.9?status=zpl","candidates":[
		{"device":"socket://192.0.2.9?status=zpl","note":"It reports. Add &media=50x25.4mm, for example. It may count."},
		{"device":"lpd://192.0.2.9/lp?speaks=zpl"},{"device":"ipp://192.0.2.9/ipp/print"}]}`)
	for _, c := range []struct{ args, want, not string }{
		{"192.0.2.7 --kind zpl", "203 dpi is assumed", "media=50"},
		{"192.0.2.7 --kind zebra", "status=zpl\n", "assumed"},
		{"socket://192.0.2.7?dpi=300 --kind tspl", "dpi=300", "assumed"},
		{"192.0.2.9", "25.4 mm long", "assumed"},
		{"192.0.2.9 --paper 2in", "status=zpl&media=50.8x25.4mm\n", "NOT KNOWN"},
		{"192.0.2.9 --paper 50x30mm", "It reports. It may count.\n", "25.4"},
		{"192.0.2.9 --paper 50x30mm", "lp?speaks=zpl&media=50x30mm", "print?media"},
	} {
		if said := s.printq("printer add a --dry-run "+c.args, ""); !strings.Contains(said, c.want) || strings.Contains(said, c.not) {
			t.Errorf("%s: want %q and not %q, got\n%s", c.args, c.want, c.not, said)
		}
	}
}

// Once the printer has been added, printer add refuses its name.
func TestAdviceOnPaperCanBeFollowed(t *testing.T) {
	for length, size := range map[string]string{"0": "50x30mm", "25.4": "50x25.4mm"} {
		s := newSite(t, nil)
		s.lan.put("192.0.2.9", `{"found":true,"languages":["zpl"],"label_length_mm":`+length+`,"device":"socket://192.0.2.9?status=zpl"}`)
		said := s.printq("printer add a 192.0.2.9", "")
		_, command, found := strings.Cut(said, "printq printer edit ")
		if !found {
			t.Fatalf("want a command to change the printer, got\n%s", said)
		}
		command, _, _ = strings.Cut(command, "\n")
		command = strings.NewReplacer("WIDTH", "50", "LENGTH", "30").Replace(command)
		if said := s.printq("printer edit "+command, ""); !strings.Contains(said, "socket://192.0.2.9?status=zpl&media="+size+" ") {
			t.Errorf("printer edit %s:\n%s", command, said)
		}
	}
}

func TestAddWarnsOfAWebAddress(t *testing.T) {
	s := newSite(t, nil)
	for uri, want := range map[string]bool{"http://192.0.2.8": true, "https://192.0.2.8/": true, "http://192.0.2.8:631/ipp": false, "ipp://192.0.2.8": false} {
		if said := s.printq("printer add a --dry-run "+uri, ""); strings.Contains(said, "give only its address, 192.0.2.8. If you have added it already, first run printq printer rm a\n") != want {
			t.Errorf("%s: %s", uri, said)
		}
	}
}

func TestImportExplainsALeadingZero(t *testing.T) {
	if said := newSite(t, nil).printq("printers apply -", "name,device\na,192.0.02.4"); !strings.Contains(said, "zero") {
		t.Error(said)
	}
}

func TestAddDoesNotOverwrite(t *testing.T) {
	var s *site
	s = newSite(t, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.Method == http.MethodPatch {
			s.node.SetPrinter("a", &queuepb.PrinterSettings{Devices: []string{"tray:/theirs"}})
		}
		next.ServeHTTP(w, r)
	})
	said := s.printq("printer add a tray:/mine", "")
	if export := s.printq("printers export", ""); !strings.HasSuffix(said, "exit 5\n") || !strings.Contains(export, "a,tray:/theirs") {
		t.Errorf("%s%s", said, export)
	}
}

func TestAddAsJSON(t *testing.T) {
	s := newSite(t, nil)
	s.lan.put("192.0.2.9", laser)
	var got struct {
		api.Printer
		Detection api.Detection
	}
	said := s.printq("printer add a 192.0.2.9 -o json", "")
	if err := json.NewDecoder(strings.NewReader(said)).Decode(&got); err != nil || got.Name != "a" || len(got.Devices) != 1 || got.Detection.Model != "Laser" {
		t.Errorf("%s: %v", said, err)
	}
}

func TestApplyDetectsSeveralAtOnce(t *testing.T) {
	const together = 8
	var mu sync.Mutex
	arrived, enough := 0, make(chan struct{})
	s := newSite(t, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.URL.Path == "/v1/printers:detect" {
			mu.Lock()
			if arrived++; arrived == together {
				close(enough)
			}
			mu.Unlock()
			select {
			case <-enough:
			case <-t.Context().Done():
			}
		}
		next.ServeHTTP(w, r)
	})
	file := "name,device\n"
	for i := range 40 {
		file += fmt.Sprintf("p%d,192.0.2.%[1]d\n", i+1)
		s.lan.put(fmt.Sprintf("192.0.2.%d", i+1), fmt.Sprintf(`{"found":true,"device":"ipp://192.0.2.%d/ipp/print"}`, i+1))
	}
	if said := s.printq("printers apply -", file); !strings.Contains(said, "Asking 40 addresses") || !strings.Contains(said, "+ p17\n    device: ipp://192.0.2.17/") || !strings.Contains(said, "40 created") {
		t.Error(said)
	}
}

func TestAddGivesNoWindowsAdviceWithoutASite(t *testing.T) {
	s := newSite(t, nil)
	s.lan.put("LPT1:", `{"status":400,"title":"Invalid request","type":"`+api.ProblemInvalid+`"}`)
	for _, c := range []struct {
		address, advice string
		code            int
	}{
		{"LPT1", "Parallel ports", 1},
		{"LPT1:", "Parallel ports", 2},
		{"usb001", "spooler", 1},
		{"COM45", "site ports", 1},
		{"file:/dev/usb/absent?member=1", "--kind", 0},
	} {
		for _, terminal := range []bool{false, true} {
			var out strings.Builder
			a := &cli.App{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Terminal: terminal, Getenv: cli.NoEnvironment}
			code := run(t.Context(), a, split("printer add a "+c.address+" --dry-run --server "+s.url))
			if code != c.code || strings.Contains(out.String(), c.advice) {
				t.Errorf("%+v, terminal %t: exit %d\n%s", c, terminal, code, &out)
			}
		}
	}
	s.lan.put("lpt2", `{"found":true,"device":"socket://lpt2?status=zpl"}`)
	if said := s.printq("printer add a lpt2 --dry-run", ""); !strings.Contains(said, "Dry run") {
		t.Errorf("a host with the name of a port: %s", said)
	}
}
