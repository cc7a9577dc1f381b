package node

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"printq/log"
	"printq/node/consensus"
	"printq/queue"
	"printq/queue/queuepb"
)

var (
	agedDir  = flag.String("aged-dir", "", "absolute path of a new directory in which TestAgedDirectory leaves its data and trays")
	agedJobs = flag.Int("aged-jobs", 500, "finished jobs that TestAgedDirectory writes")
)

// The printers of an aged directory. TestAgeAndSize in integration/scale knows the quiet printer and the owner of its jobs, too.
const (
	busyPrinters = 100
	quietPrinter = "returns"
	quietOwner   = "clerk"
	quietJobs    = 50
)

// TestAgedDirectory writes the data directory of a single member that was set up a year ago. It applies entries directly, which is
// much faster than printing. The benchmark of age and size starts printq from the result.
//
// The first job is still held. The newest jobs, as many as a member keeps, ended within the last 12 hours. The quiet printer's only
// jobs come after the first fifth of those, so that new jobs do not displace them at once. All earlier jobs are spread over the days for
// which the audit log is kept.
func TestAgedDirectory(t *testing.T) {
	root, jobs := *agedDir, *agedJobs
	if root == "" {
		root = filepath.Join(t.TempDir(), "aged")
	}
	if jobs < quietJobs || !filepath.IsAbs(root) {
		t.Fatalf("-aged-jobs must be at least %d and -aged-dir an absolute path, got %d and %q", quietJobs, jobs, root)
	}
	if err := os.Mkdir(root, 0o700); err != nil {
		t.Fatal(err)
	}
	const day = 24 * time.Hour
	now, kept := time.Now(), min(jobs, queue.MaxFinished)
	recent, last := now.Add(-12*time.Hour), now.Add(-queue.DefaultKeep-time.Minute)
	a := newAging(t, filepath.Join(root, "data"), now.Add(-365*day))
	var busy []string
	for i := range busyPrinters {
		busy = append(busy, fmt.Sprintf("packing-%03d", i+1))
	}
	printers := append([]string{quietPrinter}, busy...)
	a.setTrays(printers, filepath.Join(root, "former-trays"))
	a.takeOver()
	held := a.hold(busy[0])
	a.print(busy, jobs-kept, now.Add(day-a.state.LogSettings().Keep), recent)
	before, quiet := (kept-quietJobs)/5, recent.Add(last.Sub(recent)/5)
	a.print(busy, before, recent, quiet)
	a.print([]string{quietPrinter}, quietJobs, quiet, quiet)
	a.print(busy, kept-quietJobs-before, quiet, last)
	a.now = now
	a.expire()
	a.setTrays(printers, filepath.Join(root, "trays")) // a tray would not recognize the progress that was made up for it
	if s := a.state.Stats(); s.Finished != kept || s.Held != 1 || a.state.Live() != 1 || s.Void != 0 || a.state.LastJob() != uint64(jobs+1) {
		t.Fatalf("want %d jobs, of which 1 is held and %d are kept; got %d: %+v", jobs+1, kept, a.state.LastJob(), s)
	}
	a.finish(held)
	t.Logf("%d finished jobs, %d audit log lines, %d MiB, written in %v\nprintq serve --data %s --device-path %s",
		jobs, a.state.Seq(), a.store.size()>>20, time.Since(now).Round(time.Second), a.dir.path, root)
}

// An aging applies entries to the state of a data directory, without a log.
type aging struct {
	*testing.T
	dir        *dir
	generation uint64
	store      *boltStore
	state      *queue.State
	devices    map[string]uint64 // by printer
	now        time.Time
	lines      []queue.Line // since the last batch
}

// agingTerm is the term of all entries.
const agingTerm = 1

func newAging(t *testing.T, path string, founded time.Time) *aging {
	must(Found(path, "127.0.0.1:8632"))
	a := &aging{T: t, dir: must(openDir(path)), devices: map[string]uint64{}, now: founded}
	t.Cleanup(func() { _ = a.dir.Close() })
	a.generation = must(a.dir.manifest()).Generation
	a.store = must(openStore(a.dir.state(a.generation)))
	t.Cleanup(func() { _ = a.store.Close() })
	a.state = must(queue.Load(a.store.Each))
	return a
}

// agedLabel is the document of every job.
var (
	agedLabel    = fmt.Appendf(nil, "^XA^FO50,50^BY3^BCN,100^FD%020d^FS^XZ", 0)
	agedLabelSum = sha256.Sum256(agedLabel)
)

// apply applies one entry and returns it.
func (a *aging) apply(cmds ...*queuepb.Command) queue.Entry {
	packed := make([]queue.Packed, len(cmds))
	for i, c := range cmds {
		c.Term = agingTerm
		packed[i] = queue.Packed{Head: queue.Encode(c), Payload: agedLabel[:c.Payload]}
	}
	e := queue.Entry{Index: max(a.state.Index(), a.store.Head().Applied.Index) + 1, Term: agingTerm, Data: queue.Pack(a.now.UnixNano(), packed)}
	a.lines = append(a.lines, must(a.state.Apply(e, a.store)).Lines...)
	return e
}

// setTrays gives each printer a tray below a directory, and creates the printers that are missing.
func (a *aging) setTrays(printers []string, below string) {
	for _, name := range printers {
		settings := &queuepb.PrinterSettings{Devices: []string{"tray:" + filepath.ToSlash(filepath.Join(below, name))}}
		a.apply(&queuepb.Command{Body: &queuepb.Command_SetPrinter{SetPrinter: &queuepb.SetPrinter{Name: name, Settings: settings}}})
	}
}

// takeOver claims and resumes all devices, as a leader does.
func (a *aging) takeOver() {
	for _, d := range a.state.Drives() {
		a.devices[d.Printer] = d.Device
		e := a.apply(&queuepb.Command{Body: &queuepb.Command_Claim{Claim: &queuepb.Claim{Device: d.Device}}})
		a.apply(&queuepb.Command{Body: &queuepb.Command_Resume{Resume: &queuepb.Resume{
			Device: d.Device, Token: &queuepb.Token{Term: e.Term, Index: e.Index}, Cluster: d.Cluster, Identity: d.Printer, Epoch: d.Printer,
		}}})
	}
}

func submitAged(printer string, job uint64) *queuepb.Command {
	user := fmt.Sprint("packer", job%200)
	if printer == quietPrinter {
		user = quietOwner
	}
	return &queuepb.Command{By: user, Payload: uint32(len(agedLabel)), Body: &queuepb.Command_Submit{Submit: &queuepb.Submit{
		Printer: printer, Bytes: uint64(len(agedLabel)), Sha256: agedLabelSum[:], Format: "application/vnd.zebra-zpl", Pages: 1, Units: 1,
		Name: fmt.Sprintf("parcel %d.zpl", job), Key: fmt.Sprintf("order-%09d", job), User: user,
	}}}
}

// hold submits a held job, and returns the entry with its document.
func (a *aging) hold(printer string) queue.Entry {
	c := submitAged(printer, a.state.LastJob()+1)
	c.GetSubmit().Hold = true
	return a.apply(c)
}

// print finishes jobs at an even pace, in rounds of one job for each printer.
func (a *aging) print(printers []string, jobs int, from, to time.Time) {
	const batchLines = 20_000
	for done := 0; done < jobs; done += len(printers) {
		a.now = from.Add(to.Sub(from) / time.Duration(jobs) * time.Duration(done))
		round := printers[:min(len(printers), jobs-done)]
		cmds := make([]*queuepb.Command, len(round))
		for i, name := range round {
			cmds[i] = submitAged(name, a.state.LastJob()+1+uint64(i))
		}
		a.apply(cmds...)
		for i, name := range round {
			d := a.state.Drive(a.devices[name])
			if d.Work == nil {
				a.Fatalf("the job for %s was refused or has not started: %s", name, a.lines[len(a.lines)-1].JSON)
			}
			cmds[i] = &queuepb.Command{Body: &queuepb.Command_Done{Done: &queuepb.Done{
				Device: d.Device, Token: &queuepb.Token{Term: d.Token.Term, Index: d.Token.Index}, Attempt: d.Work.Attempt, Units: 1,
			}}}
		}
		a.apply(cmds...)
		if len(a.lines) >= batchLines {
			a.expire()
			if err := a.store.Commit(a.batch()); err != nil {
				a.Fatal(err)
			}
		}
	}
}

// expire removes what a leader would have removed by now.
func (a *aging) expire() {
	const limit = 1000
	for m := a.state.Due(a.now, a.now, 0, limit); m != nil; m = a.state.Due(a.now, a.now, 0, limit) {
		seq := a.state.Seq()
		a.apply(&queuepb.Command{Body: &queuepb.Command_Expire{Expire: m}})
		if a.state.Seq() == seq {
			a.Fatalf("due, but not removed: %v", m)
		}
	}
}

// batch returns the changes since the last batch, with a log that is compacted up to them.
func (a *aging) batch() *consensus.Batch {
	at := Position{Index: a.state.Index(), Term: agingTerm}
	b := &consensus.Batch{Head: consensus.Head{Applied: at, Base: log.Base(at), Conf: a.store.Head().Conf}, Changes: a.state.Drain(), Lines: a.lines}
	a.lines = nil
	return b
}

// finish writes the last batch, and a log that holds only the entry with the held job's document.
func (a *aging) finish(held queue.Entry) {
	if err := os.Remove(a.dir.logs(a.generation)); err != nil {
		a.Fatal(err)
	}
	s := &snapshot{store: a.store, documents: func(add func(*raftpb.Entry) error) error {
		return add(&raftpb.Entry{Index: &held.Index, Term: &held.Term, Data: held.Data})
	}}
	if err := must(a.dir.fill(a.generation, s, a.batch(), Options{LogFS: log.OSDir})).Close(); err != nil {
		a.Fatal(err)
	}
}
