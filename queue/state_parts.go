package queue

import "printq/queue/queuepb"

// clusterPart is what the state says about the cluster as a whole, and how far it has applied the log.
type clusterPart struct {
	cluster     string
	version     uint32
	versionHeld bool
	authority   []byte // the hash of the certificate authority; empty for the original authority
	backup      int64  // when the newest stored backup began; 0 if there is none
	index, term uint64
	digest      uint64
}

// clockPart is the log's time (R31).
type clockPart struct {
	time       int64 // the latest time of any entry, in Unix nanoseconds
	clockDoubt clockDoubt
	clockJump  *queuepb.ClockJump
}

// auditPart is the end of the audit log, and how much of that log is kept.
type auditPart struct {
	seq   uint64
	chain [64]byte // the hash of the last audit log line, in hex
	gaps  []*queuepb.Gap
	void  uint64
	log   logSettings
}

// jobPart has the live jobs and their indexes.
type jobPart struct {
	nextJob       uint64
	firstJob      uint64          // what FirstJob returned last
	jobs          map[uint64]*job // live jobs, and ended ones that are not drained yet
	order         []*job          // live jobs sorted by id; may still contain ended jobs
	live          int
	memory        int64              // bytes that live jobs and the keys of ended jobs take
	counts        [Completed + 1]int // live jobs by state
	doubts        int                // live jobs that are held in doubt
	waitingBlocks waitingBlocks
	released      map[uint64]int64 // job id → time of release at a printer, for waiting jobs that are not in waitingBlocks
	deadlines     jobHeap          // jobs that can expire, such as those with a time to live or a release deadline
	timers        jobHeap          // jobs that are held until a time
	incoming      jobHeap          // jobs that wait for their documents
}

func newJobPart() jobPart {
	return jobPart{
		nextJob:       1,
		firstJob:      1,
		jobs:          map[uint64]*job{},
		waitingBlocks: waitingBlocks{},
		released:      map[uint64]int64{},
		deadlines:     jobHeap{key: byDeadline, slot: deadlineSlot},
		timers:        jobHeap{key: byHoldUntil, slot: timerSlot},
		incoming:      jobHeap{key: byOpen, slot: deadlineSlot},
	}
}

// keyPart has the idempotency keys of jobs.
type keyPart struct {
	liveKeys   map[string]*job
	usedKeys   map[string]*usedKey // the keys of ended jobs that are not drained yet
	keySums    map[string]uint64   // the recordSum of each stored key, because the store has no checksums
	keyEnds    fifo[keyEnd]
	keys       int // the number of idempotency keys of ended jobs
	sharedKeys int // how many of those keys predate fleetVersion, and so have no owner
}

func newKeyPart() keyPart {
	return keyPart{liveKeys: map[string]*job{}, usedKeys: map[string]*usedKey{}, keySums: map[string]uint64{}}
}

// printerPart has the printers, their devices and the indexes of those.
type printerPart struct {
	printers       map[string]*printer
	defaultPrinter *printer // nil: none
	allChanged     uint64   // index of the last entry that may have changed the status of any printer

	nextDevice     uint64
	devices        map[uint64]*device
	awaiting       map[uint64]*device        // devices that are kept free for the next document of a job (R19)
	locations      map[string][]*device      // by address.location
	atSite         map[string][]*device      // by address.site, and then by id
	identities     map[string]*device        // by identity
	removedDevices map[string]*removedDevice // by identity
	droppedAttempt uint64                    // the highest attempt of any device that was dropped from removedDevices
	latestReset    int64                     // an upper bound for the times in the LateResets of all devices
}

func newPrinterPart() printerPart {
	return printerPart{
		printers:       map[string]*printer{},
		nextDevice:     1,
		devices:        map[uint64]*device{},
		awaiting:       map[uint64]*device{},
		locations:      map[string][]*device{},
		atSite:         map[string][]*device{},
		identities:     map[string]*device{},
		removedDevices: map[string]*removedDevice{},
	}
}

// memberPart says who should be in the cluster.
type memberPart struct {
	members    map[uint64]*member
	nextMember uint64
	pinned     int64 // until when the members' roles are pinned
	spareUsed  int64 // when a spare was last used
}

// uploadPart has what is still on its way from clients.
type uploadPart struct {
	uploads  map[string]*upload
	uploaded uint64 // bytes of open uploads
	sessions map[uint64]*session
}

// accessPart says who may do what.
type accessPart struct {
	accessTokens      map[uint64]*accessToken
	nextAccessToken   uint64
	people            roster
	groups            map[string]*group
	signOuts          map[string]*signOutList // by user
	signOutsForgotten int64                   // the latest end of any session that was dropped from signOuts
	unconfirmed       uint64                  // see Access.Unconfirmed
	access            *Access                 // what Access returned last; nil after a change
}

func newAccessPart() accessPart {
	return accessPart{
		accessTokens:    map[uint64]*accessToken{},
		nextAccessToken: 1,
		people:          newRoster(),
		groups:          map[string]*group{},
		signOuts:        map[string]*signOutList{},
	}
}

// answerPart remembers recent requests, so that a retry is not carried out again.
type answerPart struct {
	requests  requestList
	deferrals deferralList
	results   []*keptResult // oldest first
}

// listenerPart has those who are told of events: IPP subscribers, and the targets of webhooks and mail.
type listenerPart struct {
	subscriptions    map[uint64]*subscription
	nextSubscription uint64
	targets          map[string]*target
}

func newListenerPart() listenerPart {
	return listenerPart{subscriptions: map[uint64]*subscription{}, nextSubscription: 1, targets: map[string]*target{}}
}

// sitePart has the sites.
type sitePart struct {
	sites       map[string]*site
	sharedSites *Sites // what Sites returned last; nil after a change
}

// storePart says what the store still lacks.
type storePart struct {
	dirty   []kept
	written uint64 // index of the last drain, or neverWritten
}

// buffers are reused by each transition.
type buffers struct {
	// stamp holds what all audit log lines of an entry have in common, text holds the finished lines, and scratch holds the line
	// that is being built.
	stamp, text, scratch []byte
	// used holds the usage lines that the current command has caused.
	used []usage
	// request is a scratch record that the method fingerprint reuses.
	request Job
}
