package stream

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"reflect"
	"slices"
	"sync"
	"time"

	"printq/http/access"
	"printq/http/api"
	"printq/http/rest/view"
	"printq/node"
	"printq/node/consensus"
	"printq/printer/ticket"
	"printq/queue"
)

// A board computes what watch streams show: once for all of them, however many there are.
type board struct {
	node       Node
	leftBehind func() error
	siteJobs   func() view.SiteJobs
	ippPort    int

	mu   sync.Mutex // guards last, and is held while the next snapshot is taken: all streams wait for the same
	last *snapshot
}

// A snapshot is the board at one moment. It never changes. Values that are the same as in the snapshot before are the same pointers.
type snapshot struct {
	taken    time.Time
	index    uint64
	printers map[string]*shownPrinter
	sites    *queue.Sites
	// If fresh is not nil, it has all printers that differ from those in the snapshot taken at previous, and none was removed since.
	fresh    map[string]*shownPrinter
	previous time.Time
	jobs     map[uint64]*shown
	inDoubt  uint64
	cluster  *shown
	asked    time.Time // when the node was asked for the cluster
}

// A shown is a value in JSON, with and without what only some callers may know.
type shown struct {
	whole, hidden []byte
	mayKnow       func(*access.Caller) bool // nil: everybody
}

// A shownPrinter is a printer in JSON, and the value that it was encoded from.
type shownPrinter struct {
	shown
	value api.WatchedPrinter
}

// For returns the value as a caller may see it.
func (s *shown) For(c *access.Caller) []byte {
	if s.mayKnow == nil || s.mayKnow(c) {
		return s.whole
	}
	return s.hidden
}

// or returns the old value if it says the same.
func (s *shown) or(old *shown) *shown {
	if old != nil && bytes.Equal(s.whole, old.whole) {
		return old
	}
	return s
}

// look returns a snapshot that is not older than half of WatchEvery.
func (b *board) look() (*snapshot, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.last != nil && time.Since(b.last.taken) < WatchEvery/2 {
		return b.last, nil
	}
	next, err := b.take(cmp.Or(b.last, new(snapshot)))
	if err == nil {
		b.last = next
	}
	return next, err
}

// take returns a snapshot. Of the printers and jobs, it reads only those that have changed since the last one.
func (b *board) take(last *snapshot) (*snapshot, error) {
	v := &snapshot{taken: time.Now(), index: b.node.Applied().Index, inDoubt: b.node.BriefStats().InDoubt, cluster: last.cluster, asked: last.asked}
	v.sites = b.node.Access().Sites()
	if v.taken.Sub(v.asked) >= clusterEvery {
		v.cluster, v.asked = shownCluster(b.cluster(), len(v.sites.All()), b.ippPort).or(last.cluster), v.taken
	}
	if last.index == v.index && last.sites == v.sites {
		v.printers = last.printers
		v.jobs = last.jobs
		v.fresh = map[string]*shownPrinter{}
		v.previous = last.taken
		return v, nil
	}
	printing, err := b.takePrinters(v, last)
	if err != nil {
		return nil, err
	}
	v.jobs = map[uint64]*shown{}
	for _, id := range printing {
		if job := last.jobs[id]; job != nil {
			v.jobs[id] = job
		}
	}
	changed, err := b.node.ChangedJobs(printing, last.index)
	for _, job := range changed {
		v.jobs[job.Id] = shownJob(job)
	}
	return v, err
}

// takePrinters sets the printers of v, and returns the jobs at their devices.
func (b *board) takePrinters(v, last *snapshot) (printing []uint64, err error) {
	since := last.index
	if v.sites != last.sites {
		since = 0
	}
	printers, all, err := b.node.ChangedPrinters(since)
	if err != nil {
		return nil, err
	}
	v.printers = make(map[string]*shownPrinter, len(printers))
	if !all {
		v.printers = maps.Clone(last.printers)
		v.fresh = map[string]*shownPrinter{}
		v.previous = last.taken
	}
	siteJobs := sync.OnceValue(b.siteJobs)
	show := func(p api.WatchedPrinter) {
		if p.WaitsForSite != nil {
			p.WaitsForSite = new(*p.WaitsForSite)
			p.WaitsForSite.WaitingJobs = siteJobs().At(p.WaitsForSite.Name)
		}
		now := &shownPrinter{shown{whole: encode(p)}, p}
		if old := last.printers[p.Name]; old != nil && bytes.Equal(old.whole, now.whole) {
			now = old
		}
		v.printers[p.Name] = now
		if !all {
			v.fresh[p.Name] = now
		}
	}
	for i := range printers {
		p := watchedPrinter(&printers[i])
		p.WaitsForSite = awaitedSite(printers[i].Devices, v.sites)
		show(p)
	}
	for _, p := range v.printers {
		// A site's number of jobs also changes with its other printers.
		if site := p.value.WaitsForSite; site != nil && !reflect.DeepEqual(site.WaitingJobs, siteJobs().At(site.Name)) {
			show(p.value)
		}
		printing = append(printing, p.value.Jobs...)
	}
	return printing, nil
}

// cluster also calls this member cut off if it gets no entries from its leader or is quarantined, so that a page goes on at another.
func (b *board) cluster() node.ClusterStatus {
	s := b.node.Cluster()
	if err := b.leftBehind(); err != nil && (s.Leader != 0 || errors.Is(err, consensus.ErrDiverged) || errors.Is(err, consensus.ErrDataLost)) {
		s.Members = slices.Clone(s.Members)
		for i, m := range s.Members {
			s.Members[i].CutOff = m.CutOff || m.ID == s.ID
		}
	}
	return s
}

func watchedPrinter(s *node.PrinterStatus) api.WatchedPrinter {
	p := api.WatchedPrinter{
		Name: s.Name, Info: s.Description.GetInfo(), Location: s.Description.GetLocation(), State: view.StateOf(s), Paused: s.Paused,
		Route: view.RouteOf(s), Accepting: !s.Rejecting, Default: s.Default, Since: s.StateChanged.UTC(), Checked: view.Checked(s.Devices),
		Pending: s.Pending, Held: s.Held, Processing: s.Processing, Stopped: s.Stopped, NeedsPerson: view.NeedsOf(s), LowSupplies: view.LowSupplies(s),
		Unchecked: view.Unchecked(s), Paper: view.Paper(s.Devices), NeedsAttention: view.NeedsAttention(s), ReprintBy: s.Settings.ReprintBy, ETag: view.ETagOf(s.Printer),
	}
	for _, d := range s.Devices {
		if p.Reason == "" || d.Reason == queue.Reserved && !queue.Blocking(p.Reason) {
			p.Reason = d.Reason
			p.Detail = d.Detail
			p.NeverAnswered = d.Reason != "" && !d.Known
		}
		p.Recovering = p.Recovering || view.Recovering(d)
		p.WaitsFor = cmp.Or(p.WaitsFor, d.WaitsFor)
		if s.Route.At == "" || s.Processing+s.Stopped > 0 {
			p.Jobs = append(p.Jobs, view.JobsAt(d)...)
		}
	}
	for _, d := range s.OwnDevices() {
		if s.Route.At != "" && len(view.JobsAt(d)) > 0 && queue.Blocking(d.Reason) {
			p.OwnReason = d.Reason
		}
	}
	return p
}

// awaitedSite returns api.WatchedPrinter.WaitsForSite. An idle device has no reason to go by, because polls record nothing while
// its site is out.
func awaitedSite(devices []*queue.Device, sites *queue.Sites) (first *api.WatchedSite) {
	for _, d := range devices {
		awaited := &api.WatchedSite{Name: queue.SiteOf(d.Uri)}
		switch site := sites.ByName(awaited.Name); {
		case awaited.Name == "":
			return nil
		case site == nil:
			awaited.State = "removed"
		case site.Cloned != 0:
			awaited.State, awaited.Since = "cloned", time.Unix(0, site.Cloned).UTC()
		case site.Joined == 0:
			awaited.State = "invited"
		case site.AbsentSince != 0:
			awaited.State, awaited.Since = "absent", time.Unix(0, site.AbsentSince).UTC()
		case d.Reason == queue.WaitsForSite:
			awaited.State = "connecting"
		default:
			return nil
		}
		first = cmp.Or(first, awaited)
	}
	return first
}

func shownJob(j *queue.Job) *shown {
	job := api.WatchedJob{
		ID: j.Id, Printer: j.Printer, State: queue.JobState(j.State).String(), Name: j.Name, User: view.UserOf(j), Owner: j.Owner, OwnerName: j.OwnerName,
		Format: j.Format, Pages: j.Pages, Units: j.Units, Copies: j.Copies, Printed: j.Printed, Reordered: queue.SheetsOf(j).Reordered(),
		Progress: view.ProgressOf(j),
	}
	if job.PerSheet = view.PerSheet(j); job.PerSheet != 0 {
		job.PageRanges = queue.OptionValue(j.Options, ticket.PageRanges)
	}
	whole := encode(job)
	job.Name = ""
	job.User = ""
	job.Owner = ""
	job.OwnerName = ""
	return &shown{whole, encode(job), func(c *access.Caller) bool { return c.Sees(j) }}
}

func shownCluster(s node.ClusterStatus, sites, ippPort int) *shown {
	c := api.WatchedCluster{ID: s.ID, Leader: s.Leader, Version: s.Version, Members: make([]api.WatchedMember, len(s.Members)), Sites: sites, IPPPort: ippPort, Alarms: s.Alarms}
	for i, m := range s.Members {
		c.Members[i] = api.WatchedMember{ID: m.ID, HTTP: m.HTTP, Voter: m.Voter, Connected: (m.Connected || m.Running) && !m.CutOff, CutOff: m.CutOff}
	}
	whole := encode(c)
	c.Alarms = nil
	return &shown{whole, encode(c), (*access.Caller).MayWatch}
}

// encode returns v in JSON. It cannot fail: v has only strings, numbers and times.
func encode(v any) []byte {
	text, _ := json.Marshal(v)
	return text
}
