// Package usage answers requests for the usage report.
package usage

import (
	"context"
	"fmt"
	nethttp "net/http"
	"strings"

	"printq/http/access"
	"printq/http/api"
	"printq/http/rest/call"
	"printq/node"
	"printq/node/audit/usage"
	"printq/queue"
)

// maxReports is how many reports may wait for their turn or be on their way to a client.
const maxReports = 8

// A Handler answers requests for reports.
type Handler struct {
	*call.Member
	source  usage.Source
	reports *call.Limit
	// turn holds a token while a report is added up. That keeps a core busy, and the others are for printing.
	turn chan struct{}
}

// New returns a Handler.
func New(m *call.Member, s usage.Source) *Handler {
	return &Handler{Member: m, source: s, reports: call.NewLimit(maxReports), turn: make(chan struct{}, 1)}
}

// Routes returns the routes of this package.
func (h *Handler) Routes() []call.Route {
	return []call.Route{{Methods: "GET HEAD", Path: "/v1/usage", Handle: h.report}}
}

func (h *Handler) report(w *call.Response, r *nethttp.Request) error {
	caller := access.From(r.Context())
	if caller.Name == "" { // it owns nothing
		if err := h.Access.Enter(caller, access.Audit, ""); err != nil {
			return err
		}
	}
	q := call.ParseQuery(r, "since", "until", "tz", "by", "printer", "user", "person", "account", "location", "site", "format", "consistency")
	query, csv := h.parse(q), wantsCSV(q)
	if err := h.Read(w, r, q); err != nil {
		return err
	}
	release, err := h.reports.Hold(r)
	if err != nil {
		return err
	}
	defer release()
	answer, err := h.addUp(r.Context(), query, &viewer{caller: caller, oversees: map[string]bool{}})
	switch {
	case r.Context().Err() != nil:
		return call.ErrClientGone
	case err != nil:
		return err
	case csv:
		return sendCSV(w, answer)
	}
	return w.JSON(nethttp.StatusOK, answer)
}

func (h *Handler) addUp(ctx context.Context, q usage.Query, v *viewer) (*api.Usage, error) {
	waiting, cancel := call.WithTimeout(ctx, h.CommitTimeout)
	defer cancel()
	select {
	case h.turn <- struct{}{}:
		defer func() { <-h.turn }()
	case <-waiting.Done():
		return nil, fmt.Errorf("%w: this member is busy with other reports: retry, or ask another member", node.ErrFull)
	}
	report, scope := usage.NewReport(q), v.scope()
	coverage, err := h.source.Usage(ctx, usage.Range{Since: q.Since, Until: q.Until}, func(r *usage.Record) bool {
		if scope == scopeAll || v.admit(r) {
			report.Add(r)
		}
		return true
	})
	if err != nil {
		return nil, err
	}
	return render(q, scope, report, coverage.Within(q.Since, q.Until)), nil
}

// The values of api.Usage.Scope.
const (
	scopeAll      = "all"
	scopePrinters = "printers"
	scopeOwn      = "own"
)

// A viewer decides which records a caller may know of.
type viewer struct {
	caller   *access.Caller
	oversees map[string]bool // by printer
}

func (v *viewer) scope() string {
	switch {
	case v.sees(""): // only a role for all printers matches no name
		return scopeAll
	case v.caller.MayWatch():
		return scopePrinters
	}
	return scopeOwn
}

// sees reports whether the caller may know of other people's jobs at a printer.
func (v *viewer) sees(printer string) bool {
	sees, known := v.oversees[printer]
	if !known {
		sees = v.caller.Sees(&queue.Job{Printer: printer})
		v.oversees[strings.Clone(printer)] = sees
	}
	return sees
}

// admit reports whether a record counts for the caller. Rights follow the job's printer. So of a job that only came out
// at the caller's printer, through an alias or a redirect, admit leaves the amounts, but not whose they are.
func (v *viewer) admit(r *usage.Record) bool {
	if r.Owner == v.caller.Name || v.sees(r.Printer) {
		return true
	}
	r.Owner = ""
	r.OwnerName = ""
	r.Login = ""
	r.User = ""
	r.Account = ""
	return v.sees(r.Place())
}
