package detect

import (
	"crypto/sha256"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/integration/emulator"
	"printq/integration/outside"
)

// Facts about the recorded models, read from their attributes. All others are driven by IPP as whole-job devices.
var (
	// These list PJL and a language for the raw port.
	recordedCounted = map[string]string{
		"hp-colorlaserjet-mfp-m178-m181": "color=on&media=Letter", "hp-laserjet-200-colormfp-m276nw": "color=on&media=Letter",
		"hp-laserjet-400-colormfp-m475dw": "color=on&media=Letter", "hp-laserjet-400-m401dw": "media=Letter", "hp-laserjet-400-mfp-m425dn": "media=A4",
		"hp-laserjet-cm1415fnw": "color=on&media=Letter", "hp-laserjet-pro-mfp-m225dw": "media=Letter",
		"hp-officejet-pro-276dw-mfp": "color=on&media=Letter", "hp-officejet-pro-8730": "color=on&media=Letter",
		"hp-officejet-pro-x576dw-mfp": "color=on&media=Letter", "hp-pagewide-pro-452dw-printer": "color=on&media=Letter",
	}
	// These lack Create-Job, or in the case of the Samsung, Send-Document.
	recordedBlind  = []string{"hp-officejet-6600", "hp-officejet-pro-8600", "hp-photosmart-6510-series", "samsung-c1860-series"}
	recordedWithA4 = []string{
		"canon-mf6100-series", "hp-envy-5530-series", "hp-laserjet-400-mfp-m425dn", "hp-officejet-4650-series", "hp-photosmart-7520-series",
	}
	recordedDetails = map[string]string{
		"brother-mfc-j870dw": "[pwg] 300", "canon-ts6000-series": "[pwg] 600", "epson-xp-330-series": "[pwg] 360", "hp-envy-4500-series": "[urf] 300",
		"hp-laserjet-400-m401dw": "[pclxl pcl ps] 600", "hp-laserjet-m605": "[pdf urf] 600",
	}
)

func TestRecordedModels(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(outside.Path(t, "printers/ipp"), "*", "Get-Printer-Attributes.ipp"))
	if err != nil || len(files) != 42 {
		t.Fatalf("%d recorded models, want 42: %v", len(files), err)
	}
	for _, file := range files {
		name := filepath.Base(filepath.Dir(file))
		t.Run(name, func(t *testing.T) {
			response, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			r := newRig(t)
			r.startHTTP(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
				var m goipp.Message
				if err := m.Decode(q.Body); err != nil || goipp.Op(m.Code) != goipp.OpGetPrinterAttributes {
					t.Errorf("the printer was asked %v: %v", goipp.Op(m.Code), err)
				}
				w.Write(response)
			}))
			proposal, sent, media := "ipp://IPP/ipp/print whole-job", "", "na_letter_8.5x11in"
			if slices.Contains(recordedWithA4, name) {
				media = "iso_a4_210x297mm"
			}
			if slices.Contains(recordedBlind, name) {
				proposal = "ipp://IPP/ipp/print sent"
			}
			if options := recordedCounted[name]; options != "" {
				proposal, sent = "socket://RAW?speaks=pclxl,pcl,ps&"+options+"&pjl=on counted", pjlQuery
				r.startRaw(emulator.Options{})
			} else {
				r.startRaw(emulator.EpsonTMT20) // it prints whatever it gets
			}
			d := r.detect("127.0.0.1")
			want(t, "proposal", d.Device+" "+d.Promise, proposal)
			want(t, "sent", r.sent(), sent)
			want(t, "media", d.Media, media)
			want(t, "model", strings.Replace(strings.ReplaceAll(strings.ToLower(d.Model), " ", "-"), "cnmf", "canon-mf", 1), name)
			wantIn(t, candidatesOf(d), "ipp://IPP/ipp/print")
			if details := recordedDetails[name]; details != "" || len(d.Languages) == 0 || d.DPI < 300 {
				want(t, "languages and resolution", fmt.Sprint(d.Languages, d.DPI), details)
			}
		})
	}
}

func TestIPPPaths(t *testing.T) {
	for _, path := range []string{"/ipp/print", "/ipp/printer", "/ipp/port1", "/"} {
		r := newRig(t)
		p := r.newIPP(emulator.IPPOptions{})
		r.startHTTP(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
			if q.URL.Path != path {
				http.NotFound(w, q)
				return
			}
			q.URL.Path = "/ipp/print"
			p.ServeHTTP(w, q)
		}))
		want(t, "candidates", candidatesOf(r.detect(at(r.Ports.IPP))), "ipp://IPP"+path+" whole-job")
	}
}

// The ID of a queue says nothing about the server's raw port, where a query would become a job.
func TestQueueDoesNotVouch(t *testing.T) {
	r := newRig(t)
	r.startHTTP(r.newIPP(emulator.IPPOptions{Describe: func(all goipp.Attributes) goipp.Attributes {
		return append(goipp.Attributes{
			goipp.MakeAttr("printer-uri-supported", goipp.TagURI, goipp.String("ipp://localhost/ipp/print/labels")),
			goipp.MakeAttr("printer-device-id", goipp.TagText, goipp.String(emulator.ZebraZT410.DeviceID)),
		}, all...)
	}}))
	r.startRaw(emulator.EpsonTMT20)
	want(t, "candidates", candidatesOf(r.detect("127.0.0.1")), "ipp://IPP/ipp/print whole-job")
	want(t, "sent", r.sent(), "")
}

func TestTLS(t *testing.T) {
	r := newRig(t)
	s := httptest.NewUnstartedServer(r.newIPP(emulator.IPPOptions{}))
	s.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	s.StartTLS()
	defer s.Close()
	r.Ports.IPP = r.port(s.Listener.Addr().String(), nil)
	d := r.detect("127.0.0.1")
	want(t, "proposal", d.Device, fmt.Sprintf("ipps://IPP/ipp/print?pin=%x", sha256.Sum256(s.Certificate().RawSubjectPublicKeyInfo)))
	wantIn(t, d.Candidates[0].Note, "remembers the key")
}

// The promise of IPP is stronger, but every PDF would be held there.
func TestPrintingPDFsComesFirst(t *testing.T) {
	r := newRig(t)
	r.startHTTP(r.newIPP(emulator.IPPOptions{Formats: []string{"text/plain"}}))
	d := r.detect("127.0.0.1")
	want(t, "proposal", d.Device, "")
	wantIn(t, d.Summary, "no format that printq can render")
	r.startRaw(zebraWithoutCount())
	want(t, "candidates", candidatesOf(r.detect("127.0.0.1")), "socket://RAW?status=zpl&dpi=203&length=155.8mm&window=auto&rewrite=on watched, ipp://IPP/ipp/print whole-job")
}

func TestNoPrinter(t *testing.T) {
	status := func(code int) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(code) }
	}
	elsewhere, port := newRig(t).startTrap()
	for summary, h := range map[string]http.Handler{
		"404 Not Found":      status(404),
		"user and password":  status(401),
		"TLS":                status(426),
		"302 Found":          http.RedirectHandler("http://"+at(port), http.StatusFound),
		"is not valid IPP":   http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<html>Welcome</html>") }),
		"more than 1048576 ": http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Write(make([]byte, 2<<20)) }),
	} {
		r := newRig(t)
		r.startHTTP(h)
		d := r.detect("127.0.0.1")
		want(t, "found", d.Found || d.Device != "" || d.Ask != "", false)
		wantIn(t, d.Summary, "no printer was found there")
		wantIn(t, d.Summary, summary)
	}
	want(t, "connections after a redirect", elsewhere.connections(), 0)
}
