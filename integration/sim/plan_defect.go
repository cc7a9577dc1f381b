package sim

import (
	"math/rand/v2"
	"time"
)

// A Defect is a fault with which a member keeps running, and which does not heal with the others (rules R31 and R32).
type Defect struct {
	Kind DefectKind
	At   time.Duration
	// Member chooses among the voters; 0 stands for the leader of the moment.
	Member int `json:",omitempty"`
	// Variant chooses the links, the devices, the time of a sync or the clock's error.
	Variant int
	// Shared gives all members the defect.
	Shared bool `json:",omitempty"`
	// Pinned pins leadership first.
	Pinned bool `json:",omitempty"`
	// Flaps has a bit for each device that comes and goes while the defect is watched, alike for all members.
	Flaps int `json:",omitempty"`
	// Owner is the only member that drives the last printer's first device (?member=N); 0: all do. It needs Outages.
	Owner uint64 `json:",omitempty"`
	// Reserve leaves a ShortDisk enough space for small jobs.
	Reserve bool `json:",omitempty"`
}

// A DefectKind says what a member cannot do.
type DefectKind uint8

// The kinds of defects. The corpus stores their numbers.
const (
	NoDefect      DefectKind = iota // the members look for one, and must find none
	NarrowLinks                     // they drop large packets
	OneWayLinks                     // to or from one member, or all
	NoPrinters                      // some or all devices are out of reach
	OtherPrinters                   // each member misses devices of its own; always Shared
	NoPages                         // rendered pages cannot be stored
	NoRenderer
	HangingReads
	SlowSyncs
	WrongClock
	ShortDisk
	defectKinds
)

func (k DefectKind) String() string {
	return [...]string{
		"none", "narrow links", "one-way links", "no way to printers", "different printers", "pages not stored", "no renderer",
		"hanging reads", "slow syncs", "wrong clock", "short disk",
	}[k]
}

// ofLinks reports whether the defect may keep its member from getting entries.
func (k DefectKind) ofLinks() bool { return k == NarrowLinks || k == OneWayLinks }

// WithDefect gives every third plan a defect. PlanOf draws none, so that its seeds keep their meaning.
func (p Plan) WithDefect() Plan {
	if p.Seed%3 != 0 {
		return p
	}
	r := rand.New(rand.NewPCG(p.Seed, 0xdefec7))
	d := &Defect{Kind: DefectKind(p.Seed / 3 % uint64(defectKinds)), Variant: r.IntN(1 << 20)}
	d.At = 2*time.Second + time.Duration(r.Int64N(int64(p.Length-5*time.Second)))
	d.Shared = d.Kind == OtherPrinters || r.IntN(6) == 0 && d.Kind != OneWayLinks && d.Kind != WrongClock
	d.Pinned = r.IntN(6) == 0
	if r.IntN(5) == 0 {
		d.Member = 1 + r.IntN(maxMembers)
	}
	if r.IntN(3) == 0 && !d.Shared { // so that no other fault deposes the leader, and all of the wait counts
		d.At = p.Length + time.Duration(r.Int64N(int64(3*time.Second)))
	}
	if d.Kind == NoDefect || r.IntN(4) == 0 {
		d.Flaps = r.IntN(16) | r.IntN(16)
	}
	if p.Outages && (d.Kind == ShortDisk || r.IntN(3) == 0) {
		d.Owner, d.Reserve = uint64(1+r.IntN(p.Members)), d.Kind == ShortDisk && r.IntN(2) == 0
	}
	p.Defect = d
	return p
}
