package jobs

import (
	"cmp"
	"strings"

	"printq/http/api"
)

// claimedUser returns the job's user if the sender has only claimed that name. It is empty if the name is that of the
// verified owner.
func claimedUser(j *api.Job) string {
	if strings.EqualFold(j.User, j.Owner) || strings.EqualFold(j.User, j.OwnerName) {
		return ""
	}
	return j.User
}

// senderCell returns the verified owner, and after it a claimed user: ana, ana(bob?) or (bob?). It adds no space, since
// scripts split the table there.
func senderCell(j *api.Job) string {
	cell := cmp.Or(j.OwnerName, j.Owner)
	if user := claimedUser(j); user != "" {
		cell += "(" + user + "?)"
	}
	return cell
}

// userFact returns the job's user, marked if it is only claimed.
func userFact(j *api.Job) string {
	if claimedUser(j) != "" {
		return j.User + " (not verified)"
	}
	return j.User
}
