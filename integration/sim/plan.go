package sim

import (
	"math/rand/v2"
	"slices"
	"time"

	"printq/queue"
)

// A Plan is everything that happens to the world from outside: what clients ask for and which faults occur. It follows
// from the seed. Dropping a step does not change the others, which is how a failure is made smaller.
type Plan struct {
	Seed     uint64
	Members  int
	Printers int
	// Pool gives the first printer a second device.
	Pool bool
	// Devices says what kind each device is. Without it all are trays.
	Devices []DeviceKind `json:",omitempty"`
	// Staplers makes spoolers and blind devices staple, and most jobs ask for it. It needs the newest Version.
	Staplers bool `json:",omitempty"`
	// Labels makes the counted printers label printers. It needs the newest Version.
	Labels bool `json:",omitempty"`
	// Lasers makes the blind printers PJL lasers without a counter. It needs the newest Version.
	Lasers bool `json:",omitempty"`
	// Receipts makes the blind printers receipt printers with a counter. It needs the newest Version.
	Receipts bool `json:",omitempty"`
	// UnsoundCounters shares the receipt printers with another host, or makes them count late.
	UnsoundCounters bool `json:",omitempty"`
	// Rolls makes blind printers and heads Brother QLs, and each job needs one of three rolls. It needs the newest Version.
	Rolls bool `json:",omitempty"`
	// Ports puts blind printers and those of heads at ports, where only a restart clears a torn job. It needs the newest Version.
	Ports bool `json:",omitempty"`
	// Mechanics gives the printers that take streams a paper path, and lets the windows of counted ones slide.
	Mechanics bool `json:",omitempty"`
	// Ahead lets jobs of one sheet follow each other into the printers (rule R36), and single labels slide. It needs Mechanics.
	Ahead bool `json:",omitempty"`
	// LimitsJobs gives every device the URI option jobs, with a value from 1 to 3.
	LimitsJobs bool `json:",omitempty"`
	// Discards often calls off one of several jobs in a stopped printer, which then drops them all. It adds cancels at the panel,
	// label counts that become distrusted, and handovers that wait for labels.
	Discards bool `json:",omitempty"`
	// Sheets gives the jobs of a burst several sheets, and the edition in which such jobs share a printer.
	Sheets bool `json:",omitempty"`
	// Runs lets heads take units ahead of the paper (rule R37), and gives their printers a paper path. It rules out RestoreDisks.
	Runs bool `json:",omitempty"`
	// Quantities makes most jobs ZPL with ^PQ, and spoolers heads. It needs Labels and the newest Version, and rules out RestoreDisks.
	Quantities bool `json:",omitempty"`
	// Waves allows the step ActOnMany. It needs the newest Version.
	Waves bool `json:",omitempty"`
	// Misprints lets the renderer find some documents unreadable, so that their jobs are held. It needs the newest Version.
	Misprints bool `json:",omitempty"`
	// DeadHosts lets the machines of members lose power or freeze while they print, and lengthens the printers' idle timeout.
	DeadHosts bool `json:",omitempty"`
	// SharedAddress lets a leader end the connections of other members at printers that answer. It needs DeadHosts.
	SharedAddress bool `json:",omitempty"`
	// Outages allows the steps from Die on. Devices that are broken at the end stay so for a while after all else is healed.
	Outages bool `json:",omitempty"`
	// Pooling is the printers' pool setting; empty means the default.
	Pooling string `json:",omitempty"`
	// Alias and FollowMe add these printers. Secure is a further printer that holds jobs for release.
	Alias    bool   `json:",omitempty"`
	FollowMe bool   `json:",omitempty"`
	Secure   string `json:",omitempty"`
	// Ownerless submits every second job without an owner, unless the plan has FollowMe. It needs the newest Version, and rules out RemoveDevice.
	Ownerless bool `json:",omitempty"`
	// Renames allows the steps Rename and Limit, and makes some jobs ask for color.
	Renames bool `json:",omitempty"`
	// Checks adds an administrator who checks printers.
	Checks bool `json:",omitempty"`
	// Sites is the number of sites, and allows the steps from CutLine on. It needs Outages. Places says at which site, from 1, each
	// head and spooler is; 0: at none. Devices that are bought later go through the list again.
	Sites  int   `json:",omitempty"`
	Places []int `json:",omitempty"`
	// AbsentAfter is how long the leader misses a site before it says so. Most plans shorten it, so that absences meet other faults.
	AbsentAfter time.Duration `json:",omitempty"`
	// Defect is a fault that does not heal; nil: none.
	Defect *Defect `json:",omitempty"`
	// FloodAt is when a flood of the first printer begins; 0: never.
	FloodAt time.Duration `json:",omitempty"`
	// FloodsMemory makes that flood one of small jobs, at members with little memory.
	FloodsMemory bool `json:",omitempty"`
	// InDoubt is the printers' in-doubt policy; empty means the default.
	InDoubt string
	// Version is the cluster version at the start; 0 means the first, which the leader raises before it serves clients.
	Version uint32 `json:",omitempty"`
	Length  time.Duration
	Steps   []Step
	// Dropped holds the indices of steps that are left out.
	Dropped map[int]bool
	// Transcript asks for the text of the run.
	Transcript bool

	script func(*World) // a test's own faults and checks; nil: none

	floodAlone bool // no fault is severe enough to excuse a refusal or a delay

	careless bool // some answers count more than was sent
	drivers  bool // labels have settings that act on arrival, and a long time to live
	mixed    bool // the first tray reads only text
	tills    bool // every job asks for the cash drawer
	asks     bool // every move sets Move.ask
	ward     bool // every reprint is an operator's
}

// A Step is one action of a client or one fault. Its kind decides what A, B and C mean; each is taken modulo the
// number of choices.
type Step struct {
	At, For time.Duration
	Kind    Kind
	A, B, C int
}

func (s Step) changesMembers() bool { return s.Kind >= AddMember && s.Kind <= RemoveMember }

// A Kind says what a step does.
type Kind uint8

// The kinds of steps: first the actions of clients, then the faults. The corpus stores their numbers, so new ones go
// to the end.
const (
	Submit Kind = iota
	Cancel
	Hold
	Release
	Move
	Reprint
	Read
	PausePrinter
	ForceMove
	Tail
	firstFault
	Kill             // the process is killed
	Power            // power loss: the disk also loses what was not synced
	PowerAt          // power loss at one of the next writes
	FailSync         // the next sync fails
	FillDisk         // the disk is full for a while
	Stall            // syncs hang for a while
	Pause            // the process is stopped for a while
	Clock            // the clock jumps
	Flip             // a bit on the disk flips
	Wipe             // the disk is replaced by an empty one
	CutOneWay        // one member's frames do not reach another
	CutBothWays      // neither reaches the other
	Isolate          // a member is cut off from all others
	LoseFrames       // frames and replies are lost
	DuplicateFrames  // frames and requests arrive twice
	DelayFrames      // frames and requests arrive late and out of order
	Reset            // the connections between two members are reset
	Transfer         // leadership is transferred
	CutDevice        // a member does not reach a device
	OldLeaderOnly    // only the leader reaches the devices, and is cut off from the members
	Hang             // a device does not answer for a while
	CrashAfterPrint  // a device prints, and crashes before it answers
	CrashBeforePrint // a device crashes before it prints
	Forget           // a device forgets its mark
	SlowGoroutines   // a member's goroutines are scheduled late
	RestartAll       // all members restart at once
	StaleDecision    // an old leader's decision reaches the new leader's log
	LowDisk          // a member reports that its disk is nearly full
	PingPong         // leadership moves away and back while the devices hang
	lastFault
	SetPrinter   // an action of clients
	CutMidUnit   // the connection to a printer without a fence breaks in its next unit
	OutOfPaper   // a printer without a fence has no paper for a while
	PrinterInUse // a printer without a fence serves somebody else for a while
	FaultMidUnit // a fault strikes in the middle of a device's next unit
	ResetStorm   // all connections among the members are reset, again and again
	RestoreDisks // all disks are copied, and put back at the end
	AddMember
	ReplaceMember
	RemoveMember
	RollBack      // one member's disk is copied, and put back a little later
	Fork          // the same, while two majorities in turn accept jobs
	Die           // a device fails for good
	SwitchOff     // a device is off for a long time
	RunEmpty      // a printer without a fence has no paper for a long time
	ReplaceDevice // this and the rest are actions of clients
	RemoveDevice  // for a while
	Redirect
	ForceCancel
	ForceHold
	StepAside
	ReleaseAt   // owners release their jobs at a printer
	SubmitParts // a job of several documents
	Rename
	Limit // a printer limits copies or enforces its offers for a while
	lastKind
	CutLine   // a site does not reach some members, or any
	SlowLine  // requests and answers arrive seconds late
	Reconnect // its tunnels are reset
	LoseLine  // it is offline for a long time
	CloseSite // it never comes back
	KillAgent
	WipeAgent
	RollBackAgent // its disk is copied, and put back later
	CloneAgent
	RenewSite
	RemoveSite // for a while
	MisuseCode // another agent presents a code that is used, replaced or expired
	lastSiteKind
	ActOnMany // a client cancels, holds, releases, moves or reprints many jobs
)

var kindNames = [...]string{
	"submit", "cancel", "hold", "release", "move", "reprint", "read", "pause printer", "forced move", "tail of the log", "",
	"process killed", "power loss", "power loss at a write", "failed sync", "full disk", "stalled disk", "paused process",
	"clock jump", "flipped bit", "wiped disk", "one-way partition", "two-way partition", "isolated member", "lost frames",
	"duplicated frames", "delayed frames", "connection reset among living members", "leadership transfer", "device cut off",
	"device reached only by the old leader", "device hangs", "device crashes after printing", "device crashes before printing",
	"device forgets its mark", "slow goroutines", "all members restart at once", "stale decision", "low disk",
	"leadership moves away and back", "", "set printer", "connection to a printer cut in a unit", "no paper", "printer in use",
	"fault in the middle of a unit", "storm of connection resets", "all disks put back", "member added", "member replaced",
	"member removed", "one disk rolled back", "forked history", "device dies", "device switched off", "printer runs empty",
	"replace device", "remove device", "redirect", "forced cancel", "forced hold", "step aside", "release at a printer",
	"submit several documents", "rename", "limit", "", "line cut", "slow line", "tunnels reset", "line lost", "site closed", "agent killed",
	"agent wiped", "agent rolled back", "agent cloned", "site renewed", "site removed", "code misused", "", "action on many jobs",
}

func (k Kind) String() string { return kindNames[k] }

// byClient reports whether the step is an action of a client.
func (k Kind) byClient() bool { return k < firstFault || k == SetPrinter || k >= ReplaceDevice }

// PlanOf returns the plan of a seed. Each seed has only a few kinds of faults, so that some runs go deep and some are
// mild. The kinds in focus are added to what the seed draws.
func PlanOf(seed uint64, focus ...Kind) Plan {
	r := rand.New(rand.NewPCG(seed, 0xb1a5))
	p := Plan{Seed: seed, Members: 3, Printers: 1 + r.IntN(3), Length: 60 * time.Second, Dropped: map[int]bool{}}
	if r.IntN(8) == 0 {
		p.Members = 5
	}
	p.Pool = r.IntN(3) == 0
	if r.IntN(3) == 0 {
		p.InDoubt = []string{"reprint", "skip"}[r.IntN(2)]
	}
	at := func() time.Duration {
		return 500*time.Millisecond + time.Duration(r.Int64N(int64(p.Length-3*time.Second)))
	}
	step := func(k Kind, low, high time.Duration) {
		d := low
		if high > low {
			d += time.Duration(r.Int64N(int64(high - low)))
		}
		p.Steps = append(p.Steps, Step{at(), d, k, r.IntN(1 << 20), r.IntN(1 << 20), r.IntN(1 << 20)})
	}
	for range 5 + r.IntN(36) {
		step(Submit, 0, 0)
	}
	for k := Cancel; k < firstFault; k++ {
		n := 4
		if k == Read || k == Tail {
			n = 20
		}
		for range r.IntN(n) {
			step(k, 0, 8*time.Second)
		}
	}
	faults := 3 + r.IntN(5)
	if r.IntN(3) == 0 {
		faults *= 2 // a stormy run
	}
	for range faults {
		k := firstFault + 1 + Kind(r.IntN(int(lastFault-firstFault-1)))
		for range 1 + r.IntN(4) {
			step(k, k.maxDuration()/20, k.maxDuration())
		}
	}
	for _, k := range focus {
		for range 5 {
			step(k, k.maxDuration()/20, k.maxDuration())
		}
	}
	p.addContention()
	p.addDevices()
	p.addResetStorm()
	p.addMemberChanges()
	if rand.New(rand.NewPCG(seed, 0x7e5)).IntN(4) > 0 {
		p.Version = queue.Version
	}
	if r := rand.New(rand.NewPCG(seed, 0xbac)); r.IntN(6) == 0 {
		p.Steps = append(p.Steps, Step{At: 5*time.Second + time.Duration(r.Int64N(int64(p.Length-10*time.Second))), Kind: RestoreDisks})
	}
	p.addOutages(focus)
	p.addRenames(focus)
	p.addSites(focus)
	slices.SortStableFunc(p.Steps, func(a, b Step) int { return int(a.At - b.At) })
	return p
}

// addContention adds actions on one object in quick succession, with reads between them: they make client histories
// tell more. Like the other add methods it draws from a random sequence of its own, so that it does not change the
// rest of the plan.
func (p *Plan) addContention() {
	r := rand.New(rand.NewPCG(p.Seed, 0xc11e))
	at := func() time.Duration {
		return 500*time.Millisecond + time.Duration(r.Int64N(int64(p.Length-3*time.Second)))
	}
	p.addExpiringJobs(r, at())
	if r.IntN(6) == 0 { // so that the leader finds a damaged document
		p.Steps = append(p.Steps, Step{at(), 0, Flip, r.IntN(1 << 20), r.IntN(1 << 20), 3 * r.IntN(1<<20)})
	}
	for range r.IntN(5) {
		for moment := at(); r.IntN(6) > 0; moment += time.Duration(r.Int64N(int64(500 * time.Millisecond))) {
			k := []Kind{Cancel, Hold, Release, SetPrinter, Read, Read}[r.IntN(6)]
			p.Steps = append(p.Steps, Step{moment, 0, k, r.IntN(1 << 20), r.IntN(1 << 20), r.IntN(1 << 20)})
		}
	}
}

// addExpiringJobs now and then adds jobs that expire while their printer is paused and the leader's clock is wrong.
func (p *Plan) addExpiringJobs(r *rand.Rand, moment time.Duration) {
	if r.IntN(4) > 0 {
		return
	}
	number := func() int { return r.IntN(1 << 20) }
	printer := number()
	p.Steps = append(p.Steps,
		Step{moment, 10*time.Second + time.Duration(r.Int64N(int64(10*time.Second))), PausePrinter, printer, number(), number()},
		Step{moment + time.Second/2, 3*time.Second + time.Duration(r.Int64N(int64(6*time.Second))), Clock, number(), number(), 6 * number()})
	for range 3 {
		at := moment + time.Second + time.Duration(r.Int64N(int64(5*time.Second)))
		p.Steps = append(p.Steps, Step{at, 0, Submit, printer, number(), 11*number() + 5})
	}
}

// addResetStorm now and then adds a time in which no connection lasts.
func (p *Plan) addResetStorm() {
	r := rand.New(rand.NewPCG(p.Seed, 0x5708a))
	if r.IntN(6) > 0 {
		return
	}
	at := 500*time.Millisecond + time.Duration(r.Int64N(int64(p.Length-3*time.Second)))
	p.Steps = append(p.Steps, Step{at, ResetStorm.maxDuration()/20 + time.Duration(r.Int64N(int64(ResetStorm.maxDuration()))), ResetStorm, r.IntN(1 << 20), r.IntN(1 << 20), r.IntN(1 << 20)})
}

// addMemberChanges lets members come and go in every third run. Some clusters begin with one member.
func (p *Plan) addMemberChanges() {
	r := rand.New(rand.NewPCG(p.Seed, 0x3e3be5))
	if r.IntN(3) > 0 {
		return
	}
	add := func(k Kind, from, to time.Duration) {
		p.Steps = append(p.Steps, Step{from + time.Duration(r.Int64N(int64(to-from))), 0, k, r.IntN(1 << 20), r.IntN(1 << 20), r.IntN(1 << 20)})
	}
	if r.IntN(4) == 0 {
		p.Members = 1
		add(AddMember, 500*time.Millisecond, 10*time.Second)
		add(AddMember, 500*time.Millisecond, 20*time.Second)
	}
	for range 1 + r.IntN(5) {
		add([]Kind{AddMember, ReplaceMember, ReplaceMember, RemoveMember}[r.IntN(4)], 500*time.Millisecond, p.Length-3*time.Second)
	}
}

// maxDuration is the longest time for which a fault of this kind lasts.
func (k Kind) maxDuration() time.Duration {
	switch k {
	case Pause, Stall, FillDisk:
		return 6 * time.Second
	case CutOneWay, CutBothWays, Isolate, OldLeaderOnly, LoseFrames, DuplicateFrames, DelayFrames, SlowGoroutines, ResetStorm:
		return 10 * time.Second
	case CutDevice, Hang, Clock, CutLine, SlowLine, RemoveSite:
		return 15 * time.Second
	case SwitchOff, RunEmpty, Redirect, Limit, LoseLine:
		return 40 * time.Second
	case RemoveDevice:
		return 20 * time.Second
	}
	return 4 * time.Second
}
