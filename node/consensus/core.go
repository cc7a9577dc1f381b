package consensus

import (
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"printq/queue"
)

// Durations in ticks. The shell chooses the length of a tick, which is 50 ms in production.
const (
	heartbeatTicks = 2
	electionTicks  = 20
	statusTicks    = 20 // the interval of status frames and other periodic work: one second
)

// Config describes a member to its core. A limit of zero selects the default.
type Config struct {
	ID uint64
	// The addresses at which clients and members reach this member. They are recorded in the log.
	HTTP, Peer string
	// The member's failure domain, such as a building. It is recorded in the log.
	Zone string
	// The version of this program, which other members show.
	Software string
	// The limit on the bytes of unanswered requests. The default is 64 MiB.
	MaxPendingBytes int
	// The limit on the number of unanswered requests. The default is 16,384.
	MaxPending int
	// How many applied entries, and how many bytes of them, the log keeps for slow members. The defaults are no limit and 256 MiB.
	RetainEntries uint64
	RetainBytes   uint64
	// How many lines of the audit log are kept. By default, the cluster's settings decide.
	MaxLines uint64
	// The number of entries between two checkpoints. The default is 10,000.
	CheckpointEvery uint64
	// How many ticks changes are collected before they are written to the store. The default is 10.
	BatchTicks uint64
	Logger     *slog.Logger
	// Seed determines the member's session number. Two cores must not share a seed.
	Seed uint64
	// Quarantine is what Core.Quarantine returned in an earlier run.
	Quarantine string
	// SmallBuffers saves memory: fewer entries are in flight, a Step applies fewer of them, and fewer changes wait for the store.
	SmallBuffers bool
}

// buffer returns small if SmallBuffers is set, and normal otherwise.
func (c *Config) buffer(normal, small uint64) uint64 {
	if c.SmallBuffers {
		return small
	}
	return normal
}

func (c Config) withDefaults() Config {
	setDefault(&c.MaxPendingBytes, 64<<20)
	setDefault(&c.MaxPending, 16<<10)
	setDefault(&c.RetainEntries, math.MaxUint64)
	setDefault(&c.RetainBytes, 256<<20)
	setDefault(&c.CheckpointEvery, 10_000)
	setDefault(&c.BatchTicks, 10)
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	return c
}

func setDefault[T comparable](v *T, to T) {
	var zero T
	if *v == zero {
		*v = to
	}
}

// A Position is a place in the log.
type Position struct {
	Index, Term uint64
}

// A Core is one member without its I/O. Only one goroutine may call its methods.
type Core struct {
	id      uint64
	session uint64 // identifies this run of the member in its requests
	cfg     Config
	logger  *slog.Logger
	shell   Shell
	driver  Driver

	raft  *raft.RawNode
	log   Log
	store Store
	queue *queue.State
	// queue holds the effect of every entry up to applied. conf is raft's configuration at that position, and has not changed since
	// the index confAt.
	applied Position
	conf    *raftpb.ConfState
	confAt  uint64
	access  *queue.Access // the value last passed to Shell.Access
	known   knownMembers

	// The leader and term that raft last reported. leader is 0 if there is none.
	leader, term uint64
	saved        vote // the term and vote in the log
	ticks        uint64
	now          Instant
	// acknowledged is the index and term in the last successful append response. postponed is a repetition of that response, which
	// waits for the next tick. See postpone.
	acknowledged Position
	postponed    *raftpb.Message

	requests  requests
	proposals proposals
	reads     reads
	watchers  map[uint64][]*JobWatch
	copies    []*copies         // pending calls of AwaitCopies
	asked     map[uint64]uint64 // by member, the index to apply before sending that member a status
	batch     batcher
	lead      leadership
	failover  failover
	stall     stall
	pace      pace
	space     space
	linesCut  bool // see SetLinesCut
	selfTest  selfTest
	unreached unreached
	surveys   uint64             // the number of survey steps that this member has started
	answering bool               // this member is probing devices for the leader's survey
	ledUntil  map[uint64]Instant // by term, when that term's leader was last known to be active
	clock     clock
	contact   contact
	catchUp   catchUp
	peers     map[uint64]*peer
	greetedAt uint64 // the tick at which a member last connected
	alarms    alarms
	snapshots snapshots
	// The newest checkpoints of this member, to be compared with those of the others.
	checkpoints []checkpoint
	counts      Counters

	returnDelay returnDelay
	files       openFiles
	relay       relay

	// These fields detect a rolled-back disk (R14). replayTo is raft's commit index at startup, and promises holds the newest known
	// promise of each other member.
	replayTo   uint64
	promises   map[uint64]promise
	quarantine string // why this member is quarantined; empty if it is not
	rolledBack bool
	dataLost   bool // see data_lost.go
}

// A vote is the part of raft's hard state that must be durable before any message that depends on it is sent.
type vote struct{ term, candidate uint64 }

// New returns a core that resumes from the given log and store. The store must hold a head; see FirstBatch and JoiningBatch.
func New(cfg Config, log Log, store Store, shell Shell, driver Driver) (*Core, error) {
	cfg = cfg.withDefaults()
	c := &Core{
		id: cfg.ID, session: rand.New(rand.NewPCG(cfg.Seed, cfg.ID)).Uint64() | 1, cfg: cfg, logger: cfg.Logger,
		shell: shell, driver: driver, log: log, store: store, requests: newRequests(), reads: newReads(),
		watchers: map[uint64][]*JobWatch{}, asked: map[uint64]uint64{}, peers: map[uint64]*peer{},
		snapshots: snapshots{sent: map[uint64]uint64{}, resumeAt: map[uint64]uint64{}}, promises: map[uint64]promise{}, quarantine: cfg.Quarantine,
		stall: stall{dry: map[uint64]int{}, echoed: map[uint64]bool{}}, unreached: unreached{devices: map[uint64]bool{}},
	}
	if err := c.load(); err != nil {
		return nil, err
	}
	err := c.checkLogEnd()
	if err != nil {
		return nil, err
	}
	c.raft, err = raft.NewRawNode(&raft.Config{
		ID: c.id, ElectionTick: electionTicks, HeartbeatTick: heartbeatTicks,
		Storage: storage{c}, Applied: c.applied.Index,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 512, MaxInflightBytes: cfg.buffer(32<<20, 4<<20),
		MaxCommittedSizePerReady:  cfg.buffer(16<<20, packBytes), // a cancel entry is small, but applying it copies the job several times
		MaxUncommittedEntriesSize: uint64(2 * cfg.MaxPendingBytes),
		CheckQuorum:               true, PreVote: true, StepDownOnRemoval: true,
		ReadOnlyOption: raft.ReadOnlySafe, DisableProposalForwarding: true,
		Logger: raftLogger{c.logger},
	})
	if err != nil {
		return nil, fmt.Errorf("start raft: %w", err)
	}
	st := c.raft.BasicStatus()
	c.term, c.saved = st.GetTerm(), vote{st.GetTerm(), st.GetVote()}
	c.replayTo = st.GetCommit()
	c.catchUp.behind = len(c.Others()) > 0
	return c, nil
}

// load reads the queue's state from the store, and tells the log which documents are needed.
func (c *Core) load() error {
	head := c.store.Head()
	if head.Conf == nil {
		return errors.New("state.db holds no configuration: this member never joined a cluster")
	}
	state, err := queue.Load(c.store.Each)
	if err != nil {
		return fmt.Errorf("read the queue's state: %w", err)
	}
	c.queue = state
	c.applied = head.Applied
	c.conf = head.Conf
	c.confAt = head.Applied.Index
	c.batch = newBatcher(head)
	c.clock.stored, c.clock.log = state.Time(), Instant{}
	for e := range state.Documents() {
		c.retain(e)
	}
	c.shell.Loaded(state.Seq())
	c.publishAccess()
	c.publishMembers()
	return nil
}

func (c *Core) publishAccess() {
	if a := c.queue.Access(); a != c.access {
		c.access = a
		c.shell.Access(a)
	}
}

// Tick advances the core's timers by one tick, and does the periodic work that is due.
func (c *Core) Tick(now Instant) error {
	c.noteClock(now)
	c.ticks++
	if c.ticks%statusTicks == 0 {
		c.DataLost() // processReady checks after each sync, but an idle member does not sync
	}
	if c.quarantine != "" {
		if c.ticks%statusTicks == 0 {
			c.sendStatus()
		}
		return nil
	}
	c.sendPostponed()
	c.raft.Tick()
	c.tickFailover()
	c.noteLeader()
	if c.leader == c.id {
		c.noteLeading()
	}
	c.watchLag()
	c.resend()
	c.retryReads()
	c.noteContact()
	c.reportSnapshots()
	c.tickTransfer()
	c.tickRelay()
	c.keepTime()
	c.watchEntries()
	c.testSelf()
	if err := c.watchSpace(); err != nil {
		return err
	}
	c.handOverIfUnfit()
	c.leaveOutdated()
	c.logOutdated()
	if c.ticks%statusTicks == 0 {
		c.sendStatus()
		c.countCopies()
		c.announce()
		c.expire()
		c.checkpoint()
		c.raiseVersion()
		c.changeMembers()
		c.judgePace()
		c.watchFiles()
		c.watchDevices()
	} else if c.lead.expireAgain {
		c.expire()
	}
	if err := c.log.Mark(); err != nil {
		return fmt.Errorf("write to the log: %w", err)
	}
	return nil
}

// Step does pending work, but at most one round of raft. It reports whether there may be more work. The caller can thus deliver new
// events between two rounds.
func (c *Core) Step(now Instant) (more bool, err error) {
	c.now = now
	c.forward()
	c.propose()
	c.askReads()
	if more = c.hasReady(); more {
		if err := c.processReady(); err != nil {
			return false, err
		}
	}
	if c.quarantine == "" || c.dataLost { // a diverged member must keep all data, and a batch would delete lines and documents
		c.flush(false)
	}
	return more, nil
}
