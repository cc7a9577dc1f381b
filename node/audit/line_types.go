package audit

import (
	"cmp"
	"slices"
	"strings"

	"printq/internal/texts"
)

// Types are the types of lines, sorted. A test in integration/docs compares them with the reference and with package queue.
var Types = strings.Fields(`
	access-confirmed attach authority-renewed backup-begun backup-saved cancel check checked checkpoint claim
	clock-confirmed clock-known clock-set-back clock-unknown close closed condition create default-set detected
	document-read done doubt expire group-role-given group-role-taken hold intent job-reordered job-restored job-set late-reset leader-pinned
	leader-unpinned log-set member-invited member-joined member-left member-promoted member-removed member-set move network-allowed
	network-ended new-jobs-held new-jobs-released part parts-set person-added person-blocked person-changed person-disabled
	person-signed-out person-unblocked plan plan-dropped printed printer-accepting printer-adopted printer-described printer-paused
	printer-redirected printer-rejecting printer-removed printer-resumed printer-set recall release remote report reprint reservation resolve
	restored resume role-given role-taken seen sign-in-code-added sign-in-code-used signed-out
	site-absent site-added site-back site-cloned site-joined site-removed
	site-renewed site-rolled-back spare-used start step-aside stopped submit subscribed subscription-renewed target-added target-removed term
	token-added token-revoked unsubscribed usage version version-held version-released void warn withdraw yield`)

// NearestType returns the type that a wrong name most likely means. One that has the name as a word comes first.
func NearestType(name string) string {
	name = strings.ReplaceAll(strings.ToLower(name[:min(len(name), 64)]), "_", "-")
	distance := func(kind string) int {
		if kind != name && slices.Contains(strings.Split(kind, "-"), name) {
			return 1
		}
		return texts.Distance(name, kind)
	}
	return slices.MinFunc(Types, func(a, b string) int { return cmp.Compare(distance(a), distance(b)) })
}
