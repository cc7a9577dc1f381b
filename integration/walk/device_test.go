package walk

import (
	"bytes"
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

const pageTime = 25 * time.Millisecond

// The states of a device that does not work.
const (
	off   = "off"
	empty = "empty"
	dead  = "dead" // off for good
)

// A device is an emulated printer, which may be behind a print head.
type device struct {
	kind, uri string
	emulated
	jet      *emulator.JetDirect // nil: it is an IPP printer
	received tap
	head     *press.Press // nil: it has none

	state   string // empty: it works
	since   uint64 // the seq of a line from before it broke
	repairs []repair
}

type emulated interface {
	press.Emulated
	Wait(context.Context, func([]emulator.Page) bool) ([]emulator.Page, error)
	Reset()
	Close() error
}

// A tap keeps what a printer has received. mu guards data.
type tap struct {
	mu   sync.Mutex
	data []byte
	// reset drops the printer's connections.
	reset func()
}

// fatal begins the name of a document at which a printer drops its connection. It does so often enough to show that retries have no limit.
const fatal = "fatal"

func (t *tap) Write(b []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.data = append(t.data, b...)
	if m := pageMark.FindSubmatch(b); m != nil && bytes.HasPrefix(m[1], []byte(fatal)) && bytes.Count(t.data, m[0]) <= mostTries+1 {
		go t.reset() // the printer is locked until Write returns
	}
	return len(b), nil
}

func (t *tap) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return string(t.data)
}

// newDevice starts a printer of a kind: label, counter (which counts its labels), pjl, ipp or head. Once all heads are used up, it has none.
func (w *walk) newDevice(kind string) *device {
	if kind == "head" && len(w.heads) == 0 {
		kind = "pjl"
	}
	d, addr := &device{kind: kind}, harness.FreeAddrs(w.T, 1)[0]
	var err error
	if kind == "ipp" {
		// A printer that reuses its job ids after a restart could take a deposed leader's document for another job.
		p := emulator.NewIPP(emulator.IPPOptions{Formats: []string{"text/plain", "application/vnd.zebra-zpl"}, PageTime: pageTime, IDsGoOn: true})
		err = p.StartAt(addr)
		d.emulated, d.uri = p, p.URI()
	} else {
		o := emulator.Options{PageTime: pageTime, Received: &d.received}
		// With a window of 1, a printer often runs empty between two windows, when the next is announced but not sent.
		window := fmt.Sprint("&window=", one(w, 1, 1, 8))
		query := "pjl=on" + window // with auto, a slow first answer makes it blind
		switch kind {
		case "label":
			o.Thermal.Language, query = "ZPL", "status=zpl"+window
		case "counter":
			o.Thermal.Language, query = "ZPL", "status=zpl&count=on"
		}
		d.jet = emulator.NewJetDirect(o)
		d.received.reset = d.jet.Reset
		err = d.jet.StartAt(addr)
		d.emulated, d.uri = d.jet, "socket://"+addr+"?"+query
	}
	w.T.Cleanup(func() { d.Close() })
	w.must(err)
	if kind == "head" {
		d.head = w.heads[0].Press(w.Cluster, &press.Press{URI: d.uri})
		d.uri, w.heads = d.head.URI, w.heads[1:]
	}
	w.devices = append(w.devices, d)
	return d
}

func (d *device) String() string { return d.kind + " " + d.uri }

// pageMark is how a page of package paper begins.
var pageMark = regexp.MustCompile(`=== ([a-z]+\d+), page (\d+) ===`)

// output reads the paper. A sheet that a power failure has torn is left out.
func (w *walk) output(d *device) output {
	o := output{uri: d.uri, repairs: d.repairs, spools: d.jet == nil}
	for _, p := range d.Pages() {
		if p.Torn {
			continue
		}
		var s sheet
		p.Data, _, _ = bytes.Cut(p.Data, []byte("^FS"))
		if m := pageMark.FindSubmatch(p.Data); m != nil {
			doc := w.documents[string(m[1])]
			if s.page, _ = strconv.Atoi(string(m[2])); len(doc.Out([]emulator.Page{p})[s.page-1]) > 0 {
				s.document = doc
			}
			if doc.numbered {
				s.serial = p.Number
			}
		}
		if o.spools { // printq/CLUSTER/JOB/ATTEMPT
			s.attempt, _ = strconv.ParseUint(strings.TrimSuffix(p.Name[strings.LastIndex(p.Name, "/")+1:], "+"), 10, 64)
		}
		o.sheets = append(o.sheets, s)
	}
	return o
}

// spoil puts a working device into a state.
func (w *walk) spoil(d *device, state string) {
	w.note("%v is %s", d, state)
	d.state, d.since = state, w.history.seq
	if state == empty {
		d.PaperOut()
	} else {
		d.PowerOff()
	}
}

// mend refills a device or switches it on. If an attempt there has ended in doubt meanwhile, it first notes what the printer
// has buffered, for the rule that nothing else of that attempt comes out. An IPP printer takes documents while it is empty, so
// there the doubt is the only limit.
func (w *walk) mend(d *device) {
	w.readLog()
	if (d.jet != nil || d.state == off) && w.calledOff(d) != 0 {
		d.repairs = append(d.repairs, w.inspect(d))
	}
	w.restore(d)
}

func (w *walk) restore(d *device) {
	w.note("%v is no longer %s", d, d.state)
	d.state = ""
	d.PaperIn()
	w.must(d.PowerOn())
}

// calledOff returns the number of the last attempt that has ended in doubt at a device since it broke, or 0.
func (w *walk) calledOff(d *device) (number uint64) {
	for _, j := range w.history.jobs {
		for _, a := range w.history.at(j, d.uri) {
			if a.ended > d.since && a.doubt != 0 {
				number = max(number, a.number)
			}
		}
	}
	return number
}

// inspect waits until no member may send anything of an ended attempt, and returns what a broken device has then.
func (w *walk) inspect(d *device) repair {
	w.wake()
	r := repair{seq: w.history.seq, buffered: map[*document]int{}}
	for _, m := range w.running() {
		harness.Until(w.ctx, w.T, fmt.Sprintf("member %d knows line %d", m.ID, r.seq), func() bool {
			v := m.Status(w.ctx)
			return v != nil && v.Seq >= r.seq
		})
	}
	if d.head != nil {
		r.spare = 1 // a head stores one unit
	} else if d.state == empty {
		w.awaitHangUp(d, w.calledOff(d))
	}
	sheets := w.output(d).sheets
	r.sheets = len(sheets)
	if d.state == empty {
		for _, m := range pageMark.FindAllStringSubmatch(d.received.String(), -1) {
			doc := w.documents[m[1]]
			page, _ := strconv.Atoi(m[2])
			r.buffered[doc] += len(doc.batch(page))
		}
		for _, s := range sheets {
			r.buffered[s.document]--
		}
	}
	return r
}

// awaitHangUp gives the driver time to act on what its member knows: until it has closed the connection, or announced a later
// attempt. It may also keep the connection without sending, to see whether buffered pages come out, so the wait has a limit.
func (w *walk) awaitHangUp(d *device, attempt uint64) {
	ctx, cancel := context.WithTimeout(w.ctx, 5*time.Second)
	defer cancel()
	for ctx.Err() == nil && d.jet.Receiving() && !w.announcedAfter(d, attempt) {
		harness.Sleep(ctx, 20*time.Millisecond)
		w.readLog()
	}
}

func (w *walk) announcedAfter(d *device, number uint64) bool {
	for _, j := range w.history.jobs {
		if a := j.live(); a != nil && a.announced && a.number > number && w.history.devices[a.device] == d.uri {
			return true
		}
	}
	return false
}

// rests reports whether nothing more comes out of a printer that is on.
func (d *device) rests() bool {
	if p, ok := d.emulated.(*emulator.IPP); ok {
		return p.Status().Display == "00 READY" // a job whose document never came keeps it from being idle
	}
	return !d.jet.Connected() && d.jet.Idle()
}
