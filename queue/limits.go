package queue

import "time"

// Limits and defaults of the state machine. Members must agree on them: a change needs a new cluster version.
const (
	// Jobs.
	MaxText         = 1023 // bytes of a name, user, reason, format or option (IPP's longest text, RFC 8011 section 5.1)
	MaxKey          = 255  // bytes of an idempotency key
	MaxCopies       = 9999
	maxOptions      = 32 // entries in a printer's defaults, and in its offers; see OptionLimit for jobs
	MaxWarnings     = 32
	maxRanges       = 255 // bytes of page ranges
	MaxNumberUp     = 16  // pages on one side of a sheet
	MaxParts        = 100 // further documents of one job
	maxAttempts     = 100 // attempts kept in a job's record; the oldest are dropped
	maxInside       = 32  // entries in Job.Inside: other jobs that printed between a job's pages
	maxReceipts     = 100 // idempotency keys of actions kept for a job or a printer; the oldest are dropped
	MaxFinished     = 100_000
	DefaultPriority = 50
	DefaultKeep     = time.Hour      // how long an ended job's document is kept
	DefaultRetain   = 24 * time.Hour // how long an ended job's record is kept

	// Actions on many jobs.
	MaxTogether   = 10_000  // jobs in one command
	maxResultJobs = 100_000 // jobs in the results that are kept for retries; the oldest results are dropped

	// Idempotency keys of ended jobs.
	maxKeys   = 1_000_000
	keyRetain = 24 * time.Hour

	// Documents and uploads.
	MaxInline   = 256 << 10 // bytes of a document inside a Submit command, and of one chunk
	MaxChunks   = 1 << 14   // chunks of one upload: 4 GiB
	maxUploads  = 4096      // open uploads
	maxUploadID = 64        // bytes
	UploadIdle  = 10 * time.Minute

	// Jobs that wait for their documents.
	maxOpen  = 8192
	OpenIdle = 5 * time.Minute // how long a job waits without receiving data of its document

	// Responses that clients may not have received. They are kept to detect duplicate jobs.
	maxUnseen    = 1 << 16
	MaxUnseenFor = time.Hour
	MaxSeen      = 1024 // jobs in one Seen command

	// Printers and devices.
	MaxPrinterName    = 127      // bytes
	maxDevices        = 64       // of one printer
	maxRemovedDevices = 4096     // removed devices whose last attempt is remembered (R10)
	maxFormats        = 128      // formats that one device lists
	maxCapability     = 64 << 10 // bytes of a device's IPP attributes

	// Restores.
	MaxTraces = 20_000 // in one answer of a device
	maxGaps   = 64     // the oldest are dropped

	// Members.
	maxMembers     = 32        // members that belong to the cluster or are invited
	maxLeftMembers = 256       // former members whose keys are kept, to tell them why they are refused
	SpareInterval  = time.Hour // minimum time between two uses of a spare
	MaxPin         = 24 * time.Hour

	// Sites.
	MaxSites        = 5000
	maxSiteName     = 63  // bytes
	maxSitePrinters = 100 // printers of a site that one audit log line lists

	// Sessions.
	maxAnswers  = 1 << 16 // kept for one session
	maxSessions = 4       // kept for one member
	sessionIdle = 24 * time.Hour

	// Subscriptions.
	maxSubscriptions = 1000
	maxEvents        = 32 // of one subscription
	MaxEvent         = 63 // bytes of an event's name, user data or language
	DefaultLease     = 24 * time.Hour
	MaxLease         = 7 * 24 * time.Hour
	EventLife        = 5 * time.Minute // how long a job's subscriptions outlive the job

	// Access.
	maxTokens    = 10_000
	maxTokenName = 127 // bytes
	maxRoles     = 256 // of one access token
	maxNetworks  = 64  // of one printer
)
