package access

import (
	"reflect"

	"github.com/OpenPrinting/goipp"

	"printq/queue/queuepb"
)

// A Right is what a request needs.
type Right int

// The rights, and who has them. An administrator on a member's host has all except Never.
const (
	// Never: nobody. Only members make such commands.
	Never Right = iota
	// Anybody: also a stranger.
	Anybody
	// Look: whoever has any role other than metrics, and whoever may print without a name.
	Look
	// Print: submit at the printer.
	Print
	// Continue: whoever made the job, or if nobody owns it, whoever may print at its printer.
	Continue
	// Own: the owner of the job, if it has the role submit; or operate at its printer.
	Own
	// Read: the owner of the job's document; or admin at its printer, with a reason, which the log keeps. A page in doubt, and
	// the ones next to it, also operate or admin at the printer, without a reason. For a reprint, see also allowReprint.
	Read
	// Operate: operate at the printer.
	Operate
	// Watch: operate, admin or audit, at any printer.
	Watch
	// Admin: admin at the printer; for what is about no printer, admin for all.
	Admin
	// Audit: audit at the printer; for what is about no printer, audit for all.
	Audit
	// Answer: as Own, or admin at the job's printer.
	Answer
	// Sent: as Own, or the sender of a job without an owner. The sender cannot force anything, or name a printer.
	Sent
	// Trace: as Own, or admin or audit at the job's printer.
	Trace
	// Scrape: metrics, or audit for all printers.
	Scrape
)

// table is the one place that says which right something needs. Routes are a method and a path; HEAD is like GET.
// Commands are named by their messages.
var table = []struct {
	right      Right
	routes     []string
	operations []goipp.Op
	commands   []any
}{
	{
		right: Anybody,
		routes: []string{
			"GET /livez", "GET /readyz", "GET /openapi.json", "GET /icons/{icon}", "GET /ca.pem", "GET /v1/whoami",
			"GET /", "GET /console/", "GET /console/{file}", "GET /console/{folder}/{file}", "POST /v1/session", "DELETE /v1/session",
			"GET /v1/sign-in", "POST /v1/sign-in", "GET /v1/sign-in/provider", "GET /v1/sign-in/callback",
			"POST /v1/sign-in/code", "POST /v1/sign-in/code/check",
			"POST /v1/members/join", // by the secret of an invitation
			"GET /printers/{printer}.ppd", "GET /ipp/print/{printer}.ppd",
		},
		// Print dialogs do not work without it.
		operations: []goipp.Op{goipp.OpGetPrinterAttributes},
		commands:   []any{(*queuepb.Seen)(nil), (*queuepb.JoinMember)(nil)},
	},
	{
		right: Look,
		routes: []string{
			"GET /v1/jobs", "GET /v1/jobs/{id}", "GET /v1/printers", "GET /v1/printers/{printer}", "GET /v1/printers/{printer}/sign", "GET /v1/watch",
			"GET /v1/usage", // it counts only what the caller sees, and needs a name
		},
		operations: []goipp.Op{
			goipp.OpGetJobs, goipp.OpGetJobAttributes, goipp.OpGetDocuments, goipp.OpGetDocumentAttributes, goipp.OpGetPrinterSupportedValues,
			goipp.OpCupsGetDefault, goipp.OpCupsGetPrinters, goipp.OpCupsGetClasses,
			goipp.OpCreatePrinterSubscriptions, goipp.OpCreateJobSubscriptions, goipp.OpGetSubscriptions, goipp.OpGetSubscriptionAttributes,
			goipp.OpRenewSubscription, goipp.OpCancelSubscription, goipp.OpGetNotifications,
		},
		commands: []any{(*queuepb.Subscribe)(nil), (*queuepb.Renew)(nil), (*queuepb.Unsubscribe)(nil)},
	},
	{
		right: Print,
		routes: []string{
			"POST /v1/printers/{printer}/jobs", "PUT /v1/printers/{printer}/jobs", "POST /v1/printers/{printer}/jobs:batch",
			"POST /v1/printers/{printer}/jobs:json", "POST /v1/printers/{printer}/test", "POST /v1/printers/{printer}/preview",
		},
		operations: []goipp.Op{goipp.OpPrintJob, goipp.OpPrintURI, goipp.OpValidateJob, goipp.OpCreateJob, goipp.OpIdentifyPrinter},
		commands:   []any{(*queuepb.Submit)(nil), (*queuepb.CreateJob)(nil)},
	},
	{
		right:      Continue,
		operations: []goipp.Op{goipp.OpSendDocument, goipp.OpSendURI, goipp.OpCloseJob},
		commands:   []any{(*queuepb.AttachDocument)(nil), (*queuepb.CloseJob)(nil)},
	},
	{
		right:  Trace,
		routes: []string{"GET /v1/jobs/{id}/events"},
	},
	{
		right: Sent,
		routes: []string{
			"POST /v1/jobs/{id}/cancel", "POST /v1/jobs/{id}/hold", "POST /v1/jobs/{id}/release", "POST /v1/jobs/{id}/priority",
			"POST /v1/jobs:cancel", "POST /v1/jobs:hold", "POST /v1/jobs:release",
		},
		operations: []goipp.Op{
			goipp.OpHoldJob, goipp.OpReleaseJob, goipp.OpSetJobAttributes, goipp.OpSetDocumentAttributes,
			goipp.OpCancelJob, goipp.OpCancelCurrentJob, goipp.OpCancelJobs, goipp.OpCancelMyJobs, goipp.OpPurgeJobs, goipp.OpCancelDocument,
		},
		commands: []any{(*queuepb.Cancel)(nil), (*queuepb.Hold)(nil), (*queuepb.Release)(nil), (*queuepb.SetJob)(nil)},
	},
	{
		right:    Answer,
		routes:   []string{"POST /v1/jobs/{id}/resolve", "POST /v1/jobs/{id}/step-aside"},
		commands: []any{(*queuepb.Resolve)(nil), (*queuepb.StepAside)(nil)},
	},
	{
		right:      Read,
		routes:     []string{"GET /v1/jobs/{id}/document", "GET /v1/jobs/{id}/pages/{page}", "GET /v1/jobs/{id}/pages/{page}/fields", "POST /v1/jobs/{id}/reprint", "POST /v1/jobs:reprint"},
		operations: []goipp.Op{goipp.OpRestartJob, goipp.OpReprocessJob, goipp.OpResubmitJob, goipp.OpCupsGetDocument},
		commands:   []any{(*queuepb.Reprint)(nil), (*queuepb.ReadDocument)(nil)},
	},
	{
		right: Operate,
		routes: []string{
			"POST /v1/jobs/{id}/move", "POST /v1/jobs:move",
			"POST /v1/printers/{printer}/pause", "POST /v1/printers/{printer}/resume", "POST /v1/printers/{printer}/redirect",
			"POST /v1/printers/{printer}/accept", "POST /v1/printers/{printer}/reject",
		},
		operations: []goipp.Op{
			goipp.OpCupsMoveJob, goipp.OpSuspendCurrentJob, goipp.OpResumeJob, goipp.OpPromoteJob, goipp.OpScheduleJobAfter,
			goipp.OpPausePrinter, goipp.OpPausePrinterAfterCurrentJob, goipp.OpResumePrinter, goipp.OpEnablePrinter, goipp.OpDisablePrinter,
			goipp.OpHoldNewJobs, goipp.OpReleaseHeldNewJobs, goipp.OpShutdownPrinter, goipp.OpStartupPrinter, goipp.OpRestartPrinter,
			goipp.OpCupsAcceptJobs, goipp.OpCupsRejectJobs,
		},
		commands: []any{
			(*queuepb.Move)(nil), (*queuepb.Reorder)(nil), (*queuepb.PausePrinter)(nil), (*queuepb.ResumePrinter)(nil),
			(*queuepb.SetAccepting)(nil), (*queuepb.HoldNew)(nil), (*queuepb.RedirectPrinter)(nil), (*queuepb.CancelUnstored)(nil),
		},
	},
	{
		right:  Watch,
		routes: []string{"GET /v1/cluster", "GET /v1/sites", "GET /v1/sites/{site}", "POST /v1/printers:check", "POST /v1/printers:detect"},
	},
	{
		right: Admin,
		routes: []string{
			"PUT /v1/printers/{printer}", "PATCH /v1/printers/{printer}", "DELETE /v1/printers/{printer}", "POST /v1/printers/{printer}/adopt",
			"POST /v1/printers/{printer}/default", "POST /v1/printers/{printer}/describe", "POST /v1/printers/{printer}/networks", "POST /v1/printers/{printer}/promote",
			"POST /v1/printers/{printer}/checks", "GET /v1/printers/{printer}/checks/{id}",
			"POST /v1/printers/{printer}/checks/{id}/answer", "POST /v1/printers/{printer}/checks/{id}/cancel",
			"GET /v1/tokens", "POST /v1/tokens", "DELETE /v1/tokens/{token}", "POST /v1/tokens/{token}/roles", "POST /v1/tokens/{token}/codes",
			"GET /v1/people", "POST /v1/people/{person}/block", "POST /v1/people/{person}/unblock", "POST /v1/people/{person}/sign-out",
			"GET /v1/groups", "POST /v1/groups/roles", "GET /v1/directory/groups", "POST /v1/sign-in/check",
			"GET /v1/targets", "POST /v1/targets", "DELETE /v1/targets/{target}", "POST /v1/targets/{target}/test",
			"POST /v1/members", "DELETE /v1/members/{member}", "POST /v1/authority", "POST /v1/backup", "POST /v1/backup/saved",
			"GET /v1/backup/failure",
			"POST /v1/leader/transfer", "POST /v1/leader/pin", "POST /v1/version/hold", "POST /v1/version/release", "POST /v1/clock/confirm",
			"POST /v1/sites", "POST /v1/sites/{site}/renew", "DELETE /v1/sites/{site}",
			"POST /v1/log/settings", "POST /v1/access/confirm",
		},
		operations: []goipp.Op{goipp.OpSetPrinterAttributes, goipp.OpCupsSetDefault},
		commands: []any{
			(*queuepb.SetPrinter)(nil), (*queuepb.RemovePrinter)(nil), (*queuepb.AdoptPrinter)(nil), (*queuepb.SetDefault)(nil),
			(*queuepb.DescribePrinter)(nil), (*queuepb.AllowNetwork)(nil), (*queuepb.PromoteAlias)(nil), (*queuepb.CheckPrinter)(nil),
			(*queuepb.AddToken)(nil), (*queuepb.RevokeToken)(nil), (*queuepb.ChangeRole)(nil), (*queuepb.SetLog)(nil),
			(*queuepb.InviteMember)(nil), (*queuepb.RemoveMember)(nil), (*queuepb.HoldVersion)(nil), (*queuepb.PinLeader)(nil), (*queuepb.RenewAuthority)(nil),
			(*queuepb.RecordBackup)(nil), (*queuepb.AddTarget)(nil), (*queuepb.RemoveTarget)(nil), (*queuepb.ResumeTarget)(nil),
			(*queuepb.BlockPerson)(nil), (*queuepb.SignOutPerson)(nil), (*queuepb.ChangeGroupRole)(nil),
			(*queuepb.InviteSite)(nil), (*queuepb.RemoveSite)(nil), (*queuepb.ConfirmClock)(nil), (*queuepb.AddSignInCode)(nil),
			(*queuepb.ConfirmAccess)(nil),
		},
	},
	{
		right:  Audit,
		routes: []string{"GET /v1/log"},
	},
	{
		right:  Scrape,
		routes: []string{"GET /metrics"},
	},
	{
		right: Never,
		commands: []any{
			(*queuepb.Chunk)(nil), (*queuepb.SetMember)(nil), (*queuepb.Claim)(nil), (*queuepb.Resume)(nil), (*queuepb.Printed)(nil),
			(*queuepb.Done)(nil), (*queuepb.Closed)(nil), (*queuepb.Report)(nil), (*queuepb.Expire)(nil), (*queuepb.Checkpoint)(nil),
			(*queuepb.RaiseVersion)(nil), (*queuepb.Intent)(nil), (*queuepb.Remote)(nil), (*queuepb.Doubtful)(nil), (*queuepb.Yield)(nil), (*queuepb.UseSpare)(nil), (*queuepb.Plan)(nil),
			(*queuepb.PromoteMembers)(nil), (*queuepb.DismissMember)(nil), (*queuepb.Warn)(nil), (*queuepb.Notified)(nil), (*queuepb.Observe)(nil),
			(*queuepb.SetPerson)(nil), (*queuepb.SignOut)(nil), (*queuepb.JoinSite)(nil), (*queuepb.StopSite)(nil), (*queuepb.ObserveSites)(nil),
			(*queuepb.DoubtClock)(nil), (*queuepb.SetClockBack)(nil), (*queuepb.ClockJump)(nil), (*queuepb.UseSignInCode)(nil),
			(*queuepb.Together)(nil), // only through Guard.ProposeTogether, which checks the right to each job
		},
	},
}

// The table by what is looked up in it.
var routes, operations, commands = index()

func index() (map[string]Right, map[goipp.Op]Right, map[reflect.Type]Right) {
	routes := map[string]Right{}
	operations := map[goipp.Op]Right{}
	commands := map[reflect.Type]Right{}
	for _, row := range table {
		for _, r := range row.routes {
			routes[r] = row.right
		}
		for _, op := range row.operations {
			operations[op] = row.right
		}
		for _, c := range row.commands {
			commands[reflect.TypeOf(c)] = row.right
		}
	}
	return routes, operations, commands
}

// Route returns the right that a request needs. Without an entry in the table, ok is false.
func Route(method, path string) (right Right, ok bool) {
	if method == "HEAD" {
		method = "GET"
	}
	right, ok = routes[method+" "+path]
	return right, ok
}

// Operation returns the right that an IPP operation needs. Without an entry in the table, ok is false.
func Operation(op goipp.Op) (right Right, ok bool) {
	right, ok = operations[op]
	return right, ok
}
