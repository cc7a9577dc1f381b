package devices

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

func setDevice(ctx context.Context, c *harness.Cluster, name, uri string) {
	c.T.Helper()
	if err := c.Call(ctx, http.MethodPut, "/v1/printers/"+name, api.PrinterSettings{Device: uri}, nil); err != nil {
		c.T.Fatal(err)
	}
}

// awaitPolled waits until every member shows this state, source, reasons and supplies of a printer.
func awaitPolled(ctx context.Context, c *harness.Cluster, name, want string) {
	c.T.Helper()
	for _, m := range c.Members {
		last := ""
		harness.Until(ctx, c.T, fmt.Sprintf("member %d shows %s as %q", m.ID, name, want), func() bool {
			var p api.Printer
			if err := c.ClientOf(m).Call(ctx, http.MethodGet, "/v1/printers/"+name, nil, &p); err != nil || p.Status[0].Condition == nil {
				return false
			}
			found := p.Status[0].Condition
			words := slices.Concat([]string{p.State, found.Source}, found.Reasons)
			for _, s := range found.Supplies {
				if words = append(words, s.Name); s.Level != nil {
					words = append(words, fmt.Sprint(*s.Level))
				}
			}
			if got := strings.Join(words, " "); got != last {
				c.T.Logf("member %d shows %s as %q", m.ID, name, got)
				last = got
			}
			return last == want
		})
	}
}

func start(t *testing.T, p interface {
	Start() (string, error)
	Close() error
},
) string {
	t.Helper()
	address, err := p.Start()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.Close() })
	return address
}

func withToner(attrs goipp.Attributes) goipp.Attributes {
	return append(attrs,
		goipp.MakeAttr("marker-names", goipp.TagName, goipp.String("Black"), goipp.String("Waste")),
		goipp.MakeAttr("marker-types", goipp.TagKeyword, goipp.String("toner"), goipp.String("waste-toner")),
		goipp.MakeAttr("marker-levels", goipp.TagInteger, goipp.Integer(8), goipp.Integer(-2)))
}

func TestIdlePrintersAreWatched(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	c := harness.StartCluster(ctx, t, "--poll", "1s")
	office := emulator.NewIPP(emulator.IPPOptions{Describe: withToner})
	labels := emulator.NewJetDirect(emulator.Options{HostStatus: true, RefusesSecond: true, SilentWhenStopped: true})
	plain := emulator.NewJetDirect(emulator.Options{PJL: emulator.PJLPrinted}) // prints every byte that it gets
	setDevice(ctx, c, "office", strings.Replace(start(t, office), "ipp:", "http:", 1))
	setDevice(ctx, c, "labels", "socket://"+start(t, labels)+"?status=zpl&probe=1s")
	setDevice(ctx, c, "plain", "socket://"+start(t, plain)+"?pjl=off")
	awaitPolled(ctx, c, "office", "idle ipp Black 8 Waste")
	awaitPolled(ctx, c, "labels", "idle zpl")
	awaitPolled(ctx, c, "plain", "idle connect")

	office.PaperOut()
	labels.OpenCover()
	plain.PowerOff()
	awaitPolled(ctx, c, "office", "stopped ipp media-empty Black 8 Waste")
	awaitPolled(ctx, c, "labels", "stopped zpl cover-open")
	awaitPolled(ctx, c, "plain", "stopped connect connecting-to-device")
	checkShown(ctx, c)

	// A job that gave up leaves its reason behind, until a poll finds the printer back.
	d := harness.TextOf("plain", "unwanted", 1, 1)
	if _, err := d.Send(ctx, c.Client); err != nil {
		t.Fatal(err)
	}
	if _, err := c.WaitJob(ctx, d.Job, func(j *api.Job) bool { return j.State == "stopped" }); err != nil {
		t.Fatal(err)
	}
	c.Post(ctx, fmt.Sprintf("/v1/jobs/%d/cancel", d.Job))
	if _, err := c.WaitJob(ctx, d.Job, harness.Ended); err != nil {
		t.Fatal(err)
	}
	labels.CloseCover()
	if err := plain.PowerOn(); err != nil {
		t.Fatal(err)
	}
	awaitPolled(ctx, c, "labels", "idle zpl")
	awaitPolled(ctx, c, "plain", "idle connect")
	if n := len(office.Pages()) + len(labels.Pages()) + len(plain.Pages()) + plain.Buffered(); n > 0 {
		t.Errorf("polling has printed: %d", n)
	}
}

// checkShown looks at the metrics, at IPP and at the command line.
func checkShown(ctx context.Context, c *harness.Cluster) {
	question := goipp.NewRequest(goipp.DefaultVersion, goipp.OpGetPrinterAttributes, 1)
	question.Operation = goipp.Attributes{
		goipp.MakeAttr("attributes-charset", goipp.TagCharset, goipp.String("utf-8")),
		goipp.MakeAttr("attributes-natural-language", goipp.TagLanguage, goipp.String("en")),
		goipp.MakeAttr("printer-uri", goipp.TagURI, goipp.String("ipp://"+c.Members[0].Addr+"/ipp/print/office")),
	}
	body, _ := question.EncodeBytes()
	_, raw, err := c.Do(ctx, &harness.Request{
		Method: http.MethodPost, Path: "/ipp/print/office", ContentType: goipp.ContentType, Body: harness.InMemory(body),
	})
	var answer goipp.Message
	if err != nil || answer.DecodeBytes(raw) != nil {
		c.T.Fatalf("IPP: %q, %v", raw, err)
	}
	_, metrics, _ := c.Do(ctx, &harness.Request{Method: http.MethodGet, Path: "/metrics"})
	shown := string(metrics) + harness.Command(ctx, c.T, "printer", "show", "office", "--server", c.Members[0].Addr).Stdout
	_, printers, _ := c.Do(ctx, &harness.Request{Method: http.MethodGet, Path: "/v1/printers"})
	shown += string(printers)
	for _, a := range answer.Printer {
		shown += fmt.Sprintln(a.Name, a.Values)
		if octets, ok := a.Values[len(a.Values)-1].V.(goipp.Binary); ok {
			shown += string(octets)
		}
	}
	for _, want := range []string{
		`printq_devices{condition="blocked"} 2`, `printq_devices{condition="offline"} 1`, `printq_printers{state="stopped"} 3`,
		`printer="office",supply="Black"} 0.08`, `printer="labels",reason="cover-open"} 1`,
		"by IPP: media-empty", "Black: 8 %", `"low_supplies":[{"name":"Black",`,
		"printer-state-reasons media-empty", "marker-levels [8,-1]", "marker-types [toner,waste-toner]",
		"class=receptacleThatIsFilled;type=wasteToner;unit=percent;maxcapacity=100;level=-2;",
	} {
		if !strings.Contains(shown, want) {
			c.T.Errorf("nothing shows %s", want)
		}
	}
}
