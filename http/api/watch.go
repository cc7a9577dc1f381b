package api

import "time"

// A Watch is one message of GET /v1/watch: what has changed since the last one. The first has everything.
type Watch struct {
	// Index is the log entry up to which the message reflects the log. What a list with a later Printq-Index says is
	// newer.
	Index    uint64           `json:"index"`
	Printers []WatchedPrinter `json:"printers,omitempty"`
	// Gone are the names of printers that no longer exist.
	Gone []string `json:"gone,omitempty"`
	// Jobs are those that are at a device, as WatchedPrinter.Jobs names them.
	Jobs    []WatchedJob    `json:"jobs,omitempty"`
	Cluster *WatchedCluster `json:"cluster,omitempty"`
	// InDoubt is the number of jobs that wait for somebody to look at the paper.
	InDoubt *uint64 `json:"in_doubt,omitempty"`
	// Roles are the caller's, as in Caller.
	Roles *[]string `json:"roles,omitempty"`
}

// A WatchedPrinter is what a board of printers shows of a Printer.
type WatchedPrinter struct {
	Name      string `json:"name"`
	Info      string `json:"info,omitempty"`
	Location  string `json:"location,omitempty"`
	State     string `json:"state"`
	Paused    bool   `json:"paused,omitempty"`
	Accepting bool   `json:"accepting"`
	Default   bool   `json:"default,omitempty"`
	Route
	// Reason and Detail are those of the first device that reports something.
	Reason string `json:"reason,omitempty"`
	Detail string `json:"detail,omitempty"`
	// Checked is what is known of its working devices while they are idle: "state", only that they accept a "connection",
	// or nothing.
	Checked string `json:"checked,omitempty"`
	// Paper is what its devices print on, by their language: "sheets", "labels" or "receipts". It is empty if that is not known, or
	// if they differ.
	Paper string `json:"paper,omitempty"`
	// Unchecked is as in Printer.
	Unchecked bool `json:"unchecked,omitempty"`
	// NeverAnswered says that the device with that Reason has not answered since it was added. Its URI may be wrong.
	NeverAnswered bool `json:"never_answered,omitempty"`
	// Since is when the state last changed.
	Since time.Time `json:"since,omitzero"`
	// Recovering says that after a change of the leader, a device has not yet reported what came out.
	Recovering bool `json:"recovering,omitempty"`
	Pending    int  `json:"pending"`
	Held       int  `json:"held"`
	Processing int  `json:"processing"`
	Stopped    int  `json:"stopped"`
	// OwnReason is why the device of a redirected printer cannot print a job that has stayed there. Reason is the destination's.
	OwnReason string `json:"own_reason,omitempty"`
	// Jobs are the ids of the jobs at its devices.
	Jobs []uint64 `json:"jobs,omitempty"`
	// WaitsFor is a job that does not move, and that one of its devices is reserved for.
	WaitsFor uint64 `json:"waits_for,omitempty"`
	// WaitsForSite is set if all its devices are at sites that are out, even if it has no job. It is the first of those sites.
	WaitsForSite *WatchedSite `json:"waits_for_site,omitempty"`
	// These fields are as in Printer.
	NeedsPerson    []Need      `json:"needs_person,omitempty"`
	NeedsAttention bool        `json:"needs_attention,omitempty"`
	LowSupplies    []LowSupply `json:"low_supplies,omitempty"`
	ReprintBy      string      `json:"reprint_by,omitempty"`
	ETag           string      `json:"etag,omitempty"`
}

// A WatchedSite is a site that printers wait for.
type WatchedSite struct {
	Name string `json:"name"`
	// State is invited, connecting, absent or cloned, as in Site, or removed if there is no such site.
	State string `json:"state"`
	// Since is set for an absent or cloned site.
	Since time.Time `json:"since,omitzero"`
	// WaitingJobs is as in Site.
	WaitingJobs *int `json:"waiting_jobs,omitempty"`
}

// A WatchedJob is what a board of printers shows of a Job. Callers who may not know whose it is get it without name, user
// and owner.
type WatchedJob struct {
	ID      uint64 `json:"id"`
	Printer string `json:"printer"`
	State   string `json:"state"`
	Name    string `json:"name,omitempty"`
	User    string `json:"user,omitempty"`
	Owner   string `json:"owner,omitempty"`
	// OwnerName is set if Owner is the id of a person from a directory.
	OwnerName string `json:"owner_name,omitempty"`
	Format    string `json:"format"`
	Pages     uint32 `json:"pages"`
	Units     uint32 `json:"units"`
	// PerSheet and PageRanges (the option page-ranges) tell which pages a unit has.
	PerSheet   uint32 `json:"per_sheet,omitempty"`
	PageRanges string `json:"page_ranges,omitempty"`
	Reordered  bool   `json:"reordered,omitempty"` // as in Job
	Copies     uint32 `json:"copies"`
	// Printed counts the units that are printed, over all copies. The next one is printing.
	Printed uint32 `json:"printed"`
	// Progress is as in Job.
	Progress *Progress `json:"progress,omitempty"`
}

// A WatchedCluster says whether the cluster works, as the answering member sees it.
type WatchedCluster struct {
	// ID is the id of the answering member.
	ID uint64 `json:"id"`
	// Leader is 0 if no leader is known; then nothing prints.
	Leader  uint64          `json:"leader"`
	Members []WatchedMember `json:"members"`
	// Version is the cluster version.
	Version uint32 `json:"version,omitempty"`
	// Sites is the number of sites.
	Sites int `json:"sites,omitempty"`
	// IPPPort is the answering member's port for print queues that fail over, or 0.
	IPPPort int `json:"ipp_port,omitempty"`
	// Alarms are the problems of the answering member, for callers who may see GET /v1/cluster.
	Alarms []string `json:"alarms,omitempty"`
}

// A WatchedMember is a member of the cluster, at which a page can go on.
type WatchedMember struct {
	ID   uint64 `json:"id"`
	HTTP string `json:"http"`
	// Voter says whether it counts for a majority, without which nothing prints.
	Voter bool `json:"voter"`
	// Connected says that it works together with the others. CutOff says that it runs, but cannot exchange messages with
	// the leader.
	Connected bool `json:"connected"`
	CutOff    bool `json:"cut_off,omitempty"`
}

// A Session is the answer to a browser that signs in.
type Session struct {
	Who Caller `json:"who"`
	// ID is the same for the cookie and all passes of a session. It is no secret.
	ID string `json:"id,omitempty"`
	// IdleEnds is when the session ends unless a [Renewal] reports activity, which moves it to IdleSeconds from then. Both are
	// zero if there is no such limit.
	IdleEnds    time.Time `json:"idle_ends,omitzero"`
	IdleSeconds int       `json:"idle_seconds,omitempty"`
	// Ends is when the browser has to sign in again.
	Ends time.Time `json:"ends"`
	// FromCode says that an administrator's sign-in code has begun the session, so its user may be unable to sign in again.
	FromCode bool `json:"from_code,omitempty"`
	// Pass says to the other servers who uses the page, as Authorization: Bearer PASS, until PassExpires.
	Pass        string    `json:"pass"`
	PassExpires time.Time `json:"pass_expires"`
	// Token is the whole session, for Authorization: Bearer TOKEN until Ends. It is set only if [SignIn] asked for it.
	Token string `json:"token,omitempty"`
}

// A Renewal is the body of POST /v1/session.
type Renewal struct {
	// Active says that the person has just used the page.
	Active bool `json:"active,omitempty"`
}
