package interop

import (
	"cmp"
	"context"
	"net"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// A desk is a host with its way to a site.
type desk struct {
	*host
	*site
	server string // HOST:PORT
}

// in returns the same desk for a subtest, and the context for everything that the subtest waits for.
func (d desk) in(t *testing.T) (context.Context, desk) {
	return harness.Within(t, 20*time.Second), desk{d.host.in(t), d.site, d.server}
}

// manual returns a code block of a page in docs/printing, with the site's address.
func (d desk) manual(page, language, name string) string {
	d.t.Helper()
	code := harness.ManualCode(d.t, "printing/"+page, language, name)
	return strings.NewReplacer("HOST:631", d.server, "HOST:8631", d.server).Replace(code)
}

// A client is a program that prints, once it is set up at a desk.
type client interface {
	// print prints documentFile.
	print(ctx context.Context, d desk, p *sitePrinter, o order)
}

// documentFile is in the home directory. The manual's examples have the same name.
const documentFile = "report.pdf"

// A restricted client cannot ask for everything.
type restricted interface{ restrict(order) order }

// A watcher is a client that shows whether a printer is paused.
type watcher interface {
	paused(ctx context.Context, d desk, printer string) bool
}

// A lister is a client that finds printers.
type lister interface {
	list(ctx context.Context, d desk) string
	// entry returns what the list must say about a printer.
	entry(p *sitePrinter) string
}

// A canceler is a client that can find its user's only waiting job, and cancel it.
type canceler interface {
	cancel(ctx context.Context, d desk, printer string)
}

// A documented client has an example in the manual, which prints exampleOrder on office.
type documented interface {
	example(ctx context.Context, d desk)
}

var exampleOrder = order{sides: twoSided, copies: 2}

// orders returns what each client prints on a printer. Each option is chosen in one order, and left to its default in the other.
func (p *sitePrinter) orders() []order {
	if p.loaded == parcelLabel {
		return []order{{copies: 2}}
	}
	return []order{{tray: "tray-3"}, {size: letter, sides: twoSided, copies: 2}}
}

// TestClients points the clients of a CUPS server at printq. Remote ones are in an allowed network, and do not sign in.
func TestClients(t *testing.T) {
	ctx, h := newHost(t)
	other := h.remoteHost(ctx) // first, so that the member knows its address
	s := newSite(ctx, t)
	local := desk{h, s, net.JoinHostPort("localhost", s.port)}
	remote := desk{other, s, net.JoinHostPort(serverIP, s.port)}
	for _, row := range []struct {
		name  string
		at    desk
		setUp func(context.Context, desk) client
		plain bool // the network may print without TLS
	}{
		{"queue", remote, newQueues, false},
		{"cups-browsed", remote, newBrowsed, false},
		{"pycups", remote, newPycups("setServer"), false},
		{"pycups-host", local, newPycups("host"), false},
		{"samba", local, newSamba, false},
		{"samba-remote", remote, newSamba, false},
		{"java", local, newJava, false},
		{"java-remote", remote, newJava, true},
		{"npm-ipp", remote, newNodeIPP, true},
		{"libreoffice-queue", remote, onDesktop(newLibreOffice, true), false},
		{"libreoffice", remote, onDesktop(newLibreOffice, false), false},
		{"gtk-queue", remote, onDesktop(newGTK, true), false},
		{"gtk", remote, onDesktop(newGTK, false), false},
	} {
		t.Run(row.name, func(t *testing.T) {
			ctx, d := row.at.in(t)
			s.allow(ctx, t, row.plain)
			d.try(row.setUp(ctx, d))
		})
	}
}

// try uses a client with every printer.
func (d desk) try(c client) {
	step := func(name string, f func(context.Context, desk)) { d.t.Run(name, func(t *testing.T) { f(d.in(t)) }) }
	if c, ok := c.(lister); ok {
		step("list", func(ctx context.Context, d desk) { d.tryList(ctx, c) })
	}
	for _, p := range d.printers {
		for _, o := range p.orders() {
			if c, ok := c.(restricted); ok {
				o = c.restrict(o)
			}
			step(p.name+"/"+cmp.Or(strings.Join(o.options(), ","), "defaults"), func(ctx context.Context, d desk) {
				d.write(documentFile, string(barsPDF(cmp.Or(o.size, p.loaded))))
				d.expect(ctx, d.t, p, o, func() { c.print(ctx, d, p, o) })
			})
		}
	}
	d.write(documentFile, string(barsPDF(a4)))
	if c, ok := c.(documented); ok {
		step("manual", func(ctx context.Context, d desk) {
			d.expect(ctx, d.t, d.office, exampleOrder, func() { c.example(ctx, d) })
		})
	}
	if c, ok := c.(watcher); ok {
		step("status", func(ctx context.Context, d desk) { d.tryStatus(ctx, c) })
	}
	if canceler, ok := c.(canceler); ok {
		step("cancel", func(ctx context.Context, d desk) { d.tryCancel(ctx, c, canceler) })
	}
}

func (d desk) tryList(ctx context.Context, c lister) {
	list := c.list(ctx, d)
	words := " " + strings.Join(strings.Fields(list), " ") + " "
	for _, p := range d.printers {
		if !strings.Contains(words, " "+c.entry(p)+" ") {
			d.t.Errorf("%q is not in the list:\n%s", c.entry(p), list)
		}
	}
}

func (d desk) tryStatus(ctx context.Context, c watcher) {
	d.Post(ctx, "/v1/printers/labels/pause")
	defer d.Post(context.WithoutCancel(ctx), "/v1/printers/labels/resume")
	harness.Until(ctx, d.t, "the client shows the pause", func() bool { return c.paused(ctx, d, "labels") })
	if c.paused(ctx, d, d.office.name) {
		d.t.Error("the client shows a pause of another printer")
	}
}

// tryCancel cancels a job while its printer is off. When the printer is back, only the next job prints.
func (d desk) tryCancel(ctx context.Context, c client, canceler canceler) {
	before := len(d.office.pages())
	func() {
		d.laser.PowerOff()
		defer func() {
			if err := d.laser.PowerOn(); err != nil {
				d.t.Error(err)
			}
		}()
		job := d.next(ctx, d.t, func() { c.print(ctx, d, d.office, order{}) }, func(j *api.Job) bool { return j.Bytes > 0 })
		canceler.cancel(ctx, d, d.office.name)
		if _, err := d.WaitJob(ctx, job.ID, func(j *api.Job) bool { return j.State == "canceled" }); err != nil {
			d.t.Fatalf("wait until the job is canceled: %v", err)
		}
	}()
	d.expect(ctx, d.t, d.office, order{}, func() { d.submit(ctx, d.t, d.office) })
	if n := len(d.office.pages()) - before; n != len(barWidths) {
		d.t.Errorf("%d pages came out, want only those of the next job", n)
	}
}
