package interop

import (
	"context"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"printq/http/api"
	"printq/integration/internal/harness"
)

const (
	postScript = "%!PS\n/Helvetica findfont 9 scalefont setfont 9 9 moveto (x) show showpage\n"
	lpdPort    = "5515"
)

// TestDesktopQueues has the cases in which a desktop's CUPS meets printq in the place of a CUPS server.
func TestDesktopQueues(t *testing.T) {
	ctx, h := newHost(t)
	s := newSite(ctx, t, "--lpd", "127.0.0.1:"+lpdPort)
	info := `4x6" labels \ ward 3`
	if err := s.Call(ctx, http.MethodPatch, "/v1/printers/labels", map[string]string{"info": info}, nil); err != nil {
		t.Fatal(err)
	}
	d := desk{h, s, net.JoinHostPort("localhost", s.port)}
	scheduler := d.startCUPS(ctx)
	uri := "ipp://" + d.server + "/ipp/print/labels"
	d.run(ctx, "lpadmin", "-p", "raw", "-E", "-v", uri)
	if err := scheduler.AddDriverless(ctx, "everywhere", uri); err != nil {
		t.Fatal(err)
	}
	step := func(name string, f func(context.Context, desk)) { t.Run(name, func(t *testing.T) { f(d.in(t)) }) }
	step("refused-raw", func(ctx context.Context, d desk) { d.tryRefusal(ctx, postScript, "-d", "raw") })
	step("refused-everywhere", func(ctx context.Context, d desk) {
		d.tryRefusal(ctx, "\x1b@receipt\n\x1dV\x00", "-d", "everywhere", "-o", "raw")
	})
	step("refused-lpd", func(ctx context.Context, d desk) { d.tryLPDRefusal(ctx) })
	step("ppd", func(ctx context.Context, d desk) {
		d.checkPPD(ctx, scheduler.Dir+"/root/ppd/everywhere.ppd")
		d.run(ctx, "sh", "-c", "driverless cat "+uri+" >driverless.ppd")
		d.checkPPD(ctx, "driverless.ppd")
	})
}

// tryRefusal sends a document that the label printer cannot read, and then a label.
func (d desk) tryRefusal(ctx context.Context, wrong string, lp ...string) {
	before := d.newest(ctx, d.t).ID
	d.run(ctx, "lp", append(lp, d.write("wrong", wrong))...)
	d.run(ctx, "lp", append(lp, d.write("label", string(labels(int(before)))))...)
	harness.Until(ctx, d.t, "CUPS has no jobs left", func() bool { return d.run(ctx, "lpstat", "-o") == "" })
	var list api.Jobs
	if err := d.Call(ctx, http.MethodGet, "/v1/jobs", nil, &list); err != nil {
		d.t.Fatal(err)
	}
	label, refused := list.Jobs[0], list.Jobs[1]
	if label.ID != before+2 || label.State != "completed" {
		d.t.Errorf("the label is job %d and %s, want job %d and completed", label.ID, label.State, before+2)
	}
	if refused.State != "aborted" || len(refused.Warnings) != 1 || !strings.Contains(refused.Warnings[0].Message, "refused") {
		d.t.Errorf("the refused job is %s, with the warnings %+v", refused.State, refused.Warnings)
	}
}

// tryLPDRefusal repeats a refused job as CUPS would, but without its pauses of 30 seconds.
func (d desk) tryLPDRefusal(ctx context.Context) {
	rlpr := []string{"--no-bind", "--port=" + lpdPort, "-H", "127.0.0.1", "-P", "labels", "-h"}
	alarms := func() []string {
		var cluster api.Cluster
		if err := d.Call(ctx, http.MethodGet, "/v1/cluster", nil, &cluster); err != nil {
			d.t.Fatal(err)
		}
		return slices.DeleteFunc(cluster.Alarms, func(a string) bool { return !strings.Contains(a, "LPD") })
	}
	for range 4 {
		if out, err := d.output(ctx, "rlpr", append(rlpr, d.write("wrong", postScript))...); err == nil {
			d.t.Fatalf("rlpr reports success: %s", out)
		}
	}
	if got := alarms(); len(got) != 1 || !strings.Contains(got[0], "127.0.0.1") || !strings.Contains(got[0], "PostScript") {
		d.t.Errorf("the alarms are %q, want one with the sender and the cause", got)
	}
	d.next(ctx, d.t, func() { d.run(ctx, "rlpr", append(rlpr, d.write("label", string(labels(1))))...) }, atRest)
	if got := alarms(); len(got) > 0 {
		d.t.Errorf("after an accepted job, the alarms are %q", got)
	}
}

// generatorFaults are failures that do not depend on the printer: a long short name, and the language of a cupsd without a locale.
var generatorFaults = regexp.MustCompile(`ShortNickName - longer|Bad language "C"`)

// checkPPD checks a PPD that a client has generated.
func (d desk) checkPPD(ctx context.Context, file string) {
	out, _ := d.output(ctx, "cupstestppd", "-I", "filters", file)
	failures := slices.DeleteFunc(regexp.MustCompile(`\*\*FAIL\*\*.*`).FindAllString(out, -1), generatorFaults.MatchString)
	if model := d.run(ctx, "grep", "^.ModelName", file); len(failures) > 0 || strings.Count(model, `"`) != 2 {
		d.t.Errorf("%s%s", model, out)
	}
}

// newBrowsed starts a cupsd, and a cups-browsed with the manual's lines, which creates the queues.
func newBrowsed(ctx context.Context, d desk) client {
	d.find("cups-browsed")
	// cupsd runs as lp, which may not run this backend. The copy is visible only on this host.
	d.run(ctx, "sh", "-ec", `install /usr/lib/cups/backend/implicitclass /run; mount --bind /run/implicitclass /usr/lib/cups/backend/implicitclass`)
	d.startSystemBus(ctx)
	d.startCUPS(ctx)
	private := "BrowseRemoteProtocols none\nBrowseLocalProtocols none\nCacheDir " + d.dir + "\nLogDir " + d.dir + "\n"
	d.start("cups-browsed", "--debug", "-c", d.write("cups-browsed.conf", private+d.manual("clients.md", "text", "browsed")))
	for _, p := range d.printers {
		harness.Until(ctx, d.t, "cups-browsed has created "+p.name, func() bool {
			out, _ := d.output(ctx, "lpstat", "-a", p.name)
			return strings.HasPrefix(out, p.name+" accepting")
		})
	}
	return struct{ client }{queues{}} // no canceler: the backend implicitclass does not pass a cancel on
}

// startSystemBus starts a D-Bus that all users may use. cupsd tells cups-browsed over it that a job waits for a destination.
func (h *host) startSystemBus(ctx context.Context) {
	const bus = "/run/dbus/system_bus_socket"
	h.run(ctx, "mkdir", "/run/dbus")
	config := h.write("dbus.conf", `<busconfig><listen>unix:path=`+bus+`</listen><policy context="default">
<allow user="*"/><allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/></policy></busconfig>`)
	h.serve(ctx, "unix", bus, "dbus-daemon", "--nofork", "--config-file="+config)
}
