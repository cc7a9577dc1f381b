package api

import (
	"fmt"
	"strings"
)

// A Problem describes an error (RFC 9457). Clients distinguish errors by Type, because Title and Detail may change.
type Problem struct {
	Type   string `json:"type"`
	Title  string `json:"title"`
	Status int    `json:"status"`
	// Detail says what is wrong and, where possible, what to do about it.
	Detail string `json:"detail"`
	// Outcome says whether a request that should change something has done so. It is one of the constants below.
	Outcome string `json:"outcome,omitempty"`
	// Code says why the queue refused a request, such as job-ended, why a page cannot be drawn, or why a person cannot sign in,
	// where Type is too coarse. It is empty if something else is wrong. Codes are fixed, like those in the why of void log lines.
	Code string `json:"code,omitempty"`
	// Oldest is the seq of the oldest log line that is kept, if the request asked for an older one.
	Oldest uint64 `json:"oldest,omitempty"`
	// Next is the seq from which a reader of the log can go on, if it has read another history.
	Next uint64 `json:"next,omitempty"`
	// Job is the job that the problem is about.
	Job uint64 `json:"job,omitempty"`
}

// Error returns the title and the detail.
func (p *Problem) Error() string {
	if len(p.Detail) >= len(p.Title) && strings.EqualFold(p.Detail[:len(p.Title)], p.Title) {
		return p.Detail // it starts with the title
	}
	return fmt.Sprintf("%s: %s", p.Title, p.Detail)
}

// Outcomes of failed requests.
const (
	OutcomeNone    = "none"    // nothing was done: the request is safe to repeat
	OutcomeUnknown = "unknown" // it may have been carried out: repeat it with the same key only
	OutcomeDone    = "done"    // it was carried out: do not repeat it
)

// Types of problems, with their usual status.
const (
	prefix = "urn:printq:problem:"

	ProblemInvalid      = prefix + "invalid"        // 400: the request is not valid
	ProblemSignIn       = prefix + "sign-in"        // 401: the request needs an access token, or has one that does not count
	ProblemDenied       = prefix + "denied"         // 403: a role is missing
	ProblemForeign      = prefix + "foreign"        // 403: Host or Origin is not allowed
	ProblemInvitation   = prefix + "invitation"     // 403: the secret does not admit this member to the cluster
	ProblemNoJob        = prefix + "no-job"         // 404
	ProblemNoPrinter    = prefix + "no-printer"     // 404
	ProblemNoToken      = prefix + "no-token"       // 404
	ProblemNoPerson     = prefix + "no-person"      // 404
	ProblemNoMember     = prefix + "no-member"      // 404
	ProblemNoRoute      = prefix + "no-route"       // 404: no such path
	ProblemNoPage       = prefix + "no-page"        // 404: the document has fewer pages
	ProblemMethod       = prefix + "method"         // 405
	ProblemTimeout      = prefix + "timeout"        // 408: the body stopped arriving
	ProblemState        = prefix + "state"          // 409: not possible in the state of the job or printer
	ProblemNotAccepting = prefix + "not-accepting"  // 409: the printer does not accept jobs
	ProblemLimit        = prefix + "limit"          // 409: a fixed limit is reached, such as that of aliases; Code says which
	ProblemOtherHistory = prefix + "other-history"  // 409: the reader has log lines that this log lacks; see Next
	ProblemLate         = prefix + "late"           // 409: the time in Printq-Deadline has passed
	ProblemRepeated     = prefix + "repeated"       // 409: it was carried out before, and its answer had a secret; outcome done
	ProblemTrimmed      = prefix + "trimmed"        // 410: the log lines are no longer kept; see Oldest
	ProblemDocumentGone = prefix + "document-gone"  // 410: the document is no longer kept
	ProblemJobGone      = prefix + "job-gone"       // 410: the request was carried out, but its job no longer exists
	ProblemPrecondition = prefix + "precondition"   // 412: If-Match or If-None-Match does not hold
	ProblemTooLarge     = prefix + "too-large"      // 413
	ProblemMediaType    = prefix + "media-type"     // 415
	ProblemRange        = prefix + "range"          // 416
	ProblemPlain        = prefix + "plain"          // 426: other hosts have to use TLS
	ProblemKeyReused    = prefix + "key-reused"     // 422: the key was used for another request
	ProblemNoPicture    = prefix + "no-picture"     // 422: the page cannot be drawn; Code says why
	ProblemEmpty        = prefix + "empty"          // 422: the document is empty
	ProblemThrottled    = prefix + "throttled"      // 429: too many wrong passwords; see Retry-After
	ProblemInternal     = prefix + "internal"       // 500
	ProblemDamaged      = prefix + "damaged"        // 500: no member has an undamaged copy of the document
	ProblemDirectory    = prefix + "directory"      // 503: the directory cannot check a password; Code says why
	ProblemNoQuorum     = prefix + "no-quorum"      // 503: outcome none
	ProblemUnknown      = prefix + "unknown"        // 503: outcome unknown
	ProblemFull         = prefix + "full"           // 503: a limit is reached for now; outcome none
	ProblemStopping     = prefix + "stopping"       // 503: the member is shutting down; outcome none
	ProblemNoUpload     = prefix + "upload-expired" // 503: the upload expired before it was complete; outcome none
	ProblemDiskFull     = prefix + "disk-full"      // 507: outcome none; also for low memory
)
