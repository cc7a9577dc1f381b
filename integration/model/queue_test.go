package model

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"printq/queue"
	"printq/queue/queuepb"
)

// A node is the state of the queue after some entries, as its records. Nodes never change. Each entry is applied to a
// node only once, because the node remembers the result.
type node struct {
	records     map[string][]byte // by bucket, "/" and key
	index, term uint64
	printers    []*queue.Printer
	devices     []*queue.Device
	drives      []queue.Drive // by device
	jobs        []*queue.Job  // job n is at n-1
	last        []queue.Token // by device, the highest token so far
	flights     []flight      // by device
	absent      bool          // the site is
	ident       ident
	after       map[string]*node
	// The first nodes of the clusters that were made of this one, by the number of the restore.
	restorations map[int]restoration
}

// A flight is a device's counter when units were last announced, and how many were out then.
type flight struct {
	counter uint64
	base    uint32
}

// A library holds every node once.
type library struct {
	*model
	nodes map[string]*node
}

const clock = 1e9 // the time of all entries before an expiry

func (n *node) Get(b queue.Bucket, key []byte) ([]byte, error) {
	return n.records[string(b)+"/"+string(key)], nil
}

func (n *node) each(b queue.Bucket, fn func(key, value []byte) error) error {
	prefix, keys := string(b)+"/", make([]string, 0, 8)
	for k := range n.records {
		if strings.HasPrefix(k, prefix) {
			keys = append(keys, k)
		}
	}
	slices.Sort(keys)
	for _, k := range keys {
		if err := fn([]byte(k[len(prefix):]), n.records[k]); err != nil {
			return err
		}
	}
	return nil
}

// job returns a job, or nil if there is none yet.
func (n *node) job(id uint64) *queue.Job {
	if id == 0 || id > uint64(len(n.jobs)) {
		return nil
	}
	return n.jobs[id-1]
}

// apply returns the node after one more entry. It is n itself if the entry changed nothing but the audit trail.
func (l *library) apply(n *node, term uint64, c *queuepb.Command) *node {
	var data []byte
	if c != nil {
		data = queue.Pack(timeOf(c), []queue.Packed{{Head: queue.Encode(l.misreadCommand(n, c)), Payload: make([]byte, c.Payload)}})
	}
	key := string(binary.AppendUvarint(nil, term)) + string(data)
	if next, ok := n.after[key]; ok {
		return next
	}
	s, err := queue.Load(l.recordsWithBug(n, c).each)
	if n.index == 0 {
		s, err = queue.NewAt("c", queue.Version), nil
	}
	if err == nil {
		_, err = s.Apply(queue.Entry{Index: n.index + 1, Term: term, Data: data}, n)
	}
	if err != nil {
		panic(fmt.Sprintf("model: %v", err)) // the search cannot continue without this transition
	}
	next := l.node(n, s, c)
	if next.ident.exact() == n.ident.exact() {
		next = n
	}
	n.after[key] = next
	return next
}

func (l *library) node(before *node, s *queue.State, c *queuepb.Command) *node {
	n := &node{records: maps.Clone(before.records), index: s.Index(), term: s.Term(), after: map[string]*node{}}
	n.write(s.Drain())
	if l.breakRule(before, n, c) {
		var err error
		s, err = queue.Load(n.each)
		must(err)
	}
	n.drives = s.Drives()
	n.read(l.group, l.streams || l.site)
	if known, ok := l.nodes[n.ident.exact()]; ok {
		return known
	}
	l.nodes[n.ident.exact()] = n
	return n
}

// works returns the jobs that are bound to a device, in the order of their paper.
func works(d queue.Drive) []*queue.Work {
	if d.Work == nil {
		return d.Ahead()
	}
	return append(slices.Clip(d.Ahead()), d.Work)
}

// workOf returns the job at a device, whether it is the current one or ahead; nil: it is not there.
func workOf(d queue.Drive, job uint64) *queue.Work {
	for _, w := range works(d) {
		if w.Job == job {
			return w
		}
	}
	return nil
}

func (n *node) write(changes []queue.Change) {
	for _, c := range changes {
		key := string(c.Bucket) + "/" + string(c.Key)
		if c.Bucket == queue.Times {
			continue // only for display
		}
		if c.Value == nil {
			delete(n.records, key)
		} else {
			n.records[key] = c.Value
		}
	}
}

// read decodes the records, and computes the node's ident.
func (n *node) read(group func(device int) uint64, streams bool) {
	d := &n.ident
	d.num(n.term)
	for _, b := range []queue.Bucket{queue.SiteRecords, queue.Printers, queue.Devices, queue.Live, queue.Finished} {
		_ = n.each(b, func(_, value []byte) error {
			switch b {
			case queue.SiteRecords:
				n.site(value)
			case queue.Printers:
				n.printer(value)
			case queue.Devices:
				n.device(value, group)
			default:
				j := &queue.Job{}
				must(proto.Unmarshal(value, j))
				j.Attempts = slices.DeleteFunc(j.Attempts, yielded)
				n.jobs = append(n.jobs, j)
			}
			return nil
		})
	}
	slices.SortFunc(n.jobs, func(a, b *queue.Job) int { return int(a.Id) - int(b.Id) })
	for _, j := range n.jobs {
		nameJob(d, j, group, streams)
	}
}

// yielded reports whether the attempt never reached a device. There may be any number of those, so they are left out
// of idents.
func yielded(a *queuepb.Attempt) bool { return a.Outcome == "yielded" }

func (n *node) printer(value []byte) {
	r := &queue.Printer{}
	must(proto.Unmarshal(value, r))
	n.printers = append(n.printers, r)
	n.ident.flag(r.Paused)
	n.ident.flag(r.Restored)
	n.ident.text(r.RedirectTo)
}

func (n *node) device(value []byte, group func(device int) uint64) {
	r := &queue.Device{}
	must(proto.Unmarshal(value, r))
	n.devices = append(n.devices, r)
	n.last = append(n.last, queue.Token{Term: r.Last.GetTerm(), Index: r.Last.GetIndex()})
	n.flights = append(n.flights, flight{r.Counter, r.Base})
	d := &n.ident
	d.group = group(int(r.Id))
	for _, t := range []*queuepb.Token{r.Token, r.Last} {
		d.num(t.GetTerm())
		d.index(t.GetIndex())
	}
	d.flag(r.Resumed)
	d.flag(r.Known)
	d.flag(r.Recovering)
	d.flag(r.Stopped)
	d.flag(r.Adopt)
	d.text(r.Epoch)
	d.text(r.Renew)
	d.flag(r.Reason == "history-lost")
	d.text(r.Recall.GetCluster())
	d.index(r.Recall.GetAttempt())
	d.num(r.Recall.GetJob())
	d.index(r.LastAttempt)
	d.index(r.Closing)
	for _, a := range r.Abandoned {
		d.index(a.Attempt)
	}
	d.index(r.Attempt)
	d.num(r.Job)
	d.num(uint64(r.Class))
	d.flag(r.OutOfOrder)
	d.flag(r.Reason == empty)
	d.flag(r.Overdue)
	d.flag(r.Withdrawn)
	if d.flag(r.Reached != nil); r.Reached != nil {
		d.index(r.Reached.Attempt)
		d.num(uint64(r.Reached.Copy))
		d.num(uint64(r.Reached.Page))
	}
	n.flight(r)
	d.text(fmt.Sprint(r.Output))
	d.group = 0 // it is compared with those of the printer's other devices
	d.index(r.Used)
}

// flight adds what the log knows of an attempt on a device without a fence.
func (n *node) flight(r *queue.Device) {
	d := &n.ident
	for _, u := range []uint32{r.Intended, r.Sent, r.Base, r.BasePages, r.Pages, r.RemoteLast} {
		d.num(uint64(u))
	}
	d.flag(r.Counts)
	d.num(r.Counter)
	d.num(r.Announced.GetTerm())
	d.index(r.Announced.GetIndex())
	d.text(r.Remote)
	d.num(uint64(r.Room))
	d.num(r.Due)
	d.text(r.Batch.GetBootId())
	d.num(uint64(len(r.Ahead)))
	for _, a := range r.Ahead {
		d.num(a.Job)
		d.index(a.Attempt)
		d.num(a.Announced.GetTerm())
		d.index(a.Announced.GetIndex())
		d.num(a.Counter)
		d.text(a.Batch.GetBootId())
		d.text(a.Remote)
		d.flag(a.MayBeTorn)
		d.flag(a.InOutput)
		d.flag(a.Overdue)
	}
}

func nameJob(d *ident, j *queue.Job, group func(device int) uint64, streams bool) {
	d.text(j.Printer)
	d.text(j.MoveTo)
	d.num(uint64(j.State))
	d.text(j.Reason)
	for _, u := range []uint32{j.Units, j.Copies, j.Printed, j.Start, j.Stopping, j.InDoubt.GetCopy(), j.InDoubt.GetFrom(), j.InDoubt.GetLast(), j.InDoubt.GetTries()} {
		d.num(uint64(u))
	}
	if j.InDoubt.GetTries() > 0 { // a failover counts differently
		d.num(j.Attempts[len(j.Attempts)-1].Token.GetTerm())
	}
	if queue.JobState(j.State) == queue.Held { // only an answer reads it
		d.num(uint64(j.Reach))
	}
	d.flag(j.Planned)
	d.flag(j.TtlRuns)
	d.num(j.Device)
	d.num(j.Reserved)
	d.text(fmt.Sprint(j.Inside))
	if r := j.Restored; r != nil { // the reason says so
		d.text(fmt.Sprint(r.Unanswered, r.Finding))
	}
	d.num(uint64(len(j.Receipts)))
	d.num(uint64(len(j.Attempts)))
	for _, a := range j.Attempts {
		d.num(a.Device)
		d.group = group(int(a.Device))
		d.index(a.Number)
		d.num(uint64(a.From))
		d.text(a.Outcome)
		d.text(a.Remote)
		if streams { // a fence knows better
			d.num(uint64(a.Printed))
		}
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
