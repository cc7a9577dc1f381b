package ipp

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/OpenPrinting/goipp"

	"printq/printer/device"
	"printq/queue"
)

func TestFollow(t *testing.T) {
	f := newFake(t).start()
	p := f.printer("")
	s := opened(t, p)
	if s.Class != queue.WholeJob || s.Identity != "urn:uuid:f4ce" || !s.Mark.Closed || s.Copies != 99 || len(s.Formats) != 2 {
		t.Errorf("state %+v", s)
	}
	if _, err := decode(s.Capabilities); err != nil {
		t.Errorf("capabilities: %v", err)
	}
	j := aJob()
	j.Options = map[string]string{"sides": "one-sided", "print-quality": "5", "media": "iso_a4_210x297mm"}
	id := created(t, p, j)
	again := created(t, f.printer(""), j)
	if id != "41" || again != id {
		t.Errorf("created job %q, then %q", id, again)
	}
	if got := group(f.jobs[0].template); len(got) != 2 || got.text("sides") != "one-sided" {
		t.Errorf("template %v", got)
	}
	var reported []int
	sh := remoteJob(j, id)
	f.set(func() { f.stuck = true }) // or a poll could overtake the response to the document
	sh.Progress = func(s device.Sent) {
		reported = append(reported, s.Out)
		f.set(func() { f.stuck = false })
	}
	o := followed(t, p, sh)
	if o.End != device.Completed || !o.Known || o.Out != 3 {
		t.Errorf("outcome %+v", o)
	}
	// The first two reports say that the printer has the document, and room for more. The last one withdraws that room.
	if !slices.Equal(reported, []int{0, 0, 1, 2, 3, 3}) {
		t.Errorf("reported %v", reported)
	}
	sh.Delivered = true
	if o := followed(t, f.printer(""), sh); o.End != device.Completed || !o.Known || f.count(goipp.OpSendDocument) != 1 {
		t.Errorf("followed by another member: %+v, document sent %d times", o, f.count(goipp.OpSendDocument))
	}
	if pages := f.pages(); strings.Join(strings.Fields(pages), " ") != "one two three" {
		t.Errorf("paper: %.100q", pages)
	}
}

// Each request fails once, in each way. Then either the three pages are printed once, or the outcome says that this is
// not known, or nothing is printed and the job may start again.
func TestEachRequestFails(t *testing.T) {
	for _, op := range []goipp.Op{
		goipp.OpGetPrinterAttributes, goipp.OpGetJobs, goipp.OpCreateJob, goipp.OpGetJobAttributes, goipp.OpSendDocument,
	} {
		for at := range 4 {
			for _, lost := range []fault{{before: true}, {after: true}, {cut: 100}, {http: 503}, {status: goipp.StatusErrorBusy}, {raw: []byte("rubbish")}} {
				for _, onCut := range []string{"nothing", "partial", "printed", "aborted"} {
					if lost.cut > 0 && op != goipp.OpSendDocument || lost.cut == 0 && onCut != "nothing" {
						continue
					}
					f := newFake(t)
					f.onCut = onCut
					f.start()
					f.fail(op, append(make([]fault, at), lost)...)
					driveJob(t, f, op.String()+" "+onCut)
				}
			}
		}
	}
}

// driveJob drives a job as package printer does, and compares the outcome with the pages that came out.
func driveJob(t *testing.T, f *fake, what string) {
	t.Helper()
	p, j, id := f.printer(""), aJob(), ""
	for range 20 {
		if id == "" {
			if _, err := p.Open(t.Context(), device.Opening{}); err != nil {
				continue
			}
			var err error
			if id, err = p.Create(t.Context(), j); err != nil {
				id = ""
				p = f.printer("")
				continue
			}
		}
		o, err := p.Follow(t.Context(), remoteJob(j, id))
		if err != nil {
			if !errors.Is(err, device.ErrUnreachable) {
				p = f.printer("") // another member takes over
			}
			continue
		}
		got := strings.Join(strings.Fields(f.pages()), " ")
		switch {
		case o.End == device.Completed && o.Known && got == "one two three":
		case o.End == device.Untouched && got == "":
			id, j.Attempt = "", j.Attempt+1
			continue
		case !o.Known && o.End != device.Open:
		default:
			t.Errorf("%s: outcome %+v, paper %q", what, o, got)
		}
		return
	}
	t.Errorf("%s: the job did not end", what)
}

// The transfer of the document breaks off. The sender, or another member, reports what the printer made of it.
func TestBrokenTransfer(t *testing.T) {
	for _, c := range []struct {
		onCut   string
		another bool
		end     device.End
		known   bool
		paper   string
	}{
		{"nothing", false, device.Untouched, true, ""},
		{"partial", false, device.Untouched, true, ""},
		{"printed", false, device.Completed, false, ""},
		{"aborted", false, device.Untouched, true, ""},
		{"nothing", true, device.Completed, true, "one two three"},
		{"partial", true, device.Untouched, true, ""},
		{"printed", true, device.Completed, false, "one"},
		{"aborted", true, device.Untouched, true, ""},
	} {
		f := newFake(t)
		f.onCut = c.onCut
		f.start()
		p := f.printer("")
		opened(t, p)
		j := aJob()
		id := created(t, p, j)
		f.fail(goipp.OpSendDocument, fault{cut: 1000})
		if c.another {
			w, err := p.monitor(t.Context(), remoteJob(j, id))
			if err != nil {
				t.Fatal(err)
			}
			if err := w.sendDocument(t.Context()); err != nil {
				t.Fatal(err)
			}
			<-w.transfer.done
			w.close()
			p = f.printer("")
		}
		o := followed(t, p, remoteJob(j, id))
		paper := strings.Join(strings.Fields(f.pages()), " ")
		if sent := f.count(goipp.OpSendDocument); sent > 1 && c.onCut != "nothing" {
			t.Errorf("%+v: sent %d times", c, sent)
		}
		if o.End != c.end || o.Known != c.known || paper != c.paper && c.known {
			t.Errorf("%+v: outcome %+v, paper %q", c, o, paper)
		}
	}
}

func TestJobOfAnother(t *testing.T) {
	f := newFake(t).start()
	p := f.printer("")
	j := aJob()
	id := created(t, p, j)
	f.set(func() { f.jobs[0].name = "somebody's" })
	if o := followed(t, p, remoteJob(j, id)); o.End != device.Gone {
		t.Errorf("follow: %+v", o)
	}
	if o, err := p.Cancel(t.Context(), remoteJob(j, id)); err != nil || o.End != device.Gone {
		t.Errorf("cancel: %+v, %v", o, err)
	}
	if f.count(goipp.OpCancelJob)+f.count(goipp.OpSendDocument) > 0 {
		t.Error("the job was changed")
	}
	f.set(func() { f.jobs = nil }) // as after a reboot
	if o := followed(t, p, remoteJob(j, id)); o.End != device.Gone || o.Known {
		t.Errorf("forgotten: %+v", o)
	}
}

// A printer lost its jobs, and then a delayed request created this one again, with the same id.
func TestDocumentIsGone(t *testing.T) {
	f := newFake(t).start()
	j := aJob()
	again := remoteJob(j, created(t, f.printer(""), j))
	again.Delivered = true
	if o := followed(t, f.printer(""), again); o.End != device.Gone || o.Known || f.count(goipp.OpSendDocument) > 0 {
		t.Errorf("%+v", o)
	}
	f.set(func() { f.jobs[0].state = aborted }) // the printer waited for a document
	f.noTimes = true
	if o := followed(t, f.printer(""), again); o.End != device.Aborted || o.Known {
		t.Errorf("%+v", o)
	}
}

func TestCompletedNeedsEvidence(t *testing.T) {
	for what, c := range map[string]struct {
		set   func(*fake, *fakeJob)
		known bool
	}{
		"no contradiction": {func(*fake, *fakeJob) {}, true},
		"too few pages":    {func(_ *fake, j *fakeJob) { j.imp = 2 }, false},
		"two documents":    {func(_ *fake, j *fakeJob) { j.documents = 2 }, false},
		"with errors":      {func(_ *fake, j *fakeJob) { j.reasons = []string{"job-completed-with-errors"} }, false},
		"a short document": {func(_ *fake, j *fakeJob) { j.octets = 1 }, false},
		"no impressions, others have some": {func(f *fake, j *fakeJob) {
			j.imp = 0
			f.jobs = append(f.jobs, &fakeJob{id: 9, state: completed, imp: 4})
		}, false},
		"no impressions, none has any": {func(f *fake, j *fakeJob) { j.imp = 0; f.jobs = append(f.jobs, &fakeJob{id: 9, state: completed}) }, false},
		"no evidence":                  {func(f *fake, _ *fakeJob) { f.mute = true }, false},
	} {
		f := newFake(t).start()
		j := aJob()
		j.Format = "application/pdf"
		p := f.printer("")
		id := created(t, p, j)
		f.set(func() {
			job := f.jobs[0]
			job.state, job.documents, job.octets, job.imp, job.processed = completed, 1, 3, 3, true
			c.set(f, job)
		})
		if o := followed(t, f.printer(""), remoteJob(j, id)); o.End != device.Completed || o.Known != c.known {
			t.Errorf("%s: %+v", what, o)
		}
		taken := remoteJob(j, id)
		taken.Delivered = true
		if o := followed(t, f.printer(""), taken); f.mute && !o.Known {
			t.Errorf("%s, with the document known to be taken: %+v", what, o)
		}
	}
}

func TestReportsWhatThePrinterWaitsFor(t *testing.T) {
	f := newFake(t)
	f.media = true
	f.start()
	p, j := f.printer(""), aJob()
	id := created(t, p, j)
	sh := remoteJob(j, id)
	var waits []string
	sh.Waits = func(reason, _ string) {
		waits = append(waits, reason)
		f.set(func() { f.media = false })
	}
	if o := followed(t, p, sh); o.End != device.Completed || strings.Join(waits, " ") != "media-empty " {
		t.Errorf("%+v, waits %q", o, waits)
	}
}

// Follow waits for a printer that cannot be reached.
func TestPrinterIsAwayDuringAJob(t *testing.T) {
	f := newFake(t).start()
	p, j := f.printer(""), aJob()
	id := created(t, p, j)
	f.fail(goipp.OpGetJobAttributes, fault{before: true}, fault{http: 503}, fault{status: goipp.StatusErrorNotFound}, fault{raw: []byte{}})
	var waits []string
	sh := remoteJob(j, id)
	sh.Waits = func(reason, _ string) { waits = append(waits, reason) }
	if o := followed(t, p, sh); o.End != device.Completed || len(waits) < 2 || waits[0] != "connecting-to-device" {
		t.Errorf("%+v, waits %q", o, waits)
	}
}

func TestPrinterRefuses(t *testing.T) {
	f := newFake(t).start()
	p, j := f.printer(""), aJob()
	j.Format = "text/html"
	if _, err := p.Create(t.Context(), j); !errors.Is(err, device.ErrFormat) || !strings.Contains(err.Error(), "application/pdf") {
		t.Errorf("format: %v", err)
	}
	j = aJob()
	j.Copies = 100
	if _, err := p.Create(t.Context(), j); !errors.Is(err, device.ErrFormat) {
		t.Errorf("copies: %v", err)
	}
	j.Copies = 1
	id := created(t, p, j)
	f.fail(goipp.OpSendDocument, fault{status: goipp.StatusErrorDocumentFormatNotSupported})
	if _, err := p.Follow(t.Context(), remoteJob(j, id)); !errors.Is(err, device.ErrFormat) || f.jobs[0].state != canceled {
		t.Errorf("refused document: %v", err)
	}
	f.set(func() { f.refuses = true })
	j.Attempt++
	if _, err := p.Create(t.Context(), j); !errors.Is(err, device.ErrUnreachable) {
		t.Errorf("not accepting: %v", err)
	}
	f.Close()
	j.Attempt++
	if _, err := p.Create(t.Context(), j); !errors.Is(err, device.ErrUnreachable) {
		t.Errorf("unreachable: %v", err)
	}
}

func TestCopies(t *testing.T) {
	f := newFake(t).start()
	p, j := f.printer(""), aJob()
	j.Copies, j.Start = 3, 3
	id := created(t, p, j)
	if o := followed(t, p, remoteJob(j, id)); o.End != device.Completed || !o.Known || o.Out != 9 {
		t.Errorf("%+v", o)
	}
	if got := strings.Join(strings.Fields(f.pages()), " "); got != "one two three one two three" {
		t.Errorf("paper %q", got)
	}
}

// The transfer breaks off, but the printer prints the document, counts its pages and refuses to cancel the job.
func TestBrokenTransferIsPrinted(t *testing.T) {
	f := newFake(t)
	f.onCut = "printed"
	f.start()
	p, j := f.printer(""), aJob()
	id := created(t, p, j)
	for range 20 {
		f.fail(goipp.OpCancelJob, fault{status: goipp.StatusErrorNotPossible})
	}
	sh := remoteJob(j, id)
	sh.Document = func(context.Context) (device.Piece, int, error) {
		body := io.MultiReader(strings.NewReader(threePages), iotest.ErrReader(io.ErrUnexpectedEOF))
		return device.Piece{Size: int64(len(threePages)) + 10, Body: body}, 1, nil
	}
	if _, err := p.Follow(t.Context(), sh); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Error(err)
	}
	if o := followed(t, p, sh); o.End != device.Completed || o.Known {
		t.Errorf("%+v, paper %.20q", o, f.pages())
	}
}

// A job that was seen processing does not start again, even if the printer later reports no progress for it.
func TestProcessedIsNotUntouched(t *testing.T) {
	f := newFake(t)
	f.noTimes = true
	f.start()
	p, j := f.printer(""), aJob()
	id := created(t, p, j)
	stop, sh := make(chan struct{}), remoteJob(j, id)
	sh.Stop = stop
	f.fail(goipp.OpGetPrinterAttributes, fault{do: func() {
		f.set(func() { f.jobs[0].state = aborted })
		close(stop)
	}})
	f.set(func() { f.jobs[0].state, f.stuck = processing, true })
	followed(t, p, sh)
	if o := followed(t, p, remoteJob(j, id)); o.End != device.Aborted || o.Known {
		t.Errorf("%+v", o)
	}
}

func TestNumberOfCopiesMustAgree(t *testing.T) {
	f := newFake(t).start()
	p, j := f.printer(""), aJob()
	id := created(t, p, j)
	sh := remoteJob(j, id)
	sh.Document = func(context.Context) (device.Piece, int, error) { return device.Piece{}, 2, nil }
	if _, err := p.Follow(t.Context(), sh); err == nil || f.count(goipp.OpSendDocument) > 0 {
		t.Errorf("%v", err)
	}
}

// A page in the middle of the document cannot be drawn. Who drives the printer learns that, and ends the job.
func TestDocumentCannotBeMade(t *testing.T) {
	cause := errors.New("the page takes too long to draw")
	for _, onCut := range []string{"nothing", "partial", "aborted", "printed"} {
		f := newFake(t)
		f.onCut = onCut
		p, j := f.start().printer(""), aJob()
		opened(t, p)
		s := remoteJob(j, created(t, p, j))
		s.Document = func(context.Context) (device.Piece, int, error) {
			return device.Piece{Size: -1, Body: io.MultiReader(strings.NewReader("one\n"), iotest.ErrReader(cause))}, 1, nil
		}
		if o, err := p.Follow(t.Context(), s); !errors.Is(err, cause) {
			t.Errorf("%s: %+v, %v", onCut, o, err)
		}
		if o, err := p.Cancel(t.Context(), s); err != nil || o.End == device.Open || !o.Known && onCut != "printed" {
			t.Errorf("%s: canceled: %+v, %v", onCut, o, err)
		}
	}
}
